package bench

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"net/http"
	"sync/atomic"
	"time"
)

const (
	markerDelay    = 300 * time.Millisecond // as in web/client/src/sync/read-markers.ts
	markerInterval = time.Second            // likewise
	typingTime     = 2 * time.Second        // before a post; the page repeats its notice only after 3 s
)

// pageProtocol sends the frames that the web page sends while one room is open
// and scrolled to its end.
type pageProtocol struct {
	klatchJSON
	reads bool // sends read markers

	markers                  []pendingMarker // by client; owned by its loop
	markerBytes, typingBytes atomic.Uint64   // received
}

// pendingMarker is the newest message that a client has seen.
type pendingMarker struct {
	id      [idLength]byte
	sent    time.Time // the previous one
	waiting bool      // a timer will send it
}

func newPageProtocol(cfg Config, reads bool) *pageProtocol {
	return &pageProtocol{klatchJSON: *Klatch(cfg.Secret).(*klatchJSON), reads: reads, markers: make([]pendingMarker, cfg.Users)}
}

// Request implements Protocol. The page wants the markers of others only in direct rooms.
func (p *pageProtocol) Request(c *Client) (string, http.Header, error) {
	path, header, err := p.klatchJSON.Request(c)
	return path + "?markers=direct", header, err
}

// Post implements Protocol.
func (*pageProtocol) Post(c *Client, body []byte) bool {
	return c.Send(false, fmt.Appendf(nil, `{"type":"post","ref":%d,"room":"%s","body":"%s","nonce":"%016x%016x"}`,
		c.number+1, roomID(c), body, rand.Uint64(), rand.Uint64()))
}

func (*pageProtocol) typing(c *Client) {
	c.Send(false, fmt.Appendf(nil, `{"type":"typing","room":"%s"}`, roomID(c)))
}

// Message implements Protocol.
func (p *pageProtocol) Message(c *Client, data []byte) {
	const frameHeader = 2
	switch kind := text(after(data, `"type":"`)); string(kind) {
	case "ack":
	case "read":
		p.markerBytes.Add(uint64(frameHeader + len(data)))
	case "typing":
		p.typingBytes.Add(uint64(frameHeader + len(data)))
	case "message":
		c.told(kind, data)
		if p.reads && bytes.HasPrefix(after(data, `"room":"`), []byte(roomID(c))) {
			p.seen(c, after(data, `"id":"`))
		}
	default:
		p.klatchJSON.Message(c, data)
	}
}

// seen sends one marker for all messages that arrive before it is due.
func (p *pageProtocol) seen(c *Client, id []byte) {
	m := &p.markers[c.Index]
	copy(m.id[:], id)
	if m.waiting {
		return
	}
	m.waiting = true
	c.loop.after(max(markerDelay, markerInterval-time.Since(m.sent)), func() {
		m.waiting, m.sent = false, time.Now()
		c.Send(false, fmt.Appendf(nil, `{"type":"read","room":"%s","id":"%s"}`, roomID(c), m.id[:]))
	})
}
