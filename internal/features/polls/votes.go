package polls

import (
	"slices"
	"strconv"

	"github.com/klatch-chat/klatch/engine"
)

// question is the number of a poll's first line, for which every vote counts. The options follow it.
const question = 0

// choice names a line in a tally.
func choice(version string, line int) string { return version + " " + strconv.Itoa(line) }

func tallyOf(e *engine.Engine, of engine.RecordOwner) (t *engine.Tally, closed bool, err error) {
	if _, closed, err = entries.Get(e.Store(), of, closedKey); err != nil {
		return nil, false, err
	}
	t, err = engine.TallyOf(e, entries, of, func(v PollVote) []string {
		choices := []string{choice(v.Version, question)}
		for _, i := range v.Options {
			choices = append(choices, choice(v.Version, 1+i))
		}
		return choices
	})
	return t, closed, err
}

// votes is what counts for a ballot. A user has one vote, so the voters of two wordings never overlap.
type votes struct {
	tally   *engine.Tally
	closed  bool
	present wording
	counted []wording
}

func votesFor(e *engine.Engine, of engine.RecordOwner, b ballot) (votes, error) {
	if b.ask != nil {
		return answersFor(e, of, b)
	}
	t, closed, err1 := tallyOf(e, of)
	present, all, err2 := wordingsOf(e.Store(), of, b)
	// An edit of the message may have restored a wording that lacks the options of later votes.
	counted := slices.DeleteFunc(slices.Clone(all), func(w wording) bool { return len(w.Lines) > len(present.Lines) })
	return votes{t, closed, present, counted}, engine.FirstError(err1, err2)
}

func (v votes) count(line int, blocked engine.BlockSet) (n int) {
	for _, w := range v.counted {
		n += v.tally.Count(choice(w.Version, line), blocked)
	}
	return n
}

func (v votes) has(line int, user engine.ID) bool {
	return slices.ContainsFunc(v.counted, func(w wording) bool { return v.tally.Has(choice(w.Version, line), user) })
}

// list returns at most n voters that follow an ID, in order.
func (v votes) list(line int, after engine.ID, n int, blocked engine.BlockSet) (users []engine.ID) {
	for _, w := range v.counted {
		users = append(users, v.tally.List(choice(w.Version, line), after, n, blocked.Has)...)
	}
	slices.SortFunc(users, engine.ID.Compare)
	return users[:min(n, len(users))]
}

// beforeRewording returns the votes that were cast while a line had another text.
func (v votes) beforeRewording(line int) votes {
	earlier := votes{tally: v.tally}
	for _, w := range v.counted {
		if line < len(w.Lines) && w.Lines[line] != v.present.Lines[line] {
			earlier.counted = append(earlier.counted, w)
		}
	}
	return earlier
}
