package polls

import (
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/lifecycle"
)

// An ask is a poll whose voters are named: they owe an acknowledgement or an approval. It is a message with the
// data {"klatch":{"ask":{...}}}, and has the routes, notices and tallies of a poll.
//
// # Data flow
//
// The commit of the post also stores who is asked, the terms, and an entry among the open asks (ask_post.go).
// Each answer is a record of its own (ask_answer.go). The outcome is derived from these, in terms.outcome. The
// entry exists while answers are wanted, and leads the activity and the scheduler to the ask (ask_open.go).
// A reminder is a record that package notify finds in the log (ask_remind.go).
//
// # Guarantees
//
//   - The people asked and the terms are fixed by the post. Removing somebody from the room approves nothing.
//   - Only those people answer, and in person: no bot, and no program that acts for them.
//   - An answer counts for the text that it was given to. After an edit the ask is open again.
//   - No answer is overwritten or removed while its message exists. Opposite answers from two nodes both
//     count, and a refusal wins.
//   - A node that knows the outcome accepts no further answer. The response to an approval or a refusal says
//     if another node may have decided without it.
//
// If a node withdraws an answer while another, without contact, finds the ask complete, the ask is pending
// again, but no activity lists it.
//
// # Rejected alternatives
//
// Deriving @room from the present members: the number would change, and each read would cost the room. A record
// for each person asked: 10,000 would be 10,000 events. One record for each person's answers: a node without
// contact could overwrite an approval on which a script has acted. Storing the outcome: two nodes would disagree.

// The kinds of ask.
const (
	Acknowledge = "acknowledge"
	Approve     = "approve"
)

// How many of the people asked must agree.
const (
	NeedOne = "one"
	NeedAll = "all"
)

// The outcomes. All but the last three are also the names of answers.
const (
	Acknowledged = "acknowledged"
	Approved     = "approved"
	Declined     = "declined"
	Pending      = "pending"
	Closed       = "closed"
	Expired      = "expired"
)

// The options of an ask.
const (
	agree   = 0
	decline = 1
)

var (
	// askTerms is written last, so a node that has it has the whole list.
	askTerms = engine.RecordType[terms]{Name: "message.ask", Owner: lifecycle.Message, Evidence: true}
	// askedLists have the people asked, in order, in numbered chunks.
	askedLists = engine.RecordType[[]engine.ID]{
		Name: "message.ask-people", Owner: lifecycle.Message, Refs: lifecycle.Refs{"": lifecycle.WeakUser}, Evidence: true,
	}
)

// terms are what a post has fixed.
type terms struct {
	Kind   string      `json:"kind"`
	Need   string      `json:"need"`
	Urgent bool        `json:"urgent,omitempty"`
	EndsAt engine.Time `json:"ends_at"`
	Asked  int         `json:"asked"`
}

// Ask is the state of a message that needs an answer.
type Ask struct {
	Kind   string      `json:"kind" schema:"enum=acknowledge|approve"`
	Need   string      `json:"need" schema:"enum=one|all"` // how many must agree
	Urgent bool        `json:"urgent,omitempty"`
	EndsAt engine.Time `json:"ends_at"`
	Asked  int         `json:"asked" schema:"minimum=0"` // the number of people
	Void   int         `json:"void" schema:"minimum=0"`  // how many of them have answered only an earlier text
	// Outcome is declined after one refusal. It is closed or expired if the ask has ended without a decision.
	Outcome string `json:"outcome" schema:"enum=pending|acknowledged|approved|declined|closed|expired"`
}

// termsOf returns the terms of a message that is an ask.
func termsOf(from engine.Reader, m engine.Message) (t terms, isAsk bool, err error) {
	if !mayHaveAsk(string(m.Data)) {
		return terms{}, false, nil
	}
	return askTerms.Get(from, ownerOf(m), "")
}

func (t *terms) ballot(body string) ballot {
	options := []string{"acknowledge"}
	if t.Kind == Approve {
		options = []string{"approve", "decline"}
	}
	return ballot{options: options, version: AskVersion(body), ask: t}
}

// AskVersion returns the version of an ask that has a body.
func AskVersion(body string) string { return versionOf(body) }

// answerName returns what an option says.
func (t *terms) answerName(option int) string {
	switch {
	case option == decline:
		return Declined
	case t.Kind == Approve:
		return Approved
	}
	return Acknowledged
}

// needed returns how many people must agree.
func (t *terms) needed() int {
	if t.Need == NeedOne {
		return 1
	}
	return t.Asked
}

func (t *terms) outcome(v votes, now time.Time) string {
	switch {
	case v.count(1+decline, nil) > 0:
		return Declined
	case v.count(1+agree, nil) >= t.needed():
		return t.answerName(agree)
	case v.closed:
		return Closed
	case !now.Before(t.EndsAt.Std()):
		return Expired
	}
	return Pending
}

func (t *terms) summary(v votes, now time.Time) Ask {
	return Ask{
		Kind: t.Kind, Need: t.Need, Urgent: t.Urgent, EndsAt: t.EndsAt, Asked: t.Asked,
		Void: max(0, v.tally.Count(anyVersion, nil)-v.count(question, nil)), Outcome: t.outcome(v, now),
	}
}

// AskState is an ask with its people and their answers.
type AskState struct {
	terms  *terms
	votes  votes
	people *engine.Tally
	now    time.Time
}

// AskOf returns the state of a message; nil if it is no ask. It checks no rights.
func AskOf(e *engine.Engine, m engine.Message) (*AskState, error) {
	t, isAsk, err := termsOf(e.Store(), m)
	if err != nil || !isAsk {
		return nil, err
	}
	b := t.ballot(m.Body)
	v, err := answersFor(e, ownerOf(m), b)
	if err != nil {
		return nil, err
	}
	return newAskState(e, ownerOf(m), b, v)
}

func newAskState(e *engine.Engine, of engine.RecordOwner, b ballot, v votes) (*AskState, error) {
	people, err := engine.TallyOfList(e, askedLists, of)
	if err != nil {
		return nil, err
	}
	return &AskState{terms: b.ask, votes: v, people: people, now: e.Now()}, nil
}

// Summary returns what every reader sees.
func (a *AskState) Summary() Ask { return a.terms.summary(a.votes, a.now) }

// IsUrgent reports whether the ask is urgent.
func (a *AskState) IsUrgent() bool { return a.terms.Urgent }

// IsPending reports whether the ask still waits for answers.
func (a *AskState) IsPending() bool { return a.terms.outcome(a.votes, a.now) == Pending }

// Asks reports whether a user is one of the people asked.
func (a *AskState) Asks(user engine.ID) bool { return a.people.Has("", user) }

// Owes reports whether the ask waits for a user's answer.
func (a *AskState) Owes(user engine.ID) bool {
	return a.Asks(user) && !a.hasAnswered(user) && a.IsPending()
}

func (a *AskState) hasAnswered(user engine.ID) bool { return a.votes.has(question, user) }

// Missing lists at most n of the people who have not answered, in order, after an ID.
func (a *AskState) Missing(after engine.ID, n int) []engine.ID {
	return a.people.List("", after, n, a.hasAnswered)
}
