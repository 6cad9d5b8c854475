package markup

import (
	"regexp"
	"slices"
	"strings"

	"github.com/klatch-chat/klatch/internal/text/mentions"
)

// This file decides whom the message of a webhook mentions. The body alone says that, so that the page
// marks the names that notify. The rules are Slack's (docs.slack.dev/messaging/formatting-message-text):
//
//   - Markup such as <@olga>, <!subteam^oncall> and <!here> always mentions. If the body would hide it, as in
//     the text beside blocks, in a quote or beyond the limit, a first line repeats it.
//   - A typed @name mentions only with link_names on, or with parse "full". A text that sets verbatim decides
//     for itself.
//
// In Mattermost's dialect link_names is on by default, because its senders mention people by typing their names.

// Webhook converts the payload of an incoming webhook to at most so many bytes. The text is "" if it has
// nothing to show. username is the sender's name for itself, unchecked.
func Webhook(payload map[string]any, userAgent string, most int) (text, username string) {
	p := object(payload)
	username = p.text("username")
	setting := p.text("link_names")
	linked := setting == "1" || setting == "true" || p.text("parse") == "full"
	c := converter{dialect: dialectOf(p, userAgent), calls: &calls{typed: linked}}
	unlinked := !linked && (c.dialect == mrkdwn || setting == "0" || setting == "false")

	p, _ = markTyped(payload, unlinked).(map[string]any)
	whole := c.message(p.text("text"), p["mrkdwn"] != false, p.list("blocks"), p.list("attachments"))
	text = silenced(Shorten(whole, most))
	if text == "" || c.calls.missingFrom(text, most/4) == "" {
		return text, username
	}
	text = Shorten(whole, most-len(c.calls.missingFrom("", most/4)+"\n\n"))
	if line := c.calls.missingFrom(silenced(text), min(most/4, most-len(text))); line != "" {
		text = line + "\n\n" + text
	}
	return silenced(text), username
}

// typedMark follows an @ that must not mention, until silenced removes it. It is a noncharacter as long as a gap.
const typedMark = "\uFDD0"

// markTyped returns a part of a payload with typedMark after each @ of its unlinked texts.
func markTyped(part any, unlinked bool) any {
	switch part := part.(type) {
	case string:
		if unlinked {
			return strings.ReplaceAll(part, "@", "@"+typedMark)
		}
	case []any:
		marked := make([]any, len(part))
		for i, element := range part {
			marked[i] = markTyped(element, unlinked)
		}
		return marked
	case map[string]any:
		if verbatim, ok := part["verbatim"].(bool); ok {
			unlinked = verbatim
		}
		marked := make(map[string]any, len(part))
		for name, value := range part {
			marked[name] = markTyped(value, unlinked)
		}
		return marked
	}
	return part
}

// silenced puts a gap into the marked names that would mention. Code, addresses and quotes get none, so
// that they can be copied and followed.
func silenced(text string) string {
	if !strings.Contains(text, typedMark) {
		return text
	}
	parts := strings.Split(text, "@")
	unmarked := each(parts, func(part string) string { return strings.ReplaceAll(part, typedMark, "") })
	pings := func(i int, signs []bool) bool { return i > 0 && signs[i-1] && strings.HasPrefix(parts[i], typedMark) }

	signs := mentions.Signs(strings.Join(unmarked, "@"))
	for i, part := range unmarked {
		if pings(i, signs) {
			name := strings.TrimLeft(part, "._~-") // after a gap, these could begin an emphasis
			unmarked[i] = part[:len(part)-len(name)] + gap + name
		}
	}
	result := strings.Join(unmarked, "@")
	signs = mentions.Signs(result)
	for i := range parts {
		if pings(i, signs) { // a gap has moved the start of some code
			return strings.ReplaceAll(text, typedMark, gap)
		}
	}
	return result
}

// calls collects the names that a payload's markup mentions.
type calls struct {
	names []string
	typed bool // the payload asks for typed names to mention
}

// maxCalls bounds the first line, so that it does not take a message over the limit for mentions.
const maxCalls = 50

// add notes the names that some Markdown mentions, and returns it. c may be nil.
func (c *calls) add(text string) string {
	if c == nil {
		return text
	}
	for _, name := range mentions.Names(text) {
		if len(c.names) < maxCalls && !slices.Contains(c.names, name) {
			c.names = append(c.names, name)
		}
	}
	return text
}

// missingFrom returns a line with the names that a body does not mention. With the blank line after it,
// it has at most so many bytes.
func (c *calls) missingFrom(body string, most int) string {
	present := mentions.Names(body)
	line := ""
	for _, name := range c.names {
		longer := join(" ", line, "@"+name)
		if !slices.Contains(present, name) && len(longer+"\n\n") <= most {
			line = longer
		}
	}
	return line
}

// noteHidden notes the mentions of a text that the message does not show.
func (c converter) noteHidden(source string) {
	if c.calls == nil {
		return
	}
	if text := c.convert(source); c.calls.typed {
		c.calls.add(text)
	}
}

var handle = regexp.MustCompile(`^[\w.~-]+$`)

// groupMention converts a webhook's reference to a group of users. Its id may be the name of a group here.
func (c converter) groupMention(id, label string) string {
	name := strings.TrimLeft(label, "@"+typedMark)
	if handle.MatchString(name) {
		return c.calls.add("@" + name)
	}
	mention := c.calls.add("@" + strings.TrimLeft(id, "@"+typedMark))
	if name == "" {
		return mention
	}
	return plain(label) + " (" + mention + ")"
}

// mention adds a webhook's mention, apart from its neighbours. Grafana writes nothing between two of them.
func (w *writer) mention(text, rest string) {
	if isAlphanumeric(w.last) {
		w.add(" ")
	}
	w.add(text)
	if next := strings.TrimLeft(rest, "._~-"); next != "" && isAlphanumeric(rune(next[0])) {
		w.add(gap)
	}
}
