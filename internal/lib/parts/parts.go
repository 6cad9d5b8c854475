// Package parts packs small items, such as the chunks of a snapshot or events, into objects for a bucket.
// A part is its items, each after its length as a uvarint.
package parts

import (
	"context"
	"encoding/binary"
	"errors"
	"io"
	"sync"
)

const (
	// Size is the length at which a part takes no further items.
	Size = 4 << 20
	// MaxSize is more than a part with the largest item.
	MaxSize = 64 << 20
)

// ErrTruncated is returned for a part that ends inside an item.
var ErrTruncated = errors.New("an item is truncated")

// Append adds an item to a part.
func Append(part, item []byte) []byte {
	return append(binary.AppendUvarint(part, uint64(len(item))), item...)
}

// Each calls take for each item of a part. The items refer to the part.
func Each(part []byte, take func(item []byte) error) error {
	for len(part) > 0 {
		size, n := binary.Uvarint(part)
		if n <= 0 || size > uint64(len(part)-n) {
			return ErrTruncated
		}
		if err := take(part[n : n+int(size)]); err != nil {
			return err
		}
		part = part[n+int(size):]
	}
	return nil
}

// Write packs the items that next returns before io.EOF. put must not keep the part.
func Write(next func() ([]byte, error), put func(part []byte) error) error {
	for part, more := []byte(nil), true; more; {
		item, err := next()
		if more = !errors.Is(err, io.EOF); more && err != nil {
			return err
		}
		if more {
			part = Append(part, item)
		}
		if len(part) >= Size || !more && len(part) > 0 {
			if err := put(part); err != nil {
				return err
			}
			part = part[:0]
		}
	}
	return nil
}

// Read calls get for the numbers below count, for up to ahead of them at once, and passes the results to
// take in order. It returns the first error in that order, after take has had all results before it.
func Read[T any](ctx context.Context, count, ahead int, get func(context.Context, int) (T, error), take func(T) error) error {
	type result struct {
		value T
		err   error
	}
	var running sync.WaitGroup
	defer running.Wait()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	var queue []chan result
	fill := func(taken int) {
		for i := taken + len(queue); i < count && len(queue) < ahead; i++ {
			done := make(chan result, 1)
			queue = append(queue, done)
			running.Go(func() { value, err := get(ctx, i); done <- result{value, err} })
		}
	}
	fill(0)
	for i := range count {
		r := <-queue[0]
		if queue = queue[1:]; r.err != nil {
			return r.err
		}
		fill(i + 1)
		if err := take(r.value); err != nil {
			return err
		}
	}
	return nil
}
