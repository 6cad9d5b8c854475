// Package polls lets the members of a room vote, and asks named people for an answer (ask.go).
//
// A poll is an ordinary message: a question and a Markdown list, with the data {"klatch":{"poll":KIND}}
// (ballot.go). So it passes the same rules and hooks as any post, search and notifications have its text,
// and clients that know no polls show a list.
//
// Each user's vote is one record of the message, so votes on different nodes never conflict, and all end
// with the message. As with reactions, votes are not secret, and those of blocked users are left out when read.
// Results come from an engine.Tally, so their cost does not grow with the votes.
//
// A vote counts for the text that it was cast on, so editing the message sets the votes aside. editPoll keeps
// them (edits.go, wordings.go): it allows new options and small corrections, and the results say which lines
// have changed since people voted. Two such edits at once on different nodes may set the votes aside too,
// until the earlier text is restored. A closed poll cannot be edited.
//
// A vote that another node accepts before it learns that the poll is closed still counts.
package polls

import (
	"context"
	"fmt"
	"slices"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/feature"
	"github.com/klatch-chat/klatch/internal/lifecycle"
)

// entries has the votes by user ID, and an empty one with closedKey if the poll is closed.
var entries = engine.RecordType[PollVote]{
	Name: "message.poll", Owner: lifecycle.Message, Key: lifecycle.Key{lifecycle.Author}, Personal: true, Withheld: []string{"version"}, Evidence: true,
}

const (
	closedKey   = "closed"
	noticeType  = "poll_changed"
	resultsType = "poll_results"
)

// Feature is the feature.
var Feature = feature.Feature{
	Name: "poll", Summary: "polls and asks: show who has answered, or close one", PersonalData: personalData,
	CheckEdit: checkEdit, Recorder: askRecorder{}, Start: startRepeating,
	Records: lifecycle.List(entries, wordings, askTerms, askedLists, answers, reminders, openAsks),
	Operations: []feature.Operation{{
		ID: "getPoll", Access: feature.RoomRead, Summary: "Get the results of a poll or an ask",
		Method: "GET", Path: "/rooms/{room}/messages/{id}/poll", Params: []feature.Parameter{confirmedParam},
		Command: "show", Handler: feature.Handle(show),
	}, {
		ID: "listVoters", Access: feature.RoomRead, Summary: "List who has voted in a poll or answered an ask, in order of id",
		Method: "GET", Path: "/rooms/{room}/messages/{id}/poll/voters", Paged: true,
		Command: "voters", Handler: feature.Handle(listVoters),
	}, {
		ID: "listMissingAnswers", Access: feature.RoomRead, Summary: "List who has not answered an ask. Only the asker and moderators may",
		Method: "GET", Path: "/rooms/{room}/messages/{id}/poll/missing", Paged: true,
		Command: "missing", Handler: feature.Handle(listMissing),
	}, {
		ID: "remindOfAsk", Access: feature.RoomWrite, Summary: "Notify those who have not answered an ask",
		Method: "POST", Path: "/rooms/{room}/messages/{id}/poll/remind", Frame: "remind",
		Command: "remind", Errors: feature.Conflict, Handler: feature.Handle(remind),
	}, {
		ID: "adminAsk", Access: feature.Admin, Summary: "Ask people for an acknowledgement or an approval, with a system message",
		Method: "POST", Path: "/admin/rooms/{room}/asks", Creates: true, Errors: feature.Conflict,
		AuditAs: "-", // like any system message
		Example: `{"text":"Deploy?","kind":"approve","people":["room"]}`, Handler: feature.Handle(askAsSystem),
	}, {
		ID: "voteInPoll", Access: feature.RoomWrite, Pace: engine.PaceReactions, Summary: "Cast, change or withdraw your vote, or your answer to an ask",
		Method: "PUT", Path: "/rooms/{room}/messages/{id}/poll/vote", Frame: "vote", Confirms: true,
		Example: `{"options":[0]}`, Errors: feature.Conflict, Handler: feature.Handle(vote),
	}, {
		ID: "editPoll", Access: feature.RoomWrite, Pace: engine.PaceEdits, Summary: "Fix typos in your poll or add options, and keep its votes",
		Method: "PUT", Path: "/rooms/{room}/messages/{id}/poll",
		Example: `{"options":["yes","no","maybe"]}`, Errors: feature.Conflict, Handler: feature.Handle(edit),
	}, {
		ID: "closePoll", Access: feature.RoomWrite, Summary: "Close a poll or an ask permanently",
		Method: "POST", Path: "/rooms/{room}/messages/{id}/poll/close", Command: "close",
		Errors: feature.Conflict, Handler: feature.Handle(closePoll),
	}},
	Notices: []feature.Notice{
		resultsNotice(entries), resultsNotice(askTerms), resultsNotice(answers),
		feature.Notify(engine.Prompt, remindedType, "An urgent ask was posted or repeated, or its asker has sent a reminder. It concerns those who still owe an answer", reminders, remindedNotice),
	},
}

// resultsNotice returns the notice of a type of record that changes the results.
func resultsNotice[T any](records engine.RecordType[T]) feature.Notice {
	changed := func(r engine.Record[T], _ bool) *PollChanged {
		return &PollChanged{noticeType, r.Owner.Room, r.Owner.Message}
	}
	return feature.Notify(engine.Folded, noticeType, "The results of a poll or an ask may have changed: request them again", records, changed).
		WithState(totals).
		As(resultsType, "The totals of a poll or an ask. In rooms of more than 250 members, watching sessions receive it in place of poll_changed for the votes of other users", PollResults{})
}

// PollVote is one user's choice.
type PollVote struct {
	Options []int  `json:"options"`           // counted from 0; none withdraws the vote. In an ask, 0 acknowledges or approves, and 1 declines
	Version string `json:"version,omitempty"` // if set, the vote is refused unless the poll still has this version
}

// PollChanged names a poll that has received a vote or was closed.
type PollChanged struct {
	Type string    `json:"type"` // poll_changed
	Room engine.ID `json:"room"`
	ID   engine.ID `json:"id"`
}

var (
	errClosed    = &engine.Error{Code: engine.CodeConflict, Message: "the poll is closed"}
	errEdited    = &engine.Error{Code: engine.CodeConflict, Message: "the poll has been edited: read it again"}
	errStreaming = &engine.Error{Code: engine.CodeConflict, Message: "the text of the poll is still being streamed"}
)

func read(c *feature.Call) (m engine.Message, b ballot, err error) {
	if m, err = c.ReadMessage(); err == nil {
		b, err = ballotIn(c.Engine.Store(), m)
	}
	return m, b, err
}

func vote(ctx context.Context, c *feature.Call, in PollVote) (none feature.None, err error) {
	if _, err := c.Engine.Authorize(c.Who, c.Room, engine.Right(engine.ActReact)); err != nil {
		return none, err
	}
	m, b, err := read(c)
	chosen := slices.Compact(slices.Sorted(slices.Values(in.Options)))
	switch {
	case err != nil:
		return none, err
	case in.Options == nil:
		return none, feature.Invalid("options", "required", "options is missing: a list of numbers")
	case in.Version != "" && in.Version != b.version:
		return none, errEdited
	case len(chosen) > 0 && (chosen[0] < 0 || chosen[len(chosen)-1] >= len(b.options)):
		return none, feature.Invalid("options", "unknown", fmt.Sprintf("the options are 0 to %d", len(b.options)-1))
	case len(chosen) > 1 && !b.multiple:
		return none, feature.Invalid("options", "too_long", "this poll allows one option")
	}
	if err := engine.AllowFolded(c.Engine, c.Who, c.Room); err != nil {
		return none, err
	}
	if b.ask != nil {
		return none, answerAsk(ctx, c, m, b, chosen)
	}
	of, key := c.OfMessage(), c.Who.User.String()
	if _, _, err := tallyOf(c.Engine, of); err != nil { // or the committer might have to build it
		return none, err
	}
	return none, c.Update(ctx, func(u *engine.Update) error {
		if _, closed, err := entries.Get(u, of, closedKey); err != nil || closed {
			return engine.FirstError(err, errClosed)
		}
		if len(chosen) == 0 {
			return entries.Remove(u, of, key)
		}
		if old, _, err := entries.Get(u, of, key); err != nil || old.Version == b.version && slices.Equal(old.Options, chosen) {
			return err
		}
		return entries.Set(u, of, key, PollVote{chosen, b.version})
	})
}

// closePoll is for those who may delete the message.
func closePoll(ctx context.Context, c *feature.Call, none feature.None) (feature.None, error) {
	m, b, err := read(c)
	if err == nil {
		ctx, err = c.AuthorizeAsDeletion(ctx, m, "close_poll")
	}
	if err == nil && m.Stream == engine.StreamOpen {
		err = errStreaming
	}
	if err != nil {
		return none, err
	}
	return none, c.Update(ctx, func(u *engine.Update) error {
		if _, closed, err := entries.Get(u, c.OfMessage(), closedKey); err != nil || closed {
			return err
		}
		return storeClosing(u, m, b)
	})
}

func storeClosing(u *engine.Update, m engine.Message, b ballot) error {
	if err := entries.Set(u, ownerOf(m), closedKey, PollVote{}); err != nil {
		return err
	}
	return openAsks.Remove(u, engine.OfServer, openKey(ownerOf(m), b.version))
}
