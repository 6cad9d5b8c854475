package storage

import (
	"cmp"
	"maps"
	"slices"

	"github.com/klatch-chat/klatch/engine"
)

// NeededFile is a content that a message or an avatar in a snapshot needs.
type NeededFile struct {
	engine.StoredFile
	Name     string    // as users know it
	Room     engine.ID // or the owner of an avatar
	RoomName string
	Message  engine.ID // zero for an avatar
}

// Files returns each use of a content in the snapshot, by room and message. It is complete after the
// last chunk.
func (i *Inspection) Files() (list []NeededFile) {
	for _, at := range slices.SortedFunc(maps.Keys(i.files.uses), comparePair) {
		use, owner := i.files.uses[at], i.files.owners[at.a]
		for _, f := range use.files {
			if owner.deleted || f.Hash.IsZero() || at.a != at.b && at.b.Compare(owner.expired) < 0 {
				continue
			}
			n := NeededFile{f, nameOfContent(use.shown, f.Hash), at.a, owner.room, at.b}
			if at.a == at.b {
				n.Name, n.Message = "avatar of "+cmp.Or(owner.room, owner.user), engine.ID{}
			}
			list = append(list, n)
		}
	}
	return list
}

func nameOfContent(shown []engine.Attachment, h engine.FileHash) string {
	for _, a := range shown {
		switch h {
		case a.Hash:
			return a.Name
		case a.PreviewHash:
			return "preview of " + a.Name
		}
	}
	return ""
}

// fileCollector finds the contents that a snapshot needs. It reads the log, not the view of files,
// which an older version may have left incomplete. It relies on the order of keys: the log, messages,
// rooms, users, expiries. A malformed value is skipped: a check reports it, and it must not prevent a backup.
type fileCollector struct {
	uses     map[idPair]fileUse // by room and message, or the owner of an avatar twice
	owners   map[engine.ID]fileOwner
	restored map[engine.Origin]bool // see view_file_restored.go
}

type fileUse struct {
	version engine.ID
	files   []engine.StoredFile
	shown   []engine.Attachment
}

type fileOwner struct {
	room, user string // one of them has its name
	deleted    bool
	expired    engine.ID // messages before it
}

func newFileCollector() *fileCollector {
	return &fileCollector{map[idPair]fileUse{}, map[engine.ID]fileOwner{}, map[engine.Origin]bool{}}
}

func (c *fileCollector) finish() error { return nil }

// add implements entrySink. The verifier has checked the form of the key.
func (c *fileCollector) add(k, v []byte) error {
	switch k[0] {
	case kindLog:
		if _, e, _ := parseEntry(v); e != nil {
			c.event(e)
		}
	case kindMessage:
		c.message(idPair{engine.ID(k[1:]), messageID(k)}, k[len(k)-2], v)
	case kindRoom:
		var r roomRecord
		if _, ok := c.owners[engine.ID(k[1:])]; ok && decodeRecord(v, &r) == nil {
			c.owners[engine.ID(k[1:])] = fileOwner{room: r.Name.Value, deleted: !r.Deleted.IsZero()}
		}
	case kindExpiry:
		if owner, ok := c.owners[engine.ID(k[1:])]; ok {
			owner.expired, _ = parseID(v)
			c.owners[engine.ID(k[1:])] = owner
		}
	case kindUser:
		var u userRecord
		if _, ok := c.owners[engine.ID(k[1:])]; ok && decodeRecord(v, &u) == nil {
			c.owners[engine.ID(k[1:])] = fileOwner{user: u.Username.Value, deleted: u.deleted()}
		}
	}
	return nil
}

func (c *fileCollector) event(e *engine.Event) {
	if beginsRestoredRoom(e) {
		c.restored[e.Origin] = true
	}
	if e.Kind != engine.KindAttached && e.Kind != engine.KindAvatarSet || decodePayload(e) != nil {
		return
	}
	switch p := e.Payload.(type) {
	case *engine.Attached:
		if at := (idPair{e.Room, p.Message}); minID(c.uses[at].version, e.ID()) == e.ID() {
			c.set(at, fileUse{version: e.ID(), files: p.Files})
		}
	case *engine.AvatarSet:
		owner := cmp.Or(e.Room, e.User)
		if at := (idPair{owner, owner}); e.ID().Compare(c.uses[at].version) > 0 {
			c.set(at, fileUse{version: e.ID(), files: []engine.StoredFile{{Hash: p.Hash, Size: p.Size}}})
		}
	}
}

func (c *fileCollector) message(at idPair, sub byte, v []byte) {
	use, attached := c.uses[at]
	switch {
	case sub == subDeleted:
		delete(c.uses, at)
	case sub == subPost && (attached || c.restored[at.b.Origin()]):
		var m message
		if m.putPost(v) != nil || len(m.posted.Files) == 0 {
			return
		}
		if use.shown = m.posted.Files; !attached {
			use.files = storedFiles(m.posted)
		}
		c.set(at, use)
	}
}

func (c *fileCollector) set(at idPair, use fileUse) { c.uses[at], c.owners[at.a] = use, fileOwner{} }
