package core

import (
	"sync/atomic"
	"time"

	"golang.org/x/time/rate"

	"github.com/klatch-chat/klatch/internal/recent"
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
func (l *Limiter[K]) Take(key K) Grant { return l.takeAt(key, l.Rate()) }

// takeAt is Take for a key that always has the given rate.
func (l *Limiter[K]) takeAt(key K, r Rate) Grant {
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

// RateError returns the error for a client that exceeds its rate.
func RateError(wait time.Duration) *Error {
	return &Error{Code: CodeRateLimited, Message: "too many requests; wait before the next one", RetryAfter: wait}
}

// Writes returns the limiter of what users do. Protocols take one token for every frame and
// every unsafe request, from the same bucket.
func (e *Engine) Writes() *Limiter[ID] { return e.userRate }

// Allow takes a token from the user's bucket. Its error says how long to wait.
func (e *Engine) Allow(user ID) error { return e.userRate.take(user) }

// OwnRate returns the limit of a bot's token that has its own. It replaces all limits of the account.
func (i *Identity) OwnRate() (r Rate, ok bool) {
	return Rate{PerSecond: i.rate, Burst: max(2, int(2*i.rate))}, i.rate > 0
}

// TakeOwn takes from the bucket of a token that has its own rate.
func (e *Engine) TakeOwn(who *Identity) Grant {
	r, _ := who.OwnRate()
	return e.tokenRate.takeAt(who.Token, r)
}

// AllowCaller is Allow, but uses the bucket of the caller's token if that has its own.
func (e *Engine) AllowCaller(who *Identity) error {
	if who.rate == 0 {
		return e.Allow(who.User)
	}
	if g := e.TakeOwn(who); !g.OK {
		return RateError(g.Wait)
	}
	return nil
}

// signalsPerWrite is the ratio between the rates of signals and of everything else that a user
// does. The default, 60 signals a second, follows a pointer at the rate of most screens.
const signalsPerWrite = 3

func signalRate(r Rate) Rate {
	return Rate{PerSecond: signalsPerWrite * r.PerSecond, Burst: signalsPerWrite * r.Burst}
}

// AllowSignal is Allow for signals. They have buckets of their own, so that an app that sends
// many of them does not keep its user from posting.
func (e *Engine) AllowSignal(user ID) error { return e.signalRate.take(user) }

// Folding (hub_fold.go) saves nothing if each change has another subject. So by default a member causes one
// fold a second, which is as many frames as a single busy subject.
const writesPerFold = 20

func foldRate(r Rate) Rate {
	return Rate{PerSecond: max(r.PerSecond/writesPerFold, min(r.PerSecond, 1)), Burst: r.Burst}
}

// AllowFolded takes a token for a write whose notice is Folded, if its room is large.
func AllowFolded(e *Engine, who *Identity, room ID) error {
	if !e.large(room) {
		return nil
	}
	if exempt, err := e.exempt(who); err != nil || exempt {
		return err
	}
	return e.foldRate.take(who.User)
}

func (l *Limiter[K]) take(key K) error {
	if wait, ok := l.Allow(key); !ok {
		return RateError(wait)
	}
	return nil
}
