package polls

import (
	"cmp"
	"encoding/json/jsontext"
	"encoding/json/v2"
	"fmt"
	"strings"
	"time"

	"github.com/klatch-chat/klatch/internal/feature"
)

// How long an ask stays open.
const (
	usualTime  = 30 * 24 * time.Hour
	urgentTime = 24 * time.Hour
	// MaxAskTime is the longest time for which an ask may stay open.
	MaxAskTime = 90 * 24 * time.Hour
)

// AskOptions is data.klatch.ask. web/client/src/state/asks.ts reads it alike.
type AskOptions struct {
	Kind    string `json:"kind,omitzero"`
	Need    string `json:"need,omitzero"`
	Urgent  bool   `json:"urgent,omitzero"`
	Seconds int    `json:"for_s,omitzero"`
}

// mayHaveAsk is a quick test that most data fails.
func mayHaveAsk(data string) bool {
	return strings.Contains(data, `"ask"`) || strings.Contains(data, `\u00`)
}

// askIn returns the JSON of data.klatch.ask; "" if there is none.
func askIn(data string) string {
	if !mayHaveAsk(data) {
		return ""
	}
	ask := string(member(member(jsontext.Value(data), "klatch"), "ask"))
	if ask == "null" {
		return ""
	}
	return ask
}

// member returns a member of a JSON object; nil for any other value. The last of equal names counts, as in clients.
func member(object jsontext.Value, name string) jsontext.Value {
	var members map[string]jsontext.Value
	if err := json.Unmarshal(object, &members, jsontext.AllowDuplicateNames(true), jsontext.AllowInvalidUTF8(true)); err != nil {
		return nil
	}
	return members[name]
}

func invalidAsk(reason string) error {
	return feature.Invalid("data", "malformed", "data.klatch.ask: "+reason)
}

// parseAsk returns the options in the result of askIn, with their defaults.
func parseAsk(text string) (AskOptions, error) {
	var o AskOptions
	if err := json.Unmarshal([]byte(text), &o, json.RejectUnknownMembers(true)); err != nil {
		return AskOptions{}, invalidAsk(`it must be an object such as {"kind":"approve","need":"one","urgent":false,"for_s":3600}`)
	}
	o.Kind = cmp.Or(o.Kind, Acknowledge)
	need, open := NeedAll, usualTime
	if o.Kind == Approve || o.Urgent {
		need = NeedOne
	}
	if o.Urgent {
		open = urgentTime
	}
	o.Need = cmp.Or(o.Need, need)
	o.Seconds = cmp.Or(o.Seconds, int(open.Seconds()))

	switch most := int(MaxAskTime.Seconds()); {
	case o.Kind != Acknowledge && o.Kind != Approve:
		return AskOptions{}, invalidAsk("kind must be acknowledge or approve")
	case o.Need != NeedOne && o.Need != NeedAll:
		return AskOptions{}, invalidAsk("need must be one or all")
	case o.Seconds < 1 || o.Seconds > most:
		return AskOptions{}, invalidAsk(fmt.Sprintf("for_s must be 1 to %d seconds, which is 90 days", most))
	}
	return o, nil
}
