package formernames_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/feature"
	"github.com/klatch-chat/klatch/internal/features/formernames"
	"github.com/klatch-chat/klatch/internal/features/providers"
	"github.com/klatch-chat/klatch/internal/features/rooms"
	"github.com/klatch-chat/klatch/internal/features/selfservice"
	"github.com/klatch-chat/klatch/internal/testenv/enginetest"
)

func newTeam(t *testing.T) *enginetest.Team {
	return enginetest.NewTeam(t, formernames.Feature, selfservice.Feature)
}

func mentions(t *testing.T, m engine.Message, want ...engine.ID) {
	t.Helper()
	if !slices.Equal(m.Mentions, want) {
		t.Errorf("%q mentions %v, want %v", m.Body, m.Mentions, want)
	}
}

func TestRenamingKeepsMentions(t *testing.T) {
	for _, op := range []string{"changeUsername", "adminChangeUser"} {
		t.Run(op, func(t *testing.T) {
			x := newTeam(t)
			ada := x.AddUser("ada")
			x.Tea = x.AddRoom("den", x.Ann, ada, x.Bob)
			old := x.AddPost(x.Ann, x.Tea, "@nobody @ada")
			call := enginetest.As(ada)
			if op == "adminChangeUser" {
				call = x.Managing(ada.User)
			}
			x.Do(call, op, `{"username":"ada.king"}`)
			x.Shows(enginetest.As(x.Root), "adminListAudit", `{"former_username":"ada","username":"ada.king"}`, true)
			for _, body := range []string{"@Ada", "@ada @ada.king", "@a @b @c @d @e @f @g @h @i @ada"} {
				mentions(t, x.AddPost(x.Ann, x.Tea, body), ada.User)
			}
			if u, err := x.FindUserOf(x.Ann, "ada"); u.ID != ada.User {
				t.Errorf("the former name leads to %+v: %v", u, err)
			}
			_, err := x.FindInvitee(x.Ann, "ada")
			enginetest.Refusal(t, err, engine.CodeNotFound)

			x.Refused(enginetest.As(x.Bob), "changeUsername", `{"username":"ada"}`, engine.CodeConflict)
			x.Refused(enginetest.As(engine.TheOperator), "adminSetGroup", `{"name":"ada"}`, engine.CodeConflict)

			x.Ahead.Store(int64(91 * 24 * time.Hour))
			mentions(t, x.AddPost(x.Ann, x.Tea, "@ada"))
			x.Do(x.Managing(x.Bob.User), "adminChangeUser", `{"username":"ada"}`)
			mentions(t, x.AddPost(x.Ann, x.Tea, "@ada"), x.Bob.User)
			edited, _, err := x.Edit(t.Context(), x.Ann, x.Tea, old.ID, "@nobody @ada, hello")
			x.Must(err)
			mentions(t, edited, ada.User)
			x.Shows(feature.Call{Who: x.Bob, Message: old.ID}, "listFormerNames", `[{"name":"ada","user":"`+ada.User.String()+`"}]`, true)

			x.Do(x.Managing(ada.User), "adminDeleteUser", "")
			x.Shows(enginetest.As(x.Root), "adminListAudit", "ada.king", false)
		})
	}
}

func TestUsersCaptureNoMention(t *testing.T) {
	x := newTeam(t)
	x.Do(enginetest.As(x.Root), "adminSetGroup", `{"name":"oncall","add":["ann"]}`)
	for _, name := range []string{"oncall", "channel"} {
		x.Refused(enginetest.As(x.Bob), "changeUsername", `{"username":"`+name+`"}`, engine.CodeConflict)
		token, _, err := providers.SignInProvided(t.Context(), x.Engine, providers.ProvidedUser{Issuer: "https://id.example.org", Subject: name, Username: name}, "")
		x.Must(err)
		if u, _ := x.Store().User(x.Identify(token).User); !strings.HasPrefix(u.Username, name+"-") {
			t.Errorf("a provider's user is called %q", u.Username)
		}
	}
	x.Do(x.Managing(x.Bob.User), "adminChangeUser", `{"username":"oncall"}`)
	mentions(t, x.AddPost(x.Ann, x.Tea, "@oncall"), x.Bob.User, x.Ann.User)
	x.Do(x.Managing(x.Bob.User), "adminChangeUser", `{"username":"bob"}`)
	mentions(t, x.AddPost(x.Ann, x.Tea, "@oncall"), x.Ann.User)
}

func TestGuestsLearnNoNames(t *testing.T) {
	x := newTeam(t)
	x.Do(enginetest.As(x.Cyd), "changeUsername", `{"username":"cyd.c"}`)
	x.Do(x.Managing(x.Bob.User), "adminChangeUser", `{"role":"guest"}`)
	general, err := x.FindRoom("general")
	x.Must(err)
	x.Succeeds(rooms.Leave(t.Context(), x.Engine, x.Bob, general))
	for _, name := range []string{"cyd", "cyd.c", "nobody"} {
		x.Refused(enginetest.As(x.Bob), "changeUsername", `{"username":"`+name+`"}`, engine.CodeForbidden)
		_, err := x.FindUserOf(x.Bob, name)
		enginetest.Refusal(t, err, engine.CodeNotFound)
	}
}
