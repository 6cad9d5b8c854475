package bench

import (
	"encoding/json"
	"slices"

	"github.com/klatch-chat/klatch/bench/company"
)

// skippedReplays is counted among a phase's frames.
const skippedReplays = "ready without replay"

// skipReplay takes a ready that has not resumed. The page reads the state again, and is no longer owed
// the messages that the counts of its rooms include. It must still receive all others.
func (p *webPage) skipReplay(data []byte) {
	var ready struct {
		Rooms []struct {
			ID   string
			Last struct{ ID string }
		}
	}
	if err := json.Unmarshal(data, &ready); err != nil {
		p.shard.fail("ready: %v", err)
	}
	last := map[string]string{}
	for _, r := range ready.Rooms {
		last[r.ID] = r.Last.ID
	}
	for i := range p.rooms {
		m := &p.rooms[i]
		m.skipped = last[m.ID]
		m.newest = max(m.newest, m.skipped)
		for len(m.owed) > 0 && m.owed[0] <= m.skipped {
			m.owed = m.owed[1:]
		}
	}
	steps := company.Current[company.LateOpen]
	if p.opening.action == company.Reconnect {
		steps = company.Current[company.LateReconnect]
	}
	p.opening.steps = steps[slices.Index(steps, company.Then):]
	p.countFrame([]byte(skippedReplays))
}

func (p *webPage) hasSkipped(t *trackedPost) bool {
	return slices.ContainsFunc(p.rooms, func(m membership) bool { return m.Room == t.room && t.ID() <= m.skipped })
}
