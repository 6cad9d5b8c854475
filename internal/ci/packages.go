package main

import (
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"math/rand/v2"
	"os"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// pkg is a package of this module.
type pkg struct {
	// uses has what the package and its tests depend on, directly or not: directories in this module,
	// including its own, and the paths of other modules.
	uses    map[string]bool
	imports []string            // like uses, but only direct ones, and not those of tests
	embeds  []string            // files
	tests   map[string][]string // by file
}

// dirOf returns the directory of a package of this module.
func dirOf(importPath string) string { return path.Join(".", strings.TrimPrefix(importPath, module)) }

var testFunc = regexp.MustCompile(`(?m)^func (Test\w*)\(\w+ \*testing\.T\)`)

// loadPackages returns the packages by directory.
func loadPackages() (map[string]*pkg, error) {
	out, err := outputOf("go", "list", "-deps", "-test", "-json=ImportPath,Module,ForTest,Imports,Deps,EmbedFiles,TestGoFiles,XTestGoFiles", "./...")
	if err != nil {
		return nil, err
	}
	packages, owners := map[string]*pkg{}, map[string]string{}
	for in := json.NewDecoder(strings.NewReader(out)); in.More(); { // dependencies come first
		var listed struct {
			ImportPath, ForTest                                  string
			Module                                               struct{ Path string }
			Imports, Deps, EmbedFiles, TestGoFiles, XTestGoFiles []string
		}
		if err := in.Decode(&listed); err != nil {
			return nil, fmt.Errorf("read the output of go list: %w", err)
		}
		if owners[listed.ImportPath] = listed.Module.Path; listed.Module.Path != module {
			continue
		}
		name, _, _ := strings.Cut(listed.ImportPath, " ") // "a [b.test]" is a, compiled for the tests of b
		dir := dirOf(strings.TrimSuffix(name, ".test"))
		if owners[listed.ImportPath] = dir; listed.ForTest != "" {
			continue
		}
		if packages[dir] == nil { // the three directives of go.mod concern every package
			packages[dir] = &pkg{uses: map[string]bool{dir: true, "go": true, "toolchain": true, "godebug": true}, tests: map[string][]string{}}
		}
		p := packages[dir]
		for _, dep := range listed.Deps {
			p.uses[owners[dep]] = true
		}
		for _, dep := range listed.Imports {
			p.imports = append(p.imports, owners[dep])
		}
		for _, file := range listed.EmbedFiles {
			p.embeds = append(p.embeds, path.Join(dir, file))
		}
		for _, file := range append(listed.TestGoFiles, listed.XTestGoFiles...) {
			if err := p.readTests(path.Join(dir, file)); err != nil {
				return nil, err
			}
		}
	}
	return packages, nil
}

func (p *pkg) readTests(file string) error {
	source, err := os.ReadFile(file)
	for _, m := range testFunc.FindAllSubmatch(source, -1) {
		p.tests[file] = append(p.tests[file], string(m[1]))
	}
	return err
}

func (p *pkg) testNames() []string {
	return slices.Sorted(slices.Values(slices.Concat(slices.Collect(maps.Values(p.tests))...)))
}

// batchSize is large enough to be worth linking a test binary, and small enough to end near a time limit.
const batchSize = 10

// printSample prints every test once, in a random order. Each line has a package and a batch of its tests.
func printSample(out io.Writer, seed string) error {
	number, err := strconv.ParseUint(seed, 10, 64)
	if err != nil {
		return err
	}
	packages, err := loadPackages()
	if err != nil {
		return err
	}
	rng := rand.New(rand.NewPCG(number, 0))
	shuffled := func(s []string) []string {
		rng.Shuffle(len(s), func(i, j int) { s[i], s[j] = s[j], s[i] })
		return s
	}
	var lines []string
	for _, dir := range slices.Sorted(maps.Keys(packages)) {
		for batch := range slices.Chunk(shuffled(packages[dir].testNames()), batchSize) {
			lines = append(lines, "./"+dir+" "+strings.Join(batch, "|"))
		}
	}
	_, err = fmt.Fprintln(out, strings.Join(shuffled(lines), "\n"))
	return err
}
