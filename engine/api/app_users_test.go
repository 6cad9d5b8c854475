package api

import (
	"strings"
	"testing"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/testenv/nodetest"
)

func walkAppUsers(t *testing.T, n *node, ann caller) {
	const path = "/admin/users/bob"
	for _, step := range [][2]string{{`{"data": {"stars": 5}}`, `{"data":{"stars":5}}`}, {`{"data":null}`, `{}`}} {
		n.atDoor(t, "PUT", path+"/data", step[0]).want(204)
		if got := strings.TrimSpace(string(ann.do("GET", "/users/bob/data", nil).want(200).body)); got != step[1] {
			t.Errorf("after %s the data is %s", step[0], got)
		}
	}
	n.atDoor(t, "PUT", path+"/data", `{"data":"`+strings.Repeat("x", 4096)+`"}`).refused(413, engine.CodeTooLarge)
	n.atDoor(t, "PUT", path+"/avatar", string(nodetest.Picture(t, 20, 20)), "Content-Type", "image/png").want(200)
	ann.do("GET", "/users/bob/avatar", nil).want(200)
	n.atDoor(t, "DELETE", path+"/avatar", "").want(204)
	ann.do("GET", "/users/bob/avatar", nil).want(404)
}
