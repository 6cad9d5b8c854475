package e2e_test

import (
	"os/exec"
	"slices"
	"testing"

	"github.com/klatch-chat/klatch/internal/testenv/nodetest"
)

// TestReleasedData starts a node in a data directory that the first released version has written:
// people sign in with their passwords, and read and write as before.
func TestReleasedData(t *testing.T) {
	data := t.TempDir()
	if out, err := exec.Command("tar", "-xzf", "../../storage/testdata/released/node.tar.gz", "-C", data).CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	n, _ := startNode(t, data, values{})
	h := hall{url: n.public.url(), room: "01MAG3H7X600014F7GX8ZJTMW3"}
	var in struct{ Token string }
	if status := nodetest.Call(t, "POST", h.url+"/api/v1/login", "", map[string]string{"username": "ada", "password": "correct horse"}, &in); status != 200 {
		t.Fatal(status)
	}
	h.token = in.Token
	h.post(t, "from the new version")
	bodies := h.bodies(t)
	for _, want := range []string{"message 1 for @bob", "the edited last message", "a reply", "from the new version"} {
		if !slices.Contains(bodies, want) {
			t.Errorf("%q is not among %q", want, bodies)
		}
	}
}
