package polls

import "github.com/klatch-chat/klatch/internal/jsonout"

// AppendJSON implements jsonout.Appender. It never fails.
func (p Poll) AppendJSON(b []byte) ([]byte, error) { return AppendPoll(b, &p), nil }

// AppendPoll appends the JSON of a poll.
func AppendPoll(b []byte, p *Poll) []byte {
	b = jsonout.String(append(b, `{"question":`...), p.Question)
	b = jsonout.List(append(b, `,"options":`...), p.Options, appendOption)
	b = jsonout.Bool(b, `,"multiple":`, p.Multiple)
	b = jsonout.Bool(b, `,"closed":`, p.Closed)
	b = jsonout.Number(b, `,"voters":`, p.Voters)
	b = jsonout.String(append(b, `,"version":`...), p.Version)
	b = jsonout.Flag(b, `,"reworded":`, p.Reworded)
	b = jsonout.Flag(b, `,"reworded_since_vote":`, p.RewordedSinceVote)
	if p.Ask != nil {
		b = appendAsk(append(b, `,"ask":`...), p.Ask)
	}
	b = jsonout.Flag(b, `,"owed":`, p.Owed)
	return append(b, '}')
}

func appendOption(b []byte, o *PollOption) []byte {
	b = jsonout.String(append(b, `{"text":`...), o.Text)
	b = jsonout.Number(b, `,"votes":`, o.Votes)
	b = jsonout.Bool(b, `,"me":`, o.Me)
	b = jsonout.List(append(b, `,"users":`...), o.Users, jsonout.User)
	b = jsonout.Flag(b, `,"reworded":`, o.Reworded)
	return append(b, '}')
}

func appendAsk(b []byte, a *Ask) []byte {
	b = jsonout.String(append(b, `{"kind":`...), a.Kind)
	b = jsonout.String(append(b, `,"need":`...), a.Need)
	b = jsonout.Flag(b, `,"urgent":`, a.Urgent)
	b = jsonout.Time(append(b, `,"ends_at":`...), a.EndsAt)
	b = jsonout.Number(b, `,"asked":`, a.Asked)
	b = jsonout.Number(b, `,"void":`, a.Void)
	b = jsonout.String(append(b, `,"outcome":`...), a.Outcome)
	return append(b, '}')
}
