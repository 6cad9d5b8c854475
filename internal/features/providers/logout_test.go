package providers_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/features/accounts"
	"github.com/klatch-chat/klatch/internal/features/providers"
	"github.com/klatch-chat/klatch/internal/testenv/enginetest"
)

func inSession(n *enginetest.API, subject, session string) *engine.Identity {
	n.T.Helper()
	p := person(subject)
	p.Session = session
	return provided(n, p)
}

func logout(n *enginetest.API, l providers.ProvidedLogout) {
	n.T.Helper()
	l.Issuer = issuer
	r, err := providers.LogoutProvided(n.T.Context(), n.Engine, l)
	n.Succeeds(r, err)
}

// TestLogoutProvided: a logout that arrives at another node ends the right tokens and connections.
func TestLogoutProvided(t *testing.T) {
	t.Parallel()
	for name, tt := range map[string]struct {
		logout providers.ProvidedLogout
		ends   []string
	}{
		"sid and sub":        {providers.ProvidedLogout{Subject: "ada", Session: "s1"}, []string{"ada 1", "ada 1 again", "ada without sid"}},
		"sid":                {providers.ProvidedLogout{Session: "s1"}, []string{"ada 1", "ada 1 again"}},
		"sub":                {providers.ProvidedLogout{Subject: "ada"}, []string{"ada 1", "ada 1 again", "ada 2", "ada without sid", "ada by password"}},
		"sub, no password":   {providers.ProvidedLogout{Subject: "bob"}, []string{"bob"}},
		"sid of another sub": {providers.ProvidedLogout{Subject: "bob", Session: "s1"}, nil},
		"unknown sub":        {providers.ProvidedLogout{Subject: "nobody"}, nil},
		"unknown sid":        {providers.ProvidedLogout{Session: "s9"}, nil},
		"neither":            {providers.ProvidedLogout{}, nil},
	} {
		t.Run(name, func(t *testing.T) {
			a, b := enginetest.OpenAPI(t), enginetest.OpenAPI(t)
			ada := a.AddUser("ada")
			r, err := providers.LinkAccount(t.Context(), a.Engine, engine.TheOperator, ada.User, accounts.ProviderLink{Issuer: issuer, Subject: "ada"})
			a.Succeeds(r, err)
			sessions := map[string]*engine.Identity{
				"ada by password": ada, "ada 1": inSession(a, "ada", "s1"), "ada 1 again": inSession(a, "ada", "s1"),
				"ada 2": inSession(a, "ada", "s2"), "ada without sid": inSession(a, "ada", ""), "bob": inSession(a, "bob", "s3"),
			}
			var closing []*enginetest.Client
			for _, name := range tt.ends {
				closing = append(closing, a.AddClient(sessions[name]))
			}
			b.Learn(a.Node)
			logout(b, tt.logout)
			a.Learn(b.Node)
			for name, who := range sessions {
				if want := slices.Contains(tt.ends, name); a.Refuses(who) != want || b.Refuses(who) != want {
					t.Errorf("%s has ended: %v and %v, want %v", name, a.Refuses(who), b.Refuses(who), want)
				}
			}
			for _, c := range closing {
				c.AwaitClose(engine.CloseReplaced)
			}
		})
	}
}

func TestLogoutProvidedRepeated(t *testing.T) {
	t.Parallel()
	n, now := enginetest.OpenAPI(t), time.Now()
	provided(n, person("ada"))
	older := providers.ProvidedLogout{Subject: "ada", ID: "1", IssuedAt: now.Add(-time.Minute)}
	newer := providers.ProvidedLogout{Subject: "ada", ID: "2", IssuedAt: now}
	logout(n, older)
	logout(n, newer)
	again := provided(n, person("ada"))
	logout(n, older)
	if logout(n, newer); n.Refuses(again) {
		t.Error("a repeated request ends a later session")
	}
	newer.ID = "3"
	if logout(n, newer); !n.Refuses(again) {
		t.Error("another request of the same second is ignored")
	}
}

// TestLogoutProvidedAmongMany: without a subject, the search continues past its first page.
func TestLogoutProvidedAmongMany(t *testing.T) {
	t.Parallel()
	n := enginetest.OpenAPI(t)
	var last *engine.Identity
	var session string
	for i := range 1010 {
		if who := inSession(n, fmt.Sprint("u", i), fmt.Sprint(i)); last == nil || who.User.Compare(last.User) > 0 {
			last, session = who, fmt.Sprint(i)
		}
	}
	if logout(n, providers.ProvidedLogout{Session: session}); !n.Refuses(last) {
		t.Error("the session of the last user continues")
	}
}
