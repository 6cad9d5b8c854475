package jetstream

import (
	"bytes"
	"encoding/binary"
	"math/rand/v2"
	"reflect"
	"slices"
	"testing"
	"time"

	"github.com/klatch-chat/klatch/engine"
)

// FuzzSnapshot: the parsers of the bucket's objects accept any bytes, and chunks never leave their part.
func FuzzSnapshot(f *testing.F) {
	b, _ := manifest{Parts: []string{digest(nil)}}.encode()
	f.Add(b)
	f.Add([]byte{2, 'a', 'b', 0, 0xff, 0xff})
	f.Fuzz(func(t *testing.T, b []byte) {
		_, _ = parseManifest("id", b)
		_, _ = parseManifest("id", append(slices.Clip(b), "\n"+digest(b)+"\n"...))
		size := 0
		if err := eachChunk(b, func(chunk []byte) error { size += 1 + len(chunk); return nil }); size > len(b) {
			t.Errorf("%d bytes gave chunks of %d: %v", len(b), size, err)
		}
	})
}

// TestManifestDamage: a manifest comes back as it was written, and no changed or missing byte passes.
func TestManifestDamage(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	for range 20 {
		m := manifest{ID: "id", Created: time.Unix(r.Int64N(1<<32), 0).UTC(), Parts: []string{digest(binary.AppendUvarint(nil, r.Uint64()))}}
		m.Mark = mark{r.Uint64(), r.Int64()}
		for range 1 + r.IntN(5) {
			m.Position = m.Position.With(engine.Origin(1+r.Uint64N(1<<60)), 1+r.Uint64N(1<<40))
		}
		b, err := m.encode()
		must(t, err)
		if got, err := parseManifest(m.ID, b); err != nil || !reflect.DeepEqual(got, m) {
			t.Fatalf("got %+v, %v; want %+v", got, err, m)
		}
		for i := range b {
			changed := bytes.Clone(b)
			changed[i] ^= 1 << r.IntN(8)
			_, flipped := parseManifest(m.ID, changed)
			if _, cut := parseManifest(m.ID, b[:i]); flipped == nil || cut == nil {
				t.Fatalf("byte %d of %q: changed %v, cut off %v", i, b, flipped, cut)
			}
		}
	}
}
