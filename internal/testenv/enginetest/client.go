package enginetest

import (
	"cmp"
	"context"
	"encoding/json"
	"net/netip"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/klatch-chat/klatch/engine"
)

// Frame is the part of a notice that tests of features compare.
type Frame struct {
	Type string
	ID   engine.ID
	Body string
}

// Client is the connection of a session. It keeps all frames.
type Client struct {
	Session *engine.Session

	t       testing.TB
	address netip.Addr
	changed chan struct{}

	mu     sync.Mutex
	frames []Frame
	code   engine.CloseCode
}

// AddClient opens a session that the end of the test closes.
func (n *Node) AddClient(who *engine.Identity) *Client {
	n.t.Helper()
	c, err := n.ConnectFrom(who, netip.Addr{})
	n.Must(err)
	return c
}

// ConnectFrom is AddClient for a client with an address, which the engine may refuse.
func (n *Node) ConnectFrom(who *engine.Identity, address netip.Addr) (c *Client, err error) {
	c = &Client{t: n.t, address: address, changed: make(chan struct{}, 1)}
	if c.Session, err = n.Connect(n.t.Context(), who, c, jsonWire{}, ""); err == nil {
		n.t.Cleanup(c.Session.Close)
	}
	return c, err
}

type jsonWire struct{}

func (jsonWire) Encode(notice any) []byte {
	text, _ := json.Marshal(notice) // Send reports an empty frame
	return text
}

// Address implements engine.Located.
func (c *Client) Address() netip.Addr { return c.address }

// Drained implements engine.Conn.
func (c *Client) Drained(context.Context) error { return nil }

// Send implements engine.Conn.
func (c *Client) Send(text []byte) {
	var f Frame
	if err := json.Unmarshal(text, &f); err != nil {
		c.t.Errorf("frame %s: %v", text, err)
	}
	c.change(func() { c.frames = append(c.frames, f) })
}

// Close implements engine.Conn.
func (c *Client) Close(code engine.CloseCode, _ string) {
	c.change(func() { c.code = cmp.Or(c.code, code) })
}

func (c *Client) change(apply func()) {
	c.mu.Lock()
	apply()
	c.mu.Unlock()
	select {
	case c.changed <- struct{}{}:
	default:
	}
}

// Frames returns the frames so far.
func (c *Client) Frames() []Frame {
	c.mu.Lock()
	defer c.mu.Unlock()
	return slices.Clone(c.frames)
}

// CloseCode returns zero until the engine closes the connection.
func (c *Client) CloseCode() engine.CloseCode {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.code
}

// Await waits for a frame.
func (c *Client) Await(want Frame) {
	c.t.Helper()
	if !c.until(func() bool { return slices.Contains(c.Frames(), want) }) {
		c.t.Fatalf("no %v among %v", want, c.Frames())
	}
}

// AwaitClose waits until the engine closes the connection, and checks the code.
func (c *Client) AwaitClose(want engine.CloseCode) {
	c.t.Helper()
	if c.until(func() bool { return c.CloseCode() != 0 }); c.CloseCode() != want {
		c.t.Fatalf("closed with %d, want %d", c.CloseCode(), want)
	}
}

func (c *Client) until(holds func() bool) bool {
	for timeout := time.After(30 * time.Second); !holds(); {
		select {
		case <-c.changed:
		case <-timeout:
			return false
		}
	}
	return true
}
