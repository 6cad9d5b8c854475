package feature

import (
	"fmt"
	"sync"
	"time"

	"github.com/klatch-chat/klatch/engine"
)

// Problem is something that can be wrong with a running node, and that an administrator can fix.
// Package problems looks for it every few seconds.
type Problem struct {
	Name     string // for scripts and the metric; it never changes
	Critical bool   // people cannot chat, or data is at risk
	Shared   bool   // of the installation: it is listed once, however many nodes find it
	// Title has no full stop; the others are sentences, with commands and flags in backticks. The web client
	// has their translations.
	Title, Consequence, Remedy string
	// After is how long Find must report the problem before it is listed; at most 45 seconds.
	After time.Duration
	// Find returns what it has observed, without secrets, or "" if all is well. It does not wait for the network.
	Find func(e *engine.Engine, now time.Time) string
}

// Attempts remembers whether requests to another server fail. It is safe for concurrent use.
type Attempts struct {
	mu       sync.Mutex
	failures int // in a row
	last     error
	at       time.Time
}

// Note records the result of a request.
func (a *Attempts) Note(now time.Time, err error) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.failures, a.last, a.at = a.failures+1, err, now; err == nil {
		a.failures = 0
	}
}

// Failing is for Problem.Find. It describes the last error if at least so many requests in a row have
// failed, the last one after a time.
func (a *Attempts) Failing(least int, after time.Time) string {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.failures < least || a.at.Before(after) {
		return ""
	}
	return fmt.Sprintf("%v (failures in a row: %d)", a.last, a.failures)
}
