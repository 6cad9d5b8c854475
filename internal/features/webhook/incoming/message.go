package incoming

import (
	"bytes"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/feature"
	"github.com/klatch-chat/klatch/internal/text/markup"
)

var (
	errNoText   = feature.Invalid("text", "required", "the payload has nothing to post: send text, blocks or attachments, as to Slack. In a tool such as GitLab or Alertmanager, choose its integration for Slack or Mattermost")
	errEmpty    = &engine.Error{Code: engine.CodeInvalidJSON, Message: "the body is empty, so there is nothing to post"}
	errTooLarge = &engine.Error{Code: engine.CodeTooLarge, Message: fmt.Sprintf("a payload may have at most %d bytes", maxPayload)}
)

// readRequest returns the content of a request that is not an event in GitHub's format.
func readRequest(header http.Header, body []byte) (content, error) {
	if len(body) > maxPayload {
		return content{}, errTooLarge
	}
	if len(trimmed(body)) == 0 {
		return content{}, errEmpty
	}
	c, err := readContent(header.Get("Content-Type"), body)
	if err != nil {
		return content{}, err
	}
	if c.payload != nil {
		if err := c.normalize(); err != nil {
			return content{}, err
		}
	}
	c.userAgent = header.Get("User-Agent")
	c.sentReplacement = bytes.ContainsRune(body, utf8.RuneError) && utf8.Valid(body)
	return c, nil
}

// message returns a message of at most so many bytes.
func (c content) message(most int) (engine.NewMessage, error) {
	most = max(most-len(c.names), most/2)
	text, username := c.text(most)
	if text == "" && len(c.omitted) > 0 {
		return engine.NewMessage{}, feature.Invalid("text", "required", "the payload has nothing to post but "+c.omitted[0]+", which a webhook cannot show: add text")
	}
	if text == "" {
		return engine.NewMessage{}, errNoText
	}
	omitted := c.omitted
	if strings.ContainsRune(text, utf8.RuneError) && !c.sentReplacement {
		omitted = slices.Concat([]string{"bytes that are not valid in the request's charset"}, omitted)
	}
	if len(omitted) > 0 {
		note := omissionNote(omitted)
		text, _ = c.text(max(most-len(note), most/2))
		text = markup.Shorten(text+note, most)
	}
	if c.onlyNames {
		text = markup.Shorten(markup.Unmentioned(text), most)
	}
	data, err := c.data(username)
	if err != nil {
		return engine.NewMessage{}, err
	}
	return engine.NewMessage{Body: c.names + text, Data: data}, nil
}

func (c content) text(most int) (text, username string) {
	if c.payload == nil {
		return markup.Shorten(markup.Plain(c.plain), most), ""
	}
	return markup.Webhook(c.payload, c.userAgent, most)
}

func omittedFile(name string) string { return fmt.Sprintf("the file %.80q", name) }

// omissionNote returns the last paragraph of a message that lacks some of its request.
func omissionNote(omitted []string) string {
	const named = 3
	omitted = slices.Compact(slices.Clone(omitted))
	list := strings.Join(omitted[:min(len(omitted), named)], "; ")
	if len(omitted) > named {
		list += fmt.Sprintf("; and %d more", len(omitted)-named)
	}
	return "\n\n… (left out: " + markup.Verbatim(list) + ")"
}

// data returns a message's data: the sender's name, the buttons and the ask, or "".
func (c content) data(username string) (string, error) {
	own := object{}
	if c.ask != nil {
		own["ask"] = c.ask
	}
	if sender := senderName(username); sender != "" {
		own["sender"] = sender
	}
	if buttons := linkButtons(c.payload); buttons != nil {
		own["buttons"] = buttons
	}
	if len(own) == 0 {
		return "", nil
	}
	data, err := json.Marshal(object{"klatch": own})
	return string(data), err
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
