package nemesis

import (
	"fmt"
	"strings"
	"testing"
	"time"
)

func drawn(t *testing.T, c Config, rounds int) (list []round) {
	t.Helper()
	c.Binary, c.Dir = "klatch", "dir"
	c, err := c.withDefaults()
	if err != nil {
		t.Fatal(err)
	}
	s := newSchedule(c)
	for range rounds {
		list = append(list, s.next())
	}
	return list
}

// A run can be repeated from its seed.
func TestScheduleIsItsSeed(t *testing.T) {
	for _, concern := range []string{"local", "one", "majority"} {
		a := drawn(t, Config{Seed: 1, Concern: concern, Nodes: 5}, 100)
		b := drawn(t, Config{Seed: 1, Concern: concern, Nodes: 5}, 100)
		other := drawn(t, Config{Seed: 2, Concern: concern, Nodes: 5}, 100)
		if fmt.Sprint(a) != fmt.Sprint(b) {
			t.Errorf("%s: one seed has two schedules", concern)
		}
		if fmt.Sprint(a) == fmt.Sprint(other) {
			t.Errorf("%s: two seeds have one schedule", concern)
		}
	}
}

// No more nodes fail at a time than the write concern bears, and every sort of
// fault comes.
func TestScheduleKeepsItsBounds(t *testing.T) {
	for _, c := range []struct {
		concern     string
		nodes, most int
	}{{"one", 3, 1}, {"majority", 3, 1}, {"majority", 5, 2}, {"local", 3, 1}} {
		seen, together := map[Trouble]int{}, 0
		for _, r := range drawn(t, Config{Seed: 3, Concern: c.concern, Nodes: c.nodes, Longest: 15 * time.Second}, 400) {
			victims := map[int]bool{}
			for _, f := range r.faults {
				victims[f.Victim] = true
				seen[f.Trouble]++
				if f.For > 15*time.Second || f.Victim >= c.nodes || f.Trouble == Unlink && f.Other == f.Victim {
					t.Errorf("%s: %+v", c.concern, f)
				}
			}
			if len(victims) != len(r.faults) {
				t.Errorf("%s: one victim has two faults: %v", c.concern, r.faults)
			}
			together = max(together, len(r.faults))
		}
		if together != c.most {
			t.Errorf("%s with %d nodes: up to %d fail at a time, want %d", c.concern, c.nodes, together, c.most)
		}
		if len(seen) != len(Troubles) {
			t.Errorf("%s: only %d sorts of faults of %d", c.concern, len(seen), len(Troubles))
		}
	}
}

// On NATS every fault comes. Only one broker fails beside a node, and leaves the node's links alone.
func TestScheduleOnNATS(t *testing.T) {
	c := Config{Seed: 3, NATS: true}
	rounds, seen, pairs := drawn(t, c, 400), map[Trouble]bool{}, 0
	for _, r := range rounds {
		seen[r.faults[0].Trouble] = true
		if len(r.faults) == 1 {
			continue
		}
		pairs++
		if len(r.faults) > 2 || !strings.HasPrefix(string(r.faults[1].Trouble), "broker ") || strings.Contains(r.faults[0].String(), "broker") {
			t.Errorf("these come together: %v", r.faults)
		}
	}
	if len(seen) != len(natsTroubles) || pairs == 0 {
		t.Errorf("%d sorts of faults of %d, and %d pairs", len(seen), len(natsTroubles), pairs)
	}
	if fmt.Sprint(rounds) != fmt.Sprint(drawn(t, c, 400)) {
		t.Error("one seed has two schedules")
	}
}
