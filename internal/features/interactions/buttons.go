package interactions

import (
	"encoding/json"
	"fmt"
	"net/url"
	"strings"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/feature"
)

const (
	// MaxButtons is the most buttons of a message.
	MaxButtons = 25
	maxLabel   = 80  // characters
	maxValue   = 200 // characters
	maxURL     = 2000
)

// Button is an element of data.klatch.buttons. web/client/src/state/buttons.ts reads it alike.
type Button struct {
	Label string `json:"label"`
	Value string `json:"value,omitempty"` // what the bot receives; or else
	URL   string `json:"url,omitempty"`   // the link that it opens
	Style string `json:"style,omitempty"` // primary or danger
}

func invalidButtons(reason string) error {
	return feature.Invalid("data", "malformed", "data.klatch.buttons: "+reason)
}

// Check returns why a message cannot have the button.
func (b Button) Check() error {
	err := engine.FirstError(engine.CheckText("label", b.Label, 0, maxLabel), engine.CheckText("value", b.Value, 0, maxValue), engine.CheckText("url", b.URL, 0, maxURL))
	switch {
	case err != nil:
		return invalidButtons(engine.AsError(err).Message)
	case strings.TrimSpace(b.Label) == "" || (b.Value == "") == (b.URL == ""):
		return invalidButtons("a button needs a label, and either a value or a url, as strings")
	case b.Style != "" && b.Style != "primary" && b.Style != "danger":
		return invalidButtons("style must be primary or danger")
	case b.URL != "" && !isWebURL(b.URL):
		return invalidButtons("url must begin with https:// or http://")
	}
	return nil
}

func isWebURL(text string) bool {
	u, err := url.Parse(text)
	return err == nil && (u.Scheme == "https" || u.Scheme == "http") && u.Host != ""
}

// member returns a member of a JSON object; nil for any other value. Unlike a struct, it matches the name
// exactly, as clients do.
func member(object []byte, name string) []byte {
	var members map[string]json.RawMessage
	_ = json.Unmarshal(object, &members)
	return members[name]
}

// buttonsIn returns the buttons in a message's data, or why they are invalid.
func buttonsIn(data string) (buttons []Button, err error) {
	if !strings.Contains(data, `"buttons"`) && !strings.Contains(data, `\u00`) { // most posts need no parser
		return nil, nil
	}
	var list []map[string]any
	if raw := member(member([]byte(data), "klatch"), "buttons"); raw != nil && json.Unmarshal(raw, &list) != nil || len(list) > MaxButtons {
		return nil, invalidButtons(fmt.Sprintf("it must be a list of at most %d objects", MaxButtons))
	}
	for _, fields := range list {
		var b Button
		for name, into := range map[string]*string{"label": &b.Label, "value": &b.Value, "url": &b.URL, "style": &b.Style} {
			*into, _ = fields[name].(string)
		}
		if err := b.Check(); err != nil {
			return nil, err
		}
		buttons = append(buttons, b)
	}
	return buttons, nil
}

func checkData(e *engine.Engine, author engine.ID, data string) error {
	if buttons, err := buttonsIn(data); len(buttons) == 0 {
		return err
	}
	_, known := offerIn([]byte(data)).rule()
	if !known {
		return errStaleRule
	}
	return requireBot(e, author)
}

var errPerson = &engine.Error{Code: engine.CodeForbidden, Message: "only bots have buttons and commands"}

func requireBot(e *engine.Engine, user engine.ID) error {
	if user == engine.SystemUserID { // its first message creates the account
		return nil
	}
	u, err := e.Store().User(user)
	if err == nil && !u.Bot {
		err = errPerson
	}
	return err
}
