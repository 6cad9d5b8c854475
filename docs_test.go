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
	pageLink    = regexp.MustCompile(`\]\(([^)\s]+)\)`)
	pageHeading = regexp.MustCompile(`(?m)^#+ (.*)$`)
	endsTable   = regexp.MustCompile("^(\\s*$|#|- |```)")
	notInAnchor = regexp.MustCompile(`[^a-z0-9 _-]`)
)

// readPages returns the text of every page of the repository by its path.
func readPages(t *testing.T) map[string]string {
	t.Helper()
	pages := map[string]string{}
	err := filepath.WalkDir(".", func(path string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() && (d.Name() == "node_modules" || d.Name() == ".git") {
			if err == nil {
				err = filepath.SkipDir
			}
			return err
		}
		if filepath.Ext(path) == ".md" {
			text, err := os.ReadFile(path)
			pages[path] = string(text)
			return err
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return pages
}

// TestLinks follows every link of a page to a file of the repository, and to a section of it.
func TestLinks(t *testing.T) {
	pages := readPages(t)
	for from, text := range pages {
		for _, m := range pageLink.FindAllStringSubmatch(text, -1) {
			if strings.Contains(m[1], "://") {
				continue
			}
			path, section, hasSection := strings.Cut(m[1], "#")
			to := from
			if path != "" {
				to = filepath.Join(filepath.Dir(from), path)
			}
			if _, err := os.Stat(to); err != nil {
				t.Errorf("%s links to %s: %v", from, m[1], err)
			} else if hasSection && !hasAnchor(pages[to], section) {
				t.Errorf("%s links to %s, and there is no such section", from, m[1])
			}
		}
	}
}

// hasAnchor reports whether a heading of the page has the anchor that GitHub gives it.
func hasAnchor(page, anchor string) bool {
	for _, m := range pageHeading.FindAllStringSubmatch(page, -1) {
		if strings.ReplaceAll(notInAnchor.ReplaceAllString(strings.ToLower(m[1]), ""), " ", "-") == anchor {
			return true
		}
	}
	return false
}

// TestTables: all rows of a table have the same number of cells. A line break or a bar in a
// cell would cut the table.
func TestTables(t *testing.T) {
	for path, text := range readPages(t) {
		bars, row := 0, 0
		for line := range strings.Lines(text) {
			row++
			if !strings.HasPrefix(line, "|") {
				if bars > 0 && !endsTable.MatchString(line) {
					t.Errorf("%s:%d: this line becomes a row of the table above: %s", path, row, line)
				}
				bars = 0
				continue
			}
			got := strings.Count(line, "|") - strings.Count(line, `\|`)
			if bars == 0 {
				bars = got
			}
			if got != bars || !strings.HasSuffix(line, "|\n") {
				t.Errorf("%s:%d: the table is cut: %s", path, row, line)
			}
		}
	}
}

// The README or the manual's index leads to each page.
func TestManualPages(t *testing.T) {
	pages := readPages(t)
	for path := range pages {
		folder := filepath.Dir(path)
		if !slices.Contains([]string{"docs/use", "docs/run", "docs/build", "docs/develop", "docs/reference"}, folder) {
			continue
		}
		if !strings.Contains(pages["README.md"]+pages["docs/README.md"], strings.TrimPrefix(path, "docs/")) {
			t.Errorf("docs/README.md does not link to %s", path)
		}
	}
}

func TestPagesAreInFolders(t *testing.T) {
	for path := range readPages(t) {
		if filepath.Dir(path) == "docs" && path != "docs/README.md" {
			t.Errorf("%s belongs in the folder of its readers", path)
		}
	}
}

// The package comment of a large flat package maps its files. The map has every file, and no other names.
func TestFileMaps(t *testing.T) {
	for _, dir := range []string{"engine", "storage", "cluster", "bench", "internal/node"} {
		comment, err := os.ReadFile(dir + "/doc.go")
		if err != nil {
			t.Fatal(err)
		}
		_, section, _ := strings.Cut(string(comment), "// # Files")
		section, _, _ = strings.Cut(section, "// # ")
		mapped := []string{dir + "/doc.go"}
		for _, list := range regexp.MustCompile(`:[^.]*`).FindAllString(section, -1) {
			for _, prefix := range regexp.MustCompile(`\w+`).FindAllString(list, -1) {
				files, _ := filepath.Glob(dir + "/" + prefix + "*.go")
				if mapped = append(mapped, files...); len(files) == 0 {
					t.Errorf("%s/doc.go names %s, but no file starts with that", dir, prefix)
				}
			}
		}
		files, _ := filepath.Glob(dir + "/*.go")
		for _, file := range files {
			if !strings.HasSuffix(file, "_test.go") && !slices.Contains(mapped, file) {
				t.Errorf("%s/doc.go does not say what %s is for", dir, file)
			}
		}
	}
}
