package polls

import (
	"errors"
	"fmt"
	"testing"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/feature"
)

const teaPoll = "Tea?\n- green\n- black"

func change(t *testing.T, c *feature.Call, to engine.MessageChange) error {
	_, _, err := c.Engine.ChangeMessage(t.Context(), c.Who, c.Room, c.Message, to)
	return err
}

func TestClosedPollKeepsItsResults(t *testing.T) {
	for name, edit := range map[string]engine.MessageChange{
		"question": {Body: new("Coffee?\n- green\n- black")}, "no list": {Body: new("Tea?")},
		"kind": {Data: `{"klatch":{"poll":"multiple"}}`}, "no data": {Data: "null"},
	} {
		t.Run(name, func(t *testing.T) {
			ann, bob := openPoll(t, "single")
			must(t, cast(t, bob, 0))
			_, err := closePoll(t.Context(), ann, feature.None{})
			must(t, err)

			feature.CheckEdits(ann.Engine) // as an older release
			must(t, change(t, ann, edit))
			feature.CheckEdits(ann.Engine, Feature)
			if err := change(t, ann, engine.MessageChange{Body: new("Milk?\n- yes\n- no"), Data: `{"klatch":{"poll":"single"}}`}); !errors.Is(err, errFinal) {
				t.Errorf("an edit that restores no votes: %v", err)
			}
			must(t, change(t, ann, engine.MessageChange{Body: new(teaPoll), Data: `{"klatch":{"poll":"single"}}`}))

			if err := change(t, ann, edit); !errors.Is(err, errFinal) {
				t.Errorf("the author's edit: %v", err)
			}
			if _, err := ann.Engine.AdminChangeMessage(t.Context(), engine.TheOperator, ann.Message, edit); edit.Body == nil && !errors.Is(err, errFinal) {
				t.Errorf("the operator's edit: %v", err)
			}
			must(t, change(t, ann, engine.MessageChange{Data: `{"klatch":{"poll":"single"},"ticket":7}`}))
			wantResults(t, bob, "1 voted, green 1*, black 0")
		})
	}
}

func TestStreamedPollClosesOnceItHasEnded(t *testing.T) {
	ann, _ := openPoll(t, "single")
	m, _, err := ann.Engine.Post(t.Context(), ann.Who, engine.NewMessage{Room: ann.Room, Body: teaPoll, Data: `{"klatch":{"poll":"single"}}`, Stream: true})
	must(t, err)
	ann.Message = m.ID
	if _, err := closePoll(t.Context(), ann, feature.None{}); err != errStreaming {
		t.Errorf("closing an open stream: %v", err)
	}
	_, _, err1 := ann.Engine.Finish(t.Context(), ann.Who, ann.Room, m.ID, engine.MessageChange{Body: new(teaPoll + "\n- white")}, nil)
	_, err2 := closePoll(t.Context(), ann, feature.None{})
	must(t, errors.Join(err1, err2))
}

func reword(t *testing.T, c *feature.Call, question string, options ...string) error {
	_, err := edit(t.Context(), c, PollEdit{question, options})
	return err
}

func TestEditKeepsVotesAndReportsRewording(t *testing.T) {
	ann, bob := openPoll(t, "single")
	// marks are those of the question, the first option and the reader's vote.
	want := func(c *feature.Call, results string, marks [3]bool) {
		t.Helper()
		p := wantResults(t, c, results)
		if got := [3]bool{p.Reworded, p.Options[0].Reworded, p.RewordedSinceVote}; got != marks || len(p.Options[0].Users) != p.Options[0].Votes {
			t.Errorf("%+v; want the marks %v, and all voters", p, marks)
		}
	}
	must(t, errors.Join(reword(t, ann, "Lnuch?", "suop", "salad"), cast(t, bob, 0), reword(t, ann, "", "suop", "salad", "pie")))
	want(bob, "1 voted, suop 1*, salad 0, pie 0", [3]bool{})
	must(t, errors.Join(reword(t, ann, "", "soup", "salad", "noodles"), cast(t, ann, 0)))
	want(bob, "2 voted, soup 2*, salad 0, noodles 0", [3]bool{false, true, true})
	want(ann, "2 voted, soup 2*, salad 0, noodles 0", [3]bool{false, true, false})
	must(t, errors.Join(reword(t, ann, "Lunch?", "soup", "salad", "noodles"), cast(t, bob, 2)))
	want(bob, "2 voted, soup 1, salad 0, noodles 1*", [3]bool{true, false, false})

	state, err := totals(ann.Engine, ann.OfMessage(), "")
	must(t, err)
	if got := state(engine.BlockSet{bob.Who.User}).(*PollResults); got.Voters != 1 || fmt.Sprint(got.Votes) != "[1 0 0]" {
		t.Errorf("the totals without a blocked voter: %+v", got)
	}

	must(t, cast(t, bob)) // the only vote left is for an earlier wording
	_, err = closePoll(t.Context(), ann, feature.None{})
	must(t, err)
	for _, err := range []error{
		reword(t, ann, "Lunch!", "soup", "salad", "noodles"), change(t, ann, engine.MessageChange{Body: new("Lnuch?\n- soup\n- salad\n- noodles")}),
	} {
		if !errors.Is(err, errFinal) {
			t.Errorf("an edit of the closed poll: %v", err)
		}
	}
}

func TestRefusedEdits(t *testing.T) {
	ann, bob := openPoll(t, "single")
	must(t, errors.Join(reword(t, ann, "Where?", "room A", "room B", "home"), cast(t, bob, 0)))
	before := ann.Engine.Position()
	for _, c := range [][]string{
		{"question", "Where not to go?", "room A", "room B", "home"},
		{"options.0", "", "the park", "room B", "home"},
		{"options.0", "", "Room B", "Room A", "home"},
		{"options", "", "room A", "room B"},
		{"options", "", "room A", "room B", " "},
		{"options", "", "room A", "room B", "home\n- park"},
		{"question", "Where?\n- park", "room A", "room B", "home"},
	} {
		if err := reword(t, ann, c[1], c[2:]...); err == nil || engine.AsError(err).Fields[0].Field != c[0] {
			t.Errorf("%q: %v", c, err)
		}
	}
	if err := reword(t, bob, "Where!", "room A", "room B", "home"); !errors.Is(err, engine.ErrForbidden) {
		t.Errorf("another member's edit: %v", err)
	}
	if !ann.Engine.Position().Equal(before) {
		t.Error("a refused edit stored an event")
	}
	for edits := 2; edits <= maxWordings; edits++ {
		if err := reword(t, ann, "", "room A", "room B", fmt.Sprint(edits)); (err != nil) != (edits == maxWordings) {
			t.Errorf("edit %d: %v", edits, err)
		}
	}
	wantResults(t, bob, "1 voted, room A 1*, room B 0, 20 0")
}
