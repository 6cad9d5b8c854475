package engine_test

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/features/accounts"
	"github.com/klatch-chat/klatch/internal/features/bans"
	"github.com/klatch-chat/klatch/internal/features/invites"
	"github.com/klatch-chat/klatch/internal/features/messageadmin"
	"github.com/klatch-chat/klatch/internal/features/roomadmin"
	"github.com/klatch-chat/klatch/internal/features/rooms"
)

func ref[T any](v T) *T { return &v }

// ok is for writes whose receipt nobody looks at.
func ok(t testing.TB, _ engine.Receipt, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func (n *node) changed(who, user *engine.Identity, c accounts.AccountChange) engine.Account {
	n.t.Helper()
	a, _, err := accounts.ChangeAccount(bg, n.Engine, who, user.User, c)
	if err != nil {
		n.t.Fatal(err)
	}
	return a
}

// I9: each method of administration, as everybody who is no administrator and as those who are.
func TestI9Administration(t *testing.T) {
	t.Parallel()
	n := openNode(t)
	admin, ann := n.AddAdmin("root"), n.AddUser("ann")
	disabled, banned := n.AddAdmin("disabled"), n.AddAdmin("banned")
	n.changed(engine.TheOperator, disabled, accounts.AccountChange{Disabled: ref(true)})
	r, err := bans.Ban(bg, n.Engine, engine.TheOperator, engine.Ban{User: banned.User})
	ok(t, r, err)
	room := n.AddRoom("garden", ann)
	m := n.AddPost(ann, room, "x")
	nothing := engine.ID{1}
	for name, call := range map[string]func(who *engine.Identity) error{
		"Accounts": func(who *engine.Identity) error {
			_, _, err := accounts.List(n.Engine, who, engine.ID{}, 10)
			return err
		},
		"Account": func(who *engine.Identity) error { _, err := accounts.Get(n.Engine, who, ann.User); return err },
		"AddAccount": func(who *engine.Identity) error {
			_, _, err := accounts.AddAccount(bg, n.Engine, who, accounts.NewAccount{})
			return err
		},
		"ChangeAccount": func(who *engine.Identity) error {
			_, _, err := accounts.ChangeAccount(bg, n.Engine, who, nothing, accounts.AccountChange{})
			return err
		},
		"DeleteAccount": func(who *engine.Identity) error {
			_, err := accounts.DeleteAccount(bg, n.Engine, who, nothing)
			return err
		},
		"SessionsOf": func(who *engine.Identity) error { _, err := accounts.SessionsOf(n.Engine, who, ann.User); return err },
		"RevokeSessionOf": func(who *engine.Identity) error {
			_, err := accounts.RevokeSessionOf(bg, n.Engine, who, ann.User, nothing)
			return err
		},
		"RevokeSessionsOf": func(who *engine.Identity) error {
			_, err := accounts.RevokeSessionsOf(bg, n.Engine, who, nothing)
			return err
		},
		"IssueToken": func(who *engine.Identity) error {
			_, _, _, err := accounts.IssueBotToken(bg, n.Engine, who, nothing, accounts.BotToken{})
			return err
		},
		"AllRooms": func(who *engine.Identity) error {
			_, _, err := roomadmin.List(n.Engine, who, engine.ID{}, 10)
			return err
		},
		"AdminRoom": func(who *engine.Identity) error { _, err := roomadmin.Get(n.Engine, who, room); return err },
		"AdminCreateRoom": func(who *engine.Identity) error {
			_, _, err := roomadmin.AdminCreateRoom(bg, n.Engine, who, ann.User, rooms.NewRoom{})
			return err
		},
		"ArchiveRoom": func(who *engine.Identity) error {
			_, err := roomadmin.ArchiveRoom(bg, n.Engine, who, nothing, true)
			return err
		},
		"AdminDeleteRoom": func(who *engine.Identity) error {
			_, err := roomadmin.AdminDeleteRoom(bg, n.Engine, who, nothing)
			return err
		},
		"AdminMembers": func(who *engine.Identity) error {
			_, _, err := roomadmin.AdminMembers(n.Engine, who, room, engine.ID{}, 10)
			return err
		},
		"AdminSetMember": func(who *engine.Identity) error {
			_, err := roomadmin.AdminSetMember(bg, n.Engine, who, nothing, ann.User, engine.RoleOwner)
			return err
		},
		"AdminMessage": func(who *engine.Identity) error { _, err := messageadmin.AdminMessage(n.Engine, who, m.ID); return err },
		"AdminDeleteMessage": func(who *engine.Identity) error {
			_, err := messageadmin.AdminDeleteMessage(bg, n.Engine, who, nothing)
			return err
		},
		"Purge": func(who *engine.Identity) error {
			_, _, err := messageadmin.Purge(bg, n.Engine, who, messageadmin.PurgeFilter{User: nothing}, "", true)
			return err
		},
		"MakeInvite": func(who *engine.Identity) error {
			_, _, _, err := invites.Invite(bg, n.Engine, who, invites.NewInvite{})
			return err
		},
		"Invites": func(who *engine.Identity) error { _, err := invites.List(n.Engine, who); return err },
		"RevokeInvite": func(who *engine.Identity) error {
			_, err := invites.RevokeInvite(bg, n.Engine, who, nothing)
			return err
		},
		"Ban": func(who *engine.Identity) error {
			_, err := bans.Ban(bg, n.Engine, who, engine.Ban{User: nothing})
			return err
		},
		"Unban": func(who *engine.Identity) error {
			_, err := bans.Unban(bg, n.Engine, who, engine.Ban{User: nothing})
			return err
		},
		"Bans": func(who *engine.Identity) error { _, err := bans.List(n.Engine, who); return err },
	} {
		for i, who := range []*engine.Identity{nil, {}, {User: nothing}, ann, disabled, banned} {
			before := n.Position()
			if err := call(who); !errors.Is(err, engine.ErrForbidden) || !n.Position().Equal(before) {
				t.Errorf("I9: %s as the stranger %d: %v", name, i, err)
			}
		}
		for _, who := range []*engine.Identity{admin, engine.TheOperator} {
			if err := call(who); errors.Is(err, engine.ErrForbidden) || errors.Is(err, &engine.Error{Code: engine.CodeInternal}) {
				t.Errorf("I9: %s as an administrator: %v", name, err)
			}
		}
	}
}

// I9: who is disabled, banned or deleted is refused at once on every node, also by what is
// cached, and live sessions end. The tokens stay invalid when the account is let in again.
func TestI9Barred(t *testing.T) {
	t.Parallel()
	external := func(token string) (engine.ExternalUser, error) {
		subject, newer := strings.CutSuffix(token, " newer")
		user := engine.ExternalUser{Username: subject, Rooms: []string{"hall"}}
		if newer {
			user.Issued = time.Now().Add(time.Second)
		}
		return user, nil
	}
	with := func(c *engine.Config) { c.External = external }
	n, far := openNode(t, with), openNode(t, with)
	until := engine.Time(time.Now().Add(time.Hour).UnixMilli())
	for name, c := range map[string]struct {
		bar, lift func(user engine.ID) error
		code      engine.Code
		login     engine.Code
	}{
		"disabled": {
			func(u engine.ID) error {
				_, _, err := accounts.ChangeAccount(bg, n.Engine, engine.TheOperator, u, accounts.AccountChange{Disabled: ref(true)})
				return err
			},
			func(u engine.ID) error {
				_, _, err := accounts.ChangeAccount(bg, n.Engine, engine.TheOperator, u, accounts.AccountChange{Disabled: ref(false)})
				return err
			},
			engine.CodeUnauthorized, engine.CodeForbidden,
		},
		"banned": {
			func(u engine.ID) error {
				_, err := bans.Ban(bg, n.Engine, engine.TheOperator, engine.Ban{User: u, Reason: "spam", Until: until})
				return err
			},
			func(u engine.ID) error {
				_, err := bans.Unban(bg, n.Engine, engine.TheOperator, engine.Ban{User: u})
				return err
			},
			engine.CodeForbidden, engine.CodeForbidden,
		},
		"deleted": {
			func(u engine.ID) error {
				_, err := accounts.DeleteAccount(bg, n.Engine, engine.TheOperator, u)
				return err
			}, nil,
			engine.CodeUnauthorized, engine.CodeUnauthorized,
		},
	} {
		t.Run(name, func(t *testing.T) {
			who := n.AddUser("u-" + name)
			_, token, err := accounts.Login(bg, n.Engine, "u-"+name, "password-u-"+name, "")
			if err != nil {
				t.Fatal(err)
			}
			foreign, err := n.Authenticate(bg, "jwt-"+name)
			if err != nil {
				t.Fatal(err)
			}
			hand(t, n, far)
			clients := []*client{n.connect(who, ""), far.connect(who, ""), n.connect(foreign, ""), far.connect(foreign, "")}
			admitted := func(want engine.Code) {
				t.Helper()
				for i, node := range []*node{n, far} {
					for _, tok := range []string{token, "jwt-" + name} {
						_, err := node.Authenticate(bg, tok)
						if (want == "") != (err == nil) || (err != nil && engine.AsError(err).Code != want) {
							t.Errorf("I9: node %d, %.6s: %v, want %q", i, tok, err, want)
						}
					}
				}
			}
			admitted("")
			start := n.Position()
			for _, id := range []engine.ID{who.User, foreign.User} {
				if err := c.bar(id); err != nil {
					t.Fatal(err)
				}
			}
			before := n.Position()
			hand(t, n, far)
			for _, c := range clients {
				c.awaitClose(engine.CloseReplaced)
				c.session.Close()
			}
			admitted(c.code)
			if !n.Position().Equal(before) {
				t.Error("I9: who was refused has changed something")
			}
			_, _, err = accounts.Login(bg, n.Engine, "u-"+name, "password-u-"+name, "")
			if engine.AsError(err).Code != c.login {
				t.Errorf("Login: %v", err)
			}
			if _, _, wrong := accounts.Login(bg, n.Engine, "u-"+name, "not the password", ""); engine.AsError(wrong).Code != engine.CodeUnauthorized ||
				(c.login == engine.CodeUnauthorized && wrong.Error() != err.Error()) {
				t.Errorf("a wrong password is told %v, the right one %v", wrong, err)
			}
			if c.code == engine.CodeForbidden && (!strings.Contains(err.Error(), "spam") || !strings.Contains(err.Error(), until.Std().Format(time.RFC3339))) {
				t.Errorf("the ban is not told: %v", err)
			}
			if _, err := far.Connect(bg, who, newClient(t), plain{}, ""); err == nil {
				t.Error("I9: a session was opened with an identity from before")
			}
			if c.lift == nil {
				return
			}
			for _, id := range []engine.ID{who.User, foreign.User} {
				if err := c.lift(id); err != nil {
					t.Fatal(err)
				}
			}
			hand(t, n, far)
			for i, node := range []*node{n, far} {
				if _, err := node.Authenticate(bg, token); engine.AsError(err).Code != engine.CodeUnauthorized {
					t.Errorf("I9: node %d accepts a token from before: %v", i, err)
				}
				if _, err := node.Authenticate(bg, "jwt-"+name); engine.AsError(err).Code != engine.CodeUnauthorized {
					t.Errorf("I9: node %d accepts another backend's token from before: %v", i, err)
				}
				if _, err := node.Authenticate(bg, "jwt-"+name+" newer"); err != nil {
					t.Errorf("node %d refuses a new token of another backend: %v", i, err)
				}
			}
			if _, token, err = accounts.Login(bg, n.Engine, "u-"+name, "password-u-"+name, ""); err != nil {
				t.Fatalf("sign-in after the account was let in again: %v", err)
			}
			if who, err = n.Authenticate(bg, token); err != nil {
				t.Fatal(err)
			}
			// The ring still tells of the ban; who comes back after its end must stay.
			back := n.connect(who, start.String())
			n.AddPost(who, n.AddRoom("r-"+name, who), "here again")
			back.await("post", func(v notice) bool { return v.Body == "here again" })
			if back.code != 0 {
				t.Errorf("closed with %d by a ban that has ended", back.code)
			}
		})
	}
}

// The last administrator who is not disabled stays one, but for the operator.
func TestLastAdministrator(t *testing.T) {
	t.Parallel()
	n := openNode(t)
	root, other := n.AddAdmin("root"), n.AddAdmin("other")
	n.changed(root, other, accounts.AccountChange{Disabled: ref(true)})
	bot := n.AddBot("robot")
	n.changed(root, bot, accounts.AccountChange{Admin: ref(true)}) // it does not count, because it cannot sign in
	conflict := func(what string, err error) {
		t.Helper()
		if engine.AsError(err).Code != engine.CodeConflict {
			t.Errorf("%s: %v", what, err)
		}
	}
	_, _, err := accounts.ChangeAccount(bg, n.Engine, root, root.User, accounts.AccountChange{Admin: ref(false)})
	conflict("demoted", err)
	_, _, err = accounts.ChangeAccount(bg, n.Engine, root, root.User, accounts.AccountChange{Disabled: ref(true)})
	conflict("disabled", err)
	_, err = accounts.DeleteAccount(bg, n.Engine, root, root.User)
	conflict("deleted", err)
	_, err = bans.Ban(bg, n.Engine, root, engine.Ban{User: root.User})
	conflict("banned", err)
	n.changed(root, other, accounts.AccountChange{Disabled: ref(false)})
	if a := n.changed(root, root, accounts.AccountChange{Admin: ref(false)}); a.Admin() {
		t.Errorf("%+v", a)
	}
	n.changed(engine.TheOperator, other, accounts.AccountChange{Admin: ref(false)})
	n.changed(engine.TheOperator, bot, accounts.AccountChange{Admin: ref(false)})
	if link, err := invites.SetupInvite(n.Engine); err != nil || link == "" {
		t.Errorf("without an administrator there is no link: %v", err)
	}
}

// Deleting an account frees its name and ends what it was in; what it wrote stays.
func TestDeleteAccount(t *testing.T) {
	t.Parallel()
	n := openNode(t)
	root, ann, bob := n.AddAdmin("root"), n.AddUser("ann"), n.AddUser("bob")
	room := n.AddRoom("garden", ann, bob)
	m := n.AddPost(bob, room, "hello")
	for i := range 205 { // more than one write takes out of
		n.AddRoom(fmt.Sprint("room-", i), bob)
	}
	live := n.connect(ann, "")
	for range 2 { // it may be repeated
		r, err := accounts.DeleteAccount(bg, n.Engine, root, bob.User)
		ok(t, r, err)
	}
	live.await("member_left", func(v notice) bool { return v.Type == "member_left" && v.Room == room })
	a, err := accounts.Get(n.Engine, root, bob.User)
	if err != nil || !a.Deleted || a.Password || !strings.HasPrefix(a.Username, "deleted-") {
		t.Errorf("%+v, %v", a, err)
	}
	if rooms, _, err := n.Engine.RoomsInScope(&engine.Identity{User: bob.User}, engine.ID{}, 10); err != nil || len(rooms) > 0 {
		t.Errorf("the account is in %d rooms, %v", len(rooms), err)
	}
	if list, err := accounts.SessionsOf(n.Engine, root, bob.User); err != nil || len(list) > 0 {
		t.Errorf("sign-ins: %v, %v", list, err)
	}
	if got, err := n.Message(ann, room, m.ID); err != nil || got.Body != "hello" {
		t.Errorf("the message is %+v, %v", got, err)
	}
	if _, _, err := accounts.ChangeAccount(bg, n.Engine, root, bob.User, accounts.AccountChange{Disabled: ref(false)}); engine.AsError(err).Code != engine.CodeConflict {
		t.Errorf("a deleted account was changed: %v", err)
	}
	if again := n.AddUser("bob"); again.User == bob.User {
		t.Error("the name led to the deleted account")
	}
}

func TestAccounts(t *testing.T) {
	t.Parallel()
	n := openNode(t)
	root := n.AddAdmin("root")
	ann := n.AddUser("ann")
	a := n.changed(root, ann, accounts.AccountChange{Username: ref("anna"), DisplayName: ref("Anna"), Password: ref("a new password")})
	if a.Username != "anna" || a.DisplayName != "Anna" || !a.Password || a.CreatedAt == 0 || a.LastSignIn == 0 {
		t.Errorf("%+v", a)
	}
	if _, err := accounts.Sessions(bg, n.Engine, ann); !errors.Is(err, engine.ErrUnauthorized) {
		t.Errorf("I9: an old token after a new password: %v", err)
	}
	if _, _, err := accounts.Login(bg, n.Engine, "anna", "a new password", ""); err != nil {
		t.Error(err)
	}
	if _, _, err := accounts.AddAccount(bg, n.Engine, root, accounts.NewAccount{Username: "anna"}); engine.AsError(err).Code != engine.CodeConflict {
		t.Errorf("a taken name: %v", err)
	}
	var names []string
	for after := (engine.ID{}); ; {
		page, next, err := accounts.List(n.Engine, root, after, 1)
		if err != nil || len(page) != 1 {
			t.Fatal(page, err)
		}
		names = append(names, page[0].Username)
		if after = next; next.IsZero() {
			break
		}
	}
	if slices.Sort(names); !slices.Equal(names, []string{"anna", "root"}) {
		t.Errorf("listed %q", names)
	}
}

func TestBotTokens(t *testing.T) {
	t.Parallel()
	n := openNode(t)
	root, ann := n.AddAdmin("root"), n.AddUser("ann")
	bot, _, err := accounts.AddAccount(bg, n.Engine, root, accounts.NewAccount{Username: "bot", Bot: true})
	if err != nil || bot.Password {
		t.Fatal(bot, err)
	}
	token, s, _, err := accounts.IssueBotToken(bg, n.Engine, root, bot.ID, accounts.BotToken{Label: "build server", Lifetime: 48 * time.Hour})
	if err != nil || s.Agent != "build server" || s.Expires-s.At < engine.Time(47*time.Hour/time.Millisecond) {
		t.Fatal(s, err)
	}
	who, err := n.Authenticate(bg, token)
	if err != nil || who.User != bot.ID || who.Token != s.ID {
		t.Fatal(who, err)
	}
	if list, err := accounts.SessionsOf(n.Engine, root, bot.ID); err != nil || len(list) != 1 || list[0] != s {
		t.Errorf("listed %+v, issued %+v; %v", list, s, err)
	}
	r, err := accounts.RevokeSessionOf(bg, n.Engine, root, bot.ID, s.ID)
	ok(t, r, err)
	if _, err := n.Authenticate(bg, token); !errors.Is(err, engine.ErrUnauthorized) {
		t.Errorf("I9: a revoked token: %v", err)
	}
	if _, err := accounts.RevokeSessionOf(bg, n.Engine, root, ann.User, s.ID); !errors.Is(err, engine.ErrNotFound) {
		t.Errorf("another user's token: %v", err)
	}
	if _, _, _, err := accounts.IssueBotToken(bg, n.Engine, root, ann.User, accounts.BotToken{}); engine.AsError(err).Code != engine.CodeConflict {
		t.Errorf("a token for a person: %v", err)
	}
	for range accounts.SignInLimit {
		if _, _, _, err := accounts.IssueBotToken(bg, n.Engine, root, bot.ID, accounts.BotToken{}); err != nil {
			t.Fatal(err)
		}
	}
	if _, _, _, err := accounts.IssueBotToken(bg, n.Engine, root, bot.ID, accounts.BotToken{}); engine.AsError(err).Code != engine.CodeConflict {
		t.Errorf("one token too many: %v", err)
	}
	r, err = accounts.RevokeSessionsOf(bg, n.Engine, root, bot.ID)
	ok(t, r, err)
	if list, err := accounts.SessionsOf(n.Engine, root, bot.ID); err != nil || len(list) > 0 {
		t.Errorf("still there: %d, %v", len(list), err)
	}
}
