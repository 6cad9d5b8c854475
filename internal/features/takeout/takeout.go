// Package takeout writes one person's data as a zip archive, with pages for people and JSON for
// programs. docs/run/erasure.md#one-persons-data describes the content.
//
// # Guarantees
//
// The archive has nothing that another person wrote, and no password hash, token or push address.
// A person gets their own messages also from rooms that they have left, but not what became of those
// rooms. An administrator gets only what other routes show them too. The operator gets everything.
//
// An export reads the person's messages, and those to which they have reacted. It holds one page of the
// archive in memory, and a directory entry for each page and file. All exports of a node take turns
// and rest after each step, so together they scan and render with at most half a CPU.
//
// The archive is not a snapshot: it has what each room had when it was read. After an error it lacks
// its directory, so no program takes it for complete.
//
// # Rejected alternatives
//
// Preparing the archive in the background: it would be a second copy of personal data on one node's
// disk, which a stateless node does not have. One file for all messages in each format: a zip has one
// open entry at a time, so it would take a scan for each, and browsers fail on very long pages.
package takeout

import (
	"archive/zip"
	"context"
	"encoding/json"
	"io"
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/feature"
)

// Exporter writes the archives of one node. It is safe for concurrent use.
type Exporter struct {
	engine   *engine.Engine
	features []feature.Feature
	open     OpenFunc
	turn     chan struct{} // holds a value while an export works or rests
}

// OpenFunc opens the content of a file.
type OpenFunc func(context.Context, engine.FileHash) (io.ReadSeekCloser, error)

// New returns an Exporter. open is nil if the node has no files.
func New(e *engine.Engine, features []feature.Feature, open OpenFunc) *Exporter {
	return &Exporter{e, features, open, make(chan struct{}, 1)}
}

// export is one archive that is being written.
type export struct {
	*Exporter
	ctx      context.Context
	who      *engine.Identity // the caller
	person   *engine.Identity
	out      *trickle
	zip      *zip.Writer
	contents contents
}

// contents is contents.json, which is written last.
type contents struct {
	Format int         `json:"klatch_personal_data"`
	At     engine.Time `json:"at"`
	// Limited is set in an administrator's export, which lacks settings and rooms that they may not read.
	Limited      bool       `json:"limited"`
	Messages     int        `json:"messages"`
	Reactions    int        `json:"reactions"`
	MissingFiles int        `json:"missing_files"`
	Pages        []pageLink `json:"pages"`
}

// Write writes the archive of a user. The caller is that user, an administrator or the operator.
func (x *Exporter) Write(ctx context.Context, w io.Writer, who *engine.Identity, user engine.ID) error {
	if who.User != user {
		if err := x.engine.Administers(who); err != nil {
			return err
		}
	}
	e := &export{Exporter: x, ctx: ctx, who: who, person: &engine.Identity{User: user}, out: &trickle{to: w, last: time.Now()}}
	e.zip = zip.NewWriter(e.out)
	e.contents = contents{Format: 1, At: engine.Time(time.Now().UnixMilli()), Limited: who.User != user && !who.Operator, Pages: []pageLink{}}
	a, err := e.account()
	if err != nil {
		return err
	}
	if err := e.addAvatar(a); err != nil {
		return err
	}
	if err := e.addJSON("account.json", a); err != nil {
		return err
	}
	if err := e.addRecords(); err != nil {
		return err
	}
	// This ends the previous entry, so that there are bytes to trickle during the scan.
	if _, err := e.zip.CreateHeader(&zip.FileHeader{Name: "rooms/", Modified: e.contents.At.Std()}); err != nil {
		return err
	}
	if err := e.zip.Flush(); err != nil { // the client sees the download begin
		return err
	}
	if err := e.addRooms(); err != nil {
		return err
	}
	if err := e.addJSON("contents.json", e.contents); err != nil {
		return err
	}
	if err := e.addHTML("index.html", "index", map[string]any{"Account": a, "Contents": e.contents, "Settings": a.settingRows()}); err != nil {
		return err
	}
	if err := e.zip.Close(); err != nil {
		return err
	}
	return e.out.send(len(e.out.held))
}

func (e *export) create(name string, method uint16) (io.Writer, error) {
	h := &zip.FileHeader{Name: name, Method: method, Modified: e.contents.At.Std().UTC()}
	h.SetMode(0o600)
	return e.zip.CreateHeader(h)
}

func (e *export) addJSON(name string, v any) error {
	w, err := e.create(name, zip.Deflate)
	if err != nil {
		return err
	}
	out := json.NewEncoder(w)
	out.SetIndent("", "  ")
	out.SetEscapeHTML(false)
	return out.Encode(v)
}

func (e *export) addHTML(name, template string, data any) error {
	w, err := e.create(name, zip.Deflate)
	if err != nil {
		return err
	}
	return templates().ExecuteTemplate(w, template, data)
}

// paced runs a step that uses the CPU, and then keeps all exports waiting for as long as it took. The
// step must not write to the client, who could make the others wait.
func (e *export) paced(step func() error) error {
	if err := e.keepAlive(); err != nil {
		return err
	}
	select {
	case e.turn <- struct{}{}:
	case <-e.ctx.Done():
		return e.ctx.Err()
	}
	defer func() { <-e.turn }()
	began := time.Now()
	err := step()
	time.Sleep(time.Since(began))
	return err
}

// keepAlive sends a byte if the client has had none for a while.
func (e *export) keepAlive() error {
	if err := e.ctx.Err(); err != nil || time.Since(e.out.last) < idleTime {
		return err
	}
	if err := e.zip.Flush(); err != nil {
		return err
	}
	return e.out.send(min(1, len(e.out.held)))
}

const (
	idleTime  = 15 * time.Second
	heldBytes = 256 // enough for an hour
)

// trickle holds back the last bytes of a stream. A scan can find nothing for minutes, and proxies end a
// response that is silent for one.
type trickle struct {
	to   io.Writer
	held []byte
	last time.Time // of a write to the client
}

func (t *trickle) Write(b []byte) (int, error) {
	t.held = append(t.held, b...)
	return len(b), t.send(len(t.held) - heldBytes)
}

func (t *trickle) send(n int) error {
	if n <= 0 {
		return nil
	}
	_, err := t.to.Write(t.held[:n])
	t.held, t.last = t.held[:copy(t.held, t.held[n:])], time.Now()
	return err
}
