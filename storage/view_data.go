package storage

import (
	"encoding/json"
	"errors"
	"strconv"

	"github.com/klatch-chat/klatch/engine"
)

// The data of a room, and the changed data of a message, are records (engine/app_data.go). Reading
// them costs a look-up for each message, but only in rooms in which the data of any has changed.

// aboutChangedData names the cache entry that says whether a room is one of those. Its tag is
// AboutAmended.
const aboutChangedData engine.SubjectKind = 'j'

// dataChanged invalidates what a record of app data, or of a room's rules or publication, changes.
func (t *Tx) dataChanged(e *engine.Event, p *engine.RecordSet) error {
	switch {
	case p.Type == engine.RecordRoomData || p.Type == engine.RecordRoomRule || p.Type == engine.RecordPublication:
		t.invalidate(engine.About(engine.AboutRoom, e.Room, engine.ID{}))
		t.invalidate(publicTag)
	case p.Type == engine.RecordMessageData && !p.Message.IsZero():
		if err := t.setEditIndex(e, p.Message); err != nil {
			return err
		}
		return t.change(e.Room, p.Message, func(*message) error { return nil }) // notes if the post is still to come
	}
	return nil
}

func readRoomData(g getter, room engine.ID) (engine.AppData, error) {
	r, err := readRecord(g, room, engine.RecordSet{Type: engine.RecordRoomData})
	if errors.Is(err, engine.ErrNotFound) {
		return "", nil
	}
	return engine.AppData(dataOf(r)), err
}

// readRoomRules adds a room's rules to it. A value that is not a number, which an import may contain,
// counts as none.
func readRoomRules(g getter, room *engine.Room) (err error) {
	rule := func(key string) int {
		r, failed := readRecord(g, room.ID, engine.RecordSet{Type: engine.RecordRoomRule, Key: key})
		err = errors.Join(err, ignoreNotFound(failed))
		n, _ := strconv.Atoi(r.Value)
		return max(0, n)
	}
	if room.Moderated = rule(engine.RuleAny) > 0; room.Moderated {
		room.Announcement, room.SlowMode = rule(engine.RuleAnnouncement) > 0, rule(engine.RuleSlowMode)
		room.ThreadReplies = room.Announcement && rule(engine.RuleThreadReplies) > 0
	}
	return err
}

// readPublishedFrom returns engine.Room.PublishedFrom. A malformed record counts as none.
func readPublishedFrom(g getter, id engine.ID, room *roomRecord) (engine.ID, error) {
	if room.Private.Value || room.Direct.Value {
		return engine.ID{}, nil
	}
	r, err := readRecord(g, id, engine.RecordSet{Type: engine.RecordPublication})
	if err != nil {
		return engine.ID{}, ignoreNotFound(err)
	}
	var p engine.Publication
	if json.Unmarshal([]byte(r.Value), &p) != nil || room.Private.Version.Compare(p.Since) >= 0 {
		return engine.ID{}, nil
	}
	return p.From(), nil
}

// dataOf returns the value of a record; nil for null, and for what is not JSON, which an import may
// contain.
func dataOf(r engine.RecordSet) json.RawMessage {
	if data := []byte(r.Value); r.Value != "null" && json.Valid(data) {
		return data
	}
	return nil
}

// hasChangedData reports whether the data of any message of a room has changed.
func (s *Store) hasChangedData(room engine.ID) (bool, error) {
	tag := engine.About(engine.AboutAmended, room, engine.ID{})
	return cached(s.cache, engine.About(aboutChangedData, room, engine.ID{}), tag, tag, 0, func() (bool, error) {
		it, err := s.within(textKey(kindRecord, engine.RecordMessageData, room), textKey(kindRecord, engine.RecordMessageData+removedType, room))
		if err != nil {
			return false, err
		}
		return it.First(), done(it, nil)
	})
}

// withChangedData is withData for messages of one room.
func (s *Store) withChangedData(g getter, list ...*engine.Message) error {
	if len(list) == 0 {
		return nil
	}
	changed, err := s.hasChangedData(list[0].Room)
	for i := 0; changed && err == nil && i < len(list); i++ {
		err = withData(g, list[i])
	}
	return err
}

// withData gives a message its changed data, if it has any.
func withData(g getter, m *engine.Message) error {
	r, err := readRecord(g, m.Room, engine.RecordSet{Type: engine.RecordMessageData, Message: m.ID})
	switch {
	case errors.Is(err, engine.ErrNotFound):
		return nil
	case err != nil || m.Deleted:
		return err
	}
	m.Data = dataOf(r)
	return nil
}
