package control

import (
	"bufio"
	"context"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"

	"github.com/klatch-chat/klatch/engine"
)

// MakeRoom has the node create a room from events, which a function passes to its argument.
// Without events the node only checks that the name is free.
func (o *Client) MakeRoom(ctx context.Context, name string, events func(give func(*engine.Event) error) error) (made RoomMade, err error) {
	r, w := io.Pipe()
	done := make(chan struct{})
	defer func() { r.Close(); <-done }() // events may use what the caller closes
	go func() {
		defer close(done)
		buffered := bufio.NewWriter(w)
		err := events(func(e *engine.Event) error { return writeEvent(buffered, e) })
		if err == nil {
			_, err = buffered.Write(make([]byte, 4))
		}
		w.CloseWithError(errors.Join(err, buffered.Flush()))
	}()
	resp, err := o.send(ctx, http.MethodPost, "/store/room?"+url.Values{paramName: {name}}.Encode(), "application/octet-stream", r)
	if err != nil {
		return made, err
	}
	defer resp.Body.Close()
	return made, json.NewDecoder(resp.Body).Decode(&made)
}

// PutFile stores a content on the node.
func (o *Client) PutFile(ctx context.Context, h engine.FileHash, content *io.SectionReader) error {
	resp, err := o.send(ctx, http.MethodPut, fmt.Sprintf("/files/%x", h[:]), "application/octet-stream", content)
	if err != nil {
		return err
	}
	return resp.Body.Close()
}

func writeEvent(w io.Writer, e *engine.Event) error {
	b, err := e.AppendBinary(make([]byte, 4, 4+engine.EventHeaderSize+len(e.Data)))
	if err != nil {
		return err
	}
	binary.BigEndian.PutUint32(b, uint32(len(b)-4))
	_, err = w.Write(b)
	return err
}

// ReadRoom parses a request of MakeRoom. next returns io.EOF behind the last event, and another error
// if the request ends before.
func ReadRoom(r *http.Request) (name string, next func() (*engine.Event, error)) {
	body := bufio.NewReader(r.Body)
	return r.URL.Query().Get(paramName), func() (*engine.Event, error) {
		var size [4]byte
		if _, err := io.ReadFull(body, size[:]); err != nil {
			return nil, fmt.Errorf("the events are truncated: %w", noEOF(err))
		}
		n := binary.BigEndian.Uint32(size[:])
		if n == 0 {
			return nil, io.EOF
		}
		if n > engine.MaxEventData+engine.EventHeaderSize {
			return nil, errors.New("an event is too long")
		}
		b := make([]byte, n)
		if _, err := io.ReadFull(body, b); err != nil {
			return nil, fmt.Errorf("the events are truncated: %w", noEOF(err))
		}
		return engine.ParseEvent(b)
	}
}

func noEOF(err error) error {
	if errors.Is(err, io.EOF) {
		return io.ErrUnexpectedEOF
	}
	return err
}
