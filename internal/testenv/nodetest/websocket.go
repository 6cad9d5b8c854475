package nodetest

import (
	"bufio"
	"bytes"
	"encoding/binary"
	"io"
	"net"
	"testing"
)

// RawClient speaks just enough WebSocket to break its rules.
type RawClient struct {
	T    *testing.T
	Conn net.Conn
	In   *bufio.Reader
}

// ReadFrame reads one unfragmented frame of less than 64 KiB.
func (c *RawClient) ReadFrame() (opcode byte, payload []byte) {
	c.T.Helper()
	header := make([]byte, 2)
	if _, err := io.ReadFull(c.In, header); err != nil {
		c.T.Fatal(err)
	}
	size := int(header[1])
	if size == 126 {
		long := make([]byte, 2)
		if _, err := io.ReadFull(c.In, long); err != nil {
			c.T.Fatal(err)
		}
		size = int(binary.BigEndian.Uint16(long))
	}
	payload = make([]byte, size)
	if _, err := io.ReadFull(c.In, payload); err != nil {
		c.T.Fatal(err)
	}
	return header[0] & 0x0F, payload
}

// Read returns the payload of the next frame. It skips presence, which a timer sends between any two others.
func (c *RawClient) Read() []byte {
	c.T.Helper()
	for {
		if _, payload := c.ReadFrame(); !bytes.HasPrefix(payload, []byte(`{"type":"presence"`)) {
			return payload
		}
	}
}

// ReadClose skips frames up to the close, and returns its code.
func (c *RawClient) ReadClose() (code int) {
	c.T.Helper()
	for {
		if opcode, payload := c.ReadFrame(); opcode == 8 {
			return int(binary.BigEndian.Uint16(payload))
		}
	}
}
