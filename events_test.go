package klatch_test

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/klatch-chat/klatch"
)

// record starts a hook that sends its events to a channel.
func (s *site) record(name string) <-chan klatch.Event {
	events := make(chan klatch.Event, 100)
	check(s.t, s.chat.AfterEvent(name, func(_ context.Context, e klatch.Event) error { events <- e; return nil }))
	return events
}

func TestEventTypes(t *testing.T) {
	t.Parallel()
	s := openSite(t, klatch.Config{})
	events := s.record("all")
	expect := func(want ...string) (e klatch.Event) {
		t.Helper()
		for _, want := range want {
			e = <-events
			got := strings.Join(strings.Fields(fmt.Sprintln(e.Type, e.User.ExternalID, e.Room.Name, e.Message.Author.Username, e.Message.Body, e.Emoji)), " ")
			if got != want || e.ID == "" || e.At.IsZero() {
				t.Fatalf("got %q, want %q: %+v", got, want, e)
			}
		}
		return e
	}
	s.do("ann", "POST", "/rooms", `{"name":"mine"}`, http.StatusCreated)
	room := expect("user_created id-ann", "room_created id-ann tea", "room_created id-ann mine").Room.ID
	s.do("ann", "POST", "/rooms/tea/messages", `{"body":"one"}`, http.StatusCreated)
	message := "/rooms/tea/messages/" + expect("message_posted id-ann tea ann one").Message.ID
	s.do("ann", "PATCH", message, `{"body":"two"}`, http.StatusOK)
	expect("message_edited id-ann tea ann two")
	s.do("bob", "PUT", message+"/reactions/👍", "", http.StatusNoContent)
	expect("user_created id-bob", "member_joined id-bob tea", "reaction_added id-bob tea ann two 👍")
	s.do("bob", "DELETE", message+"/reactions/👍", "", http.StatusNoContent)
	expect("reaction_removed id-bob tea ann two 👍")
	s.do("ann", "DELETE", message, "", http.StatusNoContent)
	expect("message_deleted id-ann tea ann")
	bob := s.dial("bob")
	_, err := bob.Join(t.Context(), "mine")
	check(t, err)
	_, err = bob.Leave(t.Context(), "mine")
	check(t, err)
	expect("member_joined id-bob mine", "member_left id-bob mine")
	s.do("ann", "DELETE", "/rooms/mine", "", http.StatusNoContent)
	if e := expect("room_deleted"); e.Room.ID != room {
		t.Errorf("deleted %+v", e.Room)
	}
}

// A hook that fails gets its event again, also after a restart, and then those that it has missed,
// except for messages that were deleted in the meantime. It does not hold up another hook.
func TestEventsAreDurable(t *testing.T) {
	t.Parallel()
	config := klatch.Config{Data: t.TempDir()}
	s := openSite(t, config)
	s.do("ann", "GET", "/me", "", http.StatusOK)
	attempts := make(chan string, 100)
	check(t, s.chat.AfterEvent("mail", func(_ context.Context, e klatch.Event) error {
		attempts <- e.ID
		return errors.New("the mail server is down")
	}))
	other := s.record("other")
	s.do("ann", "POST", "/rooms/tea/messages", `{"body":"one"}`, http.StatusCreated)
	s.do("ann", "POST", "/rooms/tea/messages", `{"body":"regretted"}`, http.StatusCreated)
	first, regretted := <-other, <-other
	s.do("ann", "DELETE", "/rooms/tea/messages/"+regretted.Message.ID, "", http.StatusNoContent)
	if a, b := <-attempts, <-attempts; a != first.ID || b != first.ID {
		t.Fatalf("tried %s and %s, want %s twice", a, b, first.ID)
	}
	check(t, s.chat.Close())

	s = openSite(t, config)
	s.do("ann", "POST", "/rooms/tea/messages", `{"body":"before the hook starts"}`, http.StatusCreated)
	events := s.record("mail")
	for _, want := range []string{"message_posted one", "message_deleted ", "message_posted before the hook starts"} {
		if e := <-events; string(e.Type)+" "+e.Message.Body != want {
			t.Fatalf("got %+v, want %s", e, want)
		}
	}
	for _, name := range []string{"mail", "", "two words"} {
		if s.chat.AfterEvent(name, func(context.Context, klatch.Event) error { return nil }) == nil {
			t.Errorf("started a hook named %q", name)
		}
	}
}
