// Package retry has the parts of exponential backoff: [Next] and [Nth] double a pause, [Jitter] spreads
// it, and [Sleep] waits. It imports only the standard library, because the Go client uses it.
//
// [Backoff] combines them to repeat a request, and the context says for how long.
// By default a person is waiting, and gets the error after two seconds. Work that is expensive to
// start again, such as a restore, uses [Long]. The choice is in the context, not in a client, because
// both kinds of caller share one client through interfaces that know nothing of retries.
package retry

import (
	"context"
	"time"
)

const (
	shortLimit = 2 * time.Second
	longLimit  = 5 * time.Minute
	firstPause = 50 * time.Millisecond
	maxPause   = 10 * time.Second
)

type reportKey struct{}

// Long returns a context in which requests are repeated for five minutes. Meanwhile report receives
// each error that any other context would have returned. Concurrent requests call it concurrently.
func Long(ctx context.Context, report func(error)) context.Context {
	return context.WithValue(ctx, reportKey{}, report)
}

// Backoff paces the attempts of one request. The zero value is ready for use.
type Backoff struct {
	failed time.Time // for the first time
	pause  time.Duration
}

// Failure describes an attempt that is worth repeating.
type Failure struct {
	Err error
	// TimedOut says that the attempt has already taken as long as a person waits.
	TimedOut bool
	// Unconfirmed says that the server has never responded. Its address may be wrong, so Long does not apply.
	Unconfirmed bool
}

// Wait pauses after a failure, and reports whether to try again.
func (b *Backoff) Wait(ctx context.Context, f Failure) bool {
	if b.failed.IsZero() {
		b.failed = time.Now()
	}
	b.pause = Next(b.pause, firstPause, maxPause)
	pause := Jitter(b.pause)
	elapsed := time.Since(b.failed)
	if elapsed < shortLimit && !f.TimedOut {
		pause = min(pause, shortLimit-elapsed)
	} else {
		report, long := ctx.Value(reportKey{}).(func(error))
		if !long || f.Unconfirmed || elapsed >= longLimit || ctx.Err() != nil {
			return false
		}
		report(f.Err)
	}
	return Sleep(ctx, pause) == nil
}
