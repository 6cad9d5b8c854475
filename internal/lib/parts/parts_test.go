package parts

import (
	"bytes"
	"context"
	"errors"
	"io"
	"math/rand/v2"
	"slices"
	"testing"
)

func TestRoundTrip(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	var want, written, got [][]byte
	err := Write(func() ([]byte, error) {
		if len(want) == 40 {
			return nil, io.EOF
		}
		want = append(want, bytes.Repeat([]byte{byte(len(want))}, random.IntN(Size/4)))
		return want[len(want)-1], nil
	}, func(part []byte) error { written = append(written, bytes.Clone(part)); return nil })
	if err != nil || len(written) < 3 {
		t.Fatalf("%d parts, %v", len(written), err)
	}
	err = Read(t.Context(), len(written), 2, func(_ context.Context, i int) ([]byte, error) { return written[i], nil }, func(part []byte) error {
		return Each(part, func(item []byte) error { got = append(got, item); return nil })
	})
	if err != nil || !slices.EqualFunc(got, want, bytes.Equal) {
		t.Errorf("%d of %d items, %v", len(got), len(want), err)
	}
}

// An error that happens early must not hide the results before it.
func TestReadKeepsOrder(t *testing.T) {
	failed := make(chan struct{})
	var got []int
	err := Read(t.Context(), 9, 4, func(_ context.Context, i int) (int, error) {
		if i == 3 {
			close(failed)
			return 0, io.ErrClosedPipe
		}
		<-failed
		return i, nil
	}, func(i int) error { got = append(got, i); return nil })
	if !errors.Is(err, io.ErrClosedPipe) || !slices.Equal(got, []int{0, 1, 2}) {
		t.Errorf("got %v, %v", got, err)
	}
}

func FuzzEach(f *testing.F) {
	f.Add(Append(Append(nil, []byte("one")), nil))
	f.Add([]byte{9, 1})
	f.Fuzz(func(t *testing.T, part []byte) {
		size := 0
		_ = Each(part, func(item []byte) error { size += 1 + len(item); return nil })
		if size > len(part) {
			t.Errorf("%d bytes of items in a part of %d", size, len(part))
		}
	})
}
