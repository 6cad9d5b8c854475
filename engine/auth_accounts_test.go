package engine_test

import (
	"errors"
	"sync"
	"testing"
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/features/accounts"
	"github.com/klatch-chat/klatch/internal/features/invites"
	"github.com/klatch-chat/klatch/internal/testenv/enginetest"
)

func TestTokensEnd(t *testing.T) {
	t.Parallel()
	clock := enginetest.NewClock()
	n := openNode(t, func(c *engine.Config) { c.Now = clock.Now })
	ann := n.AddUser("ann")
	_, token, err := accounts.Login(bg, n.Engine, "ann", "password-ann", "")
	if err != nil {
		t.Fatal(err)
	}
	second, err := n.Authenticate(bg, token)
	if err != nil {
		t.Fatal(err)
	}
	c, d := n.connect(ann, ""), n.connect(second, "")
	if _, err := accounts.Logout(bg, n.Engine, second); err != nil {
		t.Fatal(err)
	}
	d.awaitClose(engine.CloseReplaced)
	if _, err := n.Authenticate(bg, token); !errors.Is(err, engine.ErrUnauthorized) {
		t.Errorf("a revoked token: %v", err)
	}
	password := "another password"
	_, fresh, _, err := accounts.UpdateMe(bg, n.Engine, ann, accounts.ProfileChange{Password: &password, CurrentPassword: "password-ann"})
	if err != nil {
		t.Fatal(err)
	}
	c.awaitClose(engine.CloseReplaced)
	if _, err := n.Authenticate(bg, fresh); err != nil {
		t.Errorf("the token of the new password: %v", err)
	}
	if _, _, err := accounts.Login(bg, n.Engine, "ann", "password-ann", ""); !errors.Is(err, engine.ErrUnauthorized) {
		t.Errorf("the old password: %v", err)
	}
	clock.Forward(31 * 24 * time.Hour)
	if _, err := n.Authenticate(bg, fresh); !errors.Is(err, engine.ErrUnauthorized) {
		t.Errorf("an expired token: %v", err)
	}
	other := openNode(t)
	other.AddUser("ann")
	_, foreign, err := accounts.Login(bg, other.Engine, "ann", "password-ann", "")
	if err != nil {
		t.Fatal(err)
	}
	if _, err := n.Authenticate(bg, foreign); !errors.Is(err, engine.ErrUnauthorized) {
		t.Errorf("another server's token: %v", err)
	}
}

func TestRegistrationModes(t *testing.T) {
	t.Parallel()
	for _, mode := range []engine.Registration{engine.RegistrationOpen, engine.RegistrationInvite, engine.RegistrationClosed} {
		n := openNode(t, func(c *engine.Config) { c.Registration = mode })
		setup, err := invites.SetupInvite(n.Engine)
		if err != nil || setup == "" {
			t.Fatalf("%s: no invite for the first administrator: %v", mode, err)
		}
		earlier, err := invites.SetupInvite(n.Engine)
		if err != nil {
			t.Fatal(err)
		}
		register := func(name, invite string) (engine.User, error) {
			u, _, _, err := accounts.Register(bg, n.Engine, accounts.Registering{Username: name, Password: "long enough", Invite: invite})
			return u, err
		}
		root, err := register("root", setup)
		if err != nil || !root.Admin() {
			t.Fatalf("%s: the first administrator is %+v, %v", mode, root, err)
		}
		if u, err := register("root3", earlier); err == nil {
			t.Errorf("%s: an earlier setup invite made %+v after there was an administrator", mode, u)
		}
		if again, err := invites.SetupInvite(n.Engine); err != nil || again != "" {
			t.Errorf("%s: there is a second setup invite: %v", mode, err)
		}
		if _, err := register("root2", setup); err == nil {
			t.Errorf("%s: an invite was used twice", mode)
		}
		if _, err := register("walk-in", ""); (err == nil) != (mode == engine.RegistrationOpen) {
			t.Errorf("%s: without an invite: %v", mode, err)
		}
		invite, _, _, err := invites.Invite(bg, n.Engine, &engine.Identity{User: root.ID}, invites.NewInvite{})
		if err != nil {
			t.Fatal(err)
		}
		if u, err := register("guest", invite); (err == nil) != (mode != engine.RegistrationClosed) || u.Admin() {
			t.Errorf("%s: with an invite: %+v, %v", mode, u, err)
		}
	}
}

// TestExternalBelief (I9): what another backend's token said is believed for a
// minute, and never past its end.
func TestExternalBelief(t *testing.T) {
	t.Parallel()
	clock := enginetest.NewClock()
	asked, good := 0, true
	n := openNode(t, func(c *engine.Config) {
		c.Now = clock.Now
		c.External = func(token string) (engine.ExternalUser, error) {
			asked++
			if !good {
				return engine.ExternalUser{}, errors.New("the key has changed")
			}
			u := engine.ExternalUser{Username: token}
			if token == "brief" {
				u.Expires = clock.Now().Add(time.Second)
			}
			return u, nil
		}
	})
	let := func(token string, in bool, times int) {
		t.Helper()
		_, err := n.Authenticate(bg, token)
		if (err == nil) != in || asked != times {
			t.Errorf("%s: %v after asking %d times, want %d", token, err, asked, times)
		}
	}
	let("long", true, 1)
	let("brief", true, 2)
	good = false
	let("long", true, 2)
	let("brief", true, 2)
	clock.Forward(time.Second)
	let("brief", false, 3)
	let("long", true, 3)
	clock.Forward(time.Minute)
	let("long", false, 4)
}

func TestExternalUsers(t *testing.T) {
	t.Parallel()
	users := map[string]engine.ExternalUser{
		"t-ann": {Username: "ann", DisplayName: "Ann", Rooms: []string{"general", "work"}},
		"t-bob": {Username: "bob", Rooms: []string{"general"}},
	}
	n := openNode(t, func(c *engine.Config) {
		c.External = func(token string) (engine.ExternalUser, error) {
			if u, ok := users[token]; ok {
				return u, nil
			}
			return engine.ExternalUser{}, errors.New("bad signature")
		}
	})
	local := n.AddUser("ann")
	var ids [20]*engine.Identity
	var wg sync.WaitGroup
	for i := range ids {
		wg.Go(func() {
			var err error
			if ids[i], err = n.Authenticate(bg, "t-ann"); err != nil {
				t.Error(err)
			}
		})
	}
	wg.Wait()
	u, err := n.FindUser(ids[0].User.String())
	if err != nil || u.DisplayName != "Ann" || u.ID == local.User || u.Username == "ann" {
		t.Errorf("the external ann is %+v, %v; a local account has the name", u, err)
	}
	bob, err := n.Authenticate(bg, "t-bob")
	if err != nil {
		t.Fatal(err)
	}
	room, err := n.FindRoom("general")
	if err != nil {
		t.Fatal(err)
	}
	for _, who := range []*engine.Identity{ids[0], bob} {
		if v, err := n.Room(who, room); err != nil || v.Role != engine.RoleMember || v.Members != 2 {
			t.Errorf("general is %+v, %v", v, err)
		}
	}
	before := n.Position()
	if _, err := n.Authenticate(bg, "t-ann"); err != nil || !n.Position().Equal(before) {
		t.Errorf("the second sight wrote something: %v", err)
	}
	if _, err := n.Authenticate(bg, "t-eve"); !errors.Is(err, engine.ErrUnauthorized) {
		t.Errorf("a bad token: %v", err)
	}
}

// I9: who knows only the old password gets nothing by being quick.
func TestI9PasswordRaces(t *testing.T) {
	n, store := openSly(t)
	ann := n.AddUser("ann")
	password := "password-ann"
	change := func(to string) (string, error) {
		_, token, _, err := accounts.UpdateMe(bg, n.Engine, ann, accounts.ProfileChange{Password: &to, CurrentPassword: password})
		return token, err
	}
	meanwhile := func() {
		if _, err := change("second-password"); err != nil {
			t.Error(err)
		}
	}
	store.credentials = meanwhile
	_, token, err := accounts.Login(bg, n.Engine, "ann", password, "")
	if err != nil {
		t.Fatal(err)
	}
	if _, err := n.Authenticate(bg, token); !errors.Is(err, engine.ErrUnauthorized) {
		t.Errorf("a token for the old password holds: %v", err)
	}
	password = "second-password"
	var mine string
	store.credentials = func() {
		if mine, err = change("third-password"); err != nil {
			t.Error(err)
		}
	}
	if _, err := change("the thief's password"); !errors.Is(err, engine.ErrForbidden) {
		t.Errorf("a change by the old password: %v", err)
	}
	if _, err := n.Authenticate(bg, mine); err != nil {
		t.Errorf("the token of the change that won: %v", err)
	}
}

// A node of any release ends a user's tokens by an event with a password.
func TestPasswordOfPeerEndsForeignTokens(t *testing.T) {
	t.Parallel()
	n := openNode(t, external("club"))
	zed := n.foreigner("zed")
	z := n.connect(zed, "")
	hash := "x"
	ev := &engine.Event{Origin: 77, Seq: 1, Stamp: engine.StampAt(time.Now()), Kind: engine.KindUserUpdated,
		User: zed.User, Payload: &engine.UserUpdated{Password: &hash}}
	var err error
	if ev.Data, err = n.store.EncodePayload(ev.Payload); err == nil {
		_, err = n.Apply(bg, []*engine.Event{ev})
	}
	if err != nil {
		t.Fatal(err)
	}
	z.awaitClose(engine.CloseReplaced)
	if !n.Refuses(zed) {
		t.Error("the token is still valid")
	}
}
