package client

import (
	"errors"
	"fmt"
	"strings"
	"time"
)

// Error is the server's refusal of a call.
type Error struct {
	Code       string // stable, for programs
	Message    string
	RetryAfter time.Duration // when waiting helps
	Fields     []FieldError
}

// StatusError is an HTTP error that no klatch node has written: a proxy or another server
// answers.
type StatusError struct {
	Status   string // with its code: "404 Not Found"
	Location string // where a redirect points
}

func (e *StatusError) Error() string {
	if e.Location != "" {
		return "klatch: HTTP " + e.Status + ": redirected to " + e.Location
	}
	return "klatch: HTTP " + e.Status
}

// FieldError names a field, and what is wrong with it.
type FieldError struct {
	Field string `json:"field"`
	Code  string `json:"code"`
}

func (e *Error) Error() string { return e.Code + ": " + e.Message }

// Is compares codes, if the target has only a code.
func (e *Error) Is(target error) bool {
	t, ok := target.(*Error)
	return ok && t.Code == e.Code
}

// CloseError says why a connection ended.
type CloseError struct {
	Code   int // WebSocket close code; 1006 if there was no close frame
	Reason string
	Err    error // the refusal before the close, or the error that broke the connection
}

func (e *CloseError) Error() string {
	s := fmt.Sprintf("klatch: connection closed with %d", e.Code)
	if e.Reason != "" && (e.Err == nil || !strings.Contains(e.Err.Error(), e.Reason)) {
		s += ": " + e.Reason
	}
	if e.Err != nil {
		s += ": " + e.Err.Error()
	}
	return s
}

func (e *CloseError) Unwrap() error { return e.Err }

// The close codes that matter to a client.
const (
	closeAbnormal      = 1006
	closeTooLarge      = 1009
	closeUnauthorized  = 4001
	closeProtocolError = 4002
	closeReplaced      = 4009
)

// final reports whether reconnecting would only lead to the same close.
func (e *CloseError) final() bool {
	return e.Code == closeUnauthorized || e.Code == closeProtocolError || e.Code == closeReplaced
}

// These are the errors of calls that the server did not answer.
var (
	ErrClosed       = errors.New("klatch: the client is closed")
	ErrDisconnected = errors.New("klatch: the connection ended before the response arrived")
	ErrTooMany      = errors.New("klatch: too many calls wait for a response")

	errSilent = errors.New("heartbeat timeout: the server has sent nothing")
	errBehind = errors.New("OnEvent fell too far behind, so the client resumes from its last checkpoint")
)

// handshakeError is an HTTP answer that did not open a WebSocket.
type handshakeError struct {
	status     int
	location   string
	retryAfter time.Duration
	err        error
}

func (e *handshakeError) Error() string {
	return fmt.Sprintf("klatch: handshake refused with HTTP %d: %v", e.status, e.err)
}

func (e *handshakeError) Unwrap() error { return e.err }
