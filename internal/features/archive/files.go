package archive

import (
	"crypto/sha256"
	"fmt"
	"io"
	"strings"
	"unicode"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/lib/zipstream"
)

const maxName = 80 // bytes; Windows limits a whole path to 260

// RoomFolder returns the folder of a room's pages, with its slash.
func RoomFolder(room engine.ID) string { return "rooms/" + room.String() + "/" }

// FilePath returns the path of one of a message's files, within the folder of its room.
func FilePath(m *engine.Message, index int) string {
	return fmt.Sprintf("files/%s-%d-%s", m.ID, index+1, safeName(m.Files[index].Name))
}

// safeName returns a name that every file system accepts after a prefix, and that needs no escaping in
// a link. A long name loses its start, to keep its extension.
func safeName(name string) string {
	name = strings.Map(func(r rune) rune {
		if unicode.IsLetter(r) || unicode.IsDigit(r) || unicode.IsMark(r) || r == '.' || r == '-' {
			return r
		}
		return '_'
	}, name)
	for strings.Contains(name, "..") { // some programs refuse it anywhere in a name
		name = strings.ReplaceAll(name, "..", ".")
	}
	return strings.TrimRight(strings.ToValidUTF8(name[max(0, len(name)-maxName):], ""), ".")
}

// AddFile copies a stored file into the archive, and reports whether it was whole. One that cannot be read is no
// error: the rest is still worth having. A damaged one is listed with the checksum that it should have.
func (w *Writer) AddFile(name string, hash engine.FileHash) (whole bool, err error) {
	var content io.ReadCloser
	err = w.wait(func() { content = w.openFile(hash) })
	if content == nil {
		return false, err
	}
	defer content.Close()
	if err != nil {
		return false, err
	}
	if err := w.zip.Begin(name, zipstream.Store); err != nil {
		return false, err
	}
	sum := sha256.New()
	for n := len(w.chunk); n == len(w.chunk); {
		// A failed read shows in the sum.
		if err := w.wait(func() { n, _ = io.ReadFull(content, w.chunk) }); err != nil {
			return false, err
		}
		sum.Write(w.chunk[:n])
		if _, err := w.zip.Write(w.chunk[:n]); err != nil {
			return false, err
		}
	}
	if err := w.zip.Finish(); err != nil {
		return false, err
	}
	w.noteChecksum(name, hash)
	return engine.FileHash(sum.Sum(nil)) == hash, nil
}

// FileStart returns at most the first n bytes of a stored file, and none if it cannot be read.
func (w *Writer) FileStart(hash engine.FileHash, n int64) (start []byte, err error) {
	err = w.wait(func() {
		if content := w.openFile(hash); content != nil {
			start, _ = io.ReadAll(io.LimitReader(content, n))
			_ = content.Close() // it was only read
		}
	})
	return start, err
}

// openFile returns nil if the file cannot be opened.
func (w *Writer) openFile(hash engine.FileHash) io.ReadCloser {
	if w.open == nil {
		return nil
	}
	content, err := w.open(w.ctx, hash)
	if err != nil {
		return nil
	}
	return content
}
