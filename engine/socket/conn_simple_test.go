//go:build linux

package socket

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"reflect"
	"runtime/debug"
	"slices"
	"testing"
	"time"

	"github.com/klatch-chat/klatch/engine"
)

// A parked connection delivers a simple frame without gws, also after gws has had a turn.
func TestSimpleFramesBypassGWS(t *testing.T) {
	_, c, p, r := parking(t, Config{})
	r.on(func(c *Conn, _ bool, _ []byte) {
		c.Send(TextFrame(fmt.Append(nil, bytes.Contains(debug.Stack(), []byte("ReadLoop")))))
	})
	for _, test := range []struct {
		sent   []byte
		viaGWS string
	}{
		{masked(TextFrame([]byte("short"))), "false"},
		{slices.Concat(withFirst(opText, masked(TextFrame(nil))), masked(newFrame(0, nil))), "true"},
		{masked(BinaryFrame(noise(300))), "false"},
	} {
		p.write(test.sent)
		p.expect(opText, test.viaGWS)
		isParked(t, c)
	}
}

// Random frames in random chunks have the same result as on a connection that is never parked,
// where gws reads everything.
func TestSimpleFramesAgreeWithGWS(t *testing.T) {
	if *unparked {
		t.Skip("nothing parks")
	}
	accept := func() Accept { return Accept{Handler: newRecorder()} }
	for _, config := range []Config{{ReadLimit: 200}, {ReadLimit: 2 * readBytes}, {ReadLimit: 200, Compression: true}} {
		if config.Compression && *secure {
			continue // world.offering has no TLS
		}
		both := newWorld(t, config, accept)
		config.unparked = true
		onlyGWS := newWorld(t, config, accept)
		for seed := range uint64(150) {
			t.Run(fmt.Sprintf("limit=%d,compression=%t,seed=%d", config.ReadLimit, config.Compression, seed), func(t *testing.T) {
				random := rand.New(rand.NewPCG(seed, uint64(config.ReadLimit)))
				frames := randomFrames(t, random, config)
				got, want := feed(t, both, randomChunks(random, frames)), feed(t, onlyGWS, [][]byte{slices.Concat(frames...)})
				if !reflect.DeepEqual(got, want) {
					t.Errorf("got  %.40v\nwant %.40v", got, want)
				}
			})
		}
	}
}

// randomFrames returns mostly valid frames of a client.
func randomFrames(t *testing.T, random *rand.Rand, config Config) (frames [][]byte) {
	frame := func(first byte, payload string) []byte {
		return withFirst(first, masked(BinaryFrame([]byte(payload))))
	}
	// An error of the scanner drops all that gws reads with it, which must not include a message.
	padding := frame(final|opPong, "longer than gws's buffer")
	for range 1 + random.IntN(20) {
		sizes := []int{0, random.IntN(20), random.IntN(200), 125, 126, config.ReadLimit}
		payload := make([]byte, sizes[random.IntN(len(sizes))])
		for i := range payload {
			payload[i] = byte(random.IntN(128))
		}
		text := string(payload)
		choices := [][][]byte{
			{frame(final|opText, text)},
			{frame(final|opText, "é 🍵")},
			{frame(final|opBinary, text)},
			{frame(final|opBinary, "\xff")},
			{{final | opText, 0x80 | 126, 0, 1, 0, 0, 0, 0, 'a'}}, // a length that is longer than it need be
			{frame(final|opPing, "ping")},
			{frame(opText, "\xc3"), frame(final|opPing, ""), frame(final, "\xa9")},
		}
		if random.IntN(10) == 0 {
			choices = [][][]byte{
				{frame(final|opText, "close")},
				{frame(final|opText, "panic")},
				{frame(final|opText, "not UTF-8: \xff")},
				{{final | opText, 0x80 | 1, 0x80, 0, 0, 0, 'a'}}, // UTF-8 only while it is masked
				{frame(final|opBinary, string(make([]byte, config.ReadLimit+1)))},
				{frame(opText, "no continuation follows")},
				{frame(final, "no fragment precedes")},
				{TextFrame([]byte("\x00\x00\x00\x00unmasked"))},
				{padding, frame(final|0x30|opText, "reserved")},
				{frame(final|deflated|opText, string(deflate(t, []byte("compressed"))))},
				{frame(final|3, "unknown opcode")},
				{masked(closeFrame(engine.CloseLeaving, ""))},
			}
		}
		frames = append(frames, choices[random.IntN(len(choices))]...)
	}
	if last := &frames[len(frames)-1]; random.IntN(5) == 0 {
		*last = (*last)[:random.IntN(len(*last))]
	}
	return frames
}

// randomChunks joins some frames, and cuts others in two.
func randomChunks(random *rand.Rand, frames [][]byte) (chunks [][]byte) {
	var chunk []byte
	for _, frame := range frames {
		cut := len(frame)
		switch random.IntN(5) {
		case 0, 1:
			chunk = append(chunk, frame...)
			continue
		case 2:
			cut = random.IntN(cut + 1)
		}
		chunks = append(chunks, append(chunk, frame[:cut]...))
		chunk = slices.Clone(frame[cut:])
	}
	return append(chunks, chunk)
}

// fed is the result of feed.
type fed struct {
	Code     engine.CloseCode
	Frames   uint64 // counted only if the server has read everything
	Messages []string
}

// feed sends each chunk when the server has read the one before, and then ends the stream.
func feed(t *testing.T, w *world, chunks [][]byte) (result fed) {
	var c *Conn
	var p *client
	if w.config.Compression {
		c, p, _ = w.offering(t, deflateExtension)
	} else {
		c, p = w.connect(t)
	}
	r := c.handler.(*recorder)
	r.on(func(c *Conn, binary bool, data []byte) {
		result.Messages = append(result.Messages, fmt.Sprintf("%t %q", binary, data))
		_ = append(data, "overwrites no frame"...)
		switch string(data) {
		case "close":
			c.Close(engine.CloseReplaced, "")
		case "panic":
			panic("as told")
		}
	})
	sent, frames := c.tally.bytesIn.Load(), c.tally.framesIn.Load()
	deadline := time.Now().Add(patience)
	for _, chunk := range chunks {
		for c.tally.bytesIn.Load() < sent && c.ending.Load() == nil {
			if time.Now().After(deadline) {
				t.Fatal("the server has not counted all bytes")
			}
			c.poller.yield()
		}
		_, _ = p.Write(chunk) // fails if the server has closed
		sent += uint64(len(chunk))
	}
	_ = p.tcp().CloseWrite()
	if result.Code = r.end(t, c).code; result.Code == CloseAbnormal {
		result.Frames = c.tally.framesIn.Load() - frames
	}
	return result
}
