package node

import "net/http"

func (w *costWorld) emailRows() []costRow {
	return []costRow{
		w.call("requestPasswordReset", "", http.StatusNoContent, "POST", costPath("/password/reset"), func(int) any { return costBody{"email": "nobody@example.org"} }),
		{op: "checkPasswordLink", ask: func(n *costNode, _ int) costCall {
			var made struct{ Token string }
			n.decode(costCall{method: "POST", path: "/admin/users/dave/password-link", token: w.token["root"], status: http.StatusCreated}, &made)
			return costCall{method: "POST", path: "/password/check", body: costBody{"token": made.Token}}
		}},
	}
}
