package api

import (
	"bytes"
	"encoding/json/jsontext"
	"encoding/json/v2"
	"errors"
	"fmt"
	"io"
	"mime"
	"net/http"
	"strings"
	"unicode/utf8"

	"github.com/klatch-chat/klatch/engine"
)

func fieldError(field, code, message string) *engine.Error {
	return &engine.Error{Code: engine.CodeInvalidField, Message: message, Fields: []engine.FieldError{{Field: field, Code: code}}}
}

// decode parses a request's body into a struct.
func decode[T any](r *request) (body T, err error) {
	err = r.decodeInto(&body)
	return body, err
}

// withBody adapts a function that takes the request's body to a route.
func withBody[T any](do func(*server, *request, T) (reply, error)) func(*server, *request) (reply, error) {
	return func(s *server, r *request) (reply, error) {
		body, err := decode[T](r)
		if err != nil {
			return reply{}, err
		}
		return do(s, r, body)
	}
}

func (r *request) decodeInto(body any) error {
	if !isJSON(r.Header.Get("Content-Type")) {
		return errMediaType
	}
	b, err := readBody(r)
	if err != nil {
		return err
	}
	return unmarshal(b, body)
}

// decodeOptional is decode, but accepts an empty body as the empty object.
func decodeOptional[T any](r *request) (body T, err error) {
	if r.ContentLength == 0 {
		return body, nil
	}
	return decode[T](r)
}

func isJSON(contentType string) bool {
	kind, params, err := mime.ParseMediaType(contentType)
	charset, given := params["charset"]
	return err == nil && kind == "application/json" && (!given || strings.EqualFold(charset, "utf-8"))
}

func readBody(r *request) ([]byte, error) { return readAll(r.Body) }

func readAll(body io.Reader) ([]byte, error) {
	b, err := io.ReadAll(body)
	if tooLarge := (*http.MaxBytesError)(nil); errors.As(err, &tooLarge) {
		return nil, bodyTooLarge(tooLarge.Limit)
	}
	if err != nil {
		return nil, &engine.Error{Code: engine.CodeInvalidJSON, Message: "the request body is truncated", Err: err}
	}
	return b, nil
}

func bodyTooLarge(limit int64) *engine.Error {
	return &engine.Error{Code: engine.CodeTooLarge, Message: fmt.Sprintf("a request's body may have at most %d bytes", limit)}
}

// unmarshal is strict: it accepts only UTF-8, no duplicate or unknown names, and nothing
// after the object. If a value has the wrong type, the error names its field. An escaped half of a
// surrogate pair becomes U+FFFD: JavaScript writes one when it cuts a string within an emoji.
func unmarshal(b []byte, into any) error {
	err := json.Unmarshal(b, into, json.RejectUnknownMembers(true), jsontext.AllowInvalidUTF8(utf8.Valid(b)))
	if err == nil && string(bytes.TrimSpace(b)) == "null" { // it decodes into anything
		return &engine.Error{Code: engine.CodeInvalidJSON, Message: "the body must be a JSON object"}
	}
	if err == nil {
		return nil
	}
	if len(b) == 0 {
		return &engine.Error{Code: engine.CodeInvalidJSON, Message: "the body is empty: send a JSON object with the fields of this route", Err: err}
	}
	wrong := (*json.SemanticError)(nil)
	if !errors.As(err, &wrong) {
		return &engine.Error{Code: engine.CodeInvalidJSON, Message: "the body is not valid JSON", Err: err}
	}
	field := topField(string(wrong.JSONPointer))
	switch {
	case field == "":
		return &engine.Error{Code: engine.CodeInvalidJSON, Message: "the body must be a JSON object", Err: err}
	case errors.Is(err, json.ErrUnknownName):
		return fieldError(field, "unknown", "the body has an unknown field")
	}
	return fieldError(field, "malformed", "a field of the body has the wrong type")
}

const maxFieldEcho = 64

// topField returns the first name of a JSON pointer (RFC 6901), cut to a length that is
// safe to send back.
func topField(pointer string) string {
	name, _, _ := strings.Cut(strings.TrimPrefix(pointer, "/"), "/")
	name = strings.NewReplacer("~1", "/", "~0", "~").Replace(name)
	if len(name) > maxFieldEcho {
		name = strings.ToValidUTF8(name[:maxFieldEcho], "")
	}
	return name
}
