package engine

import (
	"slices"
	"time"
)

// nonceWindow is how long a repeated nonce returns its first message (I7).
const nonceWindow = 24 * time.Hour

var errNonceTaken = &Error{
	Code:    CodeConflict,
	Message: "you have posted another message with this nonce to this room within the last day: give each message its own nonce",
	Fields:  []FieldError{{"nonce", "taken"}},
}

// firstOf returns the message that a post repeats, as its author sees it, if there is one. If
// the user has given its nonce to another message of the room, it returns errNonceTaken.
// sameBody says whether a repeat must have the stored body.
func (e *Engine) firstOf(b *Batch, ev *Event, sameBody bool) (*Message, error) {
	n := ev.Payload.(*Posted)
	refs, _, err := b.Tx.Nonce(ev.User, n.Nonce)
	refs = inRoom(refs, ev.Room)
	if err != nil || len(refs) == 0 {
		return nil, err
	}
	last := refs[len(refs)-1]
	now := max(Time(b.k.clock.now().UnixMilli()), last.Message.Time())
	if now.Std().Sub(last.Message.Time().Std()) >= nonceWindow {
		return nil, nil
	}
	m, err := b.Tx.Message(last.Room, last.Message, ev.User)
	if err != nil {
		return nil, err
	}
	switch p, err := b.Tx.Posted(last.Room, last.Message); {
	case err != nil:
		return nil, err
	case !repeats(n, p, &m, sameBody):
		return nil, errNonceTaken
	case p.Writer != "": // an older node stores no writer
		if err := e.streams.admitWriter(b, &m, p.Writer, n.Writer); err != nil {
			return nil, err
		}
	}
	return &m, b.dropBlockedReactions(&m)
}

// repeats reports whether a new post equals the first one, which is now the message m. What erasure
// may have blanked in the first one equals anything.
func repeats(n, first *Posted, m *Message, sameBody bool) bool {
	body := !sameBody || first.Body == n.Body || first.Body == "" && (m.Deleted || m.EditedAt != 0)
	data := first.Data == n.Data || first.Data == "" && (m.Deleted || len(m.Data) > 0)
	files := slices.Equal(first.Files, n.Files) || m.Deleted && (len(first.Files) == 0 || first.Files[0].Hash.IsZero() && first.Files[0].Name == "")
	return body && data && files && first.ReplyTo == n.ReplyTo && first.Stream == n.Stream && first.ThreadOnly == n.ThreadOnly
}

// inRoom returns the messages of one room. It reuses refs.
func inRoom(refs []MessageRef, room ID) []MessageRef {
	return slices.DeleteFunc(refs, func(r MessageRef) bool { return r.Room != room })
}
