package features_test

import (
	"cmp"
	"encoding/json"
	"fmt"
	"net/url"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/klatch-chat/klatch/internal/core"
	"github.com/klatch-chat/klatch/internal/feature"
	"github.com/klatch-chat/klatch/internal/features"
	"github.com/klatch-chat/klatch/internal/features/accounts"
	"github.com/klatch-chat/klatch/internal/features/notify"
	"github.com/klatch-chat/klatch/internal/features/rooms"
	"github.com/klatch-chat/klatch/internal/testenv/enginetest"
)

// These tests follow people through several features. docs/reference/permissions.md tests who may call what.

type team struct {
	*enginetest.Node
	t                   *testing.T
	root, ann, bob, cyd *core.Identity
	room                core.ID // of ann, with bob
	ahead               atomic.Int64
}

func newTeam(t *testing.T) *team {
	t.Parallel()
	x := &team{t: t}
	x.Node = enginetest.Open(t, core.Config{Now: func() time.Time { return time.Now().Add(time.Duration(x.ahead.Load())) }})
	x.root, x.ann, x.bob, x.cyd = x.AddAdmin("root"), x.AddUser("ann"), x.AddUser("bob"), x.AddUser("cyd")
	x.room = x.AddRoom("tea", x.ann, x.bob)
	return x
}

// try runs an operation, by default in the team's room, and returns its output as JSON.
func (x *team) try(c feature.Call, id, input string) (string, error) {
	all := features.Operations()
	op := all[slices.IndexFunc(all, func(op feature.Operation) bool { return op.ID == id })]
	c.Engine, c.Room, c.Limit = x.Engine, cmp.Or(c.Room, x.room), core.MaxPage
	out, err := op.Serve(x.t.Context(), &c, func(in any) error { return json.Unmarshal([]byte(input), in) })
	text, _ := json.Marshal(out)
	return string(text), err
}

func (x *team) do(c feature.Call, id, input string) string {
	x.t.Helper()
	out, err := x.try(c, id, input)
	if err != nil {
		x.t.Fatalf("%s %s: %v", id, input, err)
	}
	return out
}

func (x *team) refused(c feature.Call, id, input string, code core.Code) {
	x.t.Helper()
	if _, err := x.try(c, id, input); err == nil || core.AsError(err).Code != code {
		x.t.Errorf("%s %s: %v, want %s", id, input, err, code)
	}
}

func (x *team) shows(c feature.Call, id, text string, want bool) {
	x.t.Helper()
	if out := x.do(c, id, ""); strings.Contains(out, text) != want {
		x.t.Errorf("%s should have %s: %v, and is %.1000s", id, text, want, out)
	}
}

func (x *team) idIn(output string) core.ID {
	var o struct{ ID, Room core.ID }
	if err := json.Unmarshal([]byte(output), &o); err != nil {
		x.t.Fatal(err)
	}
	return cmp.Or(o.ID, o.Room)
}

func as(who *core.Identity) feature.Call { return feature.Call{Who: who} }

func naming(who *core.Identity, user string) feature.Call {
	return feature.Call{Who: who, Path: map[string]string{"user": user, "blocked": user}}
}

func TestProfiles(t *testing.T) {
	x := newTeam(t)
	x.do(as(x.ann), "changeProfile", `{"title":"Baker","time_zone":"Asia/Tokyo"}`)
	x.do(as(x.ann), "changeProfile", `{"status":"lunch","expires_in_s":60}`)
	x.shows(as(x.bob), "listPeople", `"title":"Baker","status":"lunch"`, true)
	x.ahead.Add(int64(2 * time.Minute))
	x.shows(as(x.bob), "listPeople", `"title":"Baker","time_zone":"Asia/Tokyo"`, true)
	for _, bad := range []string{`{"time_zone":"Mars"}`, `{"title":"a\nb"}`, `{"expires_in_s":-1}`, `{"status":"` + strings.Repeat("x", 101) + `"}`} {
		x.refused(as(x.ann), "changeProfile", bad, core.CodeInvalidField)
	}
	for i := range 20 {
		x.do(as(x.ann), "changeProfile", fmt.Sprintf(`{"status":"%d"}`, i))
	}
	x.refused(as(x.ann), "changeProfile", `{"status":"more"}`, core.CodeRateLimited)
	x.do(naming(x.cyd, "ann"), "block", "")
	x.shows(as(x.cyd), "listPeople", "Baker", false)

	direct := feature.Call{Who: x.bob, Room: x.idIn(x.do(as(x.bob), "openDirectRoom", `{"users":["ann"]}`))}
	x.shows(direct, "getRoomRights", "alone", false)
	x.do(feature.Call{Who: x.root, User: x.ann.User}, "adminChangeUser", `{"disabled":true}`)
	x.shows(as(x.bob), "listPeople", `"ann"`, false)
	x.shows(feature.Call{Who: x.bob, Query: url.Values{"ids": {x.ann.User.String()}}}, "listPeople", `"inactive":true}`, true)
	x.shows(direct, "getRoomRights", `"alone":"disabled"`, true)
	if _, err := accounts.DeleteAccount(t.Context(), x.Engine, x.root, x.ann.User); err != nil {
		t.Fatal(err)
	}
	x.shows(direct, "getRoomRights", `"alone":"deleted"`, true)
}

func TestGroupMentions(t *testing.T) {
	x := newTeam(t)
	x.do(as(x.root), "adminSetGroup", `{"name":"design","add":["bob","cyd"]}`)
	mentions := func(who *core.Identity, body string, want ...core.ID) {
		t.Helper()
		if got := x.AddPost(who, x.room, body).Mentions; !slices.Equal(got, want) {
			t.Errorf("%q mentions %v, want %v", body, got, want)
		}
	}
	mentions(x.ann, "@Design and @bob", x.bob.User) // cyd is not in the room
	mentions(x.bob, "@a @b @c @d @e @f @g @h @i @design", x.bob.User)
	mentions(x.ann, "`@design`")
	x.do(as(x.root), "adminChangeCommunity", `{"mention_everyone":"moderators"}`)
	mentions(x.bob, "@design")
	mentions(x.ann, "@design", x.bob.User)
	x.do(as(x.root), "adminSetGroup", `{"name":"design","remove":["bob"]}`)
	mentions(x.ann, "@design")
	for _, name := range []string{"ann", "room", "channel"} {
		x.refused(as(x.root), "adminSetGroup", `{"name":"`+name+`"}`, core.CodeConflict)
	}
	if _, _, _, err := accounts.Register(t.Context(), x.Engine, accounts.Registering{Username: "design", Password: "correct horse"}); err == nil {
		t.Error("a user took the name of a group")
	}
}

func TestSavedMessages(t *testing.T) {
	x := newTeam(t)
	for i := range 200 {
		x.do(feature.Call{Who: x.cyd, Message: x.AddPost(x.ann, x.room, fmt.Sprint("recipe ", i)).ID}, "saveMessage", "")
	}
	x.shows(as(x.cyd), "listSaved", "recipe 199", true)
	x.shows(as(x.bob), "listSaved", "recipe", false)
	notes := x.idIn(x.do(as(x.cyd), "openNotes", ""))
	note := feature.Call{Who: x.cyd, Room: notes, Message: x.AddPost(x.cyd, notes, "milk").ID}
	x.refused(note, "saveMessage", "", core.CodeConflict)
	x.do(as(x.ann), "updateRoom", `{"private":true}`)
	x.shows(as(x.cyd), "listSaved", "recipe", false)
	x.do(note, "saveMessage", "")
	x.shows(as(x.cyd), "listSaved", "milk", true)
}

func TestNotesOpenAgain(t *testing.T) {
	x := newTeam(t)
	first := x.idIn(x.do(as(x.ann), "openNotes", ""))
	x.do(feature.Call{Who: x.ann, Room: first}, "leaveRoom", "")
	x.shows(as(x.ann), "openNotes", first.String(), true)
	x.AddPost(x.ann, first, "back")
	x.do(feature.Call{Who: x.root, Room: first}, "adminDeleteRoom", "")
	second := x.idIn(x.do(as(x.ann), "openNotes", ""))
	x.AddPost(x.ann, second, "anew")
	x.shows(feature.Call{Who: x.ann, Room: second}, "getRoomRights", `"alone":"notes"`, true)
}

func TestMembersManage(t *testing.T) {
	x := newTeam(t)
	bob := naming(x.bob, "cyd")
	bob.Message = x.AddPost(x.ann, x.room, "hi").ID
	calls := map[string]string{"pinMessage": "", "updateRoom": `{"topic":"new"}`, "setMember": `{"role":"member"}`}
	x.do(as(x.ann), "setRoomRules", `{"members_manage":true}`)
	x.refused(as(x.cyd), "updateRoom", `{"topic":"new"}`, core.CodeForbidden)
	for id, input := range calls {
		x.do(bob, id, input)
	}
	x.shows(bob, "getRoomRights", `"add_members","set_topic"`, true)
	x.refused(naming(x.bob, "ann"), "setMember", `{"role":"member"}`, core.CodeForbidden)
	for id, input := range map[string]string{"removeMember": "", "updateRoom": `{"topic":"a","private":true}`, "setMember": `{"role":"moderator"}`, "setRoomRules": `{}`} {
		x.refused(bob, id, input, core.CodeForbidden)
	}
	for _, rules := range []string{`{"announcement":true}`, `{"announcement":false,"members_manage":false}`} {
		x.do(as(x.ann), "setRoomRules", rules)
		for id, input := range calls {
			x.refused(bob, id, input, core.CodeForbidden)
		}
	}
}

func TestArrival(t *testing.T) {
	x := newTeam(t)
	x.shows(as(x.root), "arrive", "room", false)
	general := x.idIn(x.do(as(x.ann), "arrive", ""))
	x.shows(as(x.ann), "arrive", "room", false)
	x.do(as(x.root), "adminSetWelcome", `{"announce":false}`)
	x.shows(as(x.bob), "arrive", general.String(), true)
	x.do(as(x.root), "adminSetWelcome", `{"announce":true}`)
	x.ahead.Add(int64(8 * 24 * time.Hour))
	x.shows(as(x.cyd), "arrive", "room", false)
	if r, err := x.Engine.Room(x.root, general); err != nil || r.Unread != 1 {
		t.Errorf("%d announcements, want that of ann: %v", r.Unread, err)
	}
}

func TestAppModeHasNoCommunity(t *testing.T) {
	x := newTeam(t)
	x.do(as(x.root), "adminSetGroup", `{"name":"design","add":["bob"]}`)
	x.do(as(x.ann), "setRoomRules", `{"members_manage":true}`)
	x.Stop()
	x.Start(core.Config{AppMode: true})
	x.shows(as(x.ann), "arrive", "room", false)
	x.shows(as(x.ann), "listGroups", "design", false)
	x.shows(as(x.ann), "listPeople", "user", false)
	for id, input := range map[string]string{"openNotes": "", "updateRoom": `{"topic":"a"}`, "changeProfile": `{"title":"a"}`} {
		x.refused(as(x.bob), id, input, core.CodeForbidden)
	}
	if m := x.AddPost(x.ann, x.room, "@design"); len(m.Mentions) > 0 {
		t.Error("a group was mentioned")
	}
}

func TestReportAlerts(t *testing.T) {
	x := newTeam(t)
	all := []*core.Identity{x.root, x.ann, x.bob}
	for _, who := range all {
		x.do(as(who), "subscribeAlerts", `{"rooms":["`+x.room.String()+`"]}`)
	}
	report := func(author *core.Identity, want ...int) {
		t.Helper()
		x.do(feature.Call{Who: x.cyd, Message: x.AddPost(author, x.room, "spam").ID}, "reportMessage", "{}")
		for i, who := range all {
			r, err := x.Engine.Room(who, core.DerivedID(rooms.Alerts, who.User.String()))
			if core.IgnoreNotFound(err) != nil || r.Unread != want[i] {
				t.Errorf("user %d has %d alerts, want %d: %v", i, r.Unread, want[i], err)
			}
		}
	}
	report(x.ann, 1, 0, 0) // not of her own message
	report(x.bob, 1, 1, 0) // the unread alert stands for both
	x.ahead.Add(int64(time.Hour))
	report(x.bob, 2, 2, 0)
	x.ahead.Add(int64(time.Hour))
	x.do(naming(x.root, "ann"), "setMember", `{"role":"member"}`)
	x.do(naming(x.root, "cyd"), "block", "")
	report(x.bob, 2, 2, 0)
}

// Web Push and webhooks both ask the rule.
func TestPause(t *testing.T) {
	x := newTeam(t)
	rule := notify.NewRule(x.Engine, 0)
	defer rule.Close()
	notified := func(want notify.Reason) {
		t.Helper()
		m := x.AddPost(x.ann, x.room, "@bob")
		subject, err := rule.Load(notify.News{Room: x.room, Message: m.ID, At: m.At})
		if err != nil {
			t.Fatal(err)
		}
		if got, err := rule.Decide(subject, x.bob.User); err != nil || got != want {
			t.Errorf("the reason is %q, want %q: %v", got, want, err)
		}
	}
	x.do(as(x.bob), "setPause", `{"duration_s":3600}`)
	notified("")
	x.ahead.Add(int64(61 * time.Minute))
	notified(notify.Mention)
	x.do(as(x.bob), "setPause", `{"duration_s":3600}`)
	x.do(as(x.bob), "setPause", `{"duration_s":0}`)
	notified(notify.Mention)
}
