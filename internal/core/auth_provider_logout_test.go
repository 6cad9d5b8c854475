package core_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/klatch-chat/klatch/engine"
)

func (n *node) inSession(subject, session string) *engine.Identity {
	n.t.Helper()
	p := person(subject)
	p.Session = session
	return n.provided(p)
}

func (n *node) logout(l engine.ProvidedLogout) {
	n.t.Helper()
	l.Issuer = issuer
	r, err := n.LogoutProvided(bg, l)
	ok(n.t, r, err)
}

// TestLogoutProvided: a logout that arrives at another node ends the right tokens and connections.
func TestLogoutProvided(t *testing.T) {
	t.Parallel()
	for name, tt := range map[string]struct {
		logout engine.ProvidedLogout
		ends   []string
	}{
		"sid and sub":        {engine.ProvidedLogout{Subject: "ada", Session: "s1"}, []string{"ada 1", "ada 1 again", "ada without sid"}},
		"sid":                {engine.ProvidedLogout{Session: "s1"}, []string{"ada 1", "ada 1 again"}},
		"sub":                {engine.ProvidedLogout{Subject: "ada"}, []string{"ada 1", "ada 1 again", "ada 2", "ada without sid", "ada by password"}},
		"sub, no password":   {engine.ProvidedLogout{Subject: "bob"}, []string{"bob"}},
		"sid of another sub": {engine.ProvidedLogout{Subject: "bob", Session: "s1"}, nil},
		"unknown sub":        {engine.ProvidedLogout{Subject: "nobody"}, nil},
		"unknown sid":        {engine.ProvidedLogout{Session: "s9"}, nil},
		"neither":            {engine.ProvidedLogout{}, nil},
	} {
		t.Run(name, func(t *testing.T) {
			a, b := openNode(t), openNode(t)
			ada := a.AddUser("ada")
			r, err := a.LinkAccount(bg, engine.TheOperator, ada.User, engine.ProviderLink{Issuer: issuer, Subject: "ada"})
			ok(t, r, err)
			sessions := map[string]*engine.Identity{
				"ada by password": ada, "ada 1": a.inSession("ada", "s1"), "ada 1 again": a.inSession("ada", "s1"),
				"ada 2": a.inSession("ada", "s2"), "ada without sid": a.inSession("ada", ""), "bob": a.inSession("bob", "s3"),
			}
			var closing []*client
			for _, name := range tt.ends {
				closing = append(closing, a.connect(sessions[name], ""))
			}
			b.learn(a)
			b.logout(tt.logout)
			a.learn(b)
			for name, who := range sessions {
				if want := slices.Contains(tt.ends, name); a.Refuses(who) != want || b.Refuses(who) != want {
					t.Errorf("%s has ended: %v and %v, want %v", name, a.Refuses(who), b.Refuses(who), want)
				}
			}
			for _, c := range closing {
				c.awaitClose(engine.CloseReplaced)
			}
		})
	}
}

func TestLogoutProvidedRepeated(t *testing.T) {
	t.Parallel()
	n, now := openNode(t), time.Now()
	n.provided(person("ada"))
	older := engine.ProvidedLogout{Subject: "ada", ID: "1", IssuedAt: now.Add(-time.Minute)}
	newer := engine.ProvidedLogout{Subject: "ada", ID: "2", IssuedAt: now}
	n.logout(older)
	n.logout(newer)
	again := n.provided(person("ada"))
	n.logout(older)
	if n.logout(newer); n.Refuses(again) {
		t.Error("a repeated request ends a later session")
	}
	newer.ID = "3"
	if n.logout(newer); !n.Refuses(again) {
		t.Error("another request of the same second is ignored")
	}
}

// TestLogoutProvidedAmongMany: without a subject, the search continues past its first page.
func TestLogoutProvidedAmongMany(t *testing.T) {
	t.Parallel()
	n := openNode(t)
	var last *engine.Identity
	var session string
	for i := range 1010 {
		if who := n.inSession(fmt.Sprint("u", i), fmt.Sprint(i)); last == nil || who.User.Compare(last.User) > 0 {
			last, session = who, fmt.Sprint(i)
		}
	}
	if n.logout(engine.ProvidedLogout{Session: session}); !n.Refuses(last) {
		t.Error("the session of the last user continues")
	}
}
