// Package ratelimit has token buckets by key, in bounded memory.
package ratelimit

import (
	"sync/atomic"
	"time"

	"golang.org/x/time/rate"

	"github.com/klatch-chat/klatch/internal/lib/recent"
)

// Rate configures a token bucket: its refill a second and its size. A PerSecond of zero
// means no limit.
type Rate struct {
	PerSecond float64
	Burst     int
}

// limiterTable bounds one generation of a Limiter's buckets.
const limiterTable = 1 << 16

// Limiter holds a token bucket for each key. Its memory is bounded: it keeps two
// generations of limiterTable buckets, and drops the older one when the newer one is full.
// A key that is used often keeps its bucket.
type Limiter[K comparable] struct {
	rate atomic.Pointer[Rate]
	now  func() time.Time

	refused atomic.Uint64
	buckets *recent.Map[K, *rate.Limiter]
}

// NewLimiter returns a limiter that gives every key the same rate.
func NewLimiter[K comparable](r Rate, now func() time.Time) *Limiter[K] {
	l := &Limiter[K]{now: now, buckets: recent.New[K, *rate.Limiter](limiterTable)}
	l.rate.Store(&r)
	return l
}

// SetRate changes the rate of every key, and fills all buckets.
func (l *Limiter[K]) SetRate(r Rate) {
	l.rate.Store(&r)
	l.buckets.Clear()
}

// Grant is the result of taking one token from a bucket.
type Grant struct {
	OK   bool
	Wait time.Duration // until there is a token, if not OK
	Left int           // tokens left
	Full time.Duration // until the bucket is full again
}

// Rate returns the rate of every key.
func (l *Limiter[K]) Rate() Rate { return *l.rate.Load() }

// Take takes a token from key's bucket, if there is one.
func (l *Limiter[K]) Take(key K) Grant { return l.TakeAt(key, l.Rate()) }

// TakeAt is Take for a key that always has the given rate.
func (l *Limiter[K]) TakeAt(key K, r Rate) Grant {
	if r.PerSecond <= 0 {
		return Grant{OK: true}
	}
	now := l.now()
	b := l.bucket(key, r)
	g := Grant{OK: b.AllowN(now, 1)}
	left := b.TokensAt(now)
	if !g.OK {
		l.refused.Add(1)
		g.Wait = r.refill(1 - left)
	}
	g.Left, g.Full = max(0, int(left)), r.refill(float64(b.Burst())-left)
	return g
}

// TakeMore takes all of some further tokens for a request that has taken one, or none of them. wait
// includes the first token, which a retry needs again.
func (l *Limiter[K]) TakeMore(key K, tokens int) (wait time.Duration, ok bool) {
	now, r := l.now(), l.Rate()
	if r.PerSecond <= 0 {
		return 0, true
	}
	b := l.bucket(key, r)
	if b.AllowN(now, tokens) {
		return 0, true
	}
	l.refused.Add(1)
	return r.refill(float64(tokens+1) - b.TokensAt(now)), false
}

// Refund returns a token that Take has granted.
func (l *Limiter[K]) Refund(key K) { l.TakeMore(key, -1) }

// Refused returns how often Take found an empty bucket.
func (l *Limiter[K]) Refused() uint64 { return l.refused.Load() }

// refill returns how long a bucket needs to gain a number of tokens.
func (r Rate) refill(tokens float64) time.Duration {
	return time.Duration(tokens / r.PerSecond * float64(time.Second))
}

// Allow is Take for callers that only need to know whether they may go on, and if not, how
// long to wait.
func (l *Limiter[K]) Allow(key K) (wait time.Duration, ok bool) {
	g := l.Take(key)
	return g.Wait, g.OK
}

func (l *Limiter[K]) bucket(key K, r Rate) *rate.Limiter {
	return l.buckets.GetOrCreate(key, func() *rate.Limiter { return rate.NewLimiter(rate.Limit(r.PerSecond), max(1, r.Burst)) })
}
