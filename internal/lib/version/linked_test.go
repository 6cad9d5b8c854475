package version

import (
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"
)

// The linker ignores -X for a variable that does not exist, so a wrong path would only show as "(devel)".
func TestBuildsSetTheVersion(t *testing.T) {
	_ = linked // a new name must also change the next line
	want := "-X " + reflect.TypeFor[Info]().PkgPath() + ".linked="
	for _, file := range []string{"Makefile", "Dockerfile", "cli/packaging/release.sh", "bench/compare/build.go"} {
		text, err := os.ReadFile(filepath.Join("..", "..", "..", file))
		if err != nil {
			t.Fatal(err)
		}
		if !strings.Contains(string(text), want) {
			t.Errorf("%s lacks %s", file, want)
		}
	}
}
