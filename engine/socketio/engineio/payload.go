package engineio

import (
	"bytes"
	"encoding/base64"
	"unicode/utf8"
)

// separator separates the packets of a payload in Engine.IO v4.
const separator = 0x1e

// decodePayload calls f for each packet of a POST until f returns false. If a packet is
// malformed it returns an error, after f was called for those before it.
func decodePayload(protocol int, isBinary bool, body []byte, f func(packet) bool) error {
	switch {
	case protocol == 3 && isBinary:
		return decodeBinaryV3(body, f)
	case protocol == 3:
		return decodeTextV3(body, f)
	case isBinary:
		return errPacket
	}
	for more := true; more; {
		var one []byte
		one, body, more = bytes.Cut(body, []byte{separator})
		p, err := parsePosted(4, one)
		if err != nil {
			return err
		}
		if !f(p) {
			return nil
		}
	}
	return nil
}

// parsePosted parses one text packet of a payload.
func parsePosted(protocol int, text []byte) (packet, error) {
	switch {
	case len(text) > 0 && text[0] == 'b':
		return parseBase64(protocol, text[1:])
	case !utf8.Valid(text):
		return packet{}, errPacket
	}
	return parseText(text)
}

// parseBase64 parses a binary message in its text form, without the "b".
func parseBase64(protocol int, text []byte) (packet, error) {
	if protocol == 3 {
		if len(text) == 0 || text[0] != byte(typeMessage) {
			return packet{}, errPacket
		}
		text = text[1:]
	}
	data, err := decodeBase64(text)
	if err != nil {
		return packet{}, errPacket
	}
	return packet{kind: typeMessage, binary: true, data: data}, nil
}

// decodeBase64 accepts the variants that the reference server does: both alphabets of RFC
// 4648, with or without padding, and white space anywhere. The Java client ends each line of
// 76 characters with a newline, also the last one.
func decodeBase64(text []byte) ([]byte, error) {
	if bytes.ContainsAny(text, " \t-_") { // the decoder itself skips CR and LF
		text = bytes.Map(standardBase64, text)
	}
	return base64.RawStdEncoding.AppendDecode([]byte{}, bytes.TrimRight(text, "=\r\n"))
}

func standardBase64(r rune) rune {
	switch r {
	case ' ', '\t':
		return -1
	case '-':
		return '+'
	case '_':
		return '/'
	}
	return r
}

// encodePayload returns the answer to a poll, with every packet of the frames.
func encodePayload(protocol int, frames [][]byte) ([]byte, error) {
	size := 0
	for _, f := range frames {
		size += len(f)
	}
	out := make([]byte, 0, size)
	add := addV4
	if protocol == 3 {
		add = addV3
	}
	for _, f := range frames {
		err := eachFrame(f, func(isBinary bool, payload []byte) { out = add(out, isBinary, payload) })
		if err != nil {
			return nil, err
		}
	}
	return out, nil
}

func addV4(out []byte, isBinary bool, payload []byte) []byte {
	if len(out) > 0 {
		out = append(out, separator)
	}
	if isBinary {
		return base64.StdEncoding.AppendEncode(append(out, 'b'), payload)
	}
	return append(out, payload...)
}
