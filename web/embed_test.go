package web

import (
	"crypto/sha256"
	"fmt"
	"io/fs"
	"strings"
	"testing"
	"testing/fstest"
)

// Browsers keep a script for a year, so a change of any script must rename those that import it.
func TestStamp(t *testing.T) {
	seen := map[string]bool{}
	for _, code := range []string{"old", "new"} {
		page := []byte("app-abc0" + placeholder)
		files, err := stamp(fstest.MapFS{
			"dist/index.html":              {Data: page},
			"dist/sw.js":                   {Data: fmt.Appendf(nil, "%x", sha256.Sum256(page))},
			"dist/app-abc0" + placeholder:  {Data: []byte("part-1234" + placeholder)},
			"dist/part-1234" + placeholder: {Data: []byte(code)},
		})
		if err != nil {
			t.Fatal(err)
		}
		name := "index.html"
		for range 2 {
			if name = string(files[name].Data); seen[name] || files[name] == nil {
				t.Fatalf("the %s build lacks %s, or shares that name", code, name)
			}
			seen[name] = true
		}
		if got, want := string(files["sw.js"].Data), fmt.Sprintf("%x", sha256.Sum256(files["index.html"].Data)); got != want {
			t.Errorf("the worker expects the page %s, not %s", got, want)
		}
	}
}

// The bundler numbers scripts whose names collide. Such a name would never change.
func TestScriptsHaveThePlaceholder(t *testing.T) {
	names, err := fs.Glob(dist, "dist/*-*.js")
	if err != nil || len(names) == 0 {
		t.Fatal(names, err)
	}
	for _, name := range names {
		if !strings.HasSuffix(name, placeholder) {
			t.Errorf("%s does not end with %s: see scriptName in build.mjs", name, placeholder)
		}
	}
}
