package main

import (
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"
)

// plan is what a change needs.
type plan struct {
	targets  []string
	affected map[string]bool     // the directories that need all their tests
	tests    map[string][]string // long ones, by directory
}

// planner builds a plan.
type planner struct {
	plan
	packages map[string]*pkg
	long     map[string][]string
	changed  map[string]bool // keys of pkg.uses
}

// planFor chooses among the long tests, by directory. It takes those of every package that depends on the
// change. The exception is a feature, on which nearly everything depends through the facade in package
// engine. It selects the packages that import it directly, and in the suites only the tests about it.
func planFor(c change, packages map[string]*pkg, long map[string][]string) plan {
	p := planner{plan{affected: map[string]bool{}, tests: map[string][]string{}}, packages, long, map[string]bool{}}
	for dir, tests := range always {
		p.add(dir, "^Test("+tests+")$")
	}
	for _, name := range c.modules {
		p.changed[name] = true
	}
	for _, file := range c.files {
		p.addFile(file)
	}
	for name := range p.changed {
		if name == features || featureOf(name, features) != "" {
			p.addImporters(name)
		} else {
			p.addDependents(name)
		}
	}
	for dir := range p.affected {
		p.add(dir, "")
	}
	return p.plan
}

// add selects the long tests of a package that match a regular expression.
func (p *planner) add(dir, tests string) {
	selected := regexp.MustCompile(tests)
	for _, test := range p.long[dir] {
		if selected.MatchString(test) && !slices.Contains(p.tests[dir], test) {
			p.tests[dir] = append(p.tests[dir], test)
		}
	}
}

func (p *planner) addFile(file string) {
	dir := path.Dir(file)
	for p.packages[dir] == nil && dir != "." {
		dir = path.Dir(dir)
	}
	ruled, own := p.applyRules(file), p.packages[dir]
	switch embedded := slices.Contains(own.embeds, file); {
	case embedded && dir != browser, // for web/dist, its sources decide
		path.Dir(file) == dir && path.Ext(file) == ".go" && !strings.HasSuffix(file, "_test.go"):
		p.changed[dir] = true
	case featureOf(file, pages) != "":
		p.addFeature(featureOf(file, pages))
	case slices.Contains(suites, dir) && len(own.tests[file]) > 0:
		p.add(dir, "^("+strings.Join(own.tests[file], "|")+")$")
	case !slices.Contains(ruled, dir):
		p.affected[dir] = true
	}
}

// applyRules returns the packages that the file's rules name.
func (p *planner) applyRules(file string) (dirs []string) {
	for _, r := range rules {
		if !slices.ContainsFunc(strings.Fields(r.paths), func(prefix string) bool { return strings.HasPrefix(file, prefix) }) {
			continue
		}
		if r.target == "" {
			p.add(r.dir, r.tests)
			dirs = append(dirs, r.dir)
		} else if !slices.Contains(p.targets, r.target) {
			p.targets = append(p.targets, r.target)
		}
	}
	return dirs
}

// addDependents selects the packages that use a package or module.
func (p *planner) addDependents(name string) {
	for dir, dependent := range p.packages {
		if dependent.uses[name] || slices.Contains(suites, dir) && p.packages[binary].uses[name] {
			p.affected[dir] = true
		}
	}
}

// addImporters selects a feature's package, and those that import it.
func (p *planner) addImporters(name string) {
	for dir, importer := range p.packages {
		if dir != name && !slices.Contains(importer.imports, name) {
			continue
		}
		p.affected[dir] = true
		if feature := featureOf(dir, features); feature != "" {
			p.addFeature(feature)
		}
	}
}

// addFeature selects the tests of the suites that have the feature's name, in the singular, or that
// featureTests lists.
func (p *planner) addFeature(name string) {
	for _, dir := range suites {
		p.add(dir, "(?i)"+regexp.QuoteMeta(strings.TrimSuffix(name, "s")))
		if tests, ok := featureTests[name]; ok {
			p.add(dir, tests)
		}
	}
}

// featureOf returns the first element of a path below root, or "".
func featureOf(name, root string) string {
	rest, ok := strings.CutPrefix(name, root+"/")
	if !ok {
		return ""
	}
	feature, _, _ := strings.Cut(rest, "/")
	return feature
}

// arguments returns those of make that run the plan's tests. The suites start first, so that none of
// them ends alone.
func (p plan) arguments() []string {
	var packages, names []string
	for _, dir := range append(slices.Clone(suites), slices.Sorted(maps.Keys(p.tests))...) {
		if len(p.tests[dir]) > 0 && !slices.Contains(packages, "./"+dir) {
			packages, names = append(packages, "./"+dir), append(names, p.tests[dir]...)
		}
	}
	return []string{"test-long", "PACKAGES=" + strings.Join(packages, " "), "TESTS=" + strings.Join(names, "|")}
}
