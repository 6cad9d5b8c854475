package polls

import (
	"context"
	"strings"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/feature"
)

// Voter is a user who has voted or answered.
type Voter struct {
	User    engine.User `json:"user"`
	Options []int       `json:"options"`     // counted from 0
	Texts   []string    `json:"texts"`       // of those options
	At      engine.Time `json:"at,omitzero"` // of an answer to an ask
}

// VoterList is a page of voters.
type VoterList feature.List[Voter]

// MissingList is a page of the people who have not answered an ask.
type MissingList feature.List[engine.User]

func listVoters(_ context.Context, c *feature.Call, _ feature.None) (VoterList, error) {
	_, b, err := read(c)
	if err != nil {
		return VoterList{}, err
	}
	blocked, err := b.hiddenFrom(c.Engine, c.Who.User)
	if err != nil {
		return VoterList{}, err
	}
	v, err := votesFor(c.Engine, c.OfMessage(), b)
	if err != nil {
		return VoterList{}, err
	}
	return feature.Page(c, func(after engine.ID, n int) ([]Voter, engine.ID, error) {
		ids, next := feature.PageOfIDs(v.list(question, after, n+1, blocked), n)
		users, err := c.Engine.UsersIn(c.Who, c.Room, ids)
		if err != nil {
			return nil, engine.ID{}, err
		}
		voters := make([]Voter, len(users))
		for i, u := range users {
			voters[i], err = voterOf(c, b, v, u)
			if err != nil {
				return nil, engine.ID{}, err
			}
		}
		return voters, next, nil
	})
}

func voterOf(c *feature.Call, b ballot, v votes, u engine.User) (Voter, error) {
	voter := Voter{User: u, Options: []int{}, Texts: []string{}}
	for i, text := range b.options {
		if v.has(1+i, u.ID) {
			voter.Options = append(voter.Options, i)
			voter.Texts = append(voter.Texts, text)
		}
	}
	if b.ask == nil {
		return voter, nil
	}
	own, err := readAnswers(c.Engine.Store(), c.OfMessage(), u.ID.String())
	if err != nil {
		return Voter{}, err
	}
	for _, r := range own {
		if r.Value.countsFor(b.version) {
			voter.At = max(voter.At, r.Value.At)
		}
	}
	return voter, nil
}

var (
	errNoAsk    = &engine.Error{Code: engine.CodeNotFound, Message: "the message is not an ask"}
	errNotAsker = &engine.Error{Code: engine.CodeForbidden, Message: "only the asker and the room's moderators may do this"}
)

// readAsAsker returns the call's ask, if the caller has posted it or moderates its room. Administrators stand
// for the author of a system message.
func readAsAsker(c *feature.Call) (*AskState, error) {
	m, err := c.ReadMessage()
	if err != nil {
		return nil, err
	}
	state, err := AskOf(c.Engine, m)
	if err != nil {
		return nil, err
	}
	if state == nil {
		return nil, errNoAsk
	}
	if c.Admin || m.User == c.Who.User || m.System && c.Engine.Administers(c.Who) == nil {
		return state, nil
	}
	_, err = c.Engine.Authorize(c.Who, c.Room, engine.RightDelete)
	if err == engine.ErrForbidden { // other refusals name their remedy
		return nil, errNotAsker
	}
	if err != nil {
		return nil, err
	}
	return state, nil
}

func listMissing(_ context.Context, c *feature.Call, _ feature.None) (MissingList, error) {
	state, err := readAsAsker(c)
	if err != nil {
		return MissingList{}, err
	}
	return feature.Page(c, func(after engine.ID, n int) ([]engine.User, engine.ID, error) {
		ids, next := feature.PageOfIDs(state.Missing(after, n+1), n)
		users, err := c.Engine.UsersIn(c.Who, c.Room, ids)
		return users, next, err
	})
}

// Rows implements feature.Table.
func (l *VoterList) Rows() [][]string {
	return feature.Rows("USERNAME,NAME,ANSWER,AT", l.Items, func(v Voter) []string {
		return []string{v.User.Username, v.User.DisplayName, strings.Join(v.Texts, "; "), feature.TimeText(v.At)}
	})
}

// Rows implements feature.Table.
func (l *MissingList) Rows() [][]string {
	return feature.Rows("USERNAME,NAME", l.Items, func(u engine.User) []string { return []string{u.Username, u.DisplayName} })
}
