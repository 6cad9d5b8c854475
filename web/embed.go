// Package web holds the built browser client. Its source is TypeScript in src;
// npm run build makes dist, which is committed so that building klatch needs no
// Node. The server compresses the files.
//
// Every file but index.html, manifest.json, sw.js and widget.js has a hash in its name, which
// changes with its content. Scripts import each other in cycles, so any change would rename all
// of them in the repository. In dist their names therefore end with zeros, which Assets replaces
// with a hash of the whole build. An import map would not serve the widget, whose page is not ours.
package web

import (
	"bytes"
	"crypto/sha256"
	"embed"
	"fmt"
	"io/fs"
	"testing/fstest"
)

//go:embed dist
var dist embed.FS

// placeholder ends the names of scripts in dist: see scriptName in build.mjs.
const placeholder = "00000000.js"

// Assets returns the built files: index.html and what it names. Each call makes a copy.
func Assets() fs.FS {
	assets, err := stamp(dist)
	if err != nil {
		panic("web: " + err.Error()) // embedded files are readable
	}
	return assets
}

// stamp returns the files of the folder dist, with their common hash in place of the placeholder.
func stamp(from fs.FS) (fstest.MapFS, error) {
	entries, err := fs.ReadDir(from, "dist")
	if err != nil {
		return nil, err
	}
	built, sum := map[string][]byte{}, sha256.New()
	for _, e := range entries {
		content, err := fs.ReadFile(from, "dist/"+e.Name())
		if err != nil {
			return nil, err
		}
		built[e.Name()] = content
		sum.Write(content)
	}
	suffix := fmt.Appendf(nil, "%x.js", sum.Sum(nil)[:4])
	rename := func(b []byte) []byte { return bytes.ReplaceAll(b, []byte(placeholder), suffix) }

	// The service worker accepts only the page whose hash it holds.
	page, hash := built["index.html"], func(b []byte) []byte { return fmt.Appendf(nil, "%x", sha256.Sum256(b)) }
	built["sw.js"] = bytes.ReplaceAll(built["sw.js"], hash(page), hash(rename(page)))

	stamped := fstest.MapFS{} // the standard library's only file system in memory; it does not import testing
	for name, content := range built {
		stamped[string(rename([]byte(name)))] = &fstest.MapFile{Data: rename(content), Mode: 0o444}
	}
	return stamped, nil
}
