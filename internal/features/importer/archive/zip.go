package archive

import (
	"archive/zip"
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"path"
	"slices"
	"strings"
	"syscall"
	"time"
	"unicode/utf8"

	"golang.org/x/text/encoding/charmap"
)

// limits bound the memory for a zip's directory, and the work of reading its content. Sizes can be
// trusted: archive/zip fails the read of an entry that is larger than the directory says.
type limits struct {
	entries   int
	directory int    // bytes
	size      uint64 // bytes of all entries, uncompressed
	ratio     uint64 // of that size to the zip's
	ratioFrom uint64 // the size up to which any ratio is accepted
}

var zipLimits = limits{entries: 2_000_000, directory: 1 << 30, size: 1 << 40, ratio: 200, ratioFrom: 1 << 30}

const (
	maxPath = 4096
	unpack  = "unpack it, and import the folder"
)

// Signatures and flags of PKWARE's APPNOTE.TXT, sections 4.3 and 4.4.4.
const (
	fileSignature    = "PK\x03\x04"
	entrySignature   = "PK\x01\x02"
	endSignature     = "PK\x05\x06"
	locatorSignature = "PK\x06\x07"
	flagEncrypted    = 1
)

type readerAtCloser interface {
	io.ReaderAt
	io.Closer
}

// zipped is a source in a zip. The file system of archive/zip is not used: it serves "../a" as "a".
type zipped struct {
	io.Closer
	entries map[string]*entry
}

func openZip(f readerAtCloser, size int64, l limits) (*Archive, error) {
	files, err := l.load(f, size)
	if err == nil {
		err = l.check(files, uint64(size))
	}
	if err != nil {
		return nil, err
	}
	z := zipped{f, map[string]*entry{".": {name: "."}}}
	a := &Archive{source: z}
	for _, file := range files {
		name := decodeName(withSlashes(file.Name))
		isDir := strings.HasSuffix(name, "/") || file.Mode().IsDir()
		switch {
		case hidden(name):
		case !local(name) || !isDir && !file.Mode().IsRegular() || !z.add(path.Clean(name), file, isDir):
			a.Ignored = append(a.Ignored, name)
		}
		if len(z.entries)-1 > l.entries { // with the folders that only paths imply
			return nil, l.tooMany()
		}
	}
	for _, e := range z.entries {
		slices.SortFunc(e.children, func(a, b fs.DirEntry) int { return strings.Compare(a.Name(), b.Name()) })
	}
	a.descend()
	return a, nil
}

func (l limits) tooMany() error {
	return fmt.Errorf("the zip has more than the limit of %d entries: %s", l.entries, unpack)
}

// load reads the directory, unless it is too large.
func (l limits) load(f io.ReaderAt, size int64) ([]*zip.File, error) {
	if declaredEntries(f, size) > uint64(l.entries) {
		return nil, l.tooMany()
	}
	m := &meter{ReaderAt: f, limits: l}
	r, err := zip.NewReader(m, size)
	m.loaded = true
	switch {
	case m.err != nil:
		return nil, m.err
	case err != nil && !errors.Is(err, zip.ErrInsecurePath):
		return nil, damaged(err)
	}
	return r.File, nil
}

func damaged(err error) error {
	return fmt.Errorf("the zip is truncated or damaged (%w): download or copy it again", err)
}

// declaredEntries returns the number of entries that the end of a zip states, or 0.
func declaredEntries(f io.ReaderAt, size int64) uint64 {
	const endSize, locatorSize, maxComment = 22, 20, 1<<16 - 1
	tail := make([]byte, min(size, locatorSize+endSize+maxComment))
	if _, err := f.ReadAt(tail, size-int64(len(tail))); err != nil {
		return 0
	}
	end := bytes.LastIndex(tail, []byte(endSignature))
	if end < locatorSize || end+endSize > len(tail) {
		return 0
	}
	locator := tail[end-locatorSize:]
	if !bytes.HasPrefix(locator, []byte(locatorSignature)) {
		return uint64(binary.LittleEndian.Uint16(tail[end+10:]))
	}
	var count [8]byte // in the zip64 end record
	if _, err := f.ReadAt(count[:], int64(binary.LittleEndian.Uint64(locator[8:]))+32); err != nil {
		return 0
	}
	return binary.LittleEndian.Uint64(count[:])
}

// meter stops the loading of a directory that is larger than declared, which archive/zip would read to
// its end. Its counts are rough, because some bytes are read twice.
type meter struct {
	io.ReaderAt
	limits         limits
	entries, bytes int
	loaded         bool
	err            error
}

func (m *meter) ReadAt(b []byte, offset int64) (int, error) {
	n, err := m.ReaderAt.ReadAt(b, offset)
	if m.loaded {
		return n, err
	}
	const readTwice = 2000 // the entries that fit into the end of a zip
	m.entries += bytes.Count(b[:n], []byte(entrySignature))
	switch m.bytes += n; {
	case m.entries > m.limits.entries+readTwice:
		m.err = m.limits.tooMany()
	case m.bytes > m.limits.directory:
		m.err = fmt.Errorf("the zip's list of entries is larger than the limit of %d MiB: %s", m.limits.directory>>20, unpack)
	default:
		return n, err
	}
	return 0, m.err
}

// check refuses content that is too large or cannot be read.
func (l limits) check(files []*zip.File, zipSize uint64) error {
	var total uint64
	for _, f := range files {
		switch {
		case f.Flags&flagEncrypted != 0:
			return errors.New("the zip is encrypted: unpack it with its password, and import the folder")
		case f.Method != zip.Store && f.Method != zip.Deflate:
			return fmt.Errorf("the zip uses compression method %d, and only Deflate is supported: %s", f.Method, unpack)
		case f.UncompressedSize64 > l.size-total:
			return fmt.Errorf("the zip unpacks to more than the limit of %d GiB: %s", l.size>>30, unpack)
		}
		total += f.UncompressedSize64
	}
	if total > l.ratioFrom && total/zipSize > l.ratio {
		return fmt.Errorf("the zip unpacks to %d times its size, and the limit is %d: if you trust it, %s", total/zipSize, l.ratio, unpack)
	}
	return nil
}

// withSlashes replaces the backslashes that separate folders. In Japanese and Chinese code pages that byte is
// also the second of some characters, and the rest of such a name must not pass for another folder.
func withSlashes(name string) string {
	all := strings.ReplaceAll(name, `\`, "/")
	if !utf8.ValidString(name) && strings.Contains(name, "/") && local(all) {
		return name
	}
	return all
}

// decodeName reads the two encodings of the format: UTF-8 and code page 437 (APPNOTE.TXT, appendix D).
// It ignores the flag for UTF-8, which Slack does not set.
func decodeName(name string) string {
	if !utf8.ValidString(name) {
		name, _ = charmap.CodePage437.NewDecoder().String(name) // every byte has a character
	}
	return name
}

// local reports whether a name stays inside the archive on every operating system.
func local(name string) bool {
	hasDrive := len(name) > 2 && name[1:3] == ":/"
	return name != "" && len(name) <= maxPath && name[0] != '/' && !hasDrive &&
		!strings.Contains(name, "\x00") && !strings.Contains("/"+name+"/", "/../")
}

// add adds an entry and the folders above it. It returns false if a name is taken.
func (z zipped) add(name string, file *zip.File, isDir bool) bool {
	if e := z.entries[name]; e != nil {
		return isDir && e.IsDir()
	}
	dir := path.Dir(name)
	if !z.add(dir, nil, true) {
		return false
	}
	e := &entry{name: path.Base(name)}
	if !isDir {
		e.file = file
	}
	z.entries[name] = e
	z.entries[dir].children = append(z.entries[dir].children, e)
	return true
}

func (z zipped) Stat(name string) (fs.FileInfo, error) {
	if e := z.entries[name]; e != nil {
		return e, nil
	}
	return nil, &fs.PathError{Op: "stat", Path: name, Err: fs.ErrNotExist}
}

func (z zipped) ReadDir(name string) ([]fs.DirEntry, error) {
	switch e := z.entries[name]; {
	case e == nil:
		return nil, &fs.PathError{Op: "readdir", Path: name, Err: fs.ErrNotExist}
	case !e.IsDir():
		return nil, &fs.PathError{Op: "readdir", Path: name, Err: syscall.ENOTDIR}
	default:
		return slices.Clone(e.children), nil
	}
}

// Open opens a name that Stat has found to be a file.
func (z zipped) Open(name string) (fs.File, error) {
	e := z.entries[name]
	content, err := e.file.Open()
	if err != nil {
		return nil, &fs.PathError{Op: "open", Path: name, Err: damaged(err)}
	}
	return openEntry{content, e}, nil
}

type openEntry struct {
	io.ReadCloser
	entry *entry
}

func (f openEntry) Read(b []byte) (int, error) {
	n, err := f.ReadCloser.Read(b)
	if err != nil && err != io.EOF {
		err = damaged(err)
	}
	return n, err
}

func (f openEntry) Stat() (fs.FileInfo, error) { return f.entry, nil }

// entry is a file or folder of a zip, as fs.FileInfo and fs.DirEntry.
type entry struct {
	name     string
	file     *zip.File // nil for a folder
	children []fs.DirEntry
}

func (e *entry) Name() string               { return e.name }
func (e *entry) IsDir() bool                { return e.file == nil }
func (e *entry) Type() fs.FileMode          { return e.Mode().Type() }
func (e *entry) Info() (fs.FileInfo, error) { return e, nil }
func (e *entry) Sys() any                   { return nil }

func (e *entry) Mode() fs.FileMode {
	if e.IsDir() {
		return fs.ModeDir | 0o555
	}
	return 0o444
}

func (e *entry) Size() int64 {
	if e.IsDir() {
		return 0
	}
	return int64(e.file.UncompressedSize64)
}

func (e *entry) ModTime() time.Time {
	if e.IsDir() {
		return time.Time{}
	}
	return e.file.Modified
}
