package node

import (
	"fmt"
	"net/http"
)

func (w *costWorld) emailRows() []costRow {
	// These are limited for each user, so each request has a new one.
	own := func(op, method, path string, status int, body func(n *costNode, name string) any) costRow {
		return costRow{op: op, ask: func(n *costNode, i int) costCall {
			var made struct{ Token string }
			name := fmt.Sprint(op, "-", i)
			n.decode(costCall{method: "POST", path: "/register", body: costBody{"username": name, "password": costPassword}, status: http.StatusCreated}, &made)
			n.do(costCall{method: "PUT", path: "/me/email", token: made.Token, body: costBody{"email": name + "@example.org"}, status: http.StatusNoContent})
			return costCall{method: method, path: path, token: made.Token, body: body(n, name), status: status}
		}}
	}
	none := func(*costNode, string) any { return nil }
	return []costRow{
		own("getAccount", "GET", "/me/account", http.StatusOK, none),
		own("changeEmail", "PUT", "/me/email", http.StatusNoContent, func(_ *costNode, name string) any { return costBody{"email": name + "@example.com"} }),
		own("confirmEmail", "POST", "/me/email/confirm", http.StatusNoContent, func(n *costNode, _ string) any { return costBody{"code": n.mail.Token()} }),
		own("removeOwnEmail", "DELETE", "/me/email", http.StatusNoContent, none),
		own("changeUsername", "PUT", "/me/username", http.StatusOK, func(_ *costNode, name string) any { return costBody{"username": name + "-new"} }),
		own("acceptInvite", "POST", "/me/invites", http.StatusOK, func(n *costNode, name string) any {
			var made struct{ Code string }
			n.do(costCall{method: "PATCH", path: "/admin/users/" + name, operator: true, body: costBody{"role": "guest"}})
			n.decode(costCall{method: "POST", path: "/admin/invites", operator: true, body: costBody{"guest_rooms": []string{"room-00000"}}, status: http.StatusCreated}, &made)
			return costBody{"invite": made.Code}
		}),
		own("listOwnInvites", "GET", "/me/invitations", http.StatusOK, none),
		own("addOwnInvite", "POST", "/me/invitations", http.StatusCreated, func(n *costNode, name string) any {
			n.do(costCall{method: "PATCH", path: "/admin/users/" + name, operator: true, body: costBody{"role": "admin"}})
			return costBody{}
		}),
		{op: "revokeOwnInvite", ask: func(n *costNode, i int) costCall {
			var inviter struct{ Token string }
			var made struct{ ID string }
			name := fmt.Sprint("inviter-", i)
			n.decode(costCall{method: "POST", path: "/register", body: costBody{"username": name, "password": costPassword}, status: http.StatusCreated}, &inviter)
			n.do(costCall{method: "PATCH", path: "/admin/users/" + name, operator: true, body: costBody{"role": "admin"}})
			n.decode(costCall{method: "POST", path: "/me/invitations", token: inviter.Token, status: http.StatusCreated}, &made)
			return costCall{method: "DELETE", path: "/me/invitations/" + made.ID, token: inviter.Token, status: http.StatusNoContent}
		}},
		own("deleteMe", "POST", "/me/deletion", http.StatusNoContent, func(_ *costNode, name string) any { return costBody{"username": name} }),
		w.call("requestPasswordReset", "", http.StatusNoContent, "POST", costPath("/password/reset"), func(int) any { return costBody{"email": "nobody@example.org"} }),
		{op: "checkPasswordLink", ask: func(n *costNode, _ int) costCall {
			var made struct{ Token string }
			n.decode(costCall{method: "POST", path: "/admin/users/dave/password-link", token: w.token["root"], status: http.StatusCreated}, &made)
			return costCall{method: "POST", path: "/password/check", body: costBody{"token": made.Token}}
		}},
	}
}
