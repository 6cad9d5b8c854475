package takeout

import (
	"archive/zip"
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"strings"
	"testing"
	"testing/iotest"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/feature"
	"github.com/klatch-chat/klatch/internal/features/archive"
	"github.com/klatch-chat/klatch/internal/features/polls"
	"github.com/klatch-chat/klatch/internal/testenv/enginetest"
)

// engine/api tests what an archive has for each kind of caller.

func must(t testing.TB, err error) {
	if t.Helper(); err != nil {
		t.Fatal(err)
	}
}

// uploads has every upload. Its content is its ID.
type uploads struct{}

func (uploads) Uploaded(_, id engine.ID) (engine.Attachment, error) {
	return engine.Attachment{ID: id, Name: "f", Size: int64(len(id)), Hash: sha256.Sum256(id[:])}, nil
}

func newRoom(t *testing.T) (*engine.Engine, *engine.Identity, engine.ID) {
	n := enginetest.Open(t, engine.Config{Uploads: uploads{}})
	ann := n.AddUser("ann")
	return n.Engine, ann, n.AddRoom("hall", ann)
}

func readJSON[T any](t *testing.T, zipped []byte, name string) (v T) {
	t.Helper()
	r, err := zip.NewReader(bytes.NewReader(zipped), int64(len(zipped)))
	must(t, err)
	text, err := fs.ReadFile(r, name)
	must(t, err)
	must(t, json.Unmarshal(text, &v))
	return v
}

func TestPagesHaveEachMessageOnce(t *testing.T) {
	e, ann, room := newRoom(t)
	const count = archive.PageEntries + engine.MaxPage + 1
	for i := range count {
		_, _, err := e.Post(t.Context(), ann, engine.NewMessage{Room: room, Body: fmt.Sprint(i)})
		must(t, err)
	}
	var b bytes.Buffer
	must(t, New(e, nil, archive.New(nil)).Write(t.Context(), &b, ann, ann.User))
	c, next := readJSON[contents](t, b.Bytes(), "contents.json"), 0
	for _, link := range c.Pages {
		for _, m := range readJSON[page](t, b.Bytes(), link.Path+".json").Messages {
			if m.Body != fmt.Sprint(next) {
				t.Fatalf("message %d is %q", next, m.Body)
			}
			next++
		}
	}
	if next != count || c.Messages != count || len(c.Pages) != 2 {
		t.Errorf("read %d messages; contents: %+v", next, c)
	}
}

// Messages and reactions come from two lists. Each must be in the page of its room, unless it is deleted.
func TestMessagesAndReactionsOfSeveralRooms(t *testing.T) {
	n := enginetest.Open(t, engine.Config{})
	ann, bob := n.AddUser("ann"), n.AddUser("bob")
	react := func(m engine.Message, emoji string) {
		_, err := n.React(t.Context(), ann, m.Room, m.ID, emoji, false)
		must(t, err)
	}
	written, reacted, silent, both := n.AddRoom("a", ann, bob), n.AddRoom("b", ann, bob), n.AddRoom("c", ann, bob), n.AddRoom("d", ann, bob)
	n.AddPost(ann, written, "one")
	react(n.AddPost(bob, reacted, "two"), "👍")
	gone := n.AddPost(bob, silent, "three")
	react(gone, "👍")
	_, err := n.Delete(t.Context(), bob, silent, gone.ID)
	must(t, err)
	own := n.AddPost(ann, both, "four")
	react(own, "👍")
	react(own, "🎉")
	n.AddPost(ann, both, "five")

	var b bytes.Buffer
	must(t, New(n.Engine, nil, archive.New(nil)).Write(t.Context(), &b, ann, ann.User))
	got := ""
	for _, link := range readJSON[contents](t, b.Bytes(), "contents.json").Pages {
		p := readJSON[page](t, b.Bytes(), link.Path+".json")
		got += fmt.Sprintf("%s %d %d; ", p.Room.Label, len(p.Messages), len(p.Reactions))
	}
	if want := "#a 1 0; #b 0 1; #d 2 2; "; got != want {
		t.Errorf("the pages are %q, want %q", got, want)
	}
}

func TestVotesAreReadable(t *testing.T) {
	x := enginetest.NewTeam(t, polls.Feature)
	poll, _, err := x.Post(t.Context(), x.Ann, engine.NewMessage{Room: x.Tea, Body: "Tea?\n- a\n- b\n- c", Data: `{"klatch":{"poll":"multiple"}}`})
	must(t, err)
	x.Do(feature.Call{Who: x.Bob, Room: x.Tea, Message: poll.ID}, "voteInPoll", `{"options":[0,2]}`)
	var b bytes.Buffer
	must(t, New(x.Engine, []feature.Feature{polls.Feature}, archive.New(nil)).Write(t.Context(), &b, x.Bob, x.Bob.User))
	r, err := zip.NewReader(bytes.NewReader(b.Bytes()), int64(b.Len()))
	must(t, err)
	index, err := fs.ReadFile(r, "index.html")
	must(t, err)
	_, votes, _ := strings.Cut(string(index), "Your choice")
	for _, want := range []string{"#tea", timeText(poll.At), "option 1, option 3"} {
		if !strings.Contains(votes, want) || strings.Contains(votes, "poll 1") {
			t.Errorf("want only a row with %q in %s", want, votes)
		}
	}
}

type content struct {
	io.Reader
	io.Seeker
}

func (content) Close() error { return nil }

// shortWriter fails after some bytes.
type shortWriter int

func (w *shortWriter) Write(b []byte) (int, error) {
	if *w -= shortWriter(len(b)); *w < 0 {
		return 0, io.ErrClosedPipe
	}
	return len(b), nil
}

func TestFailures(t *testing.T) {
	e, ann, room := newRoom(t)
	good, lost, changed, cut := engine.ID{1}, engine.ID{2}, engine.ID{3}, engine.ID{4}
	_, _, err := e.Post(t.Context(), ann, engine.NewMessage{Room: room, Attachments: []engine.NewAttachment{{Upload: good}, {Upload: lost}, {Upload: changed}, {Upload: cut}}})
	must(t, err)
	x := New(e, nil, archive.New(func(_ context.Context, h engine.FileHash) (io.ReadSeekCloser, error) {
		switch {
		case h == sha256.Sum256(lost[:]):
			return nil, engine.ErrNotFound
		case h == sha256.Sum256(cut[:]):
			return content{Reader: iotest.ErrReader(io.ErrUnexpectedEOF)}, nil
		}
		return content{Reader: bytes.NewReader(good[:])}, nil
	}))
	var b bytes.Buffer
	must(t, x.Write(t.Context(), &b, ann, ann.User))
	c := readJSON[contents](t, b.Bytes(), "contents.json")
	if files := readJSON[page](t, b.Bytes(), c.Pages[0].Path+".json").Messages[0].Files; c.MissingFiles != 3 || files[0].Missing {
		t.Errorf("%d files are missing: %+v", c.MissingFiles, files)
	}
	for limit := 0; limit < b.Len()-100; limit += 100 {
		if err := x.Write(t.Context(), new(shortWriter(limit)), ann, ann.User); !errors.Is(err, io.ErrClosedPipe) {
			t.Errorf("a client that leaves after %d bytes: %v", limit, err)
		}
	}
	if err := x.Write(t.Context(), io.Discard, &engine.Identity{User: good}, ann.User); !errors.Is(err, engine.ErrForbidden) {
		t.Errorf("another user: %v", err)
	}
}
