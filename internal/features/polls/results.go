package polls

import (
	"context"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/feature"
)

const maxNamed = 20 // voters of one option

// Poll is a poll with its results, without the votes of users whom the reader blocks.
type Poll struct {
	Question          string       `json:"question"`
	Options           []PollOption `json:"options"`
	Multiple          bool         `json:"multiple"` // a vote may have several options
	Closed            bool         `json:"closed"`
	Voters            int          `json:"voters"`
	Version           string       `json:"version"`                       // changes with the text; earlier votes count only after editPoll
	Reworded          bool         `json:"reworded,omitempty"`            // some have voted while the question had another text
	RewordedSinceVote bool         `json:"reworded_since_vote,omitempty"` // the reader has voted while the question or an option had another text
}

// PollOption is one answer of a poll.
type PollOption struct {
	Text     string        `json:"text"`
	Votes    int           `json:"votes"`
	Me       bool          `json:"me"`                 // the reader has chosen it
	Users    []engine.User `json:"users"`              // at most 20 of its voters, in order of id
	Reworded bool          `json:"reworded,omitempty"` // some have voted in the poll while this option had another text
}

// PollResults is the totals of a poll, without the votes of users whom the receiver blocks.
type PollResults struct {
	Type    string    `json:"type"` // poll_results
	Room    engine.ID `json:"room"`
	ID      engine.ID `json:"id"`
	Version string    `json:"version"`
	Closed  bool      `json:"closed"`
	Voters  int       `json:"voters"`
	Votes   []int     `json:"votes"` // of each option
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
	v, err := votesFor(c.Engine, c.OfMessage(), b)
	if err != nil {
		return Poll{}, err
	}
	earlier := v.beforeRewording(question)
	p := Poll{
		Question: b.question, Multiple: b.multiple, Version: b.version, Closed: v.closed, Voters: v.count(question, blocked),
		Reworded: earlier.count(question, blocked) > 0, RewordedSinceVote: earlier.has(question, c.Who.User),
	}
	for i, text := range b.options {
		line := 1 + i
		users, err := c.Engine.UsersIn(c.Who, c.Room, v.first(line, maxNamed, blocked))
		if err != nil {
			return Poll{}, err
		}
		earlier = v.beforeRewording(line)
		p.RewordedSinceVote = p.RewordedSinceVote || earlier.has(question, c.Who.User)
		p.Options = append(p.Options, PollOption{
			Text: text, Votes: v.count(line, blocked), Me: v.has(line, c.Who.User), Users: append([]engine.User{}, users...),
			Reworded: earlier.count(question, blocked) > 0,
		})
	}
	return p, nil
}

func totals(e *engine.Engine, of engine.RecordOwner, _ string) (engine.SubjectState, error) {
	m, err := e.Store().Message(of.Room, of.Message, engine.ID{})
	if err != nil {
		return nil, err
	}
	b, err := ballotOf(m)
	if err != nil {
		return nil, engine.ErrNotFound
	}
	v, err := votesFor(e, of, b)
	version, options := b.version, len(b.options)
	return func(blocked engine.BlockSet) any {
		n := &PollResults{resultsType, of.Room, of.Message, version, v.closed, v.count(question, blocked), make([]int, options)}
		for i := range n.Votes {
			n.Votes[i] = v.count(1+i, blocked)
		}
		return n
	}, err
}
