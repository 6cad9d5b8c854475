package polls

import (
	"context"
	"encoding/json/v2"
	"fmt"
	"strings"
	"unicode"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/feature"
	"github.com/klatch-chat/klatch/internal/text/markup"
)

const maxNames = 50

// NewAsk is a question from the server, as `klatch admin ask` posts it.
type NewAsk struct {
	// Text is Markdown. Names in it mention nobody, so it may quote what others have written.
	Text string `json:"text"`
	Kind string `json:"kind" schema:"enum=acknowledge|approve"`
	// People has usernames, names of groups, or `room`. Each must stand for somebody who can answer.
	People  []string `json:"people" schema:"maxItems=50"`
	Need    string   `json:"need,omitempty" schema:"enum=one|all"` // default: one for an approval or an urgent ask, otherwise all
	Urgent  bool     `json:"urgent,omitempty"`
	Seconds int      `json:"for_s,omitempty" schema:"minimum=1"`    // until it expires; default: 30 days, or one if it is urgent
	Nonce   string   `json:"nonce,omitempty" schema:"maxLength=64"` // makes a repeat harmless: unique in the room within a day
}

func askAsSystem(ctx context.Context, c *feature.Call, in NewAsk) (engine.Message, error) {
	// An administrator who cannot read the room could not read the answer either.
	if _, err := c.Engine.Authorize(c.Who, c.Room, engine.RightRead); err != nil {
		return engine.Message{}, err
	}
	if !engine.IsVisible(in.Text) {
		return engine.Message{}, feature.Invalid("text", "required", "text is missing: say what people are asked")
	}
	names, err := mentionLine(c, in.People)
	if err != nil {
		return engine.Message{}, err
	}
	options := AskOptions{Kind: in.Kind, Need: in.Need, Urgent: in.Urgent, Seconds: in.Seconds}
	// On the pages of a published room, it would name members who have never written there.
	data, err := json.Marshal(map[string]any{"klatch": map[string]any{"ask": options, "unpublished": true}})
	if err != nil {
		return engine.Message{}, err
	}
	// The names come first, where no open code block of the text can swallow them.
	post := engine.NewMessage{Room: c.Room, Body: names + "\n\n" + markup.Unmentioned(in.Text), Data: string(data), Nonce: in.Nonce}
	m, receipt, err := c.Engine.PostSystem(ctx, c.Who, post)
	c.Receipt = receipt
	return m, err
}

// mentionLine returns a line that mentions some names. It refuses one that would ask nobody.
func mentionLine(c *feature.Call, names []string) (string, error) {
	if len(names) == 0 || len(names) > maxNames {
		return "", feature.Invalid("people", "malformed", fmt.Sprintf("people must have 1 to %d names", maxNames))
	}
	var mentions []string
	for _, name := range names {
		mention := "@" + strings.TrimPrefix(name, "@")
		people, err := WouldAsk(c.Engine, &engine.Identity{User: engine.SystemUserID}, c.Room, mention)
		if err != nil {
			return "", err
		}
		if len(people) == 0 || strings.ContainsFunc(name, unicode.IsSpace) {
			return "", feature.Invalid("people", "unknown", fmt.Sprintf("%.60q names no person in this room: check the name, or add them to the room", mention))
		}
		mentions = append(mentions, mention)
	}
	return strings.Join(mentions, " "), nil
}
