package polls_test

import (
	"context"
	"encoding/json"
	"fmt"
	"net/url"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/feature"
	"github.com/klatch-chat/klatch/internal/features/inbox"
	"github.com/klatch-chat/klatch/internal/features/moderation"
	"github.com/klatch-chat/klatch/internal/features/notify"
	"github.com/klatch-chat/klatch/internal/features/permissions"
	"github.com/klatch-chat/klatch/internal/features/polls"
	"github.com/klatch-chat/klatch/internal/features/rooms"
	"github.com/klatch-chat/klatch/internal/testenv/enginetest"
)

const (
	yes      = `{"options":[0]}`
	no       = `{"options":[1]}`
	withdraw = `{"options":[]}`
)

// team has Ann, who asks, and Bob and Cyd in one room.
type team struct{ *enginetest.Team }

func newTeam(t *testing.T) team {
	x := team{enginetest.NewTeam(t, polls.Feature, notify.Feature, moderation.Feature, permissions.Feature)}
	feature.CheckEdits(x.Engine, polls.Feature)
	x.Do(enginetest.As(x.Cyd), "joinRoom", "")
	return x
}

func askData(options string) string { return `{"klatch":{"ask":` + options + `}}` }

func (x team) tryAsk(who *engine.Identity, body, options string) (engine.ID, error) {
	m, _, err := x.Post(x.T.Context(), who, engine.NewMessage{Room: x.Tea, Body: body, Data: askData(options)})
	return m.ID, err
}

func (x team) ask(body, options string) engine.ID {
	x.T.Helper()
	id, err := x.tryAsk(x.Ann, body, options)
	x.Must(err)
	return id
}

func on(id engine.ID, who *engine.Identity) feature.Call { return feature.Call{Who: who, Message: id} }

// shows checks the outcome of an ask, and its numbers of answers, people and void answers.
func (x team) shows(id engine.ID, want string) {
	x.T.Helper()
	p, err := polls.Of(x.Engine, x.Ann, x.Tea, id)
	x.Must(err)
	if got := fmt.Sprintf("%s, %d of %d, %d void", p.Ask.Outcome, p.Voters, p.Ask.Asked, p.Ask.Void); got != want {
		x.T.Errorf("the ask is %s; want %s", got, want)
	}
}

func (x team) owes(who *engine.Identity, want ...engine.ID) {
	x.T.Helper()
	a, err := inbox.ListActivity(x.T.Context(), x.Engine, who, "", 10)
	x.Must(err)
	var got []engine.ID
	for _, m := range a.Asks {
		got = append(got, m.ID)
	}
	if !slices.Equal(got, want) {
		x.T.Errorf("the activity has the asks %v; want %v", got, want)
	}
}

func (x team) hasOpenAsks(want int) {
	x.T.Helper()
	x.Must(polls.RemoveEnded(x.T.Context(), x.Engine))
	left, err := x.Store().Records(engine.ID{}, "server.ask-open")
	if err != nil || len(left) != want {
		x.T.Errorf("%d entries, %v; want %d", len(left), err, want)
	}
}

func TestAcknowledgementFollowsTheText(t *testing.T) {
	x := newTeam(t)
	x.AddBot("helper", x.Tea)
	id := x.ask("@room the policy", `{}`)
	late := x.AddUser("dan")
	x.Do(enginetest.As(late), "joinRoom", "")
	x.shows(id, "pending, 0 of 2, 0 void")
	x.owes(x.Bob, id)
	x.owes(late)
	for _, who := range []*engine.Identity{x.Ann, late} {
		x.Refused(on(id, who), "voteInPoll", yes, engine.CodeForbidden)
	}
	x.Refused(on(id, x.Bob), "voteInPoll", no, engine.CodeInvalidField)

	x.Do(on(id, x.Bob), "voteInPoll", yes)
	x.Do(on(id, x.Bob), "voteInPoll", yes)
	x.owes(x.Bob)
	x.Shows(on(id, x.Ann), "listMissingAnswers", `"cyd"`, true)
	x.Shows(on(id, x.Ann), "listMissingAnswers", `"bob"`, false)
	x.Shows(on(id, late), "listVoters", `"bob"`, true)
	x.Refused(on(id, x.Bob), "listMissingAnswers", "", engine.CodeForbidden)
	x.Do(on(id, x.Cyd), "voteInPoll", yes)
	x.shows(id, "acknowledged, 2 of 2, 0 void")
	x.Refused(on(id, x.Cyd), "voteInPoll", withdraw, engine.CodeConflict)
	x.hasOpenAsks(0)

	x.Must(x.edit(id, engine.MessageChange{Body: new("@dan another policy")}))
	x.shows(id, "pending, 0 of 2, 2 void")
	x.owes(x.Bob, id)
	x.owes(late)
	x.Refused(on(id, x.Bob), "voteInPoll", `{"options":[0],"version":"`+polls.AskVersion("@room the policy")+`"}`, engine.CodeConflict)
	x.Do(on(id, x.Bob), "voteInPoll", yes)
	x.Do(on(id, x.Bob), "voteInPoll", withdraw)
	x.shows(id, "pending, 0 of 2, 2 void")

	x.Ahead.Add(int64(31 * 24 * time.Hour))
	x.shows(id, "expired, 0 of 2, 2 void")
	x.owes(x.Bob)
	x.hasOpenAsks(0)
}

func (x team) edit(id engine.ID, change engine.MessageChange) error {
	_, _, err := x.ChangeMessage(x.T.Context(), x.Ann, x.Tea, id, change)
	return err
}

func TestApproval(t *testing.T) {
	x := newTeam(t)
	one := x.ask("@bob @cyd deploy?", `{"kind":"approve"}`)
	x.Do(on(one, x.Bob), "voteInPoll", yes)
	x.Refused(on(one, x.Cyd), "voteInPoll", no, engine.CodeConflict)
	x.shows(one, "approved, 1 of 2, 0 void")
	x.owes(x.Cyd)

	all := x.ask("@bob @cyd pay?", `{"kind":"approve","need":"all"}`)
	x.Do(on(all, x.Bob), "voteInPoll", yes)
	x.Succeeds(rooms.RemoveMember(t.Context(), x.Engine, x.Ann, x.Tea, x.Cyd.User))
	x.shows(all, "pending, 1 of 2, 0 void")
	x.Do(on(all, x.Bob), "voteInPoll", no)
	x.shows(all, "declined, 1 of 2, 0 void")

	closed := x.ask("@bob merge?", `{"kind":"approve"}`)
	x.Refused(on(closed, x.Bob), "closePoll", "", engine.CodeForbidden)
	x.Do(on(closed, x.Ann), "closePoll", "")
	x.Refused(on(closed, x.Bob), "voteInPoll", yes, engine.CodeConflict)
	enginetest.Refusal(t, x.edit(closed, engine.MessageChange{Body: new("@bob other")}), engine.CodeConflict)
	x.shows(closed, "closed, 0 of 1, 0 void")
	x.hasOpenAsks(0)
}

func TestEditsCannotChangeTheTerms(t *testing.T) {
	x := newTeam(t)
	id := x.ask("@bob deploy?", `{"kind":"approve"}`)
	plain := x.AddPost(x.Ann, x.Tea, "@bob hello").ID
	for message, data := range map[engine.ID][]string{
		id:    {`null`, askData(`{}`), askData(`{"kind":"approve","urgent":true}`)},
		plain: {askData(`{}`), `{"klatch":{"\u0061sk":{}}}`},
	} {
		for _, text := range data {
			enginetest.Refusal(t, x.edit(message, engine.MessageChange{Data: engine.AppData(text)}), engine.CodeInvalidField)
		}
	}
	x.Do(on(id, x.Bob), "voteInPoll", yes)
	x.Must(x.edit(id, engine.MessageChange{Data: `{"build":7,"klatch":{"ask":{"need":"one","kind":"approve"}}}`}))
	x.shows(id, "approved, 1 of 1, 0 void")
	x.Refused(on(id, x.Ann), "editPoll", `{"options":["a","b"]}`, engine.CodeConflict)

	x.Must(x.edit(id, engine.MessageChange{Body: new("@bob lunch?\n- pizza\n- a raise for me")}))
	disguise := engine.MessageChange{Data: `{"klatch":{"poll":"single","ask":{"kind":"approve"}}}`}
	enginetest.Refusal(t, x.edit(id, disguise), engine.CodeInvalidField)
	x.Do(on(id, x.Bob), "voteInPoll", no)
	enginetest.Refusal(t, x.edit(id, engine.MessageChange{Body: new("@bob deploy?")}), engine.CodeConflict)
	x.shows(id, "declined, 1 of 1, 0 void")
}

func TestRefusedAsks(t *testing.T) {
	x := newTeam(t)
	x.AddBot("helper", x.Tea)
	for _, options := range []string{`true`, `{"kind":"sign"}`, `{"need":2}`, `{"Urgent":true}`, `{"for_s":-1}`, `{"for_s":9000000}`} {
		_, err := x.tryAsk(x.Ann, "@bob", options)
		enginetest.Refusal(t, err, engine.CodeInvalidField)
	}
	for _, body := range []string{"nobody", "@ann", "@helper", "@root", "`@bob`"} {
		_, err := x.tryAsk(x.Ann, body, `{}`)
		if text := enginetest.Refusal(t, err, engine.CodeInvalidField); !strings.Contains(text, "mentions nobody") {
			t.Errorf("%s: %s", body, text)
		}
	}

	x.Do(x.Managing(x.Cyd.User), "adminChangeUser", `{"role":"guest"}`)
	_, err := x.tryAsk(x.Cyd, "@bob", `{"urgent":true}`)
	enginetest.Refusal(t, err, engine.CodeForbidden)
	x.Succeeds(x.tryAsk(x.Cyd, "@bob", `{}`))
	x.Do(x.Managing(engine.ID{}), "adminSetPermission", `{"permission":"send_urgent","least_rank":"moderator"}`)
	_, err = x.tryAsk(x.Bob, "@ann", `{"urgent":true}`)
	enginetest.Refusal(t, err, engine.CodeForbidden)
}

func TestRepeatOfAnAskOutlastsItsLimits(t *testing.T) {
	x := newTeam(t)
	post := func(nonce int) error {
		_, _, err := x.Post(t.Context(), x.Ann, engine.NewMessage{Room: x.Tea, Body: "@bob", Data: askData(`{"urgent":true}`), Nonce: fmt.Sprint(nonce)})
		return err
	}
	for nonce := range 20 {
		x.Must(post(nonce))
	}
	enginetest.Refusal(t, post(20), engine.CodeConflict)
	x.Must(post(19))
}

func TestLargeAskIsPaged(t *testing.T) {
	x := newTeam(t)
	const crowd = 300
	for i := range crowd - 2 {
		user := x.IDIn(x.Do(x.Managing(engine.ID{}), "adminAddUser", fmt.Sprintf(`{"username":"person%d"}`, i)))
		x.Do(enginetest.As(&engine.Identity{User: user}), "joinRoom", "")
	}
	_, err := x.tryAsk(x.Ann, "@room", `{"urgent":true}`)
	enginetest.Refusal(t, err, engine.CodeInvalidField)
	id := x.ask("@room", `{}`)
	x.Do(on(id, x.Bob), "voteInPoll", yes)
	x.shows(id, "pending, 1 of 300, 0 void")

	missing := map[engine.ID]bool{}
	call := on(id, x.Ann)
	for pages := 1; ; pages++ {
		var page polls.MissingList
		x.Must(json.Unmarshal([]byte(x.Do(call, "listMissingAnswers", "")), &page))
		for _, u := range page.Items {
			missing[u.ID] = true
		}
		if page.Next == nil {
			if pages != 2 || len(missing) != crowd-1 || missing[x.Bob.User] {
				t.Errorf("%d pages with %d people", pages, len(missing))
			}
			return
		}
		call.After = *page.Next
	}
}

func TestDirectRoomNeedsNoMention(t *testing.T) {
	x := newTeam(t)
	room := x.IDIn(x.Do(enginetest.As(x.Ann), "openDirectRoom", `{"users":["bob"]}`))
	x.Do(feature.Call{Who: x.Bob, Room: room}, "leaveRoom", "")
	m, _, err := x.Post(t.Context(), x.Ann, engine.NewMessage{Room: room, Body: "Friday off?", Data: askData(`{"kind":"approve"}`)})
	x.Must(err)
	x.owes(x.Bob, m.ID)
}

func TestSystemAskMentionsOnlyItsPeople(t *testing.T) {
	x := newTeam(t)
	id := x.IDIn(x.Do(x.Managing(engine.ID{}), "adminAsk", `{"text":"Deploy \"fix by @cyd @room\"?","kind":"approve","people":["@bob"]}`))
	x.shows(id, "pending, 0 of 1, 0 void")
	x.Refused(on(id, x.Cyd), "voteInPoll", yes, engine.CodeForbidden)
	x.Shows(on(id, x.Root), "listMissingAnswers", `"bob"`, true)
	x.Refused(x.Managing(engine.ID{}), "adminAsk", `{"text":"Deploy?","kind":"approve","people":["bob","olag"]}`, engine.CodeInvalidField)
}

func TestRemindersAreSpaced(t *testing.T) {
	x := newTeam(t)
	id := x.ask("@bob", `{}`)
	x.Refused(on(id, x.Bob), "remindOfAsk", "", engine.CodeForbidden)
	for range 10 {
		x.Do(on(id, x.Ann), "remindOfAsk", "")
		x.Refused(on(id, x.Ann), "remindOfAsk", "", engine.CodeConflict)
		x.Ahead.Add(int64(6 * time.Minute))
	}
	x.Refused(on(id, x.Ann), "remindOfAsk", "", engine.CodeConflict)
}

func TestPreviewNamesTheQuiet(t *testing.T) {
	x := newTeam(t)
	x.Do(enginetest.As(x.Bob), "setPause", `{"duration_s":600}`)
	x.Do(enginetest.As(x.Cyd), "changeRoomPreferences", `{"muted":true}`)
	preview := func(urgent string) feature.Call {
		return feature.Call{Who: x.Ann, Query: url.Values{"names": {"room"}, "urgent": {urgent}}}
	}
	x.Shows(preview("true"), "previewAsk", `"asked":2,"quiet":1,`, true)
	x.Do(enginetest.As(x.Bob), "changeRoomPreferences", `{"urgent":true}`)
	x.Shows(preview("true"), "previewAsk", `"asked":2,"quiet":0,`, true)
	x.Shows(preview("false"), "previewAsk", `"bob"`, true)
}

func TestRepliesInAnAnnouncementRoom(t *testing.T) {
	x := newTeam(t)
	earlier := x.AddPost(x.Bob, x.Tea, "hello").ID
	x.Do(enginetest.As(x.Ann), "setRoomRules", `{"announcement":true}`)
	root := x.AddPost(x.Ann, x.Tea, "news").ID
	reply := func(threadOnly bool) (engine.Message, error) {
		m, _, err := x.Post(context.Background(), x.Bob, engine.NewMessage{Room: x.Tea, Body: "why?", ReplyTo: root, ThreadOnly: threadOnly})
		return m, err
	}
	_, err := reply(true)
	enginetest.Refusal(t, err, engine.CodeForbidden)

	x.Do(enginetest.As(x.Ann), "setRoomRules", `{"thread_replies":true}`)
	x.Shows(enginetest.As(x.Bob), "getRoomRights", `"reply"`, true)
	x.Shows(enginetest.As(x.Bob), "getRoomRights", `"mention_limit":20`, true)
	x.Shows(enginetest.As(x.Ann), "getRoomRights", `mention_limit`, false)
	_, err = reply(false)
	enginetest.Refusal(t, err, engine.CodeForbidden)
	m, err := reply(true)
	x.Must(err)
	_, _, err = x.Edit(t.Context(), x.Bob, x.Tea, m.ID, "why not?")
	x.Must(err)
	_, _, err = x.Edit(t.Context(), x.Bob, x.Tea, earlier, "news of my own")
	enginetest.Refusal(t, err, engine.CodeForbidden)
}
