package klatch_test

import (
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

var (
	// pageMention matches a page of the manual, with or without docs/ before it, and its anchor.
	pageMention = regexp.MustCompile(`\b((?:use|run|build|develop|reference)/[a-z0-9-]+\.md)(?:#([a-z0-9_-]+))?`)
	// headingMention matches a heading that a Go string quotes, as in: follow "Heading" in CHANGELOG.md.
	headingMention = regexp.MustCompile(`\\"([^"\\]+)\\" in ([\w/-]+\.md)`)
)

// TestMentionedPages checks that every page and section exists that a message, a help text, an
// alert, the web client, a deployment file or a comment names. TestLinks covers only Markdown.
func TestMentionedPages(t *testing.T) {
	pages := readPages(t)
	found := 0
	for path, text := range readSources(t) {
		for _, m := range pageMention.FindAllStringSubmatch(text, -1) {
			found++
			page, exists := pages["docs/"+m[1]]
			if !exists {
				t.Errorf("%s names %s, and there is no such page", path, m[0])
			} else if m[2] != "" && !hasAnchor(page, m[2]) {
				t.Errorf("%s names %s, and there is no such section", path, m[0])
			}
		}
		for _, m := range headingMention.FindAllStringSubmatch(text, -1) {
			if !strings.Contains(pages[m[2]], "# "+m[1]+"\n") {
				t.Errorf("%s names the section %q of %s, and there is none", path, m[1], m[2])
			}
		}
	}
	if found < 50 {
		t.Errorf("found only %d names of pages: the search is broken", found)
	}
}

// readSources returns the text of the product's code and configuration by path, without tests and build outputs.
func readSources(t *testing.T) map[string]string {
	t.Helper()
	skipped := []string{".git", "node_modules", "testdata", "bin", "dist"}
	extensions := []string{".go", ".ts", ".tsx", ".json", ".yml", ".yaml", ".cfg", ".service", ".socket", ".timer", ".sh", ".mk"}
	names := []string{"Dockerfile", "Makefile"}
	sources := map[string]string{}
	err := filepath.WalkDir(".", func(path string, d fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		if d.IsDir() && slices.Contains(skipped, d.Name()) {
			return filepath.SkipDir
		}
		isSource := slices.Contains(extensions, filepath.Ext(path)) || slices.Contains(names, d.Name())
		if d.IsDir() || !isSource || strings.HasSuffix(path, "_test.go") {
			return nil
		}
		text, err := os.ReadFile(path)
		if err != nil {
			return err
		}
		sources[path] = string(text)
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return sources
}
