package seen

import (
	"slices"

	"github.com/klatch-chat/klatch/engine"
)

const maxRanges = 32 // 3 KB as JSON

// SeenRange is a run of messages that were all on the user's screen.
type SeenRange struct {
	After   engine.ID `json:"after"`   // the message before the first
	Through engine.ID `json:"through"` // the last
	// Count says that at least so many of them are in the room's unread count.
	Count int `json:"count" schema:"minimum=0,maximum=100"`
}

type ranges []SeenRange

func (rs ranges) has(id engine.ID) bool {
	return slices.ContainsFunc(rs, func(r SeenRange) bool { return r.After.Compare(id) < 0 && id.Compare(r.Through) <= 0 })
}

// beyond returns the newest ranges that end after a marker, in order. It joins those that touch.
func (rs ranges) beyond(marker engine.ID) (joined ranges) {
	slices.SortFunc(rs, func(a, b SeenRange) int { return a.After.Compare(b.After) })
	for _, r := range rs {
		if r.Through.Compare(marker) <= 0 {
			continue
		}
		if len(joined) == 0 || joined[len(joined)-1].Through.Compare(r.After) < 0 {
			joined = append(joined, r)
			continue
		}
		last := &joined[len(joined)-1]
		if last.Count = max(last.Count, r.Count); last.Through.Compare(r.Through) < 0 {
			last.Through = r.Through
		}
	}
	return joined[max(0, len(joined)-maxRanges):]
}

// advance moves a position to the end of the range that it touches. The ranges are those of beyond.
func (rs ranges) advance(id engine.ID) engine.ID {
	for _, r := range rs {
		if r.After.Compare(id) <= 0 && id.Compare(r.Through) < 0 {
			return r.Through
		}
	}
	return id
}
