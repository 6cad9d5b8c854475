package storage

import (
	"encoding/binary"
	"strings"

	"github.com/klatch-chat/klatch/engine"
)

// The content that messages name, under a key for each message. It is derived from events of
// its own, not from posts: a version that does not know them keeps them for later, so no node
// takes a file that is in use for one that is not. Messages that are deleted, or whose room is,
// name nothing. The sizes are added up for each author.

// fileRecord is what one message needs.
type fileRecord struct {
	version engine.ID // of the event; if there are several, the first counts
	user    engine.ID
	files   []engine.StoredFile
}

const storedFileSize = len(engine.FileHash{}) + 8

func (r *fileRecord) append(dst []byte) []byte {
	dst = append(append(dst, r.version[:]...), r.user[:]...)
	for _, f := range r.files {
		dst = binary.BigEndian.AppendUint64(append(dst, f.Hash[:]...), uint64(f.Size))
	}
	return dst
}

func parseFiles(b []byte) (r fileRecord, err error) {
	if len(b) < 2*idSize || (len(b)-2*idSize)%storedFileSize != 0 {
		return r, errRecord
	}
	r.version, r.user = engine.ID(b[:idSize]), engine.ID(b[idSize:2*idSize])
	for b = b[2*idSize:]; len(b) > 0; b = b[storedFileSize:] {
		f := engine.StoredFile{Hash: engine.FileHash(b[:len(engine.FileHash{})])}
		f.Size = int64(binary.BigEndian.Uint64(b[len(f.Hash):]))
		r.files = append(r.files, f)
	}
	return r, nil
}

func (r *fileRecord) bytes() (n int) {
	for _, f := range r.files {
		n += int(f.Size)
	}
	return n
}

// attach applies the event that says what a message needs.
func (t *Tx) attach(e *engine.Event, p *engine.Attached) error {
	room, err := readRoomRecord(t, e.Room)
	if err != nil || !room.Deleted.IsZero() {
		return err
	}
	deleted, err := t.get(messageKey(e.Room, p.Message, subDeleted))
	if err != nil || deleted != nil {
		return err
	}
	r, k := fileRecord{e.ID(), e.User, p.Files}, idKey(kindFiles, e.Room, p.Message)
	v, err := t.get(k)
	if err != nil {
		return err
	}
	if v != nil {
		before, err := parseFiles(v)
		if err != nil || before.version.Compare(r.version) < 0 {
			return err
		}
		if err := t.release(k, v); err != nil {
			return err
		}
	}
	if err := t.set(k, r.append(nil)); err != nil {
		return err
	}
	return t.addCount(idKey(kindFileBytes, r.user), r.bytes())
}

// release removes a record from the views.
func (t *Tx) release(k, v []byte) error {
	if v == nil {
		return nil
	}
	r, err := parseFiles(v)
	if err != nil {
		return err
	}
	if err := t.del(k); err != nil {
		return err
	}
	return t.addCount(idKey(kindFileBytes, r.user), -r.bytes())
}

// releaseMessage is for a deleted message.
func (t *Tx) releaseMessage(room, id engine.ID) error {
	k := idKey(kindFiles, room, id)
	v, err := t.get(k)
	if err != nil {
		return err
	}
	return t.release(k, v)
}

// releaseRoom is for all messages of a deleted room.
func (t *Tx) releaseRoom(room engine.ID) error {
	prefix, keys := appendIDs(nil, kindFiles, room), map[string]bool{}
	err := t.s.scan(prefix, func(k key, _ []byte) error { keys[string(k.build())] = true; return nil })
	if err != nil {
		return err
	}
	for k := range t.overlay {
		if strings.HasPrefix(k, string(prefix)) {
			keys[k] = true
		}
	}
	for k := range keys {
		v, err := t.get([]byte(k))
		if err == nil {
			err = t.release([]byte(k), v)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// FileBytes returns the size of the files in a user's messages.
func (s *Store) FileBytes(user engine.ID) (int64, error) {
	v, err := s.get(idKey(kindFileBytes, user))
	if err != nil {
		return 0, err
	}
	n, err := parseCount(v)
	return int64(n), err
}

// NamedFiles calls fn for all content that messages name, in no order, and more than once for
// content that several messages name.
func (s *Store) NamedFiles(fn func(engine.StoredFile) error) error {
	return s.FileUses(func(_, _ engine.ID, f engine.StoredFile) error { return fn(f) })
}

// FileUses calls fn for each content of each message. Of an avatar both IDs are its owner's.
func (s *Store) FileUses(fn func(room, message engine.ID, f engine.StoredFile) error) error {
	each := func(room, message engine.ID, files []engine.StoredFile) error {
		for _, f := range files {
			if err := fn(room, message, f); err != nil {
				return err
			}
		}
		return nil
	}
	// Restored rooms come first, so that a message whose event arrives meanwhile is not missed.
	for o := range s.Position().All() {
		room, posts, err := s.unattached(o)
		if err != nil {
			return err
		}
		for _, p := range posts {
			if err := each(room, p.version, p.files); err != nil {
				return err
			}
		}
	}
	return s.scan([]byte{kindFiles}, func(k key, v []byte) error {
		if s.unrepaired.Load() {
			if deleted, err := isDeleted(s, k.ids[0], k.ids[1]); err != nil || deleted {
				return err
			}
		}
		r, err := parseFiles(v)
		if err != nil {
			return err
		}
		return each(k.ids[0], k.ids[1], r.files)
	})
}
