// Package web holds the built browser client. Its source is TypeScript in src;
// npm run build makes dist, which is committed so that building klatch needs no
// Node. The server compresses the files.
//
// Its names may change in any release.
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
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"io/fs"
	"maps"
	"slices"
	"strings"
	"testing/fstest"
)

//go:embed dist
var dist embed.FS

// placeholder ends the names of scripts in dist: see scriptName in build.mjs.
const placeholder = "00000000.js"

// Assets returns the built files: index.html and what it names. It copies a file only when that is opened.
func Assets() fs.FS {
	assets, err := stamp(dist)
	if err != nil {
		panic("web: " + err.Error()) // embedded files are readable
	}
	return assets
}

// build is the folder dist, with the common hash of its files in place of the placeholder.
type build struct {
	from   fs.FS
	suffix string            // replaces the placeholder
	names  map[string]string // in dist, by the name that is served
}

func stamp(from fs.FS) (*build, error) {
	entries, err := fs.ReadDir(from, "dist")
	if err != nil {
		return nil, err
	}
	sum := crc32.NewIEEE() // the name has only 32 bits for it
	buffer := make([]byte, 32<<10)
	for _, e := range entries {
		file, err := from.Open("dist/" + e.Name())
		if err != nil {
			return nil, err
		}
		_, err = io.CopyBuffer(sum, file, buffer)
		if err := errors.Join(err, file.Close()); err != nil {
			return nil, err
		}
	}
	b := &build{from: from, suffix: fmt.Sprintf("%08x.js", sum.Sum32()), names: map[string]string{}}
	for _, e := range entries {
		b.names[strings.ReplaceAll(e.Name(), placeholder, b.suffix)] = e.Name()
	}
	return b, nil
}

// FixedNames lists the files. It tells package api that they never change, so that it need not read them at the start.
func (b *build) FixedNames() []string { return slices.Sorted(maps.Keys(b.names)) }

// Open implements fs.FS.
func (b *build) Open(name string) (fs.File, error) {
	names := []string{name}
	if name == "." {
		names = b.FixedNames()
	}
	files := fstest.MapFS{} // the standard library's only file system in memory; it does not import testing
	for _, name := range names {
		content, err := b.ReadFile(name)
		if err != nil {
			return nil, err
		}
		files[name] = &fstest.MapFile{Data: content, Mode: 0o444}
	}
	return files.Open(name)
}

// ReadFile implements fs.ReadFileFS.
func (b *build) ReadFile(name string) ([]byte, error) {
	source, ok := b.names[name]
	if !ok {
		return nil, &fs.PathError{Op: "open", Path: name, Err: fs.ErrNotExist}
	}
	content, err := fs.ReadFile(b.from, "dist/"+source)
	if err != nil {
		return nil, err
	}
	if name == "sw.js" { // the service worker accepts only the page whose hash it holds
		page, err := fs.ReadFile(b.from, "dist/index.html")
		if err != nil {
			return nil, err
		}
		content = bytes.ReplaceAll(content, hexHash(page), hexHash(b.rename(page)))
	}
	return b.rename(content), nil
}

func (b *build) rename(content []byte) []byte {
	return bytes.ReplaceAll(content, []byte(placeholder), []byte(b.suffix))
}

func hexHash(content []byte) []byte { return fmt.Appendf(nil, "%x", sha256.Sum256(content)) }
