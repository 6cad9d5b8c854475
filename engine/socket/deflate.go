package socket

import (
	"bytes"
	"sync"

	"github.com/klauspost/compress/flate"
	"github.com/lxzan/gws"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/lib/background"
)

// deflateFrom is the shortest payload that is worth compressing.
const deflateFrom = 384

// DeflatedTextFrame is TextFrame for connections that have negotiated permessage-deflate
// (Conn.Compressed). Each message is compressed on its own, so that all these connections
// can share the frame. A message that is short, or that would not become smaller, is not
// compressed.
func DeflatedTextFrame(payload []byte) []byte { return newDeflatedFrame(opText, payload) }

// DeflatedBinaryFrame is DeflatedTextFrame for a binary message.
func DeflatedBinaryFrame(payload []byte) []byte { return newDeflatedFrame(opBinary, payload) }

func newDeflatedFrame(opcode byte, payload []byte) []byte {
	if len(payload) < deflateFrom {
		return newFrame(opcode, payload)
	}
	b := deflateBuffers.Get().(*bytes.Buffer)
	defer putDeflateBuffer(b)
	b.Reset()
	if err := flate.StatelessDeflate(b, payload, false, nil); err != nil {
		return newFrame(opcode, payload)
	}
	small := bytes.TrimSuffix(b.Bytes(), deflateTail)
	if len(small) >= len(payload) {
		return newFrame(opcode, payload)
	}
	return newFrame(opcode|deflated, small)
}

// deflateTail ends what is flushed, and is left out: RFC 7692, section 7.2.1.
var deflateTail = []byte{0x00, 0x00, 0xff, 0xff}

var deflateBuffers = sync.Pool{New: func() any { return new(bytes.Buffer) }}

// maxDeflateBuffer prevents a huge page of history from staying in the pool.
const maxDeflateBuffer = 64 << 10

func putDeflateBuffer(b *bytes.Buffer) {
	if b.Cap() <= maxDeflateBuffer {
		deflateBuffers.Put(b)
	}
}

// maxInflaters bounds what gws allocates to decompress messages: about 400 KiB each, for
// each subprotocol. All connections share them.
const maxInflaters = 8

// gwsDeflate makes gws negotiate without context takeover, and decompress. gws also makes a
// compressor with each decompressor. We do not use those, so they have the level that needs
// the least memory.
func gwsDeflate() gws.PermessageDeflate {
	return gws.PermessageDeflate{
		Enabled:  true,
		Level:    flate.HuffmanOnly,
		PoolSize: min(background.Processors(), maxInflaters),
	}
}

// inflateCode returns the close code for a message that could not be decompressed, for
// which gws blames the server. gws reports a message beyond the limit with this code too.
func inflateCode(err error) engine.CloseCode {
	if code, ok := err.(interface{ Uint16() uint16 }); ok {
		return engine.CloseCode(code.Uint16())
	}
	return closeInvalidPayload
}
