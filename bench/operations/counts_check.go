package operations

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"
)

// settlePause outlasts the timers that earlier calls have started. The longest is that of a ban's purge: twice four seconds.
const settlePause = 9 * time.Second

// attempts are the calls that may check a row.
var attempts = []struct {
	pause time.Duration // for which the node must be idle before the call
	// A process hashes the keys and tags of its caches with a random seed, so a collision lasts until a restart.
	// About one process in twelve has one that makes a published room's days costly.
	restart bool
}{
	{pause: callPause}, {pause: callPause}, {pause: callPause}, {pause: jobPause}, {pause: startPause}, {pause: settlePause},
	{pause: callPause, restart: true}, {pause: startPause},
	{pause: callPause, restart: true}, {pause: startPause},
	{pause: callPause, restart: true}, {pause: startPause},
	{pause: callPause, restart: true}, {pause: startPause}, {pause: settlePause},
}

// patientFailures is the number of failed rows after which a node's other rows get no long pauses. The run has
// failed by then, and a fault in shared code would make it last for an hour.
const patientFailures = 2

// checkCounts calls a row until each counter has once been within the margin of the expected count, and returns
// the least counts. Other work of the node can only add to a call's counts, while a fault adds to those of every call.
func (n *node) checkCounts(ctx context.Context, row *block) (Counts, error) {
	defer n.closeSockets()
	expected := n.config.Expected[row.key()]
	if expected == nil {
		return nil, errors.New("the table of expected counts lacks this row")
	}
	var samples []sample
	for _, attempt := range attempts {
		if n.failures >= patientFailures && attempt.pause > jobPause {
			break
		}
		if attempt.restart {
			if err := n.restart(ctx); err != nil {
				return nil, err
			}
		}
		s, err := n.sampleRow(ctx, row, attempt.pause)
		if err != nil {
			return nil, err
		}
		s.counts.discount(s.elapsed - row.timer)
		samples = append(samples, s)
		least := rankedCounts(samples, 0)
		if len(least.exceeding(row, expected)) == 0 {
			return least, nil
		}
	}
	n.failures++
	excess := rankedCounts(samples, 0).exceeding(row, expected)
	return nil, fmt.Errorf("each of %d calls took at least %s", len(samples), strings.Join(excess, ", "))
}

// discount takes the node's periodic work out of the counts of a slow call. A second of it is less than the slack.
func (c Counts) discount(elapsed time.Duration) {
	for _, k := range counters {
		if c[k.name] > 0 {
			c[k.name] = max(0, c[k.name]-k.slack*int64(elapsed/time.Second))
		}
	}
}
