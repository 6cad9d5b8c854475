package engine_test

import (
	"testing"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/testenv/enginetest"
)

// openWithSubjects opens a node whose tokens are subjects.
func openWithSubjects(t *testing.T, appMode bool) *enginetest.Node {
	return enginetest.Open(t, engine.Config{AppMode: appMode, External: func(token string) (engine.ExternalUser, error) {
		return engine.ExternalUser{Username: token}, nil
	}})
}

// getsNeutralName signs a subject in, and reports whether its account has a neutral username.
func getsNeutralName(n *enginetest.Node, sub string) bool {
	u, err := n.Store().User(n.Identify(sub).User)
	n.Must(err)
	return engine.HasNeutralName(u)
}

func TestAppModeHidesAddressesInUsernames(t *testing.T) {
	t.Parallel()
	n := openWithSubjects(t, true)
	for sub, want := range map[string]bool{"kim@example.org": true, "sms|+4915112345678": true, "tel:015112345678": true, "bob42": false, "1001": false} {
		if got := getsNeutralName(n, sub); got != want {
			t.Errorf("%s has a neutral name: %v, want %v", sub, got, want)
		}
	}
}

// The data of v0.5.0 has neutral names, but no record of the naming.
func TestNeutralNamesWithoutARecordContinue(t *testing.T) {
	t.Parallel()
	old := openWithSubjects(t, false) // without app mode it stores no naming
	_, err := old.Write(t.Context(), func(b *engine.Batch) error {
		name, err := old.NewUsername(b, "bob42", nil)
		if err != nil {
			return err
		}
		return b.Append(&engine.Event{Kind: engine.KindUserCreated, User: engine.UserOfSubject("bob42"), Payload: &engine.UserCreated{Username: name}})
	})
	old.Must(err)
	n := openWithSubjects(t, true)
	n.Learn(old)
	if !getsNeutralName(n, "eve43") {
		t.Error("a new account shows its subject")
	}
}
