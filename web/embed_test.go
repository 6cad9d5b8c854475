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
		read := func(name string) []byte {
			content, err := fs.ReadFile(files, name)
			if err != nil {
				t.Fatalf("the %s build: %v", code, err)
			}
			return content
		}
		name := "index.html"
		for range 2 {
			name = string(read(name))
			if seen[name] {
				t.Fatalf("both builds have %s", name)
			}
			seen[name] = true
		}
		if err := fstest.TestFS(files, "index.html", "sw.js", name); err != nil {
			t.Error(err)
		}
		if got, want := string(read("sw.js")), fmt.Sprintf("%x", sha256.Sum256(read("index.html"))); got != want {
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

// The licences of the bundled packages ask for their notices in every copy.
func TestScriptsNameTheirLicences(t *testing.T) {
	notices, err := fs.ReadFile(Assets(), "licenses.txt")
	if err != nil {
		t.Fatal(err)
	}
	// The last one is inside livekit-client.
	for _, name := range []string{"preact", "highlight.js", "parse5", "emojibase-data", "cldr-annotations-full", "webrtc-adapter"} {
		if !strings.Contains(string(notices), "\n==== "+name+" ") {
			t.Errorf("licenses.txt lacks %s", name)
		}
	}
	for _, pattern := range []string{"app-*.js", "widget-app-*.js", "livekit-client-*.js"} {
		names, err := fs.Glob(Assets(), pattern)
		if err != nil || len(names) != 1 {
			t.Fatalf("%s: %q, %v", pattern, names, err)
		}
		script, err := fs.ReadFile(Assets(), names[0])
		if err != nil {
			t.Fatal(err)
		}
		if !strings.HasSuffix(string(script), "./licenses.txt */") {
			t.Errorf("%s does not name licenses.txt", names[0])
		}
	}
}
