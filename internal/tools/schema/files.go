package schema

import (
	"flag"
	"os"
	"strings"
	"testing"
)

var update = flag.Bool("docs.update", false, "write the generated files instead of comparing them")

// CheckFile fails the test unless a file has this content; with -docs.update it writes the file.
// The path is relative to the root of the repository.
func CheckFile(t testing.TB, path, content string) {
	t.Helper()
	file, err := inRepository(path)
	if err == nil && *update {
		err = os.WriteFile(file, []byte(content), 0o644)
	}
	if err != nil {
		t.Fatal(err)
	}
	if readFile(t, path) != content {
		t.Errorf("%s is stale: run make docs", path)
	}
}

// CheckSection is CheckFile for the part of a file between the line that contains "begin generated"
// and the line that contains "end generated".
func CheckSection(t testing.TB, path, content string) {
	t.Helper()
	old := readFile(t, path)
	begin, end := strings.Index(old, "begin generated"), strings.Index(old, "end generated")
	if begin < 0 || end < begin || !strings.Contains(old[begin:end], "\n") {
		t.Fatalf("%s needs a line with \"begin generated\", then one with \"end generated\"", path)
	}
	begin += strings.Index(old[begin:], "\n") + 1
	end = strings.LastIndex(old[:end], "\n") + 1
	CheckFile(t, path, old[:begin]+content+old[end:])
}

func readFile(t testing.TB, path string) string {
	t.Helper()
	file, err := inRepository(path)
	if err != nil {
		t.Fatal(err)
	}
	b, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	return string(b)
}
