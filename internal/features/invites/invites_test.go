package invites_test

import (
	"errors"
	"testing"
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/features/accounts"
	"github.com/klatch-chat/klatch/internal/features/bans"
	"github.com/klatch-chat/klatch/internal/features/invites"
	"github.com/klatch-chat/klatch/internal/testenv/enginetest"
)

func TestInvitations(t *testing.T) {
	t.Parallel()
	n := enginetest.OpenAPI(t, func(c *engine.Config) { c.Registration = engine.RegistrationInvite })
	root := n.AddAdmin("root")
	token, made, _, err := invites.Invite(t.Context(), n.Engine, root, invites.NewInvite{Note: "for ann", Lifetime: time.Hour})
	if err != nil || made.Note != "for ann" || made.By != root.User || made.Used || made.Revoked {
		t.Fatal(made, err)
	}
	gone, revoked, _, err := invites.Invite(t.Context(), n.Engine, engine.TheOperator, invites.NewInvite{Admin: true})
	if err != nil {
		t.Fatal(err)
	}
	r, err := invites.RevokeInvite(t.Context(), n.Engine, root, revoked.ID)
	n.Succeeds(r, err)
	join := func(name, invite string) error {
		_, _, _, err := accounts.Register(t.Context(), n.Engine, accounts.Registering{Username: name, Password: "long enough", Invite: invite})
		return err
	}
	if err := join("eve", gone); !errors.Is(err, engine.ErrForbidden) {
		t.Errorf("I9: a revoked invite: %v", err)
	}
	if err := join("ann", token); err != nil {
		t.Error(err)
	}
	if _, err := invites.RevokeInvite(t.Context(), n.Engine, root, made.ID); engine.AsError(err).Code != engine.CodeConflict {
		t.Errorf("a used invite was revoked: %v", err)
	}
	list, err := invites.List(n.Engine, root)
	if err != nil || len(list) != 2 || list[0].ID != revoked.ID || !list[0].Revoked || !list[0].Admin || list[1].ID != made.ID || !list[1].Used {
		t.Errorf("listed %+v, %v", list, err)
	}
}

// One link invites several people, and no more.
func TestGroupInvite(t *testing.T) {
	t.Parallel()
	n := enginetest.OpenAPI(t, func(c *engine.Config) { c.Registration = engine.RegistrationInvite })
	root := n.AddAdmin("root")
	token, made, _, err := invites.Invite(t.Context(), n.Engine, root, invites.NewInvite{Uses: 2, Note: "the choir"})
	if err != nil || made.Uses != 2 || made.Used || made.Note != "the choir" {
		t.Fatalf("%+v, %v", made, err)
	}
	for _, name := range []string{"ann", "bob", "eve"} {
		_, _, _, err := accounts.Register(t.Context(), n.Engine, accounts.Registering{Username: name, Password: "password-" + name, Invite: token})
		if (err != nil) != (name == "eve") {
			t.Errorf("%s: %v", name, err)
		}
	}
	list, err := invites.List(n.Engine, root)
	if err != nil || len(list) != 1 || list[0].Taken != 2 || !list[0].Used {
		t.Errorf("%+v, %v", list, err)
	}
	for _, bad := range []invites.NewInvite{{Uses: 2, Admin: true}, {Uses: -1}, {Uses: 1001}} {
		if _, _, _, err := invites.Invite(t.Context(), n.Engine, root, bad); engine.AsError(err).Code != engine.CodeInvalidField {
			t.Errorf("%+v: %v", bad, err)
		}
	}
	token, made, _, err = invites.Invite(t.Context(), n.Engine, root, invites.NewInvite{Uses: 5})
	if err != nil {
		t.Fatal(err)
	}
	r, err := invites.RevokeInvite(t.Context(), n.Engine, root, made.ID)
	n.Succeeds(r, err)
	if _, _, _, err := accounts.Register(t.Context(), n.Engine, accounts.Registering{Username: "eve", Password: "password-eve", Invite: token}); err == nil {
		t.Error("a revoked invite is accepted")
	}
}

// I9: what an administrator has made to come back by ends with the role; the
// operator's invites and those of who still has the role hold.
func TestI9InvitesOfThoseWhoLeft(t *testing.T) {
	t.Parallel()
	with := func(c *engine.Config) { c.Registration = engine.RegistrationInvite }
	n, far := enginetest.OpenAPI(t, with), enginetest.OpenAPI(t, with)
	root := n.AddAdmin("root")
	join := func(on *enginetest.API, name, invite string) error {
		_, _, _, err := accounts.Register(t.Context(), on.Engine, accounts.Registering{Username: name, Password: "long enough", Invite: invite})
		return err
	}
	invite := func(who *engine.Identity) string {
		t.Helper()
		token, _, _, err := invites.Invite(t.Context(), n.Engine, who, invites.NewInvite{Admin: true})
		if err != nil {
			t.Fatal(err)
		}
		return token
	}
	for name, end := range map[string]func(u engine.ID) error{
		"demoted": func(u engine.ID) error {
			_, _, err := accounts.ChangeAccount(t.Context(), n.Engine, root, u, accounts.AccountChange{Admin: new(false)})
			return err
		},
		"disabled": func(u engine.ID) error {
			_, _, err := accounts.ChangeAccount(t.Context(), n.Engine, root, u, accounts.AccountChange{Disabled: new(true)})
			return err
		},
		"banned": func(u engine.ID) error {
			_, err := bans.Ban(t.Context(), n.Engine, engine.TheOperator, engine.Ban{User: u})
			return err
		},
		"deleted": func(u engine.ID) error { _, err := accounts.DeleteAccount(t.Context(), n.Engine, root, u); return err },
	} {
		mole := n.AddAdmin("mole-" + name)
		token := invite(mole)
		if err := end(mole.User); err != nil {
			t.Fatal(err)
		}
		far.Learn(n.Node)
		for i, on := range []*enginetest.API{n, far} {
			if err := join(on, "again-"+name, token); !errors.Is(err, engine.ErrForbidden) {
				t.Errorf("I9: node %d, the invite of an administrator who was %s: %v", i, name, err)
			}
		}
	}
	if err := join(far, "by-root", invite(root)); err != nil { // not known there: nothing to judge by
		t.Error(err)
	}
	if err := join(n, "by-operator", invite(engine.TheOperator)); err != nil {
		t.Error(err)
	}
}
