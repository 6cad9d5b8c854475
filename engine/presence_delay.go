package engine

import (
	"reflect"
	"slices"
)

// While a company arrives, every open list of members changes every second, and that would be a write to
// everybody. So on a node with many sessions, presence that only such a list shows is collected, and the
// timer of hub_fold.go sends it to a part of the sessions in each round. The same holds for the presence
// and profile of a user whom a crowd watches, who could otherwise cause a write to everybody at will.
// A notice of a small room takes the collected ones along.
const (
	delayCrowd  = 1000 // sessions
	delayRounds = 5
	maxDelayed  = 256 // notices of one session
)

// delayLocked replaces a waiting notice of the same type about the same user.
func (h *hub) delayLocked(s *Session, d *delivery) {
	s.delayed = slices.DeleteFunc(s.delayed, func(old *delivery) bool {
		return old.about == d.about && reflect.TypeOf(old.notice) == reflect.TypeOf(d.notice)
	})
	if s.delayed = append(s.delayed, d); len(s.delayed) == maxDelayed {
		h.sendDelayedLocked(s)
		return
	}
	h.folds.delayedUntil = h.folds.round + delayRounds + 1
	h.startSlotsLocked()
}

// sendDelayedLocked must also precede any such notice that is not delayed, or an older state could arrive last.
func (h *hub) sendDelayedLocked(s *Session) {
	for _, d := range s.delayed {
		h.sendLocked(s, d)
	}
	s.delayed = nil
}
