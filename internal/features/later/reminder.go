package later

import (
	"cmp"
	"context"
	"encoding/json"
	"strings"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/features/rooms"
)

// A reminder is two messages in the user's notes. The first is their own, with the note and a link to the
// subject, so it is edited, exported and deleted like all that they write. The second is a system message that
// names it, so it is counted, pushed and paused like any direct message.

const reminderPrefix = `{"klatch":{"event":"reminder","note":"`

func (it *item) remind(ctx context.Context, e *engine.Engine, who *engine.Identity) error {
	alarm, err1 := it.posted(e, engine.SystemUserID)
	note, err2 := it.posted(e, who.User)
	err := cmp.Or(err1, err2)
	if err != nil || !alarm.Message.IsZero() {
		return err
	}
	if e.Refuses(who) {
		waits, err := entry{version: it.version, User: who.User}.waitsForSignOn(e)
		if waits {
			return errPaused
		}
		return err
	}
	if note.Message.IsZero() {
		if note, err = it.postNote(ctx, e, who); err != nil {
			return err
		}
	}
	data := reminderPrefix + note.Message.String() + `"}}`
	_, _, err = e.PostSystem(ctx, engine.TheOperator, engine.NewMessage{Room: note.Room, Body: "Your reminder is due.", Data: data, Nonce: it.nonce(), Unattended: true})
	return err
}

// postNote leaves out a subject that the user can no longer read. A reminder outlasts a new password, but not a recovery.
func (it *item) postNote(ctx context.Context, e *engine.Engine, who *engine.Identity) (none engine.MessageRef, _ error) {
	if ended, _, err := engine.SessionEnds.GetOf(e.Store(), who.User, ""); err != nil || it.Confirmed < ended {
		return none, engine.FirstError(err, errSignedOut)
	}
	body := it.body
	if err := it.checkSubject(e, who); err == nil {
		body += "\n" + it.Link
	} else if !engine.Denied(err) {
		return none, err
	}
	if !engine.IsVisible(body) {
		return none, errGone
	}
	notes, _, err := rooms.OpenOwn(ctx, e, who.User, rooms.Notes)
	if err != nil {
		return none, err
	}
	m, _, err := e.Post(ctx, who, engine.NewMessage{Room: notes, Body: strings.TrimSpace(body), Nonce: it.nonce(), Unattended: true})
	return engine.MessageRef{Room: notes, Message: m.ID}, err
}

// WithNote returns the body of a message for a notification, in which a reminder shows its note.
func WithNote(from engine.Reader, m engine.Message) string {
	if !m.System || !strings.HasPrefix(string(m.Data), reminderPrefix) {
		return m.Body
	}
	var data struct{ Klatch struct{ Note engine.ID } }
	_ = json.Unmarshal(m.Data, &data)                              // other data names no message
	note, _ := from.Message(m.Room, data.Klatch.Note, engine.ID{}) // if it is gone, the body is empty
	return "⏰\n" + cmp.Or(note.Body, m.Body)
}
