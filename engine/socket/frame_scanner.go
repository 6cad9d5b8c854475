package socket

import "encoding/binary"

// frameScanner follows a client's stream of frames just far enough to find the end of each
// frame and message.
type frameScanner struct {
	header  [14]byte
	have    uint8  // header bytes received
	open    bool   // the message continues in another frame
	payload uint64 // bytes of the present frame that have not arrived
}

// progress says what a part of the stream has completed.
type progress struct {
	frames int
	whole  bool // at some point no message was incomplete
}

// atFrame reports whether the stream is between two frames.
func (b *frameScanner) atFrame() bool { return b.have == 0 && b.payload == 0 }

// atMessage reports whether the stream is between two messages.
func (b *frameScanner) atMessage() bool { return b.atFrame() && !b.open }

// advance processes the next bytes of the stream.
func (b *frameScanner) advance(p []byte) (done progress) {
	for len(p) > 0 {
		if b.payload > 0 {
			n := min(b.payload, uint64(len(p)))
			b.payload -= n
			p = p[n:]
		} else {
			b.header[b.have] = p[0]
			b.have++
			p = p[1:]
			if int(b.have) < b.headerLen() {
				continue
			}
			b.begin()
		}
		if b.payload == 0 {
			done.frames++
			done.whole = done.whole || !b.open
		}
	}
	return done
}

// begin parses a complete header.
func (b *frameScanner) begin() {
	b.have = 0
	b.payload = b.payloadLen()
	if opcode := b.header[0] & 0xf; opcode < opClose {
		b.open = b.header[0]&final == 0
	}
}

// headerLen returns the length of the header, as far as the received bytes determine it.
func (b *frameScanner) headerLen() int {
	if b.have < 2 {
		return 2
	}
	n := 2
	switch b.header[1] & 0x7f {
	case 126:
		n += 2
	case 127:
		n += 8
	}
	if b.header[1]&0x80 != 0 {
		n += 4
	}
	return n
}

func (b *frameScanner) payloadLen() uint64 {
	switch n := b.header[1] & 0x7f; n {
	case 126:
		return uint64(binary.BigEndian.Uint16(b.header[2:]))
	case 127:
		return binary.BigEndian.Uint64(b.header[2:])
	default:
		return uint64(n)
	}
}
