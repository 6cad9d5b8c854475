package node

import (
	"fmt"
	"net/http"
	"strings"

	"github.com/klatch-chat/klatch/internal/testenv/enginetest"
)

func (w *costWorld) grantRows() []costRow {
	body := costBody{"request": enginetest.GrantRequest("Agent").Encode()}
	users := 0
	// Each call is for a new user with one grant.
	row := func(op string, c costCall) costRow {
		return costRow{op: op, ask: func(n *costNode, _ int) costCall {
			users++
			name := fmt.Sprint("granter-", users)
			var made struct{ Token, ID string }
			n.decode(costCall{method: "POST", path: "/register", body: costBody{"username": name, "password": costPassword}, status: http.StatusCreated}, &made)
			n.decode(costCall{method: "POST", path: "/me/grants", token: made.Token, body: body, status: http.StatusCreated}, &made)
			call := c
			if call.token, call.path = made.Token, strings.Replace(c.path, "{user}", name, 1); c.method == "DELETE" {
				call.path, call.status = call.path+"/"+made.ID, http.StatusNoContent
			}
			return call
		}}
	}
	return []costRow{
		row("checkGrant", costCall{method: "POST", path: "/me/grant-check", body: body}),
		row("addGrant", costCall{method: "POST", path: "/me/grants", body: body, status: http.StatusCreated}),
		row("listGrants", costCall{method: "GET", path: "/me/grants"}),
		row("revokeGrant", costCall{method: "DELETE", path: "/me/grants"}),
		row("adminListGrants", costCall{method: "GET", path: "/admin/users/{user}/grants", operator: true}),
		row("adminRevokeGrant", costCall{method: "DELETE", path: "/admin/users/{user}/grants", operator: true}),
	}
}
