package core_test

import (
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/klatch-chat/klatch/engine"
)

// releasedAccount creates an account as the released versions did: a derived ID, and no record.
func (n *node) releasedAccount(subject string) engine.ID {
	n.t.Helper()
	user := engine.DerivedID("user of "+issuer, subject)
	n.fromReleasedNode(engine.KindUserCreated, user, &engine.UserCreated{Username: subject})
	return user
}

// releasedSignIn adds a sign-in whose token, as in the released versions, says nothing of a provider.
func (n *node) releasedSignIn(user engine.ID) *engine.Identity {
	n.t.Helper()
	who := &engine.Identity{User: user, Token: engine.MakeID(engine.NewClock(time.Now).Next(), engine.Origin(rand.Uint32()))}
	n.fromReleasedNode(engine.KindTokenIssued, user, &engine.TokenIssued{Token: who.Token, Expires: engine.Time(time.Now().Add(time.Hour).UnixMilli())})
	if n.Refuses(who) {
		n.t.Fatal("the sign-in is not valid")
	}
	return who
}

func (n *node) fromReleasedNode(kind engine.Kind, user engine.ID, payload any) {
	n.t.Helper()
	const origin = 7
	ev := &engine.Event{Origin: origin, Seq: n.Position().Seq(origin) + 1, Kind: kind, User: user, Payload: payload}
	ev.Stamp = engine.StampAt(time.Now().Add(-time.Hour)) + engine.Stamp(ev.Seq)
	var err error
	if ev.Data, err = n.store.EncodePayload(ev.Payload); err == nil {
		_, err = n.Apply(bg, []*engine.Event{ev})
	}
	if err != nil {
		n.t.Fatal(err)
	}
}

// learn applies all that another node has written.
func (n *node) learn(from *node) {
	n.t.Helper()
	if _, err := n.Apply(bg, eventsOf(n.t, from)); err != nil {
		n.t.Fatal(err)
	}
}

func (n *node) ticket(who *engine.Identity, password string) string {
	n.t.Helper()
	ticket, err := n.ProviderLinkTicket(who, password)
	if err != nil {
		n.t.Fatal(err)
	}
	return ticket
}

func TestLinkProvided(t *testing.T) {
	t.Parallel()
	n := openNode(t)
	ada, bob, taken := n.AddUser("ada"), n.AddUser("bob"), n.provided(person("taken"))
	_, err := n.ProviderLinkTicket(ada, "wrong")
	refusal(t, err, engine.CodeForbidden)
	_, err = n.ProviderLinkTicket(taken, "")
	refusal(t, err, engine.CodeConflict)
	_, err = n.UnlinkMe(bg, taken, "") // it would lock them out
	refusal(t, err, engine.CodeConflict)

	ticket := n.ticket(ada, "password-ada")
	if _, err := n.Authenticate(bg, ticket); err == nil {
		t.Error("the ticket is a session")
	}
	_, token, err := n.Login(bg, "ada", "password-ada", "")
	if err != nil {
		t.Fatal(err)
	}
	secondDevice, err := n.Authenticate(bg, token)
	if err != nil {
		t.Fatal(err)
	}
	for _, other := range []*engine.Identity{bob, secondDevice} {
		_, err = n.LinkProvided(bg, other, ticket, person("1"))
		refusal(t, err, engine.CodeForbidden)
	}
	_, err = n.LinkProvided(bg, ada, token, person("1"))
	refusal(t, err, engine.CodeForbidden)
	if _, err = n.LinkProvided(bg, ada, ticket, person("taken")); !errors.Is(err, engine.ErrIdentityTaken) {
		t.Errorf("another account's identity: %v", err)
	}
	_, err = n.LinkProvided(bg, ada, ticket, engine.ProvidedUser{Issuer: issuer, Subject: "1", Refusal: "no group"})
	refusal(t, err, engine.CodeForbidden)

	r, err := n.LinkProvided(bg, ada, ticket, person("1"))
	ok(t, r, err)
	here, elsewhere := n.provided(person("1")), n.provided(person("1"))
	other := openNode(t)
	other.learn(n)
	if here.User != ada.User || other.provided(person("1")).User != ada.User {
		t.Error("the link does not open the account on both nodes")
	}

	_, err = n.UnlinkMe(bg, here, "wrong")
	refusal(t, err, engine.CodeForbidden)
	r, err = n.UnlinkMe(bg, here, "password-ada")
	ok(t, r, err)
	if n.Refuses(here) || n.Refuses(ada) || !n.Refuses(elsewhere) {
		t.Errorf("ended: the caller %v, by password %v, by the provider %v", n.Refuses(here), n.Refuses(ada), n.Refuses(elsewhere))
	}
	if n.provided(person("1")).User == ada.User {
		t.Error("the identity still opens the account")
	}
}

// TestReleasedSignInsEnd: whatever ends sessions from the provider also ends those from before the upgrade.
func TestReleasedSignInsEnd(t *testing.T) {
	t.Parallel()
	n := openNode(t)
	for subject, end := range map[string]func(engine.ID){
		"refused": func(engine.ID) {
			n.notAdmitted(engine.ProvidedUser{Issuer: issuer, Subject: "refused", Refusal: "no group"}, "no group")
		},
		"leaving": func(engine.ID) { n.logout(engine.ProvidedLogout{Subject: "leaving", Session: "s"}) },
		"unlinked": func(user engine.ID) {
			r, err := n.UnlinkAccount(bg, engine.TheOperator, user)
			ok(t, r, err)
		},
	} {
		who := n.releasedSignIn(n.releasedAccount(subject))
		if end(who.User); !n.Refuses(who) {
			t.Errorf("%s: the session continues", subject)
		}
	}
}

func TestDeletedAccountKeepsOnlyAHashOfItsSubject(t *testing.T) {
	t.Parallel()
	n := openNode(t)
	linked := n.AddUser("ada").User
	r, err := n.LinkAccount(bg, engine.TheOperator, linked, engine.ProviderLink{Issuer: issuer, Subject: "linked"})
	ok(t, r, err)
	for subject, user := range map[string]engine.ID{"linked": linked, "made": n.provided(person("made")).User} {
		for range 2 { // a repeat must not hash the hash
			r, err = n.DeleteAccount(bg, engine.TheOperator, user)
			ok(t, r, err)
		}
		if link, err := n.ProviderLinkOf(engine.TheOperator, user); err != nil || link.Issuer != issuer || link.Subject == subject {
			t.Errorf("the link of %s is %+v, %v", subject, link, err)
		}
		n.notAdmitted(person(subject), "deleted")
	}
}

func TestMoveProvider(t *testing.T) {
	t.Parallel()
	n := openNode(t)
	ada := n.AddUser("ada")
	r, err := n.LinkAccount(bg, engine.TheOperator, ada.User, engine.ProviderLink{Issuer: issuer, Subject: "linked"})
	ok(t, r, err)
	want := map[string]engine.ID{"linked": ada.User, "released": n.releasedAccount("released"), "made": n.provided(person("made")).User}
	asleep, deleted, hasty := n.releasedAccount("asleep"), n.releasedAccount("deleted"), n.releasedAccount("hasty")
	r, err = n.DeleteAccount(bg, engine.TheOperator, deleted)
	ok(t, r, err)
	at := func(issuer, subject string) engine.ProvidedUser {
		return engine.ProvidedUser{Issuer: issuer, Subject: subject, Username: subject}
	}
	second := n.provided(at(newIssuer, "hasty")).User // before the move

	r, err = n.MoveProvider(bg, engine.TheOperator, engine.ProviderMove{From: issuer, To: newIssuer})
	ok(t, r, err)
	for subject, user := range want {
		got := n.provided(at(newIssuer, subject)).User
		link, err := n.ProviderLinkOf(engine.TheOperator, user)
		if got != user || err != nil || link != (engine.ProviderLink{Issuer: newIssuer, Subject: subject}) {
			t.Errorf("%s opens %s, not %s, whose link is %+v, %v", subject, got, user, link, err)
		}
	}
	n.notAdmitted(at(newIssuer, "deleted"), "deleted")
	if n.provided(at("https://unrelated.example", "asleep")).User == asleep {
		t.Error("another issuer opens the account")
	}
	r, err = n.DeleteAccount(bg, engine.TheOperator, second)
	ok(t, r, err)
	if n.provided(at(newIssuer, "hasty")).User != hasty {
		t.Error("the first account does not open once the second is deleted")
	}

	// Moves form chains, and may lead back.
	const third = "https://third.example"
	for _, m := range []engine.ProviderMove{{From: newIssuer, To: third}, {From: third, To: issuer}} {
		r, err = n.MoveProvider(bg, engine.TheOperator, m)
		ok(t, r, err)
	}
	if n.provided(at(third, "asleep")).User != asleep || n.provided(at(issuer, "released")).User != want["released"] {
		t.Error("a chain of moves loses an account")
	}
	for i := 0; err == nil && i < 100; i++ {
		_, err = n.MoveProvider(bg, engine.TheOperator, engine.ProviderMove{From: fmt.Sprintf("%0200d", i), To: third})
	}
	refusal(t, err, engine.CodeConflict)
}

// TestProviderLinksModel compares random sign-ins, links and unlinks with a map.
func TestProviderLinksModel(t *testing.T) {
	t.Parallel()
	for seed := range uint64(8) {
		n, random := openNode(t), rand.New(rand.NewPCG(seed, 0))
		opens := map[string]engine.ID{"0": n.releasedAccount("0"), "1": n.releasedAccount("1")}
		users := []engine.ID{opens["0"], opens["1"], n.AddUser("ada").User}
		unlink := func(user engine.ID) {
			maps.DeleteFunc(opens, func(_ string, u engine.ID) bool { return u == user })
		}
		for step := range 150 {
			subject, user := fmt.Sprint(random.IntN(4)), users[random.IntN(len(users))]
			holder, taken := opens[subject]
			switch random.IntN(3) {
			case 0:
				got := n.provided(person(subject)).User
				if taken && got != holder || !taken && slices.Contains(users, got) {
					t.Fatalf("seed %d, step %d: %s opens %s, want %v", seed, step, subject, got, opens)
				}
				if opens[subject] = got; !taken {
					users = append(users, got)
				}
			case 1:
				_, err := n.LinkAccount(bg, engine.TheOperator, user, engine.ProviderLink{Issuer: issuer, Subject: subject})
				if conflict := taken && holder != user; conflict != errors.Is(err, engine.ErrIdentityTaken) || !conflict && err != nil {
					t.Fatalf("seed %d, step %d: link %s to %s: %v, with %v", seed, step, subject, user, err, opens)
				}
				if err == nil {
					unlink(user)
					opens[subject] = user
				}
			case 2:
				r, err := n.UnlinkAccount(bg, engine.TheOperator, user)
				ok(t, r, err)
				unlink(user)
			}
		}
	}
}
