package outgoing

import (
	"cmp"
	"errors"
	"fmt"
	"net/url"
	"strconv"
	"strings"
	"time"

	"github.com/klatch-chat/klatch/engine"
)

// OutgoingWebhook is a URL that receives events.
type OutgoingWebhook struct {
	ID engine.ID `json:"id"`
	// URL is shown without its password and query.
	URL    string   `json:"url"`
	Events []string `json:"events"`
	// Bot is the bot whose presses and commands it receives.
	Bot engine.ID `json:"bot,omitzero"`
	// Rooms is absent if the webhook sends all rooms.
	Rooms []OutgoingWebhookRoom `json:"rooms,omitempty"`
	// Private says whether private rooms are included.
	Private bool `json:"private"`
	// Direct says whether direct rooms are included.
	Direct bool `json:"direct"`
	Paused bool `json:"paused"`
	// Concurrency is the most requests at a time. Each room has at most one.
	Concurrency int `json:"concurrency" schema:"minimum=1"`
	// Backlog is about how many events wait. Nodes other than the one that sends may also count those sent in the last 5 seconds, or since one that is failing.
	Backlog int                   `json:"backlog" schema:"minimum=0"`
	Status  OutgoingWebhookStatus `json:"status"`
	// Secret is present only when it is new.
	Secret string `json:"secret,omitempty"`
}

// OutgoingWebhookRoom is a room that a webhook names.
type OutgoingWebhookRoom struct {
	ID   engine.ID `json:"id"`
	Name string    `json:"name"` // empty if the room is deleted
	// Excluded says why the room's events are not sent: it is deleted, or has become private.
	Excluded string `json:"excluded,omitempty"`
}

// OutgoingWebhookList is all outgoing webhooks, oldest first.
type OutgoingWebhookList struct {
	Items []OutgoingWebhook `json:"items"`
}

// OutgoingWebhookTest is the result of a test event.
type OutgoingWebhookTest struct {
	Delivered bool `json:"delivered"`
	// Status is that of the receiver's response, if there was one.
	Status int    `json:"status,omitempty"`
	Error  string `json:"error,omitempty"`
}

// OutgoingWebhookSkip names the event that is given up.
type OutgoingWebhookSkip struct {
	// Event is absent if none was failing.
	Event engine.ID `json:"event,omitzero"`
}

func (w *webhook) view(e *engine.Engine) (v OutgoingWebhook, err error) {
	v = OutgoingWebhook{ID: w.ID, URL: redacted(w.URL), Events: w.Events, Bot: w.Bot, Private: w.Private, Direct: w.Direct, Paused: w.Paused, Concurrency: max(1, w.Concurrency)}
	for _, id := range w.Rooms {
		r, deleted, err := roomOrRemains(e.Store(), id)
		named := OutgoingWebhookRoom{ID: id, Name: r.Name}
		switch {
		case err == errNoRoom:
		case err != nil:
			return v, err
		case deleted:
			named.Name, named.Excluded = "", "deleted"
		case !w.covers(r):
			named.Excluded = kindOf(r)
		}
		v.Rooms = append(v.Rooms, named)
	}
	if v.Status, _, err = statuses.Get(e.Store(), server, w.ID.String()); err != nil {
		return v, err
	}
	backlog, err := e.Backlog(w.consumer(e.Store()))
	if worker := workerOf(e, w.ID); worker != nil {
		backlog += uint64(worker.queue.Load().length())
	}
	if v.Backlog = int(backlog); backlog == 0 {
		v.Status.FailingSince = 0 // the event was dropped by a restore, or is no longer selected
	}
	return v, err
}

func redacted(text string) string {
	u, err := url.Parse(text)
	if err != nil {
		return ""
	}
	if u.RawQuery != "" {
		u.RawQuery = "xxxxx"
	}
	return u.Redacted()
}

func (v *OutgoingWebhook) state() string {
	switch {
	case v.Paused:
		return "paused"
	case v.Status.FailingSince != 0:
		return "failing"
	}
	return "active"
}

func (v *OutgoingWebhook) roomsText() string {
	var words []string
	for _, r := range v.Rooms {
		word := cmp.Or(r.Name, r.ID.String())
		if r.Excluded != "" {
			word += " (" + r.Excluded + ", not sent)"
		}
		words = append(words, word)
	}
	if words != nil {
		return strings.Join(words, ", ")
	}
	text := "all public"
	if v.Private {
		text += ", private"
	}
	if v.Direct {
		text += ", direct"
	}
	return text
}

func timeText(t engine.Time) string {
	if t == 0 {
		return ""
	}
	return t.Std().Format(time.RFC3339)
}

func (f OutgoingWebhookFailure) text() string {
	if f.At == 0 {
		return ""
	}
	return fmt.Sprintf("%s, event %s: %s", timeText(f.At), f.Event, f.Message)
}

// Fields implements feature.Details.
func (v *OutgoingWebhook) Fields(string) []string {
	fields := []string{"id", v.ID.String(), "url", v.URL, "events", strings.Join(v.Events, ", "), "rooms", v.roomsText(), "state", v.state(), "concurrency", strconv.Itoa(v.Concurrency)}
	if !v.Bot.IsZero() {
		fields = append(fields, "bot", v.Bot.String())
	}
	if v.Secret != "" {
		return append(fields, "secret", v.Secret)
	}
	s := &v.Status
	fields = append(fields, "backlog", strconv.Itoa(v.Backlog), "last success", timeText(s.LastSuccess),
		"failing since", timeText(s.FailingSince), "last error", s.LastError.text(), "skipped", strconv.Itoa(s.Skipped))
	for _, f := range s.LastSkipped {
		fields = append(fields, "skipped at", f.text())
	}
	return fields
}

// Rows implements feature.Table.
func (l *OutgoingWebhookList) Rows() [][]string {
	rows := [][]string{{"ID", "STATE", "BACKLOG", "SKIPPED", "LAST_SUCCESS", "URL", "ROOMS", "ERROR"}}
	for _, v := range l.Items {
		var problem string
		if v.Status.FailingSince != 0 {
			problem = v.Status.LastError.Message
		}
		rows = append(rows, []string{v.ID.String(), v.state(), strconv.Itoa(v.Backlog), strconv.Itoa(v.Status.Skipped), timeText(v.Status.LastSuccess), v.URL, v.roomsText(), problem})
	}
	return rows
}

// Fields implements feature.Details.
func (t *OutgoingWebhookTest) Fields(string) []string {
	if t.Delivered {
		return []string{"delivered", "yes", "status", strconv.Itoa(t.Status)}
	}
	return []string{"delivered", "no", "error", t.Error}
}

// Err implements feature.Outcome.
func (t *OutgoingWebhookTest) Err() error {
	if t.Delivered {
		return nil
	}
	return errors.New("the test event was not delivered")
}

// Fields implements feature.Details.
func (s *OutgoingWebhookSkip) Fields(string) []string {
	if s.Event.IsZero() {
		return []string{"skipped", "nothing: no event is failing"}
	}
	return []string{"skipped", s.Event.String()}
}
