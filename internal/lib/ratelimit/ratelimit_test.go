package ratelimit

import (
	"testing"
	"time"
)

func TestLimiterForgetsOnlyTheIdle(t *testing.T) {
	t.Parallel()
	now := time.Unix(0, 0)
	l := NewLimiter[int](Rate{PerSecond: 1, Burst: 2}, func() time.Time { return now })
	if _, ok := l.Allow(-1); !ok {
		t.Fatal("the first is refused")
	}
	l.Allow(-1)
	for i := range limiterTable * 3 {
		l.Allow(i)
		if i%1000 == 0 { // keeps asking, so keeps its empty bucket
			if wait, ok := l.Allow(-1); ok || wait <= 0 {
				t.Fatalf("after %d others the bucket was new", i)
			}
		}
	}
	if n := l.buckets.Len(); n > 2*limiterTable {
		t.Errorf("%d buckets are kept", n)
	}
	now = now.Add(time.Second)
	if _, ok := l.Allow(-1); !ok {
		t.Error("a second later there is none")
	}
}
