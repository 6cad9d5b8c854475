package core

// While a company arrives, every open list of members changes every second, and that would be a write to
// everybody. So on a node with many sessions, presence that only such a list shows is collected, and the
// timer of hub_fold.go sends it to a part of the sessions in each round.
const (
	delayCrowd  = 1000 // sessions
	delayRounds = 5
	maxDelayed  = 256 // notices of one session
)

func (h *hub) delayLocked(s *Session, d *delivery) {
	if s.delayed = append(s.delayed, d); h.count < delayCrowd || len(s.delayed) == maxDelayed {
		h.sendDelayedLocked(s)
		return
	}
	h.folds.delayedUntil = h.folds.round + delayRounds + 1
	h.startSlotsLocked()
}

// sendDelayedLocked must also precede any presence that is not delayed, or an older status could arrive last.
func (h *hub) sendDelayedLocked(s *Session) {
	for _, d := range s.delayed {
		h.sendLocked(s, d)
	}
	s.delayed = nil
}
