package storage

import "github.com/klatch-chat/klatch/engine"

// logGuesses bounds the reads that searchLog may waste on a log whose rate is very uneven.
const logGuesses = 10

// searchLog finds a stamp among the entries from 1 to last. It first guesses from the rate of events between
// its last two reads (the secant method), so it rarely needs more reads for a longer log. Then it bisects.
func searchLog(last uint64, stamp engine.Stamp, read func(seq uint64) (engine.LogEntry, error)) (engine.LogEntry, error) {
	var before engine.LogEntry
	for first, seq, reads := uint64(1), last, 0; first <= last; reads++ {
		e, err := read(seq)
		switch {
		case err != nil || e.Stamp == stamp:
			return e, err
		case e.Stamp < stamp:
			first = seq + 1
		default:
			last = seq - 1
		}
		if seq = first + (last-first)/2; 0 < reads && reads <= logGuesses {
			rate := float64(int64(e.Seq-before.Seq)) / float64(int64(e.Stamp-before.Stamp))
			if guess := float64(e.Seq) + rate*float64(int64(stamp-e.Stamp)); float64(first-1) <= guess && guess <= float64(last+1) {
				seq = min(max(uint64(guess+0.5), first), last)
			}
		}
		before = e
	}
	return engine.LogEntry{}, engine.ErrNotFound
}
