package accounts_test

import (
	"testing"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/features/accounts"
	"github.com/klatch-chat/klatch/internal/testenv/enginetest"
)

func TestOnlyTheRightPasswordLearnsOfDisabling(t *testing.T) {
	x := enginetest.NewTeam(t)
	refusal := func(name, password string) string {
		_, _, err := accounts.Login(t.Context(), x.Engine, name, password, "")
		if err == nil {
			return ""
		}
		return err.Error()
	}
	x.Do(x.Managing(x.Ann.User), "adminChangeUser", `{"disabled":true}`)
	x.Do(x.Managing(x.Bob.User), "adminChangeUser", `{"role":"guest"}`) // stored as a disabled account
	x.Do(x.Managing(x.Cyd.User), "adminChangeUser", `{"role":"guest","disabled":true}`)
	const disabled = "forbidden: this account is disabled: ask an administrator to enable it"
	unknown := refusal("nobody", "a guess")
	for name, want := range map[string]string{"ann": disabled, "bob": "", "cyd": disabled} {
		if got := refusal(name, "password-"+name); got != want {
			t.Errorf("%s with the right password: %q, want %q", name, got, want)
		}
		if got := refusal(name, "a guess"); got != unknown {
			t.Errorf("%s with a wrong password: %q, want %q", name, got, unknown)
		}
	}
	x.Succeeds(accounts.DeleteAccount(t.Context(), x.Engine, engine.TheOperator, x.Ann.User))
	if got := refusal("ann", "password-ann"); got != unknown {
		t.Errorf("a deleted account: %q", got)
	}
}
