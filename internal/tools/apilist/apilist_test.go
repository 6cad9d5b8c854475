package main

import (
	"bytes"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"os"
	"strings"
	"testing"

	"golang.org/x/tools/go/packages"
)

func must[T any](value T, err error) func(*testing.T) T {
	return func(t *testing.T) T {
		if t.Helper(); err != nil {
			t.Fatal(err)
		}
		return value
	}
}

func TestAPIIsListed(t *testing.T) {
	t.Chdir("../../..")
	// go test does not see what go list reads. Listing the directories makes a changed file discard the cached result.
	for _, p := range must(packages.Load(&packages.Config{Mode: packages.NeedFiles}, "./..."))(t) {
		must(os.ReadDir(p.Dir))(t)
	}
	listed, api := lines(must(os.ReadFile(listFile))(t)), must(list("."))(t)
	if added := without(api, listed); len(added) > 0 {
		t.Errorf("these become permanent. Unexport them or, if users need them, run make api:\n%s", strings.Join(added, "\n"))
	}
	if lost := without(listed, api); len(lost) > 0 {
		t.Errorf("these are removed or changed. Restore them or, if no release has them, run make api:\n%s", strings.Join(lost, "\n"))
	}
	if !bytes.Equal(must(facade(".", listed))(t), must(os.ReadFile(facadeFile))(t)) {
		t.Errorf("%s is stale: run make api", facadeFile)
	}
}

func TestOnlyBreakingChangesLoseLines(t *testing.T) {
	api := func(source string) []string {
		fset := token.NewFileSet()
		file := must(parser.ParseFile(fset, "", "package p\n"+source, 0))(t)
		return describe([]*types.Package{must(new(types.Config).Check(module+"/p", fset, []*ast.File{file}, nil))(t)})
	}
	for _, c := range []struct {
		before, after string
		breaks        bool
	}{
		{"func F(a int, c chan int) (err error) { return }", "func F(b int, d chan int) error { return nil }", false},
		{"type T struct{ A int }", "type T struct{ A, B int }; func (T) M() {}", false},
		{"type T struct{ A int }", "type t struct{ A int }; type T struct{ t }", false},
		{"type Old int; func F(Old) {}", "type New int; type Old = New; func F(New) {}", false},
		{"type Old int; func F(Old) {}", "type New int; type Old New; func F(New) {}", true},
		{"func F(chan int) {}", "func F(int) {}", true},
		{"func F() {}", "func F(...int) {}", true},
		{"type T struct{ A int }", "type T struct{ A int64 }", true},
		{"type T struct{ A int }", "type T struct{ A int; b []int }", true},
		{"type T int; func (T) M() {}", "type T int; func (*T) M() {}", true},
		{"type I interface{ M() }", "type I interface{ M(); N() }", true},
		{"const C = 1", "const C = 2", true},
		{"var V int", "const V = 0", true},
	} {
		if lost := broken(api(c.before), api(c.after)); len(lost) > 0 != c.breaks {
			t.Errorf("from %s to %s: lost %q", c.before, c.after, lost)
		}
	}
}
