package socket

import (
	"encoding/binary"
	"unicode/utf8"
)

// readSimple delivers messages without gws while they arrive as simple frames, because leaving
// gws's ReadLoop costs a panic. It reports whether the socket is empty and the connection can
// be parked. Otherwise gws must continue, and finds the unread bytes or the error in s.
func (s *stream) readSimple() (parks bool) {
	if !s.canPark() || !s.frames.atMessage() {
		return false
	}
	for {
		if len(s.in) == 0 {
			if _, err := s.fill(nil); err == errWouldBlock {
				return true
			} else if err != nil {
				s.err = err
				return false
			}
		}
		frame, payload := unmaskSimple(s.in, s.c.server.config.ReadLimit)
		if frame == nil {
			return false
		}
		s.in = s.in[len(frame):]
		s.follow(frame)
		s.c.deliver(frame[0] == final|opBinary, payload)
	}
}

// unmaskSimple returns the simple frame at the start of p and its payload, unmasked in place.
// A simple frame is complete, final and masked, has no reserved bits, and holds binary data or
// UTF-8 text of at most limit bytes (RFC 6455, section 5.2). If p begins with anything else,
// frame is nil and p is unchanged.
func unmaskSimple(p []byte, limit int) (frame, payload []byte) {
	const shortHeader, keyBytes, maskBit = 6, 4, 0x80
	if len(p) < shortHeader || p[0] != final|opText && p[0] != final|opBinary || p[1]&maskBit == 0 {
		return nil, nil
	}
	header, n := shortHeader, int(p[1]&^maskBit)
	switch n {
	case 126:
		header, n = header+2, int(binary.BigEndian.Uint16(p[2:]))
	case 127: // meant for payloads that no read buffer holds
		return nil, nil
	}
	end := header + n
	if n > limit || end > len(p) {
		return nil, nil
	}
	key := p[header-keyBytes : header]
	payload = p[header:end:end] // a handler that appends must not overwrite the next frame
	toggleMask(payload, key)
	if p[0] == final|opText && !utf8.Valid(payload) {
		toggleMask(payload, key)
		return nil, nil
	}
	return p[:end], payload
}

// toggleMask masks or unmasks p (RFC 6455, section 5.3).
func toggleMask(p, key []byte) {
	word := uint64(binary.LittleEndian.Uint32(key))
	word |= word << 32
	for ; len(p) >= 8; p = p[8:] {
		binary.LittleEndian.PutUint64(p, binary.LittleEndian.Uint64(p)^word)
	}
	for i := range p {
		p[i] ^= key[i%4]
	}
}
