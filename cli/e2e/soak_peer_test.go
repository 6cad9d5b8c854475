package e2e_test

import (
	"bufio"
	"context"
	"encoding/base64"
	"encoding/binary"
	"encoding/json"
	"fmt"
	"net"
	"net/http"
	"strings"
	"sync/atomic"
	"time"

	"github.com/fxamacker/cbor/v2"

	"github.com/klatch-chat/klatch/engine/client"
)

// peer is an attacker's end of one connection. It knows HTTP and WebSocket well
// enough to hear what the server says, and keeps no rule in what it says itself.
type peer struct {
	a        *attacker
	conn     *net.TCPConn
	in       *bufio.Reader
	format   client.Format
	offer    string      // of extensions
	stop     func() bool // of the watch on the attacker's context
	hears    bool        // a goroutine reads
	deflates bool        // the server has accepted it
	pong     []byte      // its answer to pings: the attacker's random numbers are not its own

	deaf, slow, mute atomic.Bool   // reads nothing; reads a byte now and then; answers no ping
	heed             chan struct{} // closes when it reads again

	answers chan answer   // to what it said
	over    chan struct{} // closes when the server has ended the connection
	end     string        // how; before over closes
	refused atomic.Value  // string: the code of the last error frame, or the last status
}

// answer is what of a server's frame is of interest here.
type answer struct {
	Type   string `json:"type"`
	Ref    int64  `json:"ref"`
	Code   string `json:"code"`
	Cursor string `json:"cursor"`
	ID     string `json:"id"`
}

const (
	peerTimeout  = 10 * time.Second // for what comes at once
	writeTimeout = 5 * time.Second  // for a server that does not read
	stillOpen    = "still open"
)

// The first byte of a frame (RFC 6455, section 5.2).
const (
	final        = 0x80
	opContinue   = 0x0
	opText       = 0x1
	opBinary     = 0x2
	opClose      = 0x8
	opPing       = 0x9
	opPong       = 0xA
	maskedLength = 0x80
)

func (a *attacker) dial(narrowly bool) (*peer, error) {
	dial := (&net.Dialer{}).DialContext
	if narrowly {
		dial = narrow
	}
	conn, err := dial(a.ctx, "tcp", a.s.addr)
	if err != nil {
		return nil, missed("connect: %s", how(err))
	}
	p := &peer{
		a: a, conn: conn.(*net.TCPConn), heed: make(chan struct{}),
		answers: make(chan answer, 64), over: make(chan struct{}),
	}
	p.in, p.pong = bufio.NewReader(p), p.frame(final|opPong, nil)
	p.stop = context.AfterFunc(a.ctx, func() { _ = conn.Close() })
	a.peers = append(a.peers, p)
	return p, nil
}

// connect dials, and hears HTTP.
func (a *attacker) connect() (*peer, error) {
	p, err := a.dial(false)
	if err != nil {
		return nil, err
	}
	p.hear(p.hearHTTP)
	return p, nil
}

// upgraded is a connection after the handshake.
func (a *attacker) upgraded(narrowly bool) (*peer, error) {
	p, err := a.dial(narrowly)
	if err != nil {
		return nil, err
	}
	return p, p.upgrade()
}

// upgrade makes the handshake, and then hears frames.
func (p *peer) upgrade() error {
	p.format = pick(p.a, client.JSON, client.CBOR)
	p.write(p.handshake())
	if err := p.switched(); err != nil {
		return err
	}
	p.hear(p.hearFrames)
	return nil
}

// switched reads the answer to a handshake.
func (p *peer) switched() error {
	_ = p.conn.SetReadDeadline(time.Now().Add(peerTimeout))
	defer p.conn.SetReadDeadline(time.Time{})
	resp, err := http.ReadResponse(p.in, nil)
	switch {
	case err != nil:
		return missed("handshake: %s", how(err))
	case resp.StatusCode != http.StatusSwitchingProtocols:
		return missed("handshake: HTTP %d", resp.StatusCode)
	}
	p.deflates = strings.HasPrefix(resp.Header.Get("Sec-WebSocket-Extensions"), "permessage-deflate")
	return nil
}

func (p *peer) handshake() []byte {
	offer := ""
	if p.offer != "" {
		offer = "Sec-WebSocket-Extensions: " + p.offer + "\r\n"
	}
	return fmt.Appendf(nil, "GET /api/v1/ws HTTP/1.1\r\nHost: %s\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n"+
		"Sec-WebSocket-Version: 13\r\nSec-WebSocket-Key: %s\r\nSec-WebSocket-Protocol: %s\r\n%s\r\n",
		p.a.s.addr, base64.StdEncoding.EncodeToString(p.a.noise(16)), p.format, offer)
}

// session is a connection after ready.
func (a *attacker) session(narrowly bool) (*peer, error) {
	p, err := a.upgraded(narrowly)
	if err != nil {
		return nil, err
	}
	return p, p.hello(a.token(), "")
}

func (p *peer) hello(token, cursor string) error {
	p.say(fields{"type": "hello", "token": token, "cursor": cursor})
	return p.await("ready")
}

// await waits for an answer of a type.
func (p *peer) await(kind string) error {
	late := time.After(peerTimeout)
	for {
		select {
		case r := <-p.answers:
			if r.Type == kind {
				return nil
			}
			if r.Type == "error" {
				return missed("%s: error %s", kind, r.Code)
			}
		case <-p.over:
			return missed("%s: %s", kind, p.end)
		case <-late:
			return missed("%s: too late", kind)
		case <-p.a.ctx.Done():
			return p.a.ctx.Err()
		}
	}
}

type fields = map[string]any

// marshal writes a frame's payload in the connection's format.
func (p *peer) marshal(f fields) []byte {
	marshal := json.Marshal
	if p.format == client.CBOR {
		marshal = cbor.Marshal
	}
	b, err := marshal(f)
	if err != nil {
		panic(err) // of our own making
	}
	return b
}

// data is the first byte of a message in the connection's format.
func (p *peer) data() byte {
	if p.format == client.CBOR {
		return final | opBinary
	}
	return final | opText
}

// say sends a proper frame of the protocol.
func (p *peer) say(f fields) bool { return p.write(p.frame(p.data(), p.marshal(f))) }

// frame is a whole, masked frame.
func (p *peer) frame(first byte, payload []byte) []byte {
	b := frameHeader(first, maskedLength, uint64(len(payload)))
	key := p.a.noise(4)
	b = append(b, key...)
	for i, c := range payload {
		b = append(b, c^key[i%4])
	}
	return b
}

// frameHeader is a frame's header, with the shortest length, before the masking key.
func frameHeader(first, masked byte, length uint64) []byte {
	switch {
	case length < 126:
		return []byte{first, masked | byte(length)}
	case length < 1<<16:
		return binary.BigEndian.AppendUint16([]byte{first, masked | 126}, uint16(length))
	}
	return binary.BigEndian.AppendUint64([]byte{first, masked | 127}, length)
}

// write is false where the server takes no more.
func (p *peer) write(b []byte) bool {
	_ = p.conn.SetWriteDeadline(time.Now().Add(writeTimeout))
	_, err := p.conn.Write(b)
	return err == nil
}

// drip writes a byte every so often until it is done, the time is over or the
// server ends it.
func (p *peer) drip(b []byte, every, limit time.Duration) string {
	deadline := time.Now().Add(limit)
	for i := range b {
		if !p.write(b[i : i+1]) {
			return p.ending(peerTimeout)
		}
		if !p.still(every) || time.Now().After(deadline) {
			break
		}
	}
	return p.left(0)
}

// still waits, and is false where the connection ends meanwhile.
func (p *peer) still(d time.Duration) bool {
	t := time.NewTimer(d)
	defer t.Stop()
	select {
	case <-t.C:
		return true
	case <-p.over:
	case <-p.a.ctx.Done():
	}
	return false
}

// ending is how the server ends the connection, if it does in time.
func (p *peer) ending(timeout time.Duration) string {
	t := time.NewTimer(timeout)
	defer t.Stop()
	select {
	case <-p.over:
		return p.end
	case <-p.a.ctx.Done():
		return cutShort
	case <-t.C:
		if code := p.code(); code != "" {
			return stillOpen + " after " + code
		}
		return stillOpen
	}
}

// flood repeats frames until the server ends the connection. One burst may not be enough: a busy
// server reads it so slowly that the rate limit allows a frame now and then, and only an unbroken
// series of refusals closes a connection.
func (p *peer) flood(frames []byte) (string, error) {
	for end := time.Now().Add(peerTimeout); time.Now().Before(end); {
		if !p.write(frames) || !p.still(100*time.Millisecond) {
			break
		}
	}
	return p.must()
}

// must is ending for what the server has to end.
func (p *peer) must() (string, error) { return p.ending(peerTimeout), nil }
