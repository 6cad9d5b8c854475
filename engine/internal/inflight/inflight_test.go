package inflight

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/lib/turns"
)

const (
	poolBytes = 16 << 20
	page      = 256 << 10
	ready     = 6 << 20
)

func user(n int) engine.ID { return engine.ID{byte(n), byte(n >> 8)} }

// fill holds pages for a user until there is no room, and returns how many. They end when they are aborted.
func fill(b *Budget, who engine.ID, aborted *atomic.Int64) (n int) {
	for ; ; n++ {
		h, ok := b.Try(who, page)
		if !ok {
			return n
		}
		h.Sending(func() { aborted.Add(1); go h.Release() })
	}
}

func TestUserPastTheShareIsRefused(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b, aborted := newBudget(poolBytes, 4), new(atomic.Int64)
		if n := fill(b, user(1), aborted); n != userShare/page {
			t.Fatalf("a user holds %d pages", n)
		}
		start := time.Now()
		var atOnce, later atomic.Int64
		var all sync.WaitGroup
		for range 500 {
			all.Go(func() {
				switch _, err := b.Wait(t.Context(), user(1), page); {
				case err != ErrUnread:
					t.Errorf("got %v", err)
				case time.Since(start) == 0:
					atOnce.Add(1)
				case time.Since(start) == Timeout:
					later.Add(1)
				}
			})
		}
		synctest.Wait()
		for _, c := range []struct{ user, size int }{{1, Small}, {1, ready}, {2, page}} {
			if _, ok := b.Try(user(c.user), c.size); !ok {
				t.Errorf("no room for %d bytes of user %d", c.size, c.user)
			}
		}
		all.Wait()
		if later.Load() != mostWaiting || atOnce.Load() != 500-mostWaiting || aborted.Load() > 0 {
			t.Errorf("%d refused at once, %d after the timeout, %d aborted", atOnce.Load(), later.Load(), aborted.Load())
		}
	})
}

func TestAbusersDoNotLockOthersOut(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b, aborted := newBudget(poolBytes, 4), new(atomic.Int64)
		abusers, held := 0, 0
		for n := 1; n > 0; held += n {
			abusers++
			n = fill(b, user(abusers), aborted)
		}
		if held != poolBytes/page || abusers < poolBytes/page/2 {
			t.Fatalf("%d users hold %d pages", abusers, held)
		}
		start := time.Now()
		if _, err := b.Wait(t.Context(), user(1000), page); err != nil || time.Since(start) > timeFor(page)+reclaimEvery || aborted.Load() != 1 {
			t.Errorf("waited %v, aborted %d: %v", time.Since(start), aborted.Load(), err)
		}
	})
}

// A user with one request is not behind all requests of those who came earlier.
func TestUsersTakeTurns(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := newBudget(poolBytes, 4)
		ctx, cancel := context.WithCancel(t.Context())
		var all sync.WaitGroup
		for i := range 3 * 99 {
			all.Go(func() {
				if h, err := b.Wait(ctx, user(i%3), ready); err == nil {
					unread, abort := context.WithCancel(ctx)
					h.Sending(abort)
					<-unread.Done()
					h.Release()
				}
			})
			synctest.Wait()
		}
		if b.large.used != 2*ready {
			t.Errorf("%d bytes are held", b.large.used)
		}
		h, err := b.Wait(ctx, user(9), ready)
		if err != nil {
			t.Error(err)
		}
		h.Release()
		cancel()
		all.Wait()
		if p := &b.large; p.used != 0 || len(p.users)+len(p.turns)+len(p.sending) > 0 {
			t.Errorf("left over: %+v", p)
		}
	})
}

func TestHugeResponsesRunAlone(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := newBudget(poolBytes, 4)
		if _, ok := b.Try(user(1), poolBytes); !ok {
			t.Fatal("refused by an empty pool")
		}
		for _, size := range []int{page, ready} {
			if _, ok := b.Try(user(2), size); !ok {
				t.Errorf("%d bytes wait for it", size)
			}
		}
		if _, err := b.Wait(t.Context(), user(2), poolBytes); err != errBusy {
			t.Errorf("beside it: %v", err)
		}
		if _, err := newBudget(poolBytes, 4).Wait(t.Context(), user(2), poolBytes+1); err != errTooLarge {
			t.Errorf("a response that could end the node: %v", err)
		}
	})
}

func TestReadReadsAgainAfterWaiting(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := newBudget(poolBytes, 4)
		first, _ := b.Try(user(1), ready)
		time.AfterFunc(time.Second, first.Release)
		waited, h, err := Read(t.Context(), b, nil, user(1), func(waited bool) (bool, int, error) { return waited, ready, nil })
		if err != nil || !waited {
			t.Fatalf("got the result of before the wait: %v", err)
		}
		time.AfterFunc(time.Second, h.Release)
		_, _, err = Read(t.Context(), b, nil, user(1), func(waited bool) (any, int, error) {
			if waited {
				return nil, 0, engine.ErrNotFound
			}
			return nil, ready, nil
		})
		if !errors.Is(err, engine.ErrNotFound) || b.large.used+b.reads.used > 0 {
			t.Errorf("after %v, %d bytes are held", err, b.large.used)
		}
	})
}

func TestReadsOfAUserAreBounded(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b, proceed := newBudget(poolBytes, 4), make(chan struct{})
		var begun atomic.Int64
		var all sync.WaitGroup
		for range 600 {
			all.Go(func() {
				if _, _, err := Read(t.Context(), b, nil, user(1), func(bool) (any, int, error) { begun.Add(1); <-proceed; return nil, 0, nil }); err != nil {
					t.Error(err)
				}
			})
		}
		if synctest.Wait(); begun.Load() != 4 {
			t.Errorf("%d reads at once", begun.Load())
		}
		close(proceed)
		all.Wait()
	})
}

func TestSendingWithoutRoomHasADeadline(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := newBudget(poolBytes, 4)
		var within, read, unread atomic.Int64
		defer b.Sending(user(1), page, func() { within.Add(1) })()
		fill(b, user(1), &within)
		b.Sending(user(1), page, func() { read.Add(1) })()
		defer b.Sending(user(1), page, func() { unread.Add(1) })()
		time.Sleep(time.Minute)
		if within.Load() != 0 || read.Load() != 0 || unread.Load() != 1 {
			t.Errorf("aborted: %d within the share, %d that were read, %d beyond it", within.Load(), read.Load(), unread.Load())
		}
	})
}

func TestReadsDoNotWaitForAnotherQueue(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const most = 100 // more than the pool of reads has
		b, slow, quick := newBudget(8<<20, 4), turns.New[engine.ID](1, most, time.Hour), turns.New[engine.ID](1, most, time.Hour)
		proceed := make(chan struct{})
		var rechecked atomic.Int32
		for i := range byte(1 + most) {
			go func() {
				_, _, _ = Read(t.Context(), b, slow, engine.ID{i}, func(waited bool) (any, int, error) {
					if <-proceed; waited {
						rechecked.Add(1)
					}
					return nil, 0, nil
				})
			}()
		}
		synctest.Wait()
		start, nothing := time.Now(), func(bool) (any, int, error) { return nil, 0, nil }
		_, _, refusal := Read(t.Context(), b, slow, engine.ID{255}, nothing)
		if _, _, err := Read(t.Context(), b, quick, engine.ID{1}, nothing); err != nil || refusal != error(errOverloaded) || time.Since(start) > 0 {
			t.Errorf("the free queue: %v; the full one: %v; after %v", err, refusal, time.Since(start))
		}
		close(proceed)
		if synctest.Wait(); rechecked.Load() != most {
			t.Errorf("%d reads knew that they had waited", rechecked.Load())
		}
	})
}

func TestAReadThatRunsOutOfTimeMayBeRepeated(t *testing.T) {
	_, _, err := Read(t.Context(), New(), nil, engine.ID{}, func(bool) (any, int, error) { return nil, 0, context.DeadlineExceeded })
	if e := engine.AsError(err); e.Code != engine.CodeUnavailable || e.RetryAfter == 0 {
		t.Errorf("got %v", err)
	}
}
