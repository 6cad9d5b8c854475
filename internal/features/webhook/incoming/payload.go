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
	"slices"
	"unicode/utf8"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/features/polls"
)

// maxPayload is the most bytes of a request, except for GitHub's events. It is far more than a message holds,
// because a long alert should be shortened rather than lost.
const maxPayload = 1 << 20

// object is a JSON object.
type object = map[string]any

var errNotJSON = &engine.Error{Code: engine.CodeInvalidJSON,
	Message: `the body must be a JSON object such as {"text":"hello"}, a form with that as payload or with a message, or plain text`}

// content is what a request asks to post.
type content struct {
	payload object   // in Slack's format, or close to it
	plain   string   // in place of payload
	omitted []string // what the message must say that it lacks

	names     string            // a first line with mentions, from the URL
	onlyNames bool              // the text mentions nobody
	ask       *polls.AskOptions // nil: the message asks for no answer

	userAgent       string
	sentReplacement bool // the sender itself has written U+FFFD
}

// readContent finds the JSON object in a request: the body, the field payload of a form, or a form with a
// message. The content type is often wrong or missing, so only its charset and a multipart form count.
// Other text is plain.
func readContent(contentType string, body []byte) (content, error) {
	kind, parameters, _ := mime.ParseMediaType(contentType)
	if kind == "multipart/form-data" && !bytes.HasPrefix(trimmed(body), []byte("{")) {
		return readMultipart(body, parameters["boundary"], parameters["charset"])
	}
	whole := toUTF8(body, parameters["charset"])
	text := trimmed(whole)
	if bytes.HasPrefix(text, []byte("{")) {
		return decode(text)
	}
	if raw, ok := bytes.CutPrefix(text, []byte("payload=")); ok {
		if c, err := decode(raw); err == nil { // curl -d does not encode, so & and + mean themselves
			return c, nil
		}
	}
	values, _ := url.ParseQuery(string(trimmed(body))) // it has the fields that are valid
	if values.Get("payload") == "" && isPlainText(kind, text) {
		return content{plain: string(whole)}, nil
	}
	return readForm(values, parameters["charset"])
}

func trimmed(body []byte) []byte { return bytes.TrimSpace(bytes.TrimPrefix(body, []byte("\ufeff"))) }

var formStart = regexp.MustCompile(`^\w+=\S*(&|$)|^payload=`)

// isPlainText reports whether a body is a message, and not JSON or a form in the wrong shape, which may
// hold a token. shoutrrr labels plain text as JSON, and curl labels it as a form.
func isPlainText(kind string, body []byte) bool {
	isBinary := bytes.ContainsRune(body, 0) && bytes.ContainsRune(body, utf8.RuneError)
	if len(body) == 0 || isBinary {
		return false
	}
	return kind == "text/plain" || !formStart.Match(body) && (body[0] != '[' || !json.Valid(body))
}

// formFields are the fields that count in a form.
var formFields = []string{"payload", "title", "text", "message", "fields", "blocks", "attachments"}

func readForm(values url.Values, charset string) (content, error) {
	form := object{}
	for _, name := range formFields {
		if values.Has(name) {
			form[name] = string(toUTF8([]byte(values.Get(name)), charset))
		}
	}
	return contentOfForm(form)
}

var errTruncatedForm = &engine.Error{Code: engine.CodeInvalidJSON,
	Message: "the multipart form is truncated, or does not have the boundary that Content-Type names"}

func readMultipart(body []byte, boundary, charset string) (content, error) {
	form := object{}
	files, truncated := readParts(multipart.NewReader(bytes.NewReader(body), boundary), charset, form)
	c, err := contentOfForm(form)
	if err != nil && truncated != nil {
		return content{}, errTruncatedForm
	}
	if err != nil {
		return content{}, err
	}
	for _, name := range files {
		c.omitted = append(c.omitted, omittedFile(name))
	}
	if truncated != nil {
		c.omitted = append(c.omitted, "the end of a truncated form")
	}
	return c, nil
}

// readParts adds the fields that count to a form. It returns the names of the other files, also with an error.
func readParts(parts *multipart.Reader, charset string, form object) (files []string, err error) {
	for {
		part, err := parts.NextPart()
		if err == io.EOF {
			return files, nil
		}
		if err != nil {
			return files, err
		}
		if !slices.Contains(formFields, part.FormName()) {
			if part.FileName() != "" {
				files = append(files, part.FileName())
			}
			continue
		}
		value, err := io.ReadAll(part)
		form[part.FormName()] = string(toUTF8(value, cmp.Or(charsetOf(part.Header.Get("Content-Type")), charset)))
		if err != nil {
			return files, err
		}
	}
}

func contentOfForm(form object) (content, error) {
	if !isEmpty(form["payload"]) {
		return decode([]byte(asText(form["payload"])))
	}
	if isEmpty(form["message"]) {
		return content{}, errNotJSON
	}
	return content{payload: form}, nil
}

func decode(text []byte) (content, error) {
	var payload object
	if decodeInto(text, &payload) != nil || payload == nil {
		return content{}, errNotJSON
	}
	return content{payload: payload}, nil
}

func decodeInto(text []byte, value any) error {
	d := json.NewDecoder(bytes.NewReader(escapeControls(text)))
	d.UseNumber()
	if err := d.Decode(value); err != nil {
		return err
	}
	if _, err := d.Token(); err != io.EOF {
		return errors.New("something follows the value")
	}
	return nil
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
