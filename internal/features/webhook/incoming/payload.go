package incoming

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"mime"
	"mime/multipart"
	"net/url"
	"regexp"
	"unicode/utf8"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/text/markup"
)

// maxPayload is the most bytes of a request. It is far more than a message holds, because a long
// alert should be shortened rather than lost.
const maxPayload = 1 << 20

// object is a JSON object.
type object = map[string]any

// readPayload finds the JSON object in a request: the body, the field payload of a form, or its title and
// message. The content type is often wrong or missing, so only that of a multipart form counts.
// Other text becomes the field text.
func readPayload(contentType string, body []byte) (object, error) {
	body = bytes.TrimSpace(bytes.TrimPrefix(body, []byte("\ufeff")))
	if raw, ok := bytes.CutPrefix(body, []byte("payload=")); ok {
		if payload, err := decode(raw); err == nil { // curl -d does not encode, so & and + mean themselves
			return payload, nil
		}
	}
	if !bytes.HasPrefix(body, []byte("{")) {
		field := formField(contentType, body, "payload")
		if len(field) == 0 && isPlainText(contentType, body) {
			return object{"text": string(body)}, nil
		}
		if len(field) == 0 {
			title, message := formField(contentType, body, "title"), formField(contentType, body, "message")
			if len(message) > 0 && utf8.Valid(title) && utf8.Valid(message) {
				return object{"title": string(title), "message": string(message)}, nil
			}
		}
		body = field
	}
	payload, err := decode(body)
	if err != nil {
		return nil, &engine.Error{Code: engine.CodeInvalidJSON, Err: err,
			Message: `the body must be a JSON object such as {"text":"hello"}, a form with that as payload or with a message, or plain text in UTF-8`}
	}
	return payload, nil
}

// textOf converts a payload to at most so many bytes. If Slack's fields have nothing to show, it takes title
// and message, as Apprise and others send them.
func textOf(payload object, userAgent string, most int) (text, username string) {
	if text, username = markup.Webhook(payload, userAgent, most); text != "" {
		return text, username
	}
	message, ok := payload["message"].(string)
	if title, _ := payload["title"].(string); ok && title != "" {
		message = title + "\n" + message
	}
	asSlack := object{"text": message, "mrkdwn": payload["mrkdwn"], "link_names": payload["link_names"], "parse": payload["parse"]}
	text, _ = markup.Webhook(asSlack, userAgent, most)
	return text, username
}

var formStart = regexp.MustCompile(`^\w+=\S*(&|$)|^payload=`)

// isPlainText reports whether a body is a message, and not JSON or a form in the wrong shape, which may
// hold a token. shoutrrr labels plain text as JSON, and curl labels it as a form.
func isPlainText(contentType string, body []byte) bool {
	kind, _, _ := mime.ParseMediaType(contentType)
	if len(body) == 0 || !utf8.Valid(body) || kind == "multipart/form-data" {
		return false
	}
	return kind == "text/plain" || !formStart.Match(body) && (body[0] != '[' || !json.Valid(body))
}

func formField(contentType string, body []byte, name string) []byte {
	kind, parameters, _ := mime.ParseMediaType(contentType)
	if kind != "multipart/form-data" {
		form, _ := url.ParseQuery(string(body)) // it has the fields that are valid
		return []byte(form.Get(name))
	}
	for parts := multipart.NewReader(bytes.NewReader(body), parameters["boundary"]); ; {
		part, err := parts.NextPart()
		if err != nil {
			return nil
		}
		if part.FormName() == name {
			value, _ := io.ReadAll(part) // a truncated object fails to decode
			return value
		}
	}
}

func decode(text []byte) (payload object, err error) {
	d := json.NewDecoder(bytes.NewReader(escapeControls(text)))
	d.UseNumber()
	if err = d.Decode(&payload); err == nil {
		if _, end := d.Token(); end != io.EOF {
			err = cmp.Or(end, errors.New("a second value follows the object"))
		}
	}
	return payload, err
}

// escapeControls escapes the line breaks and tabs that shell scripts leave inside JSON strings.
func escapeControls(text []byte) []byte {
	out := make([]byte, 0, len(text))
	var inString, escaped bool
	for _, c := range text {
		if inString && !escaped && c < ' ' {
			out = fmt.Appendf(out, `\u%04x`, c)
			continue
		}
		inString = inString != (c == '"' && !escaped)
		escaped = inString && !escaped && c == '\\'
		out = append(out, c)
	}
	return out
}
