package storage

import (
	"errors"
	"slices"

	"github.com/klatch-chat/klatch/engine"
)

// A room that is restored from a backup is the log of an origin of its own (package backup). Version
// 91a9be7 wrote such logs without the events that name files. FileUses reads these files from the
// posts, so they are kept, copied and backed up. RepairRoom makes the missing events.
//
// The result is only in memory: a released version would report keys that no event asks for as damage.

// beginsRestoredRoom reports whether an event is the first of a restored room.
func beginsRestoredRoom(e *engine.Event) bool {
	return e.Seq == 1 && e.Kind == engine.KindRoomCreated && e.User.IsZero() && e.Room == e.ID()
}

// storedFiles returns the contents that a post needs.
func storedFiles(p *engine.Posted) (list []engine.StoredFile) {
	for _, f := range p.Files {
		list = append(list, engine.StoredFile{Hash: f.Hash, Size: f.Size}, engine.StoredFile{Hash: f.PreviewHash, Size: f.PreviewSize})
	}
	return slices.DeleteFunc(list, func(f engine.StoredFile) bool { return f.Hash.IsZero() })
}

// restoredLog is what has been read of an origin's log. It does not change once it is shared.
type restoredLog struct {
	room    engine.ID // zero: the origin is a node
	through uint64
	posts   []fileRecord // the posts with files; version is the message
}

// readRestored reads the part of an origin's log that earlier calls have not read.
func (s *Store) readRestored(o engine.Origin, last uint64) (restoredLog, error) {
	cached, _ := s.restored.Load(o)
	l, _ := cached.(restoredLog)
	if l.through >= last || l.through > 0 && l.room.IsZero() {
		return l, nil
	}
	first, err := s.logHead(o, 1)
	if err == nil && first.Kind == engine.KindRoomCreated {
		var e *engine.Event
		if e, err = s.logged(o, 1); err == nil && beginsRestoredRoom(e) {
			l.room = e.Room
			err = l.readPosts(s, o, last)
		}
	}
	if l.through = last; err == nil {
		s.restored.Store(o, l)
	}
	return l, err
}

func (l *restoredLog) readPosts(s *Store, o engine.Origin, last uint64) error {
	l.posts = slices.Clip(l.posts)
	return s.scan(appendIDs(nil, kindMessage, l.room), func(k key, v []byte) error {
		if k.sub != subPost || k.ids[1].Origin() != o {
			return nil
		}
		seq, author, data, err := parsePost(v)
		if err != nil || seq <= l.through || seq > last {
			return err
		}
		var p engine.Posted
		err = decodeRecord(data, &p)
		if files := storedFiles(&p); len(files) > 0 {
			l.posts = append(l.posts, fileRecord{k.ids[1], author, files})
		}
		return err
	})
}

// unattached returns the room that an origin has restored, with only those posts that are not deleted
// and whose files no event names.
func (s *Store) unattached(o engine.Origin) (room engine.ID, posts []fileRecord, err error) {
	l, err := s.readRestored(o, s.Position().Seq(o))
	if err != nil {
		return room, nil, err
	}
	for _, p := range l.posts {
		skip, err := isPresent(s.get(idKey(kindFiles, l.room, p.version)))
		if err == nil && !skip {
			skip, err = isDeleted(s, l.room, p.version)
		}
		if err == nil && !skip {
			var before engine.ID
			before, err = s.ExpiredBefore(l.room)
			skip = p.version.Compare(before) < 0
		}
		if err != nil {
			return room, nil, err
		}
		if !skip {
			posts = append(posts, p)
		}
	}
	return l.room, posts, nil
}

// RepairRoom returns the events that a restored room lacks, as the log of a new origin: those that
// name the files of its messages, and one that sets the avatar if the room never had one. It stores
// nothing. If the room was not restored from a backup, the error is engine.ErrNotFound.
func (s *Store) RepairRoom(room engine.ID, avatar engine.StoredFile, origin engine.Origin) (events []*engine.Event, err error) {
	restored, posts, err := s.unattached(room.Origin())
	if err != nil {
		return nil, err
	}
	if restored != room {
		return nil, engine.ErrNotFound
	}
	r, err := readRoomRecord(s, room)
	// Each event directly follows what it belongs to, so every change by a user wins over it.
	add := func(after engine.ID, kind engine.Kind, user engine.ID, payload any) {
		data, failed := s.EncodePayload(payload)
		err = errors.Join(err, failed)
		events = append(events, &engine.Event{Origin: origin, Seq: uint64(len(events) + 1), Stamp: after.Stamp() + 1, Kind: kind, Room: room, User: user, Data: data})
	}
	if r.Avatar == nil && !avatar.Hash.IsZero() {
		add(room, engine.KindAvatarSet, engine.ID{}, &engine.AvatarSet{Hash: avatar.Hash, Size: avatar.Size})
	}
	for _, p := range posts {
		add(p.version, engine.KindAttached, p.user, &engine.Attached{Message: p.version, Files: p.files})
	}
	return events, err
}
