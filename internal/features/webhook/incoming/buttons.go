package incoming

import (
	"encoding/json"
	"html"
	"slices"
	"strings"

	"github.com/klatch-chat/klatch/internal/features/interactions"
	"github.com/klatch-chat/klatch/internal/text/markup"
)

const buttonBytes = 3 << 10 // of the 4 KiB that a message's data may have

// linkButtons returns the buttons of a Slack payload that open a URL. The text has them all as links, for search
// and for clients without buttons. So it leaves out those that do not fit, and those that share a label: only their
// place in the text tells them apart.
func linkButtons(payload object) (buttons []interactions.Button) {
	all, labels := buttonsBelow(payload, nil), map[string]int{}
	for _, b := range all {
		labels[b.Label]++
	}
	size := 0
	for _, b := range all {
		if text, _ := json.Marshal(b); labels[b.Label] == 1 && size+len(text) <= buttonBytes && len(buttons) < interactions.MaxButtons {
			buttons, size = append(buttons, b), size+len(text)
		}
	}
	return buttons
}

// buttonsBelow appends the link buttons in a part of a payload.
func buttonsBelow(part any, found []interactions.Button) []interactions.Button {
	switch part := part.(type) {
	case []any:
		for _, element := range part {
			found = buttonsBelow(element, found)
		}
	case object:
		if part["type"] == "button" {
			if b := buttonOf(part); b.Check() == nil {
				found = append(found, b)
			}
		}
		for _, name := range []string{"blocks", "attachments", "actions", "elements", "accessory"} {
			found = buttonsBelow(part[name], found)
		}
	}
	return found
}

func buttonOf(element object) (b interactions.Button) {
	label, _ := element["text"].(string) // of an attachment
	if text, ok := element["text"].(object); ok {
		label, _ = text["text"].(string)
	}
	b.Label = strings.Join(strings.Fields(html.UnescapeString(markup.WithEmoji(label))), " ")
	b.URL, _ = element["url"].(string)
	if style, _ := element["style"].(string); slices.Contains([]string{"primary", "danger"}, style) {
		b.Style = style
	}
	return b
}
