package klatch_test

import (
	"go/parser"
	"go/token"
	"io/fs"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

const module = "github.com/klatch-chat/klatch"

// layers lists folders from the bottom up. A package is in the layer of its nearest listed folder, and
// imports nothing from a higher layer. The root package and cli are the top, so everything else needs a place.
var layers = [][]string{
	{"internal/lib", "internal/text", "internal/lifecycle", "engine/client", "web"},
	{"engine"},
	{"storage", "internal/restore", "internal/feature", "internal/features", "internal/jsonout", "internal/validator"},
	{"cluster", "engine/api", "engine/realtime", "engine/socket", "engine/socketio", "engine/internal"},
	{"internal/node"},
	{".", "cli", "bench", "docs/examples", "internal/testenv", "internal/tools"},
}

// separated lists the packages that must not depend on each other although the layers allow it.
var separated = []struct{ from, to, reason string }{
	{"storage", "internal/features", "callers pass the features' declarations in"},
	{"internal/features", "storage", "a feature knows the store only as engine.Store"},
	{"engine/socketio", "internal/features", "the Socket.IO library works without the chat"},
	{".", "cli", "a program that embeds klatch needs no commands"},
	{".", "internal/testenv", "only tests use it"},
	{"cli/klatch", "internal/testenv/browsertest", "the browser's driver would enter the binary"},
}

// within reports whether a package is in a folder. The folder "." is only the root package.
func within(pkg, folder string) bool {
	return pkg == folder || strings.HasPrefix(pkg, folder+"/")
}

// layerOf returns -1 for a package that is in no layer.
func layerOf(pkg string) int {
	for folder := pkg; ; folder = path.Dir(folder) {
		layer := slices.IndexFunc(layers, func(folders []string) bool { return slices.Contains(folders, folder) })
		if layer >= 0 || !strings.Contains(folder, "/") {
			return layer
		}
	}
}

// importGraph maps the folder of each package to the folders that it imports, without its tests.
type importGraph map[string][]string

// chain returns a path of imports from a package into a folder, or nil.
func (g importGraph) chain(pkg, folder string, seen map[string]bool) []string {
	if within(pkg, folder) {
		return []string{pkg}
	}
	seen[pkg] = true
	for _, next := range g[pkg] {
		if seen[next] {
			continue
		}
		if rest := g.chain(next, folder, seen); rest != nil {
			return append([]string{pkg}, rest...)
		}
	}
	return nil
}

// violations returns a sentence for each broken rule.
func (g importGraph) violations() []string {
	var found []string
	for pkg, imports := range g {
		if layerOf(pkg) < 0 {
			found = append(found, pkg+" is in no layer")
			continue
		}
		for _, imported := range imports {
			if layerOf(imported) > layerOf(pkg) {
				found = append(found, pkg+" > "+imported+": imports must point down")
			}
		}
		for _, rule := range separated {
			if !within(pkg, rule.from) {
				continue
			}
			if chain := g.chain(pkg, rule.to, map[string]bool{}); chain != nil {
				found = append(found, strings.Join(chain, " > ")+": "+rule.reason)
			}
		}
	}
	slices.Sort(found)
	return found
}

// readImports parses the files itself, because go list leaves out those of other systems and build tags.
func readImports(t *testing.T) importGraph {
	t.Helper()
	g := importGraph{}
	err := filepath.WalkDir(".", func(file string, d fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		if slices.Contains([]string{".git", "testdata", "node_modules"}, d.Name()) && d.IsDir() {
			return filepath.SkipDir
		}
		if !strings.HasSuffix(file, ".go") || strings.HasSuffix(file, "_test.go") {
			return nil
		}
		f, err := parser.ParseFile(token.NewFileSet(), file, nil, parser.ImportsOnly)
		if err != nil {
			return err
		}
		pkg := filepath.ToSlash(filepath.Dir(file))
		imports := g[pkg]
		for _, spec := range f.Imports {
			rest, ours := strings.CutPrefix(strings.Trim(spec.Path.Value, `"`), module)
			if ours && !slices.Contains(imports, path.Join(".", rest)) {
				imports = append(imports, path.Join(".", rest))
			}
		}
		g[pkg] = imports
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return g
}

func TestLayers(t *testing.T) {
	g := readImports(t)
	if !slices.Contains(g["storage"], "engine") {
		t.Fatalf("the imports were not read: storage has %q", g["storage"])
	}
	for _, violation := range g.violations() {
		t.Error(violation)
	}
}

func TestBrokenLayersAreFound(t *testing.T) {
	got := importGraph{
		"attic":            nil,
		"engine":           {"engine/api", "internal/lib/turns"},
		"engine/api":       {"engine"},
		"storage":          {"engine", "internal/restore"},
		"internal/restore": {"internal/features/pins"},
	}.violations()
	want := []string{
		"attic is in no layer",
		"engine > engine/api: imports must point down",
		"storage > internal/restore > internal/features/pins: callers pass the features' declarations in",
	}
	if !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
