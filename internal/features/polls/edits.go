package polls

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/feature"
)

// PollEdit is the new text of a poll. Once it has votes, options keep their places, and new ones follow them.
// The question, and each option with votes, may then change by up to three characters; more is refused with has_votes.
type PollEdit struct {
	Question string   `json:"question,omitempty"` // absent: it stays
	Options  []string `json:"options"`            // 2 to 10
}

// body returns the text of the edited message.
func (in PollEdit) body(was ballot) (string, error) {
	switch {
	case strings.Contains(in.Question, optionPrefix):
		return "", feature.Invalid("question", "malformed", "the question cannot contain a list")
	case len(in.Options) < 2 || len(in.Options) > maxOptions:
		return "", feature.Invalid("options", "malformed", fmt.Sprintf("a poll has 2 to %d options", maxOptions))
	case slices.ContainsFunc(in.Options, func(o string) bool { return strings.TrimSpace(o) == "" || strings.Contains(o, optionPrefix) }):
		return "", feature.Invalid("options", "malformed", "an option cannot be empty, or contain a list")
	}
	return cmp.Or(in.Question, was.question) + optionPrefix + strings.Join(in.Options, optionPrefix), nil
}

// edit changes a poll's text, and keeps its votes. It records the new wording first, which has no effect
// if the edit then fails.
func edit(ctx context.Context, c *feature.Call, in PollEdit) (none feature.None, err error) {
	if _, err := c.Engine.Authorize(c.Who, c.Room, engine.Right(engine.ActEditOwn)); err != nil {
		return none, err
	}
	m, was, err := read(c)
	if err != nil || m.User != c.Who.User {
		return none, engine.FirstError(err, engine.ErrForbidden)
	}
	if was.ask != nil {
		return none, errEditOfAsk
	}
	body, err := in.body(was)
	if err != nil || body == m.Body {
		return none, err
	}
	m.Body = body
	if err := keepVotes(ctx, c, was, m); err != nil {
		return none, err
	}
	if m, c.Receipt, err = c.Engine.Edit(ctx, c.Who, c.Room, c.Message, body); err != nil || m.Body == body {
		return none, err
	}
	return none, keepVotes(ctx, c, was, m) // a hook has replaced the text
}

// keepVotes makes a poll's votes count for its edited message, or returns why they must not.
func keepVotes(ctx context.Context, c *feature.Call, was ballot, edited engine.Message) error {
	now, err1 := ballotOf(edited)
	v, err2 := votesFor(c.Engine, c.OfMessage(), was)
	switch err := engine.FirstError(err1, err2); {
	case err != nil:
		return err
	case v.closed:
		return errFinal
	}
	if err := checkRewording(v, was.lines(), now.lines()); err != nil {
		return err
	}
	// Also without votes: one may be on its way.
	err := c.Update(ctx, func(u *engine.Update) error { return shareVotes(u, c.OfMessage(), was, now) })
	if errors.Is(err, errManyEdits) && v.count(question, nil) == 0 {
		return nil
	}
	return err
}

// checkRewording refuses to turn a line with votes into something else, or into one of the other lines.
func checkRewording(v votes, was, now []string) error {
	if v.count(question, nil) == 0 {
		return nil
	}
	if len(now) < len(was) {
		return feature.Invalid("options", "has_votes", "options cannot be removed once people have voted")
	}
	for i, before := range was {
		after := folded(now[i])
		if folded(before) == after || v.count(i, nil) == 0 {
			continue
		}
		if fixesTypo(before, after) && !slices.ContainsFunc(was, func(other string) bool { return folded(other) == after }) {
			continue
		}
		field := "question"
		if i != question {
			field = fmt.Sprint("options.", i-1)
		}
		return feature.Invalid(field, "has_votes", "people have voted on this text, so only a typo can be fixed")
	}
	return nil
}

var errFinal = &engine.Error{Code: engine.CodeConflict, Message: "the poll is closed: its question, options and kind cannot change"}

// checkEdit keeps the results of a closed poll. An older release, or a node that had not learned of the
// closing, may have accepted an edit. The votes are still stored then, so it permits the edit that brings them back.
func checkEdit(e *engine.Engine, state engine.Reader, before, after engine.Message) error {
	if err := checkAskEdit(e, state, before, after); err != nil {
		return err
	}
	was, _ := ballotOf(before) // any other message has the empty version
	now, _ := ballotOf(after)
	if was.version == now.version {
		return nil
	}
	of := engine.RecordOwner{Room: before.Room, Message: before.ID}
	if _, closed, err := entries.Get(state, of, closedKey); err != nil || !closed {
		return err
	}
	present, err1 := votesFor(e, of, was)
	restored, err2 := votesFor(e, of, now)
	if err := engine.FirstError(err1, err2); err != nil || present.count(question, nil) == 0 && restored.count(question, nil) > 0 {
		return err
	}
	return errFinal
}
