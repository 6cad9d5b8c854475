package polls

import (
	"context"
	"fmt"
	"strconv"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/feature"
)

const maxNamed = 20 // voters of one option

// Poll is a poll with its results, without the votes of users whom the reader blocks. It may also be an ask: then
// the question is empty, the options are `acknowledge`, or `approve` and `decline`, and all answers count.
type Poll struct {
	Question          string       `json:"question"`
	Options           []PollOption `json:"options"`
	Multiple          bool         `json:"multiple"` // a vote may have several options
	Closed            bool         `json:"closed"`
	Voters            int          `json:"voters"`
	Version           string       `json:"version"`                       // changes with the text; earlier votes count only after editPoll
	Reworded          bool         `json:"reworded,omitempty"`            // some have voted while the question had another text
	RewordedSinceVote bool         `json:"reworded_since_vote,omitempty"` // the reader has voted while the question or an option had another text
	Ask               *Ask         `json:"ask,omitempty"`
	Owed              bool         `json:"owed,omitempty"` // the ask waits for the reader's answer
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
	Ask     *Ask      `json:"ask,omitempty"`
}

var confirmedParam = feature.Parameter{
	Name: "confirmed", Schema: "type=boolean,default=false",
	Description: "First catch up with more than half of a cluster, or fail. Set it before you act on an approval",
}

var errNoMajority = &engine.Error{Code: engine.CodeUnavailable, Message: "this node cannot reach more than half of the cluster, so it may lack an answer"}

func show(ctx context.Context, c *feature.Call, none feature.None) (Poll, error) {
	confirmed, err := feature.BoolParameter(c.Query, confirmedParam.Name)
	if err != nil {
		return Poll{}, err
	}
	if confirmed && !c.Engine.CatchUpWithMajority(ctx) {
		return Poll{}, errNoMajority
	}
	return results(ctx, c, none)
}

// hiddenFrom returns the users whose votes a reader does not see. An ask is a record, so it hides nobody.
func (b ballot) hiddenFrom(e *engine.Engine, reader engine.ID) (engine.BlockSet, error) {
	if b.ask != nil {
		return nil, nil
	}
	return e.BlocksOf(reader)
}

func results(_ context.Context, c *feature.Call, _ feature.None) (Poll, error) {
	_, b, err := read(c)
	if err != nil {
		return Poll{}, err
	}
	blocked, err := b.hiddenFrom(c.Engine, c.Who.User)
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
		users, err := c.Engine.UsersIn(c.Who, c.Room, v.list(line, engine.ID{}, maxNamed, blocked))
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
	if b.ask == nil {
		return p, nil
	}
	a, err := newAskState(c.Engine, c.OfMessage(), b, v)
	if err != nil {
		return Poll{}, err
	}
	p.Ask = new(a.Summary())
	p.Closed = p.Ask.Outcome != Pending
	p.Owed = a.Owes(c.Who.User)
	return p, nil
}

// Fields implements feature.Details.
func (p *Poll) Fields(string) []string {
	fields := []string{"question", p.Question, "voters", strconv.Itoa(p.Voters), "closed", strconv.FormatBool(p.Closed)}
	if p.Ask != nil {
		fields = []string{"outcome", p.Ask.Outcome, "answers", fmt.Sprintf("%d of %d", p.Voters, p.Ask.Asked)}
	}
	if p.Ask != nil && !p.Closed {
		fields = append(fields, "ends", feature.TimeText(p.Ask.EndsAt))
	}
	for _, o := range p.Options {
		fields = append(fields, o.Text, o.Voters())
	}
	return fields
}

// Voters returns the number of an option's votes, with the usernames that it has.
func (o *PollOption) Voters() string {
	text := strconv.Itoa(o.Votes)
	separator := ": "
	for _, u := range o.Users {
		text += separator + u.Username
		separator = ", "
	}
	if len(o.Users) > 0 && o.Votes > len(o.Users) {
		text += ", ..."
	}
	return text
}

func totals(e *engine.Engine, of engine.RecordOwner, _ string) (engine.SubjectState, error) {
	m, err := e.Store().Message(of.Room, of.Message, engine.ID{})
	if err != nil {
		return nil, err
	}
	b, err := ballotIn(e.Store(), m)
	if err != nil {
		return nil, err
	}
	v, err := votesFor(e, of, b)
	if err != nil {
		return nil, err
	}
	version, options := b.version, len(b.options)
	count := func(blocked engine.BlockSet) *PollResults {
		n := &PollResults{Type: resultsType, Room: of.Room, ID: of.Message, Version: version, Closed: v.closed, Voters: v.count(question, blocked)}
		n.Votes = make([]int, options)
		for i := range n.Votes {
			n.Votes[i] = v.count(1+i, blocked)
		}
		return n
	}
	if b.ask == nil {
		return func(blocked engine.BlockSet) any { return count(blocked) }, nil
	}
	n := count(nil)
	n.Ask = new(b.ask.summary(v, e.Now()))
	n.Closed = n.Ask.Outcome != Pending
	return engine.Shared(n), nil
}
