package polls

import (
	"context"
	"strconv"

	"github.com/klatch-chat/klatch/internal/core"
	"github.com/klatch-chat/klatch/internal/feature"
)

const maxNamed = 20 // voters of one option

// Poll is a poll with its results, without the votes of users whom the reader blocks.
type Poll struct {
	Question string       `json:"question"`
	Options  []PollOption `json:"options"`
	Multiple bool         `json:"multiple"` // a vote may have several options
	Closed   bool         `json:"closed"`
	Voters   int          `json:"voters"`
	Version  string       `json:"version"` // changes with the text; votes for another version do not count
}

// PollOption is one answer of a poll.
type PollOption struct {
	Text  string      `json:"text"`
	Votes int         `json:"votes"`
	Me    bool        `json:"me"`    // the reader has chosen it
	Users []core.User `json:"users"` // at most 20 of its voters, in order of id
}

// PollResults is the totals of a poll, without the votes of users whom the receiver blocks.
type PollResults struct {
	Type    string  `json:"type"` // poll_results
	Room    core.ID `json:"room"`
	ID      core.ID `json:"id"`
	Version string  `json:"version"`
	Closed  bool    `json:"closed"`
	Voters  int     `json:"voters"`
	Votes   []int   `json:"votes"` // of each option
}

// choice names an option in a tally. The version alone stands for all its voters.
func choice(version string, option int) string { return version + " " + strconv.Itoa(option) }

func tallyOf(e *core.Engine, of core.RecordOwner) (t *core.Tally, closed bool, err error) {
	if _, closed, err = entries.Get(e.Store(), of, closedKey); err != nil {
		return nil, false, err
	}
	t, err = core.TallyOf(e, entries, of, func(v PollVote) []string {
		choices := []string{v.Version}
		for _, i := range v.Options {
			choices = append(choices, choice(v.Version, i))
		}
		return choices
	})
	return t, closed, err
}

func results(_ context.Context, c *feature.Call, _ feature.None) (Poll, error) {
	_, b, err := read(c)
	if err != nil {
		return Poll{}, err
	}
	blocked, err := c.Engine.BlocksOf(c.Who.User)
	if err != nil {
		return Poll{}, err
	}
	t, closed, err := tallyOf(c.Engine, c.OfMessage())
	if err != nil {
		return Poll{}, err
	}
	p := Poll{Question: b.question, Multiple: b.multiple, Version: b.version, Closed: closed, Voters: t.Count(b.version, blocked)}
	for i, text := range b.options {
		option := choice(b.version, i)
		users, err := c.Engine.UsersIn(c.Who, c.Room, t.First(option, maxNamed, blocked))
		if err != nil {
			return Poll{}, err
		}
		p.Options = append(p.Options, PollOption{text, t.Count(option, blocked), t.Has(option, c.Who.User), append([]core.User{}, users...)})
	}
	return p, nil
}

func totals(e *core.Engine, of core.RecordOwner, _ string) (core.SubjectState, error) {
	m, err := e.Store().Message(of.Room, of.Message, core.ID{})
	if err != nil {
		return nil, err
	}
	b, err := ballotOf(m)
	if err != nil {
		return nil, core.ErrNotFound
	}
	t, closed, err := tallyOf(e, of)
	version, options := b.version, len(b.options)
	return func(blocked core.BlockSet) any {
		n := &PollResults{resultsType, of.Room, of.Message, version, closed, t.Count(version, blocked), make([]int, options)}
		for i := range n.Votes {
			n.Votes[i] = t.Count(choice(version, i), blocked)
		}
		return n
	}, err
}
