package calls

import (
	"bytes"
	"encoding/binary"
	"math/rand/v2"
	"slices"
	"testing"
)

func appendFrame(stream []byte, first byte, size int) []byte {
	switch {
	case size < 126:
		stream = append(stream, first, 0x80|byte(size))
	case size < 1<<16:
		stream = binary.BigEndian.AppendUint16(append(stream, first, 0x80|126), uint16(size))
	default:
		stream = binary.BigEndian.AppendUint64(append(stream, first, 0x80|127), uint64(size))
	}
	return append(stream, bytes.Repeat([]byte{0xff}, 4+size)...)
}

// passes reports whether a stream arrives unchanged when it is written in chunks.
func passes(stream []byte, limit, chunk int) bool {
	var out bytes.Buffer
	m := messageLimit{to: &out, limit: uint64(limit)}
	for part := range slices.Chunk(stream, chunk) {
		if _, err := m.Write(part); err != nil {
			return false
		}
	}
	return bytes.Equal(out.Bytes(), stream)
}

// A stream passes exactly if its largest message fits, however it is fragmented and chunked.
func TestMessageLimit(t *testing.T) {
	t.Parallel()
	const final, ping = 0x80, 0x89
	for seed := range uint64(100) {
		rng := rand.New(rand.NewPCG(seed, 0))
		stream, largest := appendFrame(nil, final|2, 9), 9
		for range 3 {
			total, opcode := 0, byte(2)
			for more := rng.IntN(3); more >= 0; more-- {
				size := []int{0, 1, 125, 126, 1<<16 - 1, 1 << 16}[rng.IntN(6)]
				if more == 0 {
					opcode |= final
				}
				stream = appendFrame(appendFrame(stream, opcode, size), ping, 3)
				total, opcode = total+size, 0
			}
			largest = max(largest, total)
		}
		if chunk := 1 + rng.IntN(40); !passes(stream, largest, chunk) || passes(stream, largest-1, chunk) {
			t.Errorf("seed %d: the limit is not exactly %d", seed, largest)
		}
	}
}

func FuzzMessageLimit(f *testing.F) {
	f.Add(appendFrame(appendFrame(nil, 2, 130), 0x80, 100), byte(2))
	f.Add(bytes.Repeat([]byte{0xff}, 20), byte(0))
	f.Fuzz(func(t *testing.T, stream []byte, chunk byte) {
		if passes(stream, 200, int(chunk)+1) != passes(stream, 200, len(stream)+1) {
			t.Error("the result depends on the chunks")
		}
	})
}
