// Package company defines klatch bench company: its settings, the traffic of a page, and its
// report. Package seed writes its store, and package bench plays it.
//
// Its names may change in any release.
package company

import (
	"errors"
	"io"
	"time"
)

// Config is one run.
type Config struct {
	Binary string // of the nodes
	Store  string // a seeded data directory, which stays unchanged
	Roster *Roster
	Nodes  int
	Spare  bool     // one more node, which has no clients
	NATS   []string // the flags that make nodes stateless; without them, several nodes use gossip
	Calls  int      // in progress, one of them in the Hall
	Phases []string // some of AllPhases, or only Table

	// Length is the share of each phase to play, at most 1. Rates stay the same, so fewer people take part.
	Length float64
	// IdleHTTP is the most HTTP connections that all pages together keep open.
	IdleHTTP int

	Profiles string    // a directory for each phase's profiles, or empty
	Stalls   string    // a directory for flight recordings of stalls, or empty
	Log      io.Writer // of the nodes
	Progress func(phase string)
}

// The names of phases.
const (
	Rush     = "rush"
	Steady   = "steady"
	Restart  = "restart"
	AllHands = "all-hands"
	// Ask follows AllHands: everybody is asked for an acknowledgement, and half answer.
	Ask = "ask"
	// Crash is Restart after kill -9, so pages receive no retry hint.
	Crash = "crash"
	// WarmUp plays the mix until the node stores read markers. It is not reported.
	WarmUp = "warm-up"
	// Costs measures the CPU for each action alone. Its latency has no bound.
	Costs = "costs"
	// Erasure is Steady during the daily erasure.
	Erasure = "erasure"
	// Raid is Steady while 40 newcomers are banned, and their posts to everybody deleted.
	Raid = "raid"
	// Crawl is Steady while an unauthenticated crawler reads the published hall at its rate limit.
	Crawl = "crawl"
	// Table measures posts in an unrelated room while the crowd does one thing at a time, without the mix.
	Table = "table"
)

// Phases are those of a whole run, in order.
var Phases = []string{Rush, Steady, Restart, AllHands}

// AgedPhases replace Phases for a company with an Age.
var AgedPhases = []string{Rush, WarmUp, Steady, Restart, AllHands, Erasure}

// AllPhases are those that can be combined, in order.
var AllPhases = []string{Rush, WarmUp, Steady, Costs, Restart, Crash, AllHands, Ask, Raid, Crawl, Erasure}

// The bounds of a run, beside that of latency.
const (
	MaxReturn = 45 * time.Second // from the start of a restart until every page is live
	MaxMiB    = 1536             // of each node
	// restartOpenings multiplies the bound of openings after a restart. After a crash only MaxReturn applies.
	restartOpenings = 5
)

// ErrOverloaded ends a run whose next phase cannot begin.
var ErrOverloaded = errors.New("actions remain without a response")

// Largest searches for the most people, in hundreds and within a tenth, for whom try succeeds.
// It begins with first, and returns 0 if even 100 are too many.
func Largest(first, most int, try func(people int) (bool, error)) (int, error) {
	good, bad := 0, 0
	for n := first; n > good; {
		ok, err := try(n)
		if err != nil {
			return good, err
		}
		if ok {
			good = n
		} else {
			bad = n
		}
		switch {
		case bad == 0:
			n = min(2*n, most)
		case bad-good <= good/10:
			return good, nil
		default:
			n = (good + bad) / 200 * 100
		}
	}
	return good, nil
}
