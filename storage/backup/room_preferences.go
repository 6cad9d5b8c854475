package backup

import (
	"encoding/json"
	"slices"
	"strings"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/core"
)

// roomPreferences are the types of a user's records whose key is a room, or a room and a thread.
var roomPreferences = []string{"notify.level", "notify.muted", "notify.unread", "notify.favorite", core.RecordThreadFollow, core.RecordThreadRead}

// copyPreferences gives the copy what a member has chosen for the original: the level of notifications,
// and the threads that they follow and have read.
func (o *roomCopier) copyPreferences(now engine.Stamp, user engine.ID) error {
	records, err := o.s.RecordsOf(user)
	if err != nil {
		return err
	}
	for _, r := range records {
		if !slices.Contains(roomPreferences, r.Type) || !strings.HasPrefix(r.Key, o.Room.String()) || !o.translate(&r) {
			continue
		}
		if err := o.addTo(engine.ID{}, now, engine.KindRecordSet, user, &r); err != nil {
			return err
		}
	}
	return nil
}

// translate replaces the IDs in a record by those of the copy. It reports whether the record still applies.
func (o *roomCopier) translate(r *engine.RecordSet) bool {
	thread, isThread := core.ParseThreadKey(r.Key)
	if r.Key = o.room.String(); isThread {
		root, ok := o.ids[thread.Message]
		if !ok {
			return false
		}
		r.Key += "/" + root.String()
	}
	if r.Type != core.RecordThreadRead && r.Type != "notify.unread" {
		return true
	}
	var marker engine.ID
	if json.Unmarshal([]byte(r.Value), &marker) != nil {
		return false
	}
	copied, ok := o.ids[marker]
	if !ok { // the message was deleted; copies have the times of their originals
		copied = engine.MakeID(marker.Stamp(), o.Origin)
	}
	r.Value = `"` + copied.String() + `"`
	return true
}
