package features

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"io/fs"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// sourceFiles returns the Go files below a directory, without tests.
func sourceFiles(t *testing.T, dir string) (files []string) {
	err := filepath.WalkDir(dir, func(path string, _ fs.DirEntry, err error) error {
		if strings.HasSuffix(path, ".go") && !strings.HasSuffix(path, "_test.go") {
			files = append(files, path)
		}
		return err
	})
	if err != nil || len(files) == 0 {
		t.Fatalf("no source in %s: %v", dir, err)
	}
	return files
}

// A package below a feature's own, such as importer/record, is a part of that feature.
func TestEveryFeatureHasTests(t *testing.T) {
	packages := map[string]bool{}
	for _, file := range sourceFiles(t, ".") {
		packages[filepath.Dir(file)] = true
	}
	delete(packages, ".")
	for dir := range packages {
		tests, _ := filepath.Glob(filepath.Join(dir, "*_test.go"))
		tests = slices.DeleteFunc(tests, func(file string) bool { return filepath.Base(file) == "main_test.go" })
		if len(tests) == 0 && !packages[filepath.Dir(dir)] {
			t.Errorf("%s has no test in its folder; enginetest.NewTeam is the fixture", dir)
		}
	}
}

var (
	// stateful matches the types and values that exist to be changed.
	stateful = regexp.MustCompile(`\b(sync\.(Map|Mutex|RWMutex|Once)\b|atomic\.|recent\.|NewLimiter|make\()|^map\[.*\{\}$`)
	// fillable matches the types that are useless until something is assigned.
	fillable = regexp.MustCompile(`^(func\(|map\[|\*|chan )`)
)

// A process may have several engines, so their state belongs in an engine.Slot.
func TestNoPackageState(t *testing.T) {
	const engineDir = "../../engine"
	inEngine := slices.DeleteFunc(sourceFiles(t, engineDir), func(file string) bool { return filepath.Dir(file) != engineDir })
	for _, file := range slices.Concat(sourceFiles(t, "."), sourceFiles(t, "../feature"), inEngine) {
		parsed, err := parser.ParseFile(token.NewFileSet(), file, nil, parser.SkipObjectResolution)
		if err != nil {
			t.Fatal(err)
		}
		for _, name := range packageState(parsed) {
			t.Errorf("%s: all engines share %s; use Feature.Start and engine.Slot", file, name)
		}
	}
	sample, err := parser.ParseFile(token.NewFileSet(), "", `package p
		var a sync.Map; var b func(); var c = map[*Engine]int{}; var table = map[int]int{1: 2}; func init() { var local sync.Map }`, 0)
	if got := strings.Join(packageState(sample), " "); err != nil || got != "a b c init" {
		t.Errorf("the check finds %q in the sample: %v", got, err)
	}
}

// packageState returns a file's init functions, and its variables that look mutable.
func packageState(file *ast.File) (names []string) {
	isStateful := func(e ast.Expr) bool { return e != nil && stateful.MatchString(types.ExprString(e)) }
	ast.Inspect(file, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.File, *ast.GenDecl:
			return true
		case *ast.FuncDecl:
			if n.Name.Name == "init" && n.Recv == nil {
				names = append(names, "init")
			}
		case *ast.ValueSpec:
			if isStateful(n.Type) || slices.ContainsFunc(n.Values, isStateful) || n.Values == nil && n.Type != nil && fillable.MatchString(types.ExprString(n.Type)) {
				names = append(names, n.Names[0].Name)
			}
		}
		return false
	})
	return names
}
