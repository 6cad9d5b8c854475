package engine_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/features/messageadmin"
	"github.com/klatch-chat/klatch/internal/features/rooms"
	"github.com/klatch-chat/klatch/internal/lib/ratelimit"
)

// pass lets time pass in a synctest bubble.
func pass(d time.Duration) {
	<-time.After(d)
	synctest.Wait()
}

const tick = 50 * time.Millisecond

func (n *node) ok(err error) {
	n.t.Helper()
	if err != nil {
		n.t.Fatal(err)
	}
}

// refusedAs checks the code of an error and, if field is not empty, "field code" of its cause.
func (n *node) refusedAs(err error, code engine.Code, field string) {
	n.t.Helper()
	if err == nil {
		n.t.Fatalf("no error, want %s %s", code, field)
	}
	e := engine.AsError(err)
	if e.Code != code || field != "" && (len(e.Fields) == 0 || e.Fields[0].Field+" "+e.Fields[0].Code != field) {
		n.t.Fatalf("got %s %v (%v), want %s %s", e.Code, e.Fields, err, code, field)
	}
}

// writer is the author of a stream.
type writer struct {
	n   *node
	who *engine.Identity
	engine.Message
}

func (n *node) stream(who *engine.Identity, room engine.ID, body string) writer {
	n.t.Helper()
	m, _, err := n.Post(n.t.Context(), who, engine.NewMessage{Room: room, Body: body, Stream: true})
	n.ok(err)
	return writer{n, who, m}
}

func (w writer) try(text string, offset *int) error {
	_, err := w.n.Append(w.n.t.Context(), w.who, w.Room, w.ID, text, offset)
	return err
}

func (w writer) add(text string) {
	w.n.t.Helper()
	w.n.ok(w.try(text, nil))
}

func (w writer) finish(body *string) (engine.Message, error) {
	m, _, err := w.n.Finish(w.n.t.Context(), w.who, w.Room, w.ID, engine.MessageChange{Body: body}, nil)
	return m, err
}

// wantStored checks the message in a page of history.
func (w writer) wantStored(body string, state engine.StreamState) {
	w.n.t.Helper()
	p, err := w.n.History(w.who, w.Room, engine.Range{Around: w.ID, Limit: 1})
	w.n.ok(err)
	if m := p.Items[0]; m.Body != body || m.Stream != state {
		w.n.t.Errorf("history has %q, %s; want %q, %s", m.Body, m.Stream, body, state)
	}
}

// streamedText joins the deltas of a message. It fails on a gap or a repeat, and on a delta after the end.
func (c *client) streamedText(id engine.ID) (text string) {
	c.t.Helper()
	ended := false
	for _, v := range c.all() {
		switch {
		case v.ID != id:
		case v.Type == "delta" && (ended || v.Offset != len(text)):
			c.t.Fatalf("a delta at %d after %d bytes; ended: %v", v.Offset, len(text), ended)
		case v.Type == "delta":
			text += v.Text
		case v.Type == "message_edited" || v.Type == "message_deleted":
			ended = true
		}
	}
	return text
}

func TestStreamReachesEveryReader(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		n := openNode(t)
		ann, bob, cat, eve := n.AddUser("ann"), n.AddUser("bob"), n.AddUser("cat"), n.AddUser("eve")
		room := n.AddRoom("lobby", ann, bob)
		early, joiner, stranger := n.connect(bob, ""), n.connect(cat, ""), n.connect(eve, "")
		cursor := early.all()[0].Cursor

		w := n.stream(ann, room, "Grüße")
		before := n.Position()
		w.add(", ")
		w.add("@bob")
		pass(tick)
		w.add(" und") // not sent yet when the others arrive
		w.wantStored("Grüße, @bob und", engine.StreamOpen)
		if !n.Position().Equal(before) {
			t.Error("an append was stored")
		}
		late, resumed := n.connect(bob, ""), n.connect(bob, cursor)
		_, _, err := rooms.Join(t.Context(), n.Engine, cat, room)
		n.ok(err)
		w.add(" 🙂")
		pass(tick)

		const whole = "Grüße, @bob und 🙂"
		for name, c := range map[string]*client{"early": early, "late": late, "resumed": resumed, "joiner": joiner} {
			if got := c.streamedText(w.ID); got != whole {
				t.Errorf("%s has %q", name, got)
			}
		}
		if got := stranger.streamedText(w.ID); got != "" {
			t.Errorf("a stranger has %q", got)
		}

		w.add("!")
		for range 2 { // the second time changes nothing
			m, err := w.finish(nil)
			if n.ok(err); m.Body != whole+"!" || m.Stream != engine.StreamFinished || !slices.Equal(m.Mentions, []engine.ID{bob.User}) {
				t.Errorf("finished as %+v", m)
			}
		}
		pass(2 * time.Minute)
		var stored []string // all that a released client knows
		for _, v := range early.all() {
			if v.ID == w.ID && strings.HasPrefix(v.Type, "message") {
				stored = append(stored, v.Type+" "+v.Stream+" "+v.Body)
			}
		}
		if want := []string{"message open Grüße", "message_edited finished " + whole + "!"}; !slices.Equal(stored, want) || early.streamedText(w.ID) != whole {
			t.Errorf("received %q, want %q", stored, want)
		}
		n.refusedAs(w.try("more", nil), engine.CodeConflict, "id ended")
		_, err = w.finish(new("another text"))
		n.refusedAs(err, engine.CodeConflict, "id ended")
	})
}

func TestAppendWithOffsets(t *testing.T) {
	t.Parallel()
	n := openNode(t, func(c *engine.Config) { c.MaxMessage = 16 })
	ann, bob := n.AddUser("ann"), n.AddUser("bob")
	room := n.AddRoom("lobby", ann, bob)
	w := n.stream(ann, room, "")
	_, err := w.finish(nil)
	n.refusedAs(err, engine.CodeInvalidField, "body required")
	for _, part := range []struct {
		text   string
		offset int
	}{{"é1", 0}, {"é1", 0}, {"123", 2}, {"", 5}, {"é", 0}} {
		n.ok(w.try(part.text, &part.offset))
	}
	n.refusedAs(w.try("x", new(6)), engine.CodeConflict, "offset ahead")
	n.refusedAs(w.try("x", new(4)), engine.CodeConflict, "offset mismatch") // a length in UTF-16
	n.refusedAs(w.try("x", new(1)), engine.CodeConflict, "offset mismatch")
	n.refusedAs(w.try("x", new(-1)), engine.CodeInvalidField, "offset malformed")
	n.refusedAs(w.try("\xc3", nil), engine.CodeInvalidField, "text malformed")
	n.refusedAs(w.try(strings.Repeat("x", 12), nil), engine.CodeTooLarge, "")
	n.refusedAs(writer{n, bob, w.Message}.try("x", nil), engine.CodeForbidden, "")
	n.refusedAs(writer{n, ann, n.AddPost(ann, room, "plain")}.try("x", nil), engine.CodeConflict, "id ended")
	w.wantStored("é123", engine.StreamOpen)

	_, err = rooms.Leave(t.Context(), n.Engine, ann, room)
	n.ok(err)
	n.refusedAs(w.try("x", nil), engine.CodeForbidden, "")
}

func TestAbandonedStreamEnds(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		n := openNode(t, func(c *engine.Config) { c.MaxMessage = 12 })
		ann := n.AddUser("ann")
		room := n.AddRoom("lobby", ann)
		reader := n.connect(ann, "")
		w, full, empty := n.stream(ann, room, "so"), n.stream(ann, room, "éééééé"), n.stream(ann, room, "")
		w.add(" far")
		pass(59 * time.Second)
		w.add("")
		pass(59 * time.Second)
		w.wantStored("so far", engine.StreamOpen)
		full.wantStored("éééé…", engine.StreamInterrupted)
		empty.wantStored("…", engine.StreamInterrupted)
		pass(2 * time.Second)
		if v := reader.await("the end", is("message_edited", w.ID)); v.Body != "so far…" || v.Stream != "interrupted" {
			t.Errorf("ended as %+v", v)
		}
		n.refusedAs(w.try("x", nil), engine.CodeConflict, "id ended")
		_, err := w.finish(nil)
		n.refusedAs(err, engine.CodeConflict, "id ended")
		_, err = w.finish(new("so far good"))
		n.ok(err)
		w.wantStored("so far good", engine.StreamFinished)
		_, _, err = n.Edit(t.Context(), ann, room, w.ID, "edited")
		n.ok(err)
		w.wantStored("edited", "")
	})
}

// After a restart one writer continues, the others' streams end, and no record of any remains.
func TestStreamsAfterARestart(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		fs := vfs.NewMem()
		n := openNodeOn(t, fs)
		ann := n.AddUser("ann")
		room, doomed := n.AddRoom("lobby", ann), n.AddRoom("doomed", ann)
		kept, left, deleted := n.stream(ann, room, "a"), n.stream(ann, room, "b"), n.stream(ann, room, "c")
		n.stream(ann, doomed, "d")
		kept.add("12")
		_, err1 := n.Delete(t.Context(), ann, room, deleted.ID)
		_, err2 := rooms.DeleteRoom(t.Context(), n.Engine, ann, doomed)
		n.ok(errors.Join(err1, err2))
		n.refusedAs(deleted.try("x", nil), engine.CodeNotFound, "")
		pass(tick)
		if open := n.openStreams(); open != 2 {
			t.Errorf("%d records of two open streams", open)
		}
		n.Stop()

		n = openNodeOn(t, fs)
		kept.n, left.n = n, n
		n.refusedAs(kept.try("3", nil), engine.CodeConflict, "offset required")
		n.refusedAs(kept.try("3", new(3)), engine.CodeConflict, "offset ahead")
		n.ok(kept.try("a123", new(0)))
		_, err := kept.finish(nil)
		n.ok(err)
		pass(61 * time.Second)
		kept.wantStored("a123", engine.StreamFinished)
		left.wantStored("b…", engine.StreamInterrupted)
		if open := n.openStreams(); open > 0 || n.Streaming(room) {
			t.Errorf("%d records are left", open)
		}
	})
}

func (n *node) openStreams() int {
	open, err := n.store.Records(engine.DerivedID("system", "streams"), "stream.open")
	n.ok(err)
	return len(open)
}

// pull applies all events of another node.
func (n *node) pull(from *node) {
	n.t.Helper()
	var events []*engine.Event
	for origin, last := range from.store.Position().All() {
		for entry, err := range from.store.Events(origin, 0, last) {
			n.ok(err)
			ev, err := entry.Load()
			n.ok(err)
			events = append(events, ev)
		}
	}
	_, err := n.Apply(n.t.Context(), events)
	n.ok(err)
}

// The writer repeats its start on a second node, and streams there. Whenever the first start arrives
// and hides that message, the result is not lost.
func TestStreamThatWasStartedTwice(t *testing.T) {
	t.Parallel()
	for _, arrives := range []string{"while it is open", "when it is finished", "already interrupted", "as the twin arrives there"} {
		t.Run(arrives, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				a, b := openNode(t), openNode(t)
				ann := a.AddUser("ann")
				room := a.AddRoom("lobby", ann)
				b.pull(a)
				start := func(n *node) writer {
					pass(time.Second)
					m, _, err := n.Post(t.Context(), ann, engine.NewMessage{Room: room, Stream: true, Nonce: "once"})
					n.ok(err)
					return writer{n, ann, m}
				}
				first, w := start(a), start(b)
				w.add("one")
				if arrives == "while it is open" {
					b.pull(a)
					b.refusedAs(w.try(" two", new(3)), engine.CodeConflict, "offset ahead")
				}
				b.ok(w.try("one two", new(0)))
				_, _, err := b.Finish(t.Context(), ann, room, w.ID, engine.MessageChange{Data: "7"}, nil)
				b.ok(err)
				if arrives == "already interrupted" {
					pass(2 * time.Minute)
				}
				if arrives == "as the twin arrives there" {
					a, b = b, a
				}
				b.pull(a)
				pass(tick)
				a.pull(b)
				pass(tick)
				b.pull(a)
				for _, n := range []*node{a, b} {
					p, err := n.History(ann, room, engine.Range{})
					if n.ok(err); len(p.Items) != 1 || p.Items[0].ID != first.ID || p.Items[0].Body != "one two" || string(p.Items[0].Data) != "7" || n.openStreams() > 0 {
						t.Errorf("history %+v, and %d open streams", p.Items, n.openStreams())
					}
				}
			})
		})
	}
}

func TestEndsOfAStream(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		n := openNode(t)
		ann := n.AddUser("ann")
		room := n.AddRoom("lobby", ann)
		edited, finished, endless, patient := n.stream(ann, room, ""), n.stream(ann, room, "done"), n.stream(ann, room, "x"), n.stream(n.AddBot("robot", room), room, "y")
		edited.add("text")
		if m, err := messageadmin.AdminMessage(n.Engine, engine.TheOperator, edited.ID); err != nil || m.Body != "text" {
			t.Errorf("the operator sees %q: %v", m.Body, err)
		}
		_, _, err := n.ChangeMessage(t.Context(), ann, room, edited.ID, engine.MessageChange{Body: new("text"), Data: "1"})
		n.ok(err)
		edited.wantStored("text", "")

		for range 2 {
			_, _, err = n.Finish(t.Context(), ann, room, finished.ID, engine.MessageChange{Data: "[ 1 ]"}, nil)
			n.ok(err)
		}
		_, _, err = n.Finish(t.Context(), ann, room, finished.ID, engine.MessageChange{Data: "2"}, nil)
		n.refusedAs(err, engine.CodeConflict, "id ended")

		for range 20 {
			pass(30 * time.Second)
			_ = endless.try("", nil)
			patient.add("")
		}
		endless.wantStored("x…", engine.StreamInterrupted)
		patient.wantStored("y", engine.StreamOpen)
	})
}

func TestStreamsAreModerated(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		n := openNode(t, func(c *engine.Config) {
			c.BeforePost = func(_ context.Context, m engine.MessageDetails) (string, error) {
				if strings.Contains(m.Body, "darn") {
					return "", engine.ErrForbidden
				}
				return strings.ToUpper(m.Body), nil
			}
		})
		ann := n.AddUser("ann")
		room := n.AddRoom("lobby", ann)
		_, _, err := n.Post(t.Context(), ann, engine.NewMessage{Room: room, Stream: true})
		n.refusedAs(err, engine.CodeForbidden, "")

		bot := n.AddBot("robot", room)
		good, bad, left := n.stream(bot, room, ""), n.stream(bot, room, ""), n.stream(bot, room, "")
		good.add("fine")
		bad.add("darn")
		left.add("half")
		_, err = good.finish(nil)
		n.ok(err)
		_, _, err = n.ChangeMessage(t.Context(), bot, room, left.ID, engine.MessageChange{Data: "1"})
		n.ok(err)
		left.wantStored("half", engine.StreamOpen) // the hook does not rewrite a body that stays
		_, err = bad.finish(nil)
		n.refusedAs(err, engine.CodeForbidden, "")
		bad.wantStored("…", engine.StreamInterrupted) // at once
		pass(61 * time.Second)
		good.wantStored("FINE", engine.StreamFinished)
		bad.wantStored("…", engine.StreamInterrupted)
		left.wantStored("HALF…", engine.StreamInterrupted)
		_, _, err = n.Finish(t.Context(), bot, room, bad.ID, engine.MessageChange{Body: new("oops")}, nil)
		n.ok(err)
		bad.wantStored("OOPS", engine.StreamFinished)
	})
}

func TestLimitsOfStreams(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		n := openNode(t, func(c *engine.Config) { c.UserRate = ratelimit.Rate{PerSecond: 1, Burst: 1} })
		ann, bob := n.AddUser("ann"), n.AddUser("bob")
		room := n.AddRoom("lobby", ann, bob)
		start := func(i int) (engine.Message, error) {
			m, _, err := n.Post(t.Context(), ann, engine.NewMessage{Room: room, Stream: true, Nonce: fmt.Sprint(i)})
			return m, err
		}
		var m engine.Message
		var err error
		for _, i := range []int{1, 2, 3, 4, 4} { // a repeat is no fifth stream
			m, err = start(i)
			n.ok(err)
		}
		_, err = start(5)
		n.refusedAs(err, engine.CodeConflict, "stream too_many")
		for range 60 { // all in one batch, or in few
			n.PostAsync(bob, engine.NewMessage{Room: room, Stream: true}, func(engine.Message, engine.Receipt, error) {})
		}
		if pass(tick); n.openStreams() != 8 {
			t.Errorf("two people have %d open streams", n.openStreams())
		}

		n.ok(n.AllowAppend(bob, m.ID)) // from bob's own bucket, so that nobody can empty another's
		n.refusedAs(n.AllowAppend(bob, m.ID), engine.CodeRateLimited, "")
		for range 400 {
			n.ok(n.AllowAppend(ann, m.ID))
		}
		n.refusedAs(n.AllowAppend(ann, m.ID), engine.CodeRateLimited, "")
		n.ok(n.AllowCaller(ann))
	})
}

// A latecomer to a hundred long streams gets them in portions that its queue can hold.
func TestLatecomerToManyStreams(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		n := openNode(t)
		ann := n.AddUser("ann")
		room := n.AddRoom("lobby", ann)
		bot, text := n.AddBot("robot", room), strings.Repeat("x", 15_000)
		writers := make([]writer, 100)
		for i := range writers {
			writers[i] = n.stream(bot, room, "")
			writers[i].add(text)
		}
		early := n.connect(ann, "")
		pass(tick)
		if early.mu.Lock(); early.bytes > 300<<10 {
			t.Errorf("%d bytes of new text in one tick", early.bytes)
		}
		early.mu.Unlock()
		pass(time.Second)
		late := n.connect(ann, "")
		for before := 0; len(text) < 15_030; text += "y" {
			for _, w := range writers {
				w.add("y")
			}
			pass(tick)
			late.mu.Lock()
			if late.bytes-before > 100<<10 {
				t.Errorf("%d bytes in one tick", late.bytes-before)
			}
			before = late.bytes
			late.mu.Unlock()
		}
		for _, w := range writers {
			if got := late.streamedText(w.ID); got != text {
				t.Fatalf("%d of %d bytes", len(got), len(text))
			}
		}
	})
}
