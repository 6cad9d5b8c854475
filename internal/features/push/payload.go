package push

import (
	"bytes"
	"cmp"
	"encoding/json"
	"strings"
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/features/notify"
	"github.com/klatch-chat/klatch/internal/text/markup"
)

const (
	maxPayload = recordSize - 103 // less the header, the delimiter and the tag of RFC 8291
	maxName    = 40               // characters
	maxBody    = 240
)

// payload is in the format of Declarative Web Push, which Safari shows without a service worker.
type payload struct {
	WebPush      int `json:"web_push"`
	AppBadge     int `json:"app_badge,omitempty"`
	Notification struct {
		Title     string `json:"title"`
		Body      string `json:"body"`
		Navigate  string `json:"navigate"`
		Tag       string `json:"tag"`
		Timestamp int64  `json:"timestamp"`
		AppBadge  int    `json:"app_badge,omitempty"` // where Safari 18 reads it (WebKit bug 293457)
		Data      struct {
			Room     engine.ID `json:"room,omitzero"`
			Message  engine.ID `json:"message,omitzero"`
			Thread   engine.ID `json:"thread,omitzero"`
			Call     string    `json:"call,omitempty"`     // ringing or missed
			Kind     string    `json:"kind,omitempty"`     // of a notification about no message
			Reminder int64     `json:"reminder,omitempty"` // the time of an ask's reminder, which alerts again
			Urgent   bool      `json:"urgent,omitempty"`
		} `json:"data"`
	} `json:"notification"`
}

// tagOf returns the conversation of news: its room or, if only its thread shows it, the root. A call or an
// urgent ask is its own conversation.
func tagOf(n notify.News) engine.ID {
	if n.IsPrompt() {
		return n.Message
	}
	if n.ThreadOnly {
		return n.Thread
	}
	return n.Room
}

func newPayload(sub *subscription, s *notify.Subject, author engine.User) *payload {
	p := &payload{WebPush: 8030}
	n := &p.Notification
	n.Title = shorten(cmp.Or(author.DisplayName, author.Username, "klatch"), maxName)
	if !s.InRoom.Direct {
		n.Title += " · " + shorten(cmp.Or(s.InRoom.Title, "#"+s.InRoom.Name), maxName)
	}
	content := s.Content
	if comment, _, ok := notify.SplitForward(content.Body, sub.PageURL); ok {
		content.Body = comment + "↪️" // the server does not know the reader's language
	}
	n.Body = cmp.Or(sub.HiddenText, summary(&content))
	n.Navigate = sub.PageURL + "#/room/" + s.Room.String() + "/" + s.Message.String()
	n.Tag, n.Timestamp = tagOf(s.News).String(), int64(s.At)
	n.Data.Room, n.Data.Message, n.Data.Thread = s.Room, s.Message, s.Thread
	if s.Repeat {
		n.Data.Reminder = int64(s.At)
	}
	if s.Urgent {
		n.Data.Urgent = true
		n.Title = "🚨 " + n.Title
	}
	return p
}

// newNotice returns a payload that is about no message. The page's service worker translates it by its kind.
func newNotice(sub *subscription, kind, title, body string) *payload {
	p := &payload{WebPush: 8030}
	n := &p.Notification
	n.Title, n.Body = title, body
	n.Navigate = sub.PageURL
	n.Tag, n.Data.Kind = kind, kind
	n.Timestamp = time.Now().UnixMilli()
	return p
}

// encode shortens the texts until the payload fits. JSON needs up to six bytes for a character.
func (p *payload) encode() ([]byte, error) {
	n := &p.Notification
	for length := maxBody; ; length /= 2 {
		n.Title, n.Body = shorten(n.Title, length), shorten(n.Body, length)
		var text bytes.Buffer
		encoder := json.NewEncoder(&text)
		encoder.SetEscapeHTML(false)
		if err := encoder.Encode(p); err != nil || text.Len() <= maxPayload || length == 0 {
			return text.Bytes(), err
		}
	}
}

// summary returns a message as one line: its text, or else the names of its files.
func summary(m *engine.Message) string {
	if text := markup.Summary(m.Body, maxBody); text != "" {
		return text
	}
	var names []string
	for _, f := range m.Files {
		names = append(names, strings.Join(strings.Fields(f.Name), " "))
	}
	return strings.Join(names, ", ")
}

// shorten ends a text with an ellipsis after a number of characters.
func shorten(text string, length int) string {
	for i := range text {
		if length--; length < 0 {
			return text[:i] + "…"
		}
	}
	return text
}
