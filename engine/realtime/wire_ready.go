package realtime

import (
	"bytes"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/lib/pagesize"
)

// The encoders of JSON and CBOR keep their buffers in pools, at the largest size that they ever had. So a
// ready with many rooms is encoded into a buffer of its own, which also need not grow.

// manyRooms is the number of rooms up to which ready is encoded like any notice.
const manyRooms = 100

// longReady returns a notice if it is a ready with many rooms, and otherwise nil.
func longReady(notice any) *engine.Ready {
	if r, ok := notice.(*engine.Ready); ok && len(r.Rooms) > manyRooms {
		return r
	}
	return nil
}

// encodeReady encodes one room at a time.
func (b *jsonBuffer) encodeReady(r *engine.Ready) []byte {
	const key = `"rooms":[` // in a string its quotes would be escaped
	bare := *r
	bare.Rooms = []engine.RoomView{}
	head, tail, _ := bytes.Cut(bytes.Clone(b.encode(&bare)), []byte(key))
	b.Reset()
	b.Grow(pagesize.Of(r))
	b.Write(head)
	b.WriteString(key)
	for i := range r.Rooms {
		if b.Encoder.Encode(&r.Rooms[i]) != nil {
			return b.encode(unwritable)
		}
		b.Bytes()[b.Len()-1] = ',' // in place of the encoder's newline
	}
	b.Truncate(b.Len() - 1)
	b.Write(tail)
	return b.Bytes()
}

func marshalCBOR(notice any) ([]byte, error) {
	r := longReady(notice)
	if r == nil {
		return cborEncoding.Marshal(cborShape(notice))
	}
	b := bytes.NewBuffer(make([]byte, 0, pagesize.Of(r)))
	err := cborEncoding.MarshalToBuffer(cborShape(notice), b)
	return b.Bytes(), err
}
