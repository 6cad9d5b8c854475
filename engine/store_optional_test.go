package engine_test

import (
	"errors"
	"log/slog"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/features/inbox"
	"github.com/klatch-chat/klatch/internal/features/people"
	"github.com/klatch-chat/klatch/internal/features/search"
	"github.com/klatch-chat/klatch/storage"
)

func TestOpenNamesWhatAStoreLacks(t *testing.T) {
	t.Parallel()
	for _, wrapped := range []bool{false, true} {
		var log strings.Builder
		openNode(t, func(c *engine.Config) {
			if c.Logger = slog.New(slog.NewTextHandler(&log, nil)); wrapped {
				c.Store = struct{ engine.Store }{c.Store}
			}
		}).Stop()
		if strings.Contains(log.String(), "lacks") != wrapped || strings.Contains(log.String(), "Blocklist") != wrapped {
			t.Errorf("wrapped=%v: %s", wrapped, &log)
		}
	}
}

// bareStore hides all optional methods, also those of its batches, except one.
type bareStore struct {
	engine.Store
	present *atomic.Bool
}

func (s bareStore) Present() bool { return s.present.Load() }

func (s bareStore) Begin() (engine.Tx, error) {
	tx, err := s.Store.Begin()
	return struct{ engine.Tx }{tx}, err
}

func TestStoreWithoutOptionalMethods(t *testing.T) {
	t.Parallel()
	var present atomic.Bool
	n := openNode(t, func(c *engine.Config) { c.Store = bareStore{c.Store, &present} })
	if n.Readiness() == nil {
		t.Error("the method that the store forwards is not called")
	}
	present.Store(true)
	ann := n.AddUser("ann")
	room := n.AddRoom("lobby", ann)
	post := engine.NewMessage{Room: room, Body: "hello", Nonce: "1"}
	first, _, err1 := n.Post(t.Context(), ann, post)
	again, _, err2 := n.Post(t.Context(), ann, post)
	page, err3 := n.History(ann, room, engine.Range{Limit: 10})
	if err := errors.Join(n.Readiness(), err1, err2, err3); err != nil || again.ID != first.ID || len(page.Items) != 1 {
		t.Fatalf("%v; posted %s and %s, and read %v", err, first.ID, again.ID, page.Items)
	}
	for _, name := range []string{"albert", "alice"} { // the second one changes an index that exists
		n.AddUser(name)
		if found, err := people.FindPeople(n.Engine, "al", 10); err != nil || len(found) > 0 {
			t.Errorf("found %v, %v", found, err)
		}
	}
	_, blocking := people.Block(t.Context(), n.Engine, ann, room, true)
	_, activity := inbox.ListActivity(t.Context(), n.Engine, ann, "", 10)
	_, search := search.Messages(t.Context(), n.Engine, ann, search.SearchRequest{Text: "hello"})
	for i, err := range []error{blocking, activity, search} {
		if err == nil || engine.AsError(err).Code != engine.CodeUnavailable {
			t.Errorf("call %d: %v", i, err)
		}
	}
}

var _ engine.MessageRecordReader = (*storage.Store)(nil)
