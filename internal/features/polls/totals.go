package polls

import "github.com/klatch-chat/klatch/engine"

// TotalsOf returns a message's poll with the numbers of all votes, and without voters. It checks no rights.
// The error matches engine.ErrNotFound if the message is no poll.
func TotalsOf(e *engine.Engine, m *engine.Message) (Poll, error) {
	b, err := ballotOf(*m)
	if err != nil {
		return Poll{}, err
	}
	v, err := votesFor(e, engine.RecordOwner{Room: m.Room, Message: m.ID}, b)
	if err != nil {
		return Poll{}, err
	}
	var nobody engine.BlockSet
	p := Poll{Question: b.question, Multiple: b.multiple, Version: b.version, Closed: v.closed, Voters: v.count(question, nobody)}
	for i, text := range b.options {
		p.Options = append(p.Options, PollOption{Text: text, Votes: v.count(1+i, nobody)})
	}
	return p, nil
}
