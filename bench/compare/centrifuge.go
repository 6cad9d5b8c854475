package main

import (
	"bytes"
	"fmt"
	"net/http"

	"github.com/klatch-chat/klatch/bench"
)

// centrifugeJSON is the JSON protocol of Centrifuge
// (https://centrifugal.dev/docs/transports/client_protocol): commands and replies,
// one a line, and several in a WebSocket message.
//
//	client                                          server
//	{"id":1,"connect":{"token":"USER"}}
//	{"id":2,"subscribe":{"channel":"ROOM"}}
//	                                                {"id":1,"connect":{...}}
//	                                                {"id":2,"subscribe":{}}
//	{"id":3,"publish":{"channel":"ROOM","data":"BODY"}}
//	                                                {"push":{"channel":"ROOM","pub":{"data":{...}}}}
//	                                                {"id":3,"publish":{}}
//	                                                {}
//	{}
//
// The last two are the server's ping and its answer. The server returns ids and
// does nothing else with them, so all posts have the same.
type centrifugeJSON struct{}

func (centrifugeJSON) Name() string { return "centrifuge JSON" }

// Request implements bench.Protocol.
func (centrifugeJSON) Request(*bench.Client) (string, http.Header, error) {
	return centrifugePath, nil, nil
}

// Opened implements bench.Protocol.
func (centrifugeJSON) Opened(c *bench.Client) {
	c.Send(false, fmt.Appendf(nil, `{"id":1,"connect":{"token":"%s"}}`+"\n"+`{"id":2,"subscribe":{"channel":"%s"}}`, wide(c.Name()), c.RoomName()))
}

var (
	centrifugePing       = []byte(`{}`)
	centrifugePush       = []byte(`{"push":`)
	centrifugeError      = []byte(`,"error":`)
	centrifugeConnected  = []byte(`{"id":1,`)
	centrifugeSubscribed = []byte(`{"id":2,`)
	centrifugePublished  = []byte(`{"id":3,`)
)

// Message implements bench.Protocol.
func (centrifugeJSON) Message(c *bench.Client, data []byte) {
	for line := range bytes.SplitSeq(data, []byte{'\n'}) {
		body, _, ok := parseMessage(line)
		switch {
		case len(line) == 0:
		case ok && bytes.HasPrefix(line, centrifugePush):
			c.Delivered(body, nil) // two posts at once get their ids in one order, and are published in any
		case bytes.Equal(line, centrifugePing):
			c.Send(false, centrifugePing)
		case bytes.Contains(line, centrifugeError):
			c.Failed(string(line))
		case bytes.HasPrefix(line, centrifugeSubscribed):
			c.Ready()
		case bytes.HasPrefix(line, centrifugeConnected), bytes.HasPrefix(line, centrifugePublished):
		default:
			c.Failed(string(line))
		}
	}
}

// Post implements bench.Protocol.
func (centrifugeJSON) Post(c *bench.Client, body []byte) bool {
	p := append(append(append(make([]byte, 0, 512), `{"id":3,"publish":{"channel":"`...), c.RoomName()...), `","data":"`...)
	return c.Send(false, append(append(p, body...), `"}}`...))
}
