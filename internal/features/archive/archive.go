// Package archive streams the zip archives of personal data and of transcripts to a client.
//
// # Guarantees
//
// All archives of a node take turns, and rest for as long as they have worked. So together they use at most half a
// CPU. None has the turn while it waits for its client or for a file, so a slow client delays nobody else.
//
// An archive needs constant memory, whatever its size and the number of its entries. After an error it lacks its
// directory, so no program takes it for complete.
//
// Proxies end a response that is silent for a minute, and a scan can find nothing for longer. So an archive holds
// back its last bytes, and sends one of them whenever the client has had none for a while.
//
// # Rejected alternatives
//
// Preparing an archive in the background: it would be a second copy of people's messages on one node's disk,
// which a stateless node does not have.
package archive

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"io"
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/lib/zipstream"
)

// A page of an archive ends when it has this many entries or bytes of text. Browsers fail on very long pages.
const (
	PageEntries = 1000
	PageBytes   = 1 << 20
)

const chunkSize = 128 << 10 // of content that is compressed or copied in one step

// OpenFunc opens the content of a file.
type OpenFunc func(context.Context, engine.FileHash) (io.ReadSeekCloser, error)

// Archiver writes the archives of one node. It is safe for concurrent use.
type Archiver struct {
	open OpenFunc
	turn chan struct{} // holds a value while an archive works or rests
}

// New returns an Archiver. open is nil if the node has no files.
func New(open OpenFunc) *Archiver {
	return &Archiver{open: open, turn: make(chan struct{}, 1)}
}

// Writer is one archive that is being written.
type Writer struct {
	*pacer
	open      OpenFunc
	zip       *zipstream.Writer
	checksums zipstream.Spool
	chunk     []byte
}

// Write sends the archive that fill makes. Its entries have the time at. fill runs with the turn, so it must call
// Pace between any two steps of its work, and wait for nothing but the store.
func (a *Archiver) Write(ctx context.Context, to io.Writer, at time.Time, fill func(*Writer) error) error {
	p := newPacer(ctx, to, a.turn)
	w := &Writer{pacer: p, open: a.open, zip: zipstream.NewWriter(p, at), chunk: make([]byte, chunkSize)}
	defer w.zip.Close()
	defer w.checksums.Close()
	defer p.release()
	if err := p.acquire(); err != nil {
		return err
	}
	if err := fill(w); err != nil {
		return err
	}
	if err := w.zip.End(); err != nil {
		return err
	}
	return p.finish()
}

// Add adds a compressed entry.
func (w *Writer) Add(name string, content []byte) error {
	if err := w.compress(name, bytes.NewReader(content)); err != nil {
		return err
	}
	w.noteChecksum(name, sha256.Sum256(content))
	return nil
}

// AddJSON adds an entry with indented JSON.
func (w *Writer) AddJSON(name string, v any) error {
	var b bytes.Buffer
	out := json.NewEncoder(&b)
	out.SetIndent("", "  ")
	out.SetEscapeHTML(false)
	if err := out.Encode(v); err != nil {
		return err
	}
	return w.Add(name, b.Bytes())
}

// AddChecksums adds SHA256SUMS, which lists all earlier entries as sha256sum(1) does.
func (w *Writer) AddChecksums() error {
	return w.compress("SHA256SUMS", w.checksums.Reader())
}

// noteChecksum needs a name without line breaks and backslashes, which the format would have to escape.
func (w *Writer) noteChecksum(name string, sum [sha256.Size]byte) {
	w.checksums.Append(fmt.Appendf(nil, "%x  %s\n", sum, name))
}

func (w *Writer) compress(name string, content io.Reader) error {
	if err := w.zip.Begin(name, zipstream.Deflate); err != nil {
		return err
	}
	for {
		n, err := content.Read(w.chunk)
		if err != nil && err != io.EOF {
			return err
		}
		ended := err == io.EOF
		if _, err := w.zip.Write(w.chunk[:n]); err != nil {
			return err
		}
		if ended {
			return w.zip.Finish()
		}
		if err := w.Pace(); err != nil {
			return err
		}
	}
}
