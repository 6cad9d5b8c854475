package incoming

import (
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"slices"
	"strings"
	"time"
	"unicode"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/feature"
)

func find(e *engine.Engine, token string) (engine.ID, error) {
	id := idOf(token)
	_, err := load(e.Store(), id)
	return id, err
}

// refusals has the error for each state but active.
var refusals = map[string]error{
	roomArchived: &engine.Error{Code: engine.CodeConflict, Message: "the room of this webhook is archived"},
	botRemoved:   &engine.Error{Code: engine.CodeForbidden, Message: "the bot of this webhook was removed from the room: add it again"},
	botDisabled:  &engine.Error{Code: engine.CodeForbidden, Message: "the bot of this webhook is disabled or banned"},
}

var errNoText = feature.Invalid("text", "required", "the payload has nothing to post: send text, blocks or attachments, as to Slack. The formats of GitHub and Sentry are not supported")

func post(ctx context.Context, e *engine.Engine, id engine.ID, header http.Header, body []byte) error {
	r, err := load(e.Store(), id)
	if err != nil {
		return err
	}
	w, err := describe(e, id, r)
	if err != nil {
		return err
	}
	if w.State != active {
		return refusals[w.State]
	}
	payload, err := readPayload(header.Get("Content-Type"), body)
	if err != nil {
		return err
	}
	text, username := textOf(payload, header.Get("User-Agent"), e.MaxMessage())
	m := engine.NewMessage{Room: r.Room, Body: text}
	if m.Body == "" {
		return errNoText
	}
	own := object{}
	if sender := senderName(username); sender != "" {
		own["sender"] = sender
	}
	if buttons := linkButtons(payload); buttons != nil {
		own["buttons"] = buttons
	}
	if len(own) > 0 {
		data, err := json.Marshal(object{"klatch": own})
		if err != nil {
			return err
		}
		m.Data = string(data)
	}
	_, _, err = e.Post(ctx, &engine.Identity{User: r.Bot}, m)
	if refusal := (*engine.Error)(nil); errors.As(err, &refusal) && slices.Contains(refusal.Fields, feature.Unchecked) {
		// After 403 a sender would drop its alert.
		return &engine.Error{Code: engine.CodeUnavailable, Message: refusal.Message, RetryAfter: 5 * time.Second}
	}
	return err
}

const maxSender = 40 // characters

// senderName returns a tool's name for itself as one short line. It has no invisible characters,
// which could reorder or hide the bot's badge beside it.
func senderName(username string) string {
	name := []rune(strings.Join(strings.Fields(strings.Map(func(r rune) rune {
		if !unicode.IsSpace(r) && unicode.In(r, unicode.Cc, unicode.Cf, unicode.Other_Default_Ignorable_Code_Point) {
			return -1
		}
		return r
	}, username)), " "))
	if len(name) > maxSender {
		name = append(name[:maxSender-1], '…')
	}
	return string(name)
}
