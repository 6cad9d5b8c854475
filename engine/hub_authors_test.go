package engine_test

import (
	"testing"

	"github.com/klatch-chat/klatch/internal/features/accounts"
)

// TestAuthorsAreNamedOnce: who writes is named to everybody in the room once, and again when somebody
// has come who does not know them, or when their name has changed.
func TestAuthorsAreNamedOnce(t *testing.T) {
	t.Parallel()
	n := openNode(t)
	ada, bob, eve := n.AddUser("ada"), n.AddUser("bob"), n.AddUser("eve")
	tea := n.AddRoom("tea", ada, bob, eve)
	first := n.connect(bob, "")
	post := func(why, want string, readers ...*client) {
		t.Helper()
		m := n.AddPost(ada, tea, why)
		for _, c := range readers {
			got := ""
			if author := c.await("message", is("message", m.ID)).Author; author != nil {
				got = author.Username + author.DisplayName
			}
			if got != want {
				t.Errorf("%s: the author is %q, not %q", why, got, want)
			}
		}
	}
	post("the first message", "ada", first)
	post("the second message", "", first)
	second := n.connect(eve, "")
	post("after another session has come", "ada", first, second)
	post("the message after that", "", first, second)
	name := "Lovelace"
	if _, _, _, err := accounts.UpdateMe(bg, n.Engine, ada, accounts.ProfileChange{DisplayName: &name}); err != nil {
		t.Fatal(err)
	}
	post("after a change of the name", "adaLovelace", first, second)
	post("the last message", "", first, second)
}
