package polls

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/feature"
	"github.com/klatch-chat/klatch/internal/lifecycle"
)

// answers have the key USER/NUMBER-OPTION-VERSION, so two nodes write the same record only for the same answer.
// They have no text, and outlast the deletion of their user's messages: an approval must stay on record.
var answers = engine.RecordType[answer]{
	Name: "message.ask-answer", Owner: lifecycle.Message, Key: lifecycle.Key{lifecycle.WeakUser},
	Personal: true, Withheld: []string{"version"}, Evidence: true,
}

const (
	maxAnswers = 50 // of one person to one ask, with void and withdrawn ones
	// anyVersion is the choice in a tally for which every answer counts, unless it is withdrawn.
	anyVersion = ""
)

type answer struct {
	Option      int         `json:"option"`
	Version     string      `json:"version"`
	At          engine.Time `json:"at"`
	WithdrawnAt engine.Time `json:"withdrawn_at,omitzero"`
}

func (a answer) countsFor(version string) bool { return a.Version == version && a.WithdrawnAt == 0 }

func (a answer) choices() []string {
	if a.WithdrawnAt != 0 {
		return nil
	}
	return []string{anyVersion, choice(a.Version, question), choice(a.Version, 1+a.Option)}
}

// answersFor is votesFor for an ask.
func answersFor(e *engine.Engine, of engine.RecordOwner, b ballot) (votes, error) {
	_, closed, err := entries.Get(e.Store(), of, closedKey)
	if err != nil {
		return votes{}, err
	}
	t, err := engine.TallyOf(e, answers, of, answer.choices)
	if err != nil {
		return votes{}, err
	}
	present := wording{Version: b.version}
	return votes{tally: t, closed: closed, present: present, counted: []wording{present}}, nil
}

// readAnswers returns the answers whose keys have a prefix.
func readAnswers(store engine.Store, of engine.RecordOwner, keyPrefix string) ([]engine.Record[answer], error) {
	stored, err := store.MessageRecords(of.Room, of.Message, answers.Name, keyPrefix)
	if err != nil {
		return nil, err
	}
	list := make([]engine.Record[answer], len(stored))
	for i := range stored {
		value, _, err := answers.Decode(store, &stored[i])
		if err != nil {
			return nil, err
		}
		list[i] = engine.Record[answer]{Owner: of, Key: stored[i].Key, Value: value}
	}
	return list, nil
}

func userOfAnswer(key string) engine.ID {
	first, _, _ := strings.Cut(key, "/")
	user, _ := engine.ParseID(first) // an import may contain anything
	return user
}

var (
	errNotAsked    = &engine.Error{Code: engine.CodeForbidden, Message: "only the people who were asked can answer"}
	errNotInPerson = &engine.Error{Code: engine.CodeForbidden, Message: "a program cannot answer for a person: answer in the chat"}
	errEnded       = &engine.Error{Code: engine.CodeConflict, Message: "the ask has ended"}
	errManyAnswers = &engine.Error{Code: engine.CodeConflict, Message: "you have changed your answer too often"}
)

// answerAsk stores the caller's answer to a ballot, which is one option, or none to withdraw it.
func answerAsk(ctx context.Context, c *feature.Call, m engine.Message, b ballot, chosen []int) error {
	if scope := engine.ScopeOf(c.Who); scope != nil && scope.Delegated {
		return errNotInPerson
	}
	e := c.Engine
	contested := b.ask.Kind == Approve && e.Config().Peers != nil
	current := !contested || e.CatchUpWithMajority(ctx)

	state, err := AskOf(e, m)
	if err != nil {
		return err
	}
	if state == nil { // its message has just been deleted
		return engine.ErrNotFound
	}
	if !state.Asks(c.Who.User) {
		return errNotAsked
	}
	earlier, err := readAnswers(e.Store(), ownerOf(m), c.Who.User.String())
	if err != nil {
		return err
	}
	change := answerChange{engine: e, of: ownerOf(m), ballot: b, user: c.Who.User, earlier: earlier, chosen: chosen}
	if err := c.Update(ctx, change.store); err != nil || !contested {
		return err
	}
	c.Unconfirmed = !current || !e.ReachedMajority(ctx, c.Receipt) || change.isOpposed(ctx)
	return nil
}

// answerChange is a user's wish to answer, to change their answer or to withdraw it.
type answerChange struct {
	engine  *engine.Engine
	of      engine.RecordOwner
	ballot  ballot
	user    engine.ID
	earlier []engine.Record[answer] // all of the user's
	chosen  []int
}

// store writes the change, unless the user's answer is so already.
func (a *answerChange) store(u *engine.Update) error {
	var present []int
	for _, r := range a.earlier {
		if r.Value.countsFor(a.ballot.version) {
			present = append(present, r.Value.Option)
		}
	}
	if slices.Equal(slices.Compact(present), a.chosen) {
		return nil
	}
	// Readers see a whole commit or none of it, so the committed answers say whether any has seen an outcome.
	v, err := answersFor(a.engine, a.of, a.ballot)
	if err != nil {
		return err
	}
	if a.ballot.ask.outcome(v, a.engine.Now()) != Pending {
		return errEnded
	}
	if err := a.withdrawEarlier(u); err != nil || len(a.chosen) == 0 {
		return err
	}
	if len(a.earlier) >= maxAnswers {
		return errManyAnswers
	}

	option := a.chosen[0]
	key := fmt.Sprintf("%s/%02d-%d-%s", a.user, len(a.earlier), option, a.ballot.version)
	if err := answers.Set(u, a.of, key, answer{Option: option, Version: a.ballot.version, At: u.Now()}); err != nil {
		return err
	}
	if option == decline || a.ballot.ask.needed() == 1 { // otherwise the scheduler does
		return openAsks.Remove(u, engine.OfServer, openKey(a.of, a.ballot.version))
	}
	return nil
}

func (a *answerChange) withdrawEarlier(u *engine.Update) error {
	for _, r := range a.earlier {
		if !r.Value.countsFor(a.ballot.version) {
			continue
		}
		r.Value.WithdrawnAt = u.Now()
		if err := answers.Set(u, a.of, r.Key, r.Value); err != nil {
			return err
		}
	}
	return nil
}

// isOpposed reports whether another node may have shown a different outcome before it learned of the change.
func (a *answerChange) isOpposed(ctx context.Context) bool {
	if !a.engine.CatchUpWithMajority(ctx) {
		return true
	}
	v, err := answersFor(a.engine, a.of, a.ballot)
	if err != nil {
		return true
	}
	if slices.Contains(a.chosen, agree) {
		return v.count(1+decline, nil) > 0
	}
	agreed := v.count(1+agree, nil)
	if slices.ContainsFunc(a.earlier, func(r engine.Record[answer]) bool { return r.Value.countsFor(a.ballot.version) }) {
		agreed++ // the change has withdrawn it
	}
	return agreed >= a.ballot.ask.needed()
}
