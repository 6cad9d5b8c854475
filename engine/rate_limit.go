package engine

import (
	"time"

	"github.com/klatch-chat/klatch/internal/lib/ratelimit"
)

// RateError returns the error for a client that exceeds its rate.
func RateError(wait time.Duration) *Error {
	return &Error{Code: CodeRateLimited, Message: "too many requests; wait before the next one", RetryAfter: wait}
}

// Writes returns the limiter of what users do. Protocols take one token for every frame and
// every unsafe request, from the same bucket.
func (e *Engine) Writes() *ratelimit.Limiter[ID] { return e.userRate }

// Allow takes a token from the user's bucket. Its error says how long to wait.
func (e *Engine) Allow(user ID) error { return takeToken(e.userRate, user) }

// OwnRate returns the limit of a bot's token that has its own. It replaces all limits of the account.
func (i *Identity) OwnRate() (r ratelimit.Rate, ok bool) {
	return ratelimit.Rate{PerSecond: i.rate, Burst: max(2, int(2*i.rate))}, i.rate > 0
}

// backendFactor is how many users' rates a backend token has by default: it makes the requests of all of them.
const backendFactor = 50

// withDefaultRate gives a backend token that was issued without a rate its own.
func (e *Engine) withDefaultRate(who *Identity) *Identity {
	if who.rate == 0 && who.scope != nil && who.scope.Backend {
		who.rate = backendFactor * max(0, e.userRate.Rate().PerSecond)
	}
	return who
}

// TakeOwn takes from the bucket of a token that has its own rate.
func (e *Engine) TakeOwn(who *Identity) ratelimit.Grant {
	r, _ := who.OwnRate()
	return e.tokenRate.TakeAt(who.Token, r)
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

func signalRate(r ratelimit.Rate) ratelimit.Rate {
	return ratelimit.Rate{PerSecond: signalsPerWrite * r.PerSecond, Burst: signalsPerWrite * r.Burst}
}

// AllowSignal is Allow for signals. They have buckets of their own, so that an app that sends
// many of them does not keep its user from posting.
func (e *Engine) AllowSignal(user ID) error { return takeToken(e.signalRate, user) }

// Folding (hub_fold.go) saves nothing if each change has another subject. So by default a member causes one
// fold a second, which is as many frames as a single busy subject.
const writesPerFold = 20

func foldRate(r ratelimit.Rate) ratelimit.Rate {
	return ratelimit.Rate{PerSecond: max(r.PerSecond/writesPerFold, min(r.PerSecond, 1)), Burst: r.Burst}
}

// AllowFolded takes a token for a write whose notice is Folded, if its room is large.
func AllowFolded(e *Engine, who *Identity, room ID) error {
	if !e.large(room) {
		return nil
	}
	if exempt, err := e.exempt(who); err != nil || exempt {
		return err
	}
	return takeToken(e.foldRate, who.User)
}

func takeToken(l *ratelimit.Limiter[ID], key ID) error {
	if wait, ok := l.Allow(key); !ok {
		return RateError(wait)
	}
	return nil
}
