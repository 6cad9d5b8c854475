package storage

import (
	"encoding/binary"
	"math"
	"unicode/utf8"

	"github.com/klatch-chat/klatch/engine"
)

// Most events are plain posts: a body, and perhaps a nonce. This file encodes and decodes them without reflection.
// The results equal those of the library, which handles every other form and reports all errors.

// Heads of RFC 8949, section 3.
const (
	headText   = 0x60 // plus a length of up to maxInHead
	headText8  = 0x78 // a length of one byte follows
	headText16 = 0x79 // of two
	headMap    = 0xA0 // plus the number of pairs
	maxInHead  = 23
)

// The keys in engine.Posted.
const (
	keyBody  = 1
	keyNonce = 2
)

func isPlainPost(p *engine.Posted) bool {
	return p != nil && len(p.Body) <= math.MaxUint16 && len(p.Nonce) <= math.MaxUint16 &&
		p.ReplyTo.IsZero() && len(p.Mentions) == 0 && !p.Everyone && len(p.Files) == 0 && p.Data == "" &&
		!p.Stream && !p.ThreadOnly && p.Writer == ""
}

func encodePlainPost(p *engine.Posted) []byte {
	const heads = 9 // at most: one byte for the map, and four for each field
	b := make([]byte, 0, heads+len(p.Body)+len(p.Nonce))
	if p.Nonce == "" {
		return appendTextField(append(b, headMap+1), keyBody, p.Body)
	}
	b = appendTextField(append(b, headMap+2), keyBody, p.Body)
	return appendTextField(b, keyNonce, p.Nonce)
}

func appendTextField(b []byte, key byte, text string) []byte {
	switch n := len(text); {
	case n <= maxInHead:
		b = append(b, key, headText+byte(n))
	case n <= math.MaxUint8:
		b = append(b, key, headText8, byte(n))
	default:
		b = binary.BigEndian.AppendUint16(append(b, key, headText16), uint16(n))
	}
	return append(b, text...)
}

// decodePlainPost reports whether b is a plain post. Only then does it change p.
func decodePlainPost(b []byte, p *engine.Posted) bool {
	if len(b) == 0 || b[0] != headMap+1 && b[0] != headMap+2 {
		return false
	}
	body, rest, ok := cutTextField(b[1:], keyBody)
	if !ok {
		return false
	}
	if b[0] == headMap+1 {
		if len(rest) > 0 {
			return false
		}
		p.Body = string(body)
		return true
	}
	nonce, rest, ok := cutTextField(rest, keyNonce)
	if !ok || len(rest) > 0 {
		return false
	}
	p.Body = string(body)
	p.Nonce = string(nonce)
	return true
}

// cutTextField returns the text of the field at the start of b, if it has that key and is valid UTF-8.
func cutTextField(b []byte, key byte) (text, rest []byte, ok bool) {
	if len(b) < 2 || b[0] != key {
		return nil, nil, false
	}
	var start, size int
	switch head := b[1]; {
	case head >= headText && head <= headText+maxInHead:
		start, size = 2, int(head-headText)
	case head == headText8 && len(b) >= 3:
		start, size = 3, int(b[2])
	case head == headText16 && len(b) >= 4:
		start, size = 4, int(binary.BigEndian.Uint16(b[2:]))
	default:
		return nil, nil, false
	}
	end := start + size
	if end > len(b) || !utf8.Valid(b[start:end]) {
		return nil, nil, false
	}
	return b[start:end], b[end:], true
}
