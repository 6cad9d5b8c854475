package secretenv

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestFiles(t *testing.T) {
	for _, c := range []struct{ content, want, mistake string }{
		{content: "hush", want: "hush"},
		{content: "hush\n", want: "hush"},
		{content: "hush\r\n\r\n", want: "hush"},
		{content: "\ufeffhush\r\n", want: "hush"},
		{content: " hu\nsh \n", want: " hu\nsh "},
		{content: "", mistake: "is empty"},
		{content: "\ufeff \r\n", mistake: "is empty"},
		{content: "\xff\xfeh\x00u\x00s\x00h\x00", mistake: "UTF-8"},
		{content: "h\x00u\x00s\x00h\x00", mistake: "UTF-8"},
		{content: strings.Repeat("hush", maxSize), mistake: "larger"},
	} {
		path := filepath.Join(t.TempDir(), "secret")
		if err := os.WriteFile(path, []byte(c.content), 0o600); err != nil {
			t.Fatal(err)
		}
		t.Setenv("A_FILE", path)
		got, err := Get(os.Getenv, "A")
		if got != c.want || (err == nil) != (c.mistake == "") || err != nil && !strings.Contains(err.Error(), c.mistake) {
			t.Errorf("%.20q reads as %q, %v", c.content, got, err)
		}
	}
}

func TestVariables(t *testing.T) {
	t.Setenv("A", "")
	t.Setenv("A_FILE", "")
	if got, err := Get(os.Getenv, "A"); got != "" || err != nil {
		t.Errorf("without a value: %q, %v", got, err)
	}
	for _, path := range []string{"hush", t.TempDir()} { // Docker mounts a directory in place of a missing file
		t.Setenv("A_FILE", path)
		_, err := Get(os.Getenv, "A")
		if err == nil || !strings.HasPrefix(err.Error(), "A_FILE: it must name a file") || strings.Contains(err.Error(), path) {
			t.Errorf("with A_FILE=%s: %v", path, err)
		}
	}
	t.Setenv("A", "direct")
	if got, err := Get(os.Getenv, "A"); got != "direct" || err != nil {
		t.Errorf("with both variables: %q, %v", got, err)
	}
}
