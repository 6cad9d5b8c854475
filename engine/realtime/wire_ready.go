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
	if r, ok := notice.(*engine.Ready); ok && r != nil && len(r.Rooms) > manyRooms {
		return r
	}
	return nil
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
