package engine_test

import (
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/klatch-chat/klatch/engine"
)

// A token of Vouch works for minutes, unchanged, and only where its node's key is known. What it
// says is always newer than what earlier ones said.
func TestVouch(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		n, stranger := openNode(t), openNode(t)
		var token string
		for _, name := range []string{"Ada", "Countess", "Ada"} {
			time.Sleep(time.Minute)
			var err error
			if token, err = n.Vouch(engine.ExternalUser{Username: "42", DisplayName: name}); err != nil {
				t.Fatal(err)
			}
			who, err := n.Authenticate(t.Context(), token)
			if err != nil {
				t.Fatal(err)
			}
			if u, err := n.Store().User(who.User); err != nil || u.DisplayName != name {
				t.Errorf("the user is %+v, %v, want %s", u, err, name)
			}
		}
		refused := func(n *node, token string) {
			t.Helper()
			if _, err := n.Authenticate(t.Context(), token); !errors.Is(err, engine.ErrUnauthorized) {
				t.Errorf("%s: %v", token, err)
			}
		}
		refused(stranger, token)
		for i := range len(token) - 1 { // the last character has unused bits
			changed := []byte(token)
			changed[i] = '*'
			refused(n, string(changed))
			refused(n, token[:i])
		}
		other, _ := n.Vouch(engine.ExternalUser{Username: "43", DisplayName: "Ada"})
		refused(n, other[:len(other)-80]+token[len(token)-80:]) // another token's signature
		time.Sleep(3 * time.Minute)
		refused(n, token)
	})
}
