package client

import (
	"context"
	"errors"
	"slices"
)

// Stream writes a message in parts, which readers see at once. It continues on whichever node the
// client reconnects to. Use it from one goroutine.
type Stream struct {
	Posted
	client *Client
	text   []byte
}

// Stream starts a streamed message; p.Body may be empty. The server interrupts it after a minute
// without Append.
func (c *Client) Stream(ctx context.Context, p Post) (*Stream, error) {
	r := p.request()
	r.Stream = true
	a, err := c.call(ctx, r, true)
	if err != nil {
		return nil, err
	}
	return &Stream{Posted: a.posted(), client: c, text: []byte(p.Body)}, nil
}

// Append adds UTF-8 text. An empty one keeps the stream open.
func (s *Stream) Append(ctx context.Context, text string) error {
	r := request{Type: "append", ID: s.ID, Text: text, Offset: new(len(s.text))}
	_, err := s.client.call(ctx, r, true)
	if refusal, ok := errors.AsType[*Error](err); ok && slices.Contains(refusal.Fields, FieldError{Field: "offset", Code: "ahead"}) {
		r.Text, r.Offset = string(s.text)+text, new(0) // the node has restarted
		_, err = s.client.call(ctx, r, true)
	}
	if err == nil {
		s.text = append(s.text, text...)
	}
	return err
}

// Finish stores the whole text, also after an interruption.
func (s *Stream) Finish(ctx context.Context) (Receipt, error) {
	a, err := s.client.call(ctx, request{Type: "finish", ID: s.ID, Body: string(s.text)}, true)
	if err != nil {
		return Receipt{}, err
	}
	return Receipt{a.Position, a.Durability}, nil
}
