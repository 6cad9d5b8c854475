package outgoing

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/klatch-chat/klatch/engine"
)

var checkSecret = []byte("0123456789abcdef01234567")

func beforePost(failOpen bool, first Hook) func(*site) Hook {
	return func(s *site) Hook {
		c := BeforePostConfig{URL: botURL, Secret: checkSecret, Timeout: 2 * time.Second, FailOpen: failOpen, MaxMessage: 100}
		return NewBeforePost(c, s.client, s.logger()).After(first)
	}
}

// outcome posts a text, and returns what was stored or the error.
func (s *site) outcome(ctx context.Context, body string) string {
	m, _, err := s.Post(ctx, s.ann, engine.NewMessage{Room: s.hall, Body: body})
	if err != nil {
		return err.Error()
	}
	return m.Body
}

func respond(status int, body string) func(http.ResponseWriter, request) {
	return func(w http.ResponseWriter, _ request) {
		w.WriteHeader(status)
		io.WriteString(w, body)
	}
}

func TestBeforePostDecides(t *testing.T) {
	first := func(_ context.Context, d engine.MessageDetails) (string, error) {
		if d.Body == "spam" {
			return "", engine.ErrForbidden
		}
		return strings.ToUpper(d.Body), nil
	}
	run(t, func(t *testing.T, s *site) {
		for response, want := range map[string]string{
			``:                                       "HELLO",
			`{"action":"allow","body":"ignored"}`:    "HELLO",
			`{"action":"replace","body":"***"}`:      "***",
			`{"action":"reject","reason":"be nice"}`: "forbidden: be nice",
			`{"action":"reject"}`:                    "forbidden: the message was rejected",
		} {
			s.respondWith(respond(http.StatusOK, response))
			if got := s.outcome(bg, "hello"); got != want {
				t.Errorf("%s: %q, want %q", response, got, want)
			}
			r := s.expect(0, "message.before_post HELLO")[0]
			if !r.signedWith(secretText(checkSecret)) || r.field("data.room.key") != "order-17" || r.field("data.author.sub") != "customer-1" {
				t.Errorf("%v %s", r.header, r.body)
			}
		}
		if s.outcome(bg, "spam") != engine.ErrForbidden.Error() || len(s.take(0)) > 0 {
			t.Error("the webhook has overruled the program's hook")
		}
		s.respondWith(nil)
		m := s.post(s.hall, "post")
		s.respondWith(respond(http.StatusOK, `{"action":"reject"}`))
		_, _, err := s.Edit(bg, s.ann, s.hall, m, "edit")
		if r := s.expect(0, "message.before_post POST", "message.before_edit EDIT")[1]; r.field("data.message.id") != m.String() || !errors.Is(err, engine.ErrForbidden) {
			t.Errorf("%s: %v", r.body, err)
		}
	}, beforePost(true, first))
}

func TestBeforePostFails(t *testing.T) {
	stall := func(http.ResponseWriter, request) { time.Sleep(3 * time.Second) }
	for failOpen, want := range map[bool]string{true: "hello", false: errUnchecked.Error()} {
		run(t, func(t *testing.T, s *site) {
			failures := []func(http.ResponseWriter, request){
				stall, respond(500, `{"action":"allow"}`), respond(302, ""), respond(200, "OK"), respond(200, "{}"),
				respond(200, `{"action":"replace"}`), respond(200, `{"action":"allow"}`+strings.Repeat(" ", 1<<15)),
			}
			for i, failure := range failures {
				s.respondWith(failure)
				if got := s.outcome(bg, "hello"); got != want {
					t.Errorf("failure %d: %q, want %q", i, got, want)
				}
				s.expect(time.Minute, "message.before_post hello")
			}
			if got := s.logged("the before-post webhook failed"); got != len(failures) {
				t.Errorf("%d failures are logged", got)
			}

			s.respondWith(stall)
			before := s.Position()
			ctx, cancel := context.WithTimeout(bg, time.Second)
			defer cancel()
			s.outcome(ctx, "unchecked")
			if s.take(time.Minute); !s.Position().Equal(before) {
				t.Error("an author who hangs up gets past the check")
			}
		}, beforePost(failOpen, nil))
	}
}

func TestParseDecision(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	for range 100 {
		text := fmt.Sprintf("%c%c", random.Int32N(0xD000), random.Int32N(128))
		body, _ := json.Marshal(decision{replace, "", &text})
		if d, err := parseDecision(body); err != nil || *d.Body != text {
			t.Errorf("%s: %+v, %v", body, d, err)
		}
		if _, err := parseDecision(body[:1+random.IntN(len(body)-1)]); err == nil {
			t.Errorf("a part of %s is accepted", body)
		}
	}
}

func FuzzDecision(f *testing.F) {
	f.Add([]byte(`{"action":"replace","body":"x"}`))
	f.Fuzz(func(t *testing.T, body []byte) {
		if d, err := parseDecision(body); err == nil && d.Action != allow && d.Action != reject && d.Body == nil {
			t.Errorf("%q: %+v", body, d)
		}
	})
}
