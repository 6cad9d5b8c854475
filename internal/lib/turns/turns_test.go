package turns

import (
	"context"
	"errors"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"
)

func TestKeysAlternateAndTheQueueIsBounded(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		q, never := New[rune](1, 6, time.Minute), time.Now().Add(time.Hour)
		first, _, _ := q.Enter(t.Context(), 'a', never)
		var served, refused string
		for _, key := range "aaaabbcde" {
			go func() {
				turn, waited, err := q.Enter(t.Context(), key, never)
				if errors.Is(err, ErrFull) && !waited {
					refused += string(key)
					return
				}
				served += string(key)
				q.Leave(turn)
			}()
			synctest.Wait()
		}
		if served != "" {
			t.Errorf("%q ran without a place", served)
		}
		q.Leave(first)
		if synctest.Wait(); served != "abcdaa" || refused != "abe" {
			t.Errorf("served %q, refused %q", served, refused)
		}
	})
}

func TestTurnsLapseAndCallersGiveUp(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		q, start := New[int](1, 1, time.Minute), time.Now()
		stuck, _, _ := q.Enter(t.Context(), 1, start)
		ended, cancel := context.WithCancel(t.Context())
		cancel()
		if _, _, err := q.Enter(ended, 2, start.Add(time.Hour)); !errors.Is(err, context.Canceled) {
			t.Errorf("with an ended context: %v", err)
		}
		if _, _, err := q.Enter(t.Context(), 2, start.Add(time.Hour)); err != nil || time.Since(start) != time.Minute {
			t.Errorf("behind a stuck turn: %v after %v", err, time.Since(start))
		}
		q.Leave(stuck)
		if _, _, err := q.Enter(t.Context(), 3, time.Now().Add(time.Second)); !errors.Is(err, context.DeadlineExceeded) {
			t.Errorf("a lapsed turn freed its place again: %v", err)
		}
		if q.count+len(q.order)+len(q.waiting) > 0 {
			t.Errorf("left in the queue: %v", q.waiting)
		}
	})
}

func TestSpareTurnsWaitButDoNotStarve(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		q, never := New[rune](1, 100, time.Minute), time.Now().Add(time.Hour)
		first, _ := q.EnterSpare(t.Context(), false)
		ended, cancel := context.WithCancel(t.Context())
		cancel()
		if _, err := q.EnterSpare(ended, false); err == nil {
			t.Error("a turn without a place")
		}
		served, reads := "", strings.Repeat("r", 2*spareEvery)
		for _, kind := range "bbbcc" + reads + "rr" {
			go func() {
				var turn *Turn
				if kind == 'r' {
					turn, _, _ = q.Enter(t.Context(), kind, never)
				} else {
					turn, _ = q.EnterSpare(t.Context(), kind == 'c')
				}
				served += string(kind)
				<-time.After(time.Minute / 2)
				q.Leave(turn)
			}()
			synctest.Wait()
		}
		q.Leave(first)
		<-time.After(time.Hour)
		if synctest.Wait(); served != reads+"crrbcbb" {
			t.Errorf("served %q", served)
		}
	})
}

// A crowd returns while reads never pause. With one turn in five lapses it would take 50 seconds.
func TestACrowdEntersBesideSteadyReads(t *testing.T) {
	for _, c := range []struct {
		places, readers int
		crowd, read     time.Duration // the longest waits
	}{
		{2, 1, 2 * time.Second, time.Millisecond},
		{2, 20, 6 * time.Second, 13 * time.Millisecond},
		{1, 20, 10 * time.Second, 24 * time.Millisecond},
	} {
		synctest.Test(t, func(t *testing.T) {
			q, start := New[int](c.places, 100, 10*time.Millisecond), time.Now()
			work := func(turn *Turn) { <-time.After(time.Millisecond); q.Leave(turn) }
			ctx, cancel := context.WithCancel(t.Context())
			var readers, crowd sync.WaitGroup
			for key := range c.readers {
				readers.Go(func() {
					for ctx.Err() == nil {
						turn, _, err := q.Enter(t.Context(), key, time.Now().Add(c.read+1))
						if err != nil {
							t.Errorf("%+v: a read: %v", c, err)
							return
						}
						work(turn)
					}
				})
			}
			for range 1000 {
				crowd.Go(func() { turn, _ := q.EnterSpare(ctx, false); work(turn) })
			}
			if crowd.Wait(); time.Since(start) > c.crowd {
				t.Errorf("%+v: the crowd took %v", c, time.Since(start))
			}
			cancel()
			readers.Wait()
		})
	}
}

func TestSlowTurnsAdmitEverFewer(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		q := New[int](1, 1, time.Second)
		for range 2 {
			var all []*Turn
			for i := range 5 {
				start := time.Now()
				turn, _, _ := q.Enter(t.Context(), i, start.Add(time.Hour))
				if all = append(all, turn); time.Since(start) != time.Duration(i)*time.Second {
					t.Errorf("turn %d began after %v", i, time.Since(start))
				}
			}
			for _, turn := range all {
				q.Leave(turn)
			}
		}
	})
}
