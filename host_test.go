package klatch_test

import (
	"errors"
	"net/http"
	"testing"

	"github.com/klatch-chat/klatch"
	"github.com/klatch-chat/klatch/engine"
)

func TestHostAPI(t *testing.T) {
	t.Parallel()
	s, ctx := openSite(t, klatch.Config{}), t.Context()
	const room, messages = "key:order-7", "/rooms/key:order-7/messages"
	shipped := klatch.SystemMessage{Body: "shipped", Data: []byte(`{"parcel":1}`), Nonce: "shipped"}
	if _, err := s.chat.PostSystem(ctx, room, shipped); !errors.Is(err, engine.ErrNotFound) {
		t.Errorf("a post to no room: %v", err)
	}
	if s.chat.AddMember(ctx, room, klatch.Identity{}) == nil {
		t.Error("added a user without an ID")
	}
	ids := map[string]bool{}
	for range 2 {
		check(t, s.chat.AddMember(ctx, room, klatch.Identity{ID: "id-ann", Username: "ann"}))
		id, err := s.chat.PostSystem(ctx, room, shipped)
		check(t, err)
		s.do("ann", "GET", messages+"/"+id, "", http.StatusOK, `"system":true`, `"parcel":1`)
		if ids[id] = true; len(ids) > 1 {
			t.Error("the repeat was posted")
		}
	}
	s.do("bob", "GET", messages, "", http.StatusNotFound)
	check(t, s.chat.RemoveMember(ctx, room, "id-ann"))
	s.do("ann", "GET", messages, "", http.StatusNotFound)

	session := s.dial("ann")
	check(t, s.chat.EndSessions(ctx, "id-ann"))
	<-session.Done()
	s.do("ann", "GET", "/me", "", http.StatusOK) // the program still vouches for her
	check(t, s.chat.EndSessions(ctx, "nobody"))

	check(t, s.chat.Close())
	if _, err := s.chat.PostSystem(ctx, room, shipped); !errors.Is(err, engine.ErrUnavailable) {
		t.Errorf("a post after Close: %v", err)
	}
}
