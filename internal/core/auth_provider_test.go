package core_test

import (
	"errors"
	"strings"
	"testing"

	"github.com/klatch-chat/klatch/engine"
)

// TestProvidedUsers: issuer and subject name an account, and nothing else does.
func TestProvidedUsers(t *testing.T) {
	t.Parallel()
	n := openNode(t)
	n.AddUser("ada")
	if err := n.Tune(engine.Tuning{Registration: engine.RegistrationClosed}); err != nil {
		t.Fatal(err)
	}
	seen := map[engine.ID]string{}
	for _, p := range []engine.ProvidedUser{
		{Issuer: "https://a.example", Subject: "1", Username: "ada", DisplayName: "Ada"},
		{Issuer: "https://a.example", Subject: "2", Username: "ada"},
		{Issuer: "https://b.example", Subject: "1", Username: "Ada@example.org"},
	} {
		var first *engine.Identity
		for range 2 {
			token, _, err := n.SignInProvided(bg, p, "a browser")
			if err != nil {
				t.Fatal(err)
			}
			who, err := n.Authenticate(bg, token)
			if err != nil {
				t.Fatal(err)
			}
			if first == nil {
				first = who
			}
			u, err := n.FindUser(who.User.String())
			if err != nil || who.User != first.User || !strings.HasPrefix(u.Username, "ada~") {
				t.Errorf("%+v is %+v, %v", p, u, err)
			}
			p.Username = "another" // the provider renames people, and their accounts stay
		}
		if other := seen[first.User]; other != "" {
			t.Errorf("%+v has the account of %s", p, other)
		}
		seen[first.User] = p.Issuer + " " + p.Subject
	}
	_, _, err := n.SignInProvided(bg, engine.ProvidedUser{Issuer: "https://a.example", Username: "ada"}, "")
	refusal(t, err, engine.CodeInvalidField)
}

const (
	issuer    = "https://id.example"
	newIssuer = "https://sso.example"
)

func person(subject string) engine.ProvidedUser {
	return engine.ProvidedUser{Issuer: issuer, Subject: subject, Username: subject}
}

// provided signs in a person who must be admitted.
func (n *node) provided(p engine.ProvidedUser) *engine.Identity {
	n.t.Helper()
	token, _, err := n.SignInProvided(bg, p, "")
	if err != nil {
		n.t.Fatalf("%+v: %v", p, err)
	}
	who, err := n.Authenticate(bg, token)
	if err != nil {
		n.t.Fatal(err)
	}
	return who
}

func (n *node) notAdmitted(p engine.ProvidedUser, reason string) {
	n.t.Helper()
	token, _, err := n.SignInProvided(bg, p, "")
	if refused := (*engine.NotAdmittedError)(nil); token != "" || !errors.As(err, &refused) || !strings.Contains(err.Error(), reason) {
		n.t.Fatalf("%+v: %v, want a refusal with %q", p, err, reason)
	}
}

func (n *node) invitation(i engine.NewInvite) string {
	n.t.Helper()
	token, _, r, err := n.Invite(bg, engine.TheOperator, i)
	ok(n.t, r, err)
	return token
}

func (n *node) wantAdmin(who *engine.Identity, want bool, when string) {
	n.t.Helper()
	if got := n.Administers(who) == nil; got != want {
		n.t.Errorf("%s: administrator is %v", when, got)
	}
}

func TestProvidedAdmission(t *testing.T) {
	t.Parallel()
	n := openNode(t, func(c *engine.Config) { c.Registration = engine.RegistrationClosed })
	guest := person("guest")
	guest.Refusal = "wrong domain"
	n.notAdmitted(guest, "wrong domain")
	if _, err := n.FindUser("guest"); !errors.Is(err, engine.ErrNotFound) {
		t.Errorf("a refused person has an account: %v", err)
	}
	guest.Invite = "nonsense"
	n.notAdmitted(guest, "wrong domain, and the invite is not valid")

	guest.Invite = n.invitation(engine.NewInvite{})
	first := n.provided(guest)
	if list, err := n.Invites(engine.TheOperator); err != nil || !list[0].Used {
		t.Errorf("the invitation is %+v, %v", list, err)
	}
	second := guest
	second.Subject = "second"
	n.notAdmitted(second, "the invite has been used")
	if guest.Invite = ""; n.provided(guest).User != first.User {
		t.Error("the guest has another account")
	}

	// An invitation that was not needed does not exempt from the rules.
	staff := person("staff")
	staff.Invite = n.invitation(engine.NewInvite{})
	session := n.provided(staff)
	staff.Refusal = "no group"
	n.notAdmitted(staff, "no group, and the invite has been used")
	if !n.Refuses(session) {
		t.Error("the session of a refused account continues")
	}
	staff.Invite = n.invitation(engine.NewInvite{})
	if n.provided(staff).User != session.User {
		t.Error("the invitation made a second account")
	}
	second.Invite = staff.Invite
	n.notAdmitted(second, "the invite has been revoked")

	disabled := true
	_, r, err := n.ChangeAccount(bg, engine.TheOperator, first.User, engine.AccountChange{Disabled: &disabled})
	ok(t, r, err)
	guest.Invite = n.invitation(engine.NewInvite{})
	n.notAdmitted(guest, "is disabled")
}

func TestProvidedInviteOnly(t *testing.T) {
	t.Parallel()
	n := openNode(t)
	n.provided(person("early"))
	only := func(subject, invite string) engine.ProvidedUser {
		p := person(subject)
		p.InviteOnly, p.Invite = true, invite
		return p
	}
	two := n.invitation(engine.NewInvite{Uses: 2})
	n.provided(only("early", two)) // has an account, and leaves the invitation to others
	n.notAdmitted(only("a", ""), "needs an invitation")
	n.provided(only("a", two))
	n.provided(only("b", two))
	n.notAdmitted(only("c", two), "has been used")
	n.provided(only("a", ""))

	setup, err := n.SetupInvite()
	if err != nil {
		t.Fatal(err)
	}
	root := n.provided(only("root", setup))
	n.wantAdmin(root, true, "by the setup link")
	if rooms, err := n.store.RoomsOf(root.User, engine.ID{}, 10); err != nil || len(rooms) != 1 {
		t.Errorf("the first administrator is in %v, %v", rooms, err)
	}
	n.notAdmitted(only("d", setup), "has been used")
	n.wantAdmin(n.provided(only("a", n.invitation(engine.NewInvite{Admin: true}))), true, "an existing account by an invitation")
}

func TestProvidedRole(t *testing.T) {
	t.Parallel()
	n := openNode(t)
	as := func(subject string, role engine.ProvidedRole) *engine.Identity {
		p := person(subject)
		p.Role = role
		return n.provided(p)
	}
	ada := as("ada", engine.ProvidedAdmin)
	n.wantAdmin(ada, true, "granted")
	n.wantAdmin(as("ada", engine.ProvidedMember), true, "the last administrator")

	bob := as("bob", engine.ProvidedMember)
	n.wantAdmin(bob, false, "a member")
	_, r, err := n.ChangeAccount(bg, ada, bob.User, engine.AccountChange{Admin: new(true)})
	ok(t, r, err)
	n.wantAdmin(as("ada", 0), true, "without a mapping")
	as("ada", engine.ProvidedMember)
	n.wantAdmin(ada, false, "withdrawn, also in an earlier session")

	as("ada", engine.ProvidedAdmin)
	as("bob", engine.ProvidedAdmin)
	n.wantAdmin(as("bob", engine.ProvidedMember), true, "appointed by hand")

	refused := person("ada")
	refused.Role, refused.Refusal = engine.ProvidedAdmin, "no group"
	n.notAdmitted(refused, "no group")
	n.wantAdmin(ada, false, "no longer admitted")

	as("ada", engine.ProvidedAdmin)
	r, err = n.UnlinkAccount(bg, bob, ada.User)
	ok(t, r, err)
	n.wantAdmin(ada, false, "unlinked")

	cy := as("cy", engine.ProvidedAdmin)
	_, r, err = n.ChangeAccount(bg, bob, cy.User, engine.AccountChange{Admin: new(true)})
	ok(t, r, err)
	n.wantAdmin(as("cy", engine.ProvidedMember), true, "confirmed by hand")
}

func TestProvidedSignInLimit(t *testing.T) {
	t.Parallel()
	n := openNode(t)
	oldest, next := n.provided(person("ada")), n.provided(person("ada"))
	for range engine.SignInLimit - 1 {
		n.provided(person("ada"))
	}
	if !n.Refuses(oldest) || n.Refuses(next) {
		t.Errorf("ended: the oldest %v, the next %v", n.Refuses(oldest), n.Refuses(next))
	}
}
