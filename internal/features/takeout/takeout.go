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
// archive in memory, and a line of the index for each page. Package archive paces the work.
//
// The archive is not a snapshot: it has what each room had when it was read.
//
// # Rejected alternatives
//
// One file for all messages in each format: a zip has one open entry at a time, so it would take a scan
// for each, and browsers fail on very long pages.
package takeout

import (
	"context"
	"io"
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/feature"
	"github.com/klatch-chat/klatch/internal/features/archive"
)

// Exporter writes the archives of one node. It is safe for concurrent use.
type Exporter struct {
	engine   *engine.Engine
	features []feature.Feature
	archiver *archive.Archiver
}

// New returns an Exporter.
func New(e *engine.Engine, features []feature.Feature, archiver *archive.Archiver) *Exporter {
	return &Exporter{e, features, archiver}
}

// export is one archive that is being written.
type export struct {
	*Exporter
	ctx      context.Context
	who      *engine.Identity // the caller
	person   *engine.Identity
	profile  engine.User // of the person
	out      *archive.Writer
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
	e := &export{Exporter: x, ctx: ctx, who: who, person: &engine.Identity{User: user}}
	e.contents = contents{Format: 1, At: engine.Time(time.Now().UnixMilli()), Limited: who.User != user && !who.Operator, Pages: []pageLink{}}
	return x.archiver.Write(ctx, w, e.contents.At.Std(), e.write)
}

func (e *export) write(out *archive.Writer) error {
	e.out = out
	a, err := e.account()
	if err != nil {
		return err
	}
	e.profile = a.Profile.User
	if err := e.addAvatar(a); err != nil {
		return err
	}
	if err := out.AddJSON("account.json", a); err != nil {
		return err
	}
	if err := e.addRecords(); err != nil {
		return err
	}
	if err := e.addRooms(); err != nil {
		return err
	}
	if err := out.AddJSON("contents.json", e.contents); err != nil {
		return err
	}
	return out.Add("index.html", e.indexPage(a).Bytes())
}
