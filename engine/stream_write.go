package engine

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/klatch-chat/klatch/internal/lifecycle"
	"github.com/klatch-chat/klatch/internal/text/surrogate"
)

// streamWait is how long an append waits for text that another node has taken.
const streamWait = time.Second

// interruptedMark ends the body of an interrupted stream, for clients that do not know Message.Stream.
const interruptedMark = "…"

func streamConflict(field, code, message string) *Error {
	return &Error{Code: CodeConflict, Message: message, Fields: []FieldError{{field, code}}}
}

var (
	errStreamEnded    = streamConflict("id", "ended", "the message has no open stream: it was finished, edited or interrupted, or posted without stream")
	errStreamStopped  = streamConflict("id", "stopped", "a reader has stopped the stream: write no more")
	errStreamArchived = streamConflict("id", "stopped", "the room is archived, which has ended the stream: write no more")
	errOtherWriter    = streamConflict("nonce", "taken", "another writer has started a stream with this nonce: leave the message to it")
	errOffsetAhead    = streamConflict("offset", "ahead", "this node lacks some of the text before the offset: append the whole text again, with offset 0")
	errOffsetMissing  = streamConflict("offset", "required", "the stream was last written on another node, or before a restart: pass the offset that the last append returned")
	errOffsetMismatch = streamConflict("offset", "mismatch", "the stream has other text at this offset, which counts bytes of UTF-8: to replace the text, finish with a body")
)

// streamLimit returns how many open streams a user may have.
func (e *Engine) streamLimit(user ID) (int, error) {
	if err := e.May(e.store, &Identity{User: user}, PermitEditOwn); err != nil { // finishing replaces the text
		return 0, err
	}
	u, err := e.store.User(user)
	switch {
	case err != nil || e.streamsFreely(&u):
		return streamsPerBot, err
	case e.cfg.BeforePost != nil: // readers would see the deltas before the hook does
		return 0, &Error{Code: CodeForbidden, Message: "this server checks messages before they are shown, so only bots and administrators may stream"}
	}
	return streamsPerPerson, nil
}

// admit checks in the committer that a user may start another stream.
func (s *streams) admit(b *Batch, user ID, limit int) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	open := s.byAuthor[user]
	for _, ev := range b.events {
		if p, ok := ev.Payload.(*Posted); ok && p.Stream && ev.User == user {
			open++
		}
	}
	switch {
	case open >= limit:
		return streamConflict("stream", "too_many", fmt.Sprintf("you have %d open streams: finish one first", limit))
	case len(s.open) >= maxStreams:
		return &Error{Code: CodeUnavailable, Message: fmt.Sprintf("the server has %d open streams", maxStreams), RetryAfter: time.Second}
	}
	return nil
}

// mayContinue checks that the caller may write to a stream of an author.
func (e *Engine) mayContinue(who *Identity, room, author ID) error {
	if author == SystemUserID && e.Administers(who) == nil {
		return e.managesRoom(who, room)
	}
	_, err := e.Authorize(who, room, RightPost)
	if err == nil && author != who.User {
		err = ErrForbidden
	}
	if err == ErrArchived {
		err = errStreamArchived
	}
	return err
}

// AllowAppend is AllowCaller for an append. Each open stream has a bucket of its own for its writer.
func (e *Engine) AllowAppend(who *Identity, id ID) error {
	st := e.streams.find(id)
	if st == nil || st.author != who.User && (st.author != SystemUserID || e.Administers(who) != nil) {
		return e.AllowCaller(who)
	}
	if !st.appends.AllowN(e.now(), 1) {
		return RateError(time.Second / appendsPerSecond)
	}
	return nil
}

// streamed returns a message that the caller may stream to. room may be zero.
func (e *Engine) streamed(ctx context.Context, who *Identity, room, id ID) (Message, error) {
	m, err := e.AnyMessage(id)
	if errors.Is(err, ErrNotFound) && e.cfg.Peers != nil { // another node may just have taken the post
		e.CatchUp(ctx)
		m, err = e.AnyMessage(id)
	}
	if errors.Is(err, ErrNotFound) {
		m, err = e.shownTwin(who.User, id)
	}
	if errors.Is(err, ErrNotFound) || err == nil && (m.Deleted || !room.IsZero() && m.Room != room) {
		err = ErrNotFound
	}
	if err == nil {
		err = e.mayContinue(who, m.Room, m.User)
	}
	if err == nil && m.Stream != StreamFinished {
		var stopped bool
		if _, stopped, err = StreamStops.Get(e.store, RecordOwner{Room: m.Room, Message: m.ID}, ""); stopped {
			err = errStreamStopped
		}
	}
	if err != nil {
		return Message{}, err
	}
	return m, nil
}

// writableStream returns an open stream that the caller may write to. room may be zero.
func (e *Engine) writableStream(ctx context.Context, who *Identity, room, id ID) (*stream, error) {
	st := e.streams.find(id)
	if st == nil {
		m, err := e.streamed(ctx, who, room, id)
		if err == nil && m.Stream == StreamOpen { // stored, but perhaps not published yet
			_, err = e.await(ctx, write{size: WriteOverhead, internal: true, prepare: func(*Batch) error { return nil }})
		}
		if st = e.streams.find(m.ID); err != nil || st == nil {
			return nil, FirstError(err, errStreamEnded)
		}
	}
	if !room.IsZero() && st.room != room {
		return nil, ErrNotFound
	}
	return st, e.mayContinue(who, st.room, st.author)
}

// Append adds text to the caller's open stream, and returns the length of its text in bytes. room may
// be zero. With an offset the text begins there, and may repeat what the stream has. Without one it
// goes to the end, which only the node that took the previous part knows for certain. An empty text
// only prevents the timeout.
func (e *Engine) Append(ctx context.Context, who *Identity, room, id ID, text string, offset *int) (length int, err error) {
	part := surrogate.Split(text)
	if !utf8.ValidString(part.Whole) {
		return 0, InvalidField("text", "malformed", "text must be UTF-8")
	}
	st, err := e.writableStream(ctx, who, room, id)
	if err == nil {
		err = e.streams.await(ctx, st, offset)
	}
	if err == nil {
		err = e.chargeAppend(who, st, text)
	}
	if err != nil {
		return 0, err
	}
	text, joined := st.halves.Join(part, offset)
	if !joined {
		return 0, errOffsetAhead
	}
	had, all, err := e.streams.append(st, text, offset)
	if err == nil {
		e.relayText(st, all, had, true)
	}
	return len(all), err
}

// await returns once this node has the text of a stream up to an offset, or knows its end.
func (s *streams) await(ctx context.Context, st *stream, offset *int) error {
	var timeout <-chan time.Time
	for {
		changed, length, err := s.lacks(st, offset)
		if changed == nil {
			return err
		}
		if timeout == nil {
			timeout = time.After(streamWait)
			s.engine.relay(&StreamSync{ID: st.id, Length: length, Want: true})
		}
		select {
		case <-changed:
		case <-timeout:
			return errOffsetAhead
		case <-ctx.Done():
			return errOffsetAhead
		}
	}
}

// lacks returns a channel to wait on if a peer may still send the text before an offset.
func (s *streams) lacks(st *stream, offset *int) (changed chan struct{}, length int, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	switch {
	case s.open[st.id] != st:
		return nil, 0, errStreamEnded
	case offset == nil && !st.local:
		return nil, 0, errOffsetMissing
	case offset != nil && *offset < 0:
		return nil, 0, InvalidField("offset", "malformed", "offset must not be negative")
	case offset == nil || *offset <= len(st.text):
		return nil, 0, nil
	case s.engine.cfg.Peers == nil || *offset > s.engine.cfg.MaxMessage:
		return nil, 0, errOffsetAhead
	case st.changed == nil:
		st.changed = make(chan struct{})
	}
	return st.changed, len(st.text), nil
}

// append returns the length of a stream's text before an append, and the text after it.
func (s *streams) append(st *stream, text string, offset *int) (had int, all []byte, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	had = len(st.text)
	if offset == nil {
		offset = &had
	}
	switch limit := s.engine.cfg.MaxMessage; {
	case s.open[st.id] != st || st.ending:
		return 0, nil, errStreamEnded
	case *offset+len(text) > limit:
		return 0, nil, &Error{Code: CodeTooLarge, Fields: []FieldError{{"text", "too_long"}},
			Message: fmt.Sprintf("a message may have at most %d bytes: finish this one, and continue in another", limit)}
	case !st.extendLocked(*offset, text):
		return 0, nil, errOffsetMismatch
	}
	st.local, st.conn = true, nil
	st.touchLocked(s.engine.now())
	return had, st.text, nil
}

func (s *streams) textOf(st *stream) string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return string(st.text)
}

// Finish stores the result of the caller's stream: c.Body, or else the text so far, which the node
// must have up to offset, as for Append. With a body it also replaces an interruption. Repeating it
// changes nothing. room may be zero.
func (e *Engine) Finish(ctx context.Context, who *Identity, room, id ID, c MessageChange, offset *int) (Message, Receipt, error) {
	m, err := e.streamed(ctx, who, room, id)
	switch {
	case err != nil:
	case m.Stream == StreamFinished && e.isRepeat(m, c):
		receipt, err := e.Settled(ctx)
		return m, receipt, err
	case m.Stream != StreamOpen && (m.Stream != StreamInterrupted || c.Body == nil):
		err = errStreamEnded
	case c.Body == nil:
		var st *stream
		if st, err = e.writableStream(ctx, who, room, id); err == nil {
			err = e.streams.await(ctx, st, offset)
			c.Body = new(e.streams.textOf(st))
		}
	}
	if err != nil {
		return Message{}, Receipt{}, err
	}
	result, receipt, err := e.change(ctx, who, c, StreamFinished, func() (Message, error) { return e.streamed(ctx, who, room, id) })
	if errors.Is(err, ErrForbidden) && e.cfg.BeforePost != nil {
		e.withdraw(m.ID)
	}
	return result, receipt, err
}

// withdraw interrupts a stream without its deltas, so that readers stop seeing text that the hook has
// rejected. If that fails, the timeout does the same.
func (e *Engine) withdraw(id ID) {
	st := e.streams.find(id)
	if st == nil {
		return
	}
	if posted, err := e.store.Message(st.room, id, ID{}); err == nil {
		_ = e.storeInterruption(st, posted.Body)
	}
}

// isRepeat reports whether a change is the one that has finished a message. The hook may have changed
// its body.
func (e *Engine) isRepeat(m Message, c MessageChange) bool {
	again, err := e.changed(m, c)
	return err == nil && bytes.Equal(again.Data, m.Data) && (again.Body == m.Body || e.cfg.BeforePost != nil && !m.System)
}

// Interruption returns the edit that ends a stream without its writer.
func Interruption(message ID, text string) *Edited {
	return &Edited{Message: message, Body: text + interruptedMark, End: StreamInterrupted}
}

// StreamStops marks the messages whose writer may not continue or finish.
var StreamStops = RecordType[bool]{Name: "message.stopped", Owner: lifecycle.Message}

// InterruptStream ends a stream with its text so far, if it is open.
func (e *Engine) InterruptStream(id ID) error {
	if st := e.streams.find(id); st != nil {
		return e.storeInterruption(st, e.streams.textOf(st))
	}
	return nil
}

// interrupt ends a stream whose writer is gone. After a failure the timeout starts again.
func (s *streams) interrupt(st *stream) {
	err := s.engine.storeInterruption(st, s.textOf(st))
	<-s.ending
	s.mu.Lock()
	defer s.mu.Unlock()
	if st.ending, st.forbidden, st.active = false, false, s.engine.now(); err == nil {
		s.removeLocked(st)
	}
}

func (e *Engine) storeInterruption(st *stream, text string) error {
	ctx, cancel := context.WithTimeout(context.Background(), hookTimeout+WaitLimit)
	defer cancel()
	m, err := e.store.Message(st.room, st.id, ID{})
	if err == nil {
		err = e.adoptResult(ctx, m)
	}
	if IgnoreNotFound(err) != nil {
		return err
	}
	if posted := m.Body; e.cfg.BeforePost != nil && m.Stream == StreamOpen && !m.System && text != posted {
		m.Body = text
		if text, err = e.runHook(ctx, m); err != nil {
			text = posted
		}
	}
	text = strings.ToValidUTF8(text[:min(len(text), max(0, e.cfg.MaxMessage-len(interruptedMark)))], "")
	edit := Interruption(st.id, text)
	mentions, err := e.editedMentions(&Identity{User: m.User}, m, edit)
	if IgnoreNotFound(err) != nil {
		return err
	}
	_, err = e.WriteSized(ctx, WriteOverhead+len(text), func(b *Batch) error {
		m, err := b.Tx.Message(st.room, st.id, ID{})
		if err == nil {
			_, err = b.Tx.Room(st.room)
		}
		if err == nil && m.Stream == StreamOpen {
			if err := mentions.limitEdit(b, st.room, edit); err != nil {
				return err
			}
			return b.edit(m, edit)
		}
		if IgnoreNotFound(err) != nil {
			return err
		}
		return openStreams.RemoveIn(b, streamsOwner, st.id.String())
	})
	return err
}
