// Package archive opens the export of another chat as a read-only file system, whether it is a zip, a
// folder or a single file.
//
// Nothing is extracted, so no name in a zip ever becomes a path on disk. A folder is read through
// os.Root, so neither ".." nor a symbolic link leads out of it. Only regular files and folders open.
// What macOS adds to an archive is hidden, and enclosing folders are left out.
//
// A zip past one of the limits in zip.go is refused from its directory, before any content is read.
package archive

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
)

// Archive is an open export. It is safe for concurrent use.
type Archive struct {
	// File is the base name of the file that was opened, if that is neither a zip nor a folder. The
	// file system is then the folder that contains it.
	File string
	// Ignored names the entries of a zip that are not served: those with an unsafe path, symbolic
	// links, and those whose name another entry has.
	Ignored []string

	source source
	top    string // the folder of the source that is served
}

// source is a folder or a zip. Its methods receive valid paths.
type source interface {
	fs.StatFS
	fs.ReadDirFS
	io.Closer
}

// Open opens a folder, a zip, or the folder around another regular file. Errors about the content do
// not repeat the path.
func Open(path string) (*Archive, error) {
	info, err := os.Stat(path)
	switch {
	case err != nil:
		return nil, err
	case info.IsDir():
		return openFolder(path, "")
	case !info.Mode().IsRegular():
		return nil, errors.New("it is neither a regular file nor a folder: save the export as a file first")
	}
	f, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	isZip, err := sniff(f)
	if isZip {
		a, err := openZip(f, info.Size(), zipLimits)
		if err != nil {
			f.Close()
		}
		return a, err
	}
	if f.Close(); err != nil {
		return nil, err
	}
	if path, err = filepath.EvalSymlinks(path); err != nil {
		return nil, err
	}
	return openFolder(filepath.Dir(path), filepath.Base(path))
}

// packed lists the signatures of the archive formats that are not read.
var packed = []struct {
	format    string
	offset    int
	signature string
}{
	{"gzip", 0, "\x1f\x8b"},
	{"zstd", 0, "\x28\xb5\x2f\xfd"},
	{"xz", 0, "\xfd7zXZ\x00"},
	{"bzip2", 0, "BZh"},
	{"7z", 0, "7z\xbc\xaf\x27\x1c"},
	{"RAR", 0, "Rar!\x1a\x07"},
	{"split zip", 0, "PK\x07\x08"},
	{"tar", 257, "ustar\x00"},
	{"tar", 257, "ustar  \x00"},
}

// sniff reports whether a file begins as a zip does. Other archives are an error.
func sniff(f io.ReaderAt) (isZip bool, err error) {
	start := make([]byte, 512)
	if _, err := f.ReadAt(start, 0); err != nil && err != io.EOF {
		return false, err
	}
	if bytes.HasPrefix(start, []byte(fileSignature)) || bytes.HasPrefix(start, []byte(endSignature)) {
		return true, nil
	}
	for _, p := range packed {
		if bytes.HasPrefix(start[p.offset:], []byte(p.signature)) {
			return false, fmt.Errorf("it is a %s file: unpack it first, and import the result", p.format)
		}
	}
	return false, nil
}

// descend moves the top into a folder for as long as that is the only entry, beside those that Windows adds.
func (a *Archive) descend() {
	for {
		list, err := a.ReadDir(".")
		// These are not hidden, because somebody may have attached one.
		list = slices.DeleteFunc(list, func(e fs.DirEntry) bool {
			return strings.EqualFold(e.Name(), "desktop.ini") || strings.EqualFold(e.Name(), "Thumbs.db")
		})
		if err != nil || len(list) != 1 || !list[0].IsDir() {
			return
		}
		a.top = path.Join(a.top, list[0].Name())
	}
}

// hidden reports whether a path is, or is inside, something that a file manager has added.
func hidden(name string) bool {
	for part := range strings.SplitSeq(name, "/") {
		if part == "__MACOSX" || part == ".DS_Store" || strings.HasPrefix(part, "._") {
			return true
		}
	}
	return false
}

// resolve returns the source's path for a name.
func (a *Archive) resolve(op, name string) (string, error) {
	switch {
	case !fs.ValidPath(name):
		return "", &fs.PathError{Op: op, Path: name, Err: fs.ErrInvalid}
	case hidden(name):
		return "", &fs.PathError{Op: op, Path: name, Err: fs.ErrNotExist}
	}
	return path.Join(a.top, name), nil
}

// Stat implements fs.StatFS.
func (a *Archive) Stat(name string) (fs.FileInfo, error) {
	full, err := a.resolve("stat", name)
	if err != nil {
		return nil, err
	}
	return a.source.Stat(full)
}

// ReadDir implements fs.ReadDirFS.
func (a *Archive) ReadDir(name string) ([]fs.DirEntry, error) {
	full, err := a.resolve("readdir", name)
	if err != nil {
		return nil, err
	}
	list, err := a.source.ReadDir(full)
	return slices.DeleteFunc(list, func(e fs.DirEntry) bool { return hidden(e.Name()) }), err
}

// Open implements fs.FS.
func (a *Archive) Open(name string) (fs.File, error) {
	info, err := a.Stat(name)
	if err != nil {
		return nil, err
	}
	if !info.IsDir() {
		return a.source.Open(path.Join(a.top, name))
	}
	list, err := a.ReadDir(name)
	if err != nil {
		return nil, err
	}
	return &openDir{info, list}, nil
}

// Close releases the zip or the folder.
func (a *Archive) Close() error { return a.source.Close() }

// openDir is an open folder.
type openDir struct {
	info   fs.FileInfo
	unread []fs.DirEntry
}

func (d *openDir) Stat() (fs.FileInfo, error) { return d.info, nil }
func (d *openDir) Close() error               { return nil }

func (d *openDir) Read([]byte) (int, error) {
	return 0, &fs.PathError{Op: "read", Path: d.info.Name(), Err: syscall.EISDIR}
}

func (d *openDir) ReadDir(n int) (list []fs.DirEntry, err error) {
	if n > 0 && len(d.unread) == 0 {
		return nil, io.EOF
	}
	if n <= 0 || n > len(d.unread) {
		n = len(d.unread)
	}
	list, d.unread = d.unread[:n:n], d.unread[n:]
	return list, nil
}
