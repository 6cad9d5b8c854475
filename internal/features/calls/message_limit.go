package calls

import (
	"encoding/binary"
	"errors"
	"io"
)

// maxMessage bounds a message from a browser, in bytes, because older versions of LiveKit buffer any size.
// The largest real message is the session description of a full call.
const maxMessage = 2 << 20

var errMessageSize = errors.New("a signalling message is too large")

// messageLimit passes a stream of WebSocket frames on, and fails at the header that takes a message over the
// limit (RFC 6455, 5.2). It buffers no payload, and leaves all other checks to the receiver.
type messageLimit struct {
	to      io.Writer
	limit   uint64
	header  []byte // of the next frame, so far
	rest    uint64 // of the present frame: its mask and payload
	message uint64 // the payload of the earlier fragments
}

func (m *messageLimit) Write(p []byte) (int, error) {
	for unread := p; len(unread) > 0; {
		if n := min(m.rest, uint64(len(unread))); n > 0 {
			m.rest, unread = m.rest-n, unread[n:]
			continue
		}
		m.header, unread = append(m.header, unread[0]), unread[1:]
		size, complete := payloadSize(m.header)
		if !complete {
			continue
		}
		final, control, masked := m.header[0]&0x80 != 0, m.header[0]&0x08 != 0, m.header[1]&0x80 != 0
		switch {
		case size > m.limit || !control && m.message+size > m.limit:
			return 0, errMessageSize
		case control: // it may stand between two fragments
		case final:
			m.message = 0
		default:
			m.message += size
		}
		if m.header, m.rest = m.header[:0], size; masked {
			m.rest += 4
		}
	}
	return m.to.Write(p)
}

func payloadSize(header []byte) (size uint64, complete bool) {
	switch {
	case len(header) == 2 && header[1]&0x7f < 126:
		return uint64(header[1] & 0x7f), true
	case len(header) == 4 && header[1]&0x7f == 126:
		return uint64(binary.BigEndian.Uint16(header[2:])), true
	case len(header) == 10:
		return binary.BigEndian.Uint64(header[2:]), true
	}
	return 0, false
}
