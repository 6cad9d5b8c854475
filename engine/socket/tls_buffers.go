package socket

import (
	"bytes"
	"crypto/tls"
	"reflect"
	"unsafe"
)

// A tls.Conn keeps its read buffers at their largest size: 4 KiB after a handshake, and up to
// 32 KiB after one large message. It has no method to free them, so this file finds them by
// name. If a version of Go has no such fields they stay, and TestIdleTLSHoldsLittle fails.

// keptBytes is the largest buffer of records that a parked connection keeps: enough for a
// usual message.
const keptBytes = 1 << 10

var (
	inputOffset     = bufferOffset("rawInput")
	handshakeOffset = bufferOffset("hand")
)

// bufferOffset returns where a bytes.Buffer is in a tls.Conn; -1 if it has none of that name.
func bufferOffset(name string) int {
	field, ok := reflect.TypeFor[tls.Conn]().FieldByName(name)
	if !ok || len(field.Index) != 1 || field.Type != reflect.TypeFor[bytes.Buffer]() {
		return -1
	}
	return int(field.Offset)
}

// recordBuffers returns the buffers of records and of handshake messages, or nil for both.
func recordBuffers(c *tls.Conn) (input, handshake *bytes.Buffer) {
	if inputOffset < 0 || handshakeOffset < 0 {
		return nil, nil
	}
	return (*bytes.Buffer)(unsafe.Add(unsafe.Pointer(c), inputOffset)), (*bytes.Buffer)(unsafe.Add(unsafe.Pointer(c), handshakeOffset))
}

// trimBuffers frees the buffers that are empty. Only Read uses them, so the reader may call it
// between two reads.
func trimBuffers(c *tls.Conn) {
	input, handshake := recordBuffers(c)
	if input == nil {
		return
	}
	if input.Len() == 0 && input.Cap() > keptBytes {
		*input = bytes.Buffer{}
	}
	if handshake.Len() == 0 {
		*handshake = bytes.Buffer{}
	}
}
