package node

import (
	"fmt"
	"net/http"
)

// costFactorUser is a new user with an authenticator app, who has begun another sign-in.
type costFactorUser struct {
	name, Token, Ticket string
	Recovery            []string `json:"recovery_codes"`
	Factors             []struct{ ID string }
}

func (w *costWorld) factorRows() []costRow {
	app := func() costBody { return costBody{"secret": appSecret, "code": appCode(0)} }
	users := 0
	row := func(op string, call func(costFactorUser) costCall) costRow {
		return costRow{op: op, ask: func(n *costNode, _ int) costCall {
			users++
			u := costFactorUser{name: fmt.Sprint("careful-", users)}
			login := costBody{"username": u.name, "password": costPassword}
			n.decode(costCall{method: "POST", path: "/register", body: login, status: http.StatusCreated}, &u)
			n.decode(costCall{method: "POST", path: "/me/factors", token: u.Token, body: app(), status: http.StatusCreated}, &u)
			n.decode(costCall{method: "GET", path: "/me/factors", token: u.Token}, &u)
			if op == "beginSecondStep" || op == "finishSecondStep" {
				n.decode(costCall{method: "POST", path: "/login", body: login, status: http.StatusForbidden}, &u)
			}
			c := call(u)
			c.token = u.Token
			return c
		}}
	}
	plain := func(op, method, path string) costRow {
		return row(op, func(costFactorUser) costCall { return costCall{method: method, path: path} })
	}
	return []costRow{
		plain("getFactors", "GET", "/me/factors"),
		plain("offerFactor", "POST", "/me/factor-offer"),
		plain("beginProof", "POST", "/me/proof/challenge"),
		plain("replaceRecoveryCodes", "POST", "/me/recovery-codes"),
		row("addFactor", func(costFactorUser) costCall {
			return costCall{method: "POST", path: "/me/factors", body: app(), status: http.StatusCreated}
		}),
		row("removeFactor", func(u costFactorUser) costCall {
			return costCall{method: "DELETE", path: "/me/factors/" + u.Factors[0].ID}
		}),
		row("giveProof", func(u costFactorUser) costCall {
			return costCall{method: "POST", path: "/me/proof", body: costBody{"code": u.Recovery[0]}, status: http.StatusNoContent}
		}),
		row("beginSecondStep", func(u costFactorUser) costCall {
			return costCall{method: "POST", path: "/login/challenge", body: costBody{"ticket": u.Ticket}}
		}),
		row("finishSecondStep", func(u costFactorUser) costCall {
			return costCall{method: "POST", path: "/login/factor", body: costBody{"ticket": u.Ticket, "code": u.Recovery[0]}}
		}),
		row("adminGetFactors", func(u costFactorUser) costCall {
			return costCall{method: "GET", path: "/admin/users/" + u.name + "/factors", operator: true}
		}),
		row("adminResetFactors", func(u costFactorUser) costCall {
			return costCall{method: "DELETE", path: "/admin/users/" + u.name + "/factors", operator: true, status: http.StatusNoContent}
		}),
		row("adminListWaysIn", func(u costFactorUser) costCall {
			return costCall{method: "GET", path: "/admin/users/" + u.name + "/access", operator: true}
		}),
		row("adminRecoverUser", func(u costFactorUser) costCall {
			return costCall{method: "POST", path: "/admin/users/" + u.name + "/recovery", operator: true}
		}),
		w.getAs("root", "adminGetFactorRequirement", "", "/admin/two-factor"),
		{op: "adminRequireFactor", ask: func(*costNode, int) costCall {
			return costCall{method: "PUT", path: "/admin/two-factor", body: costBody{"required_of": "nobody"}, operator: true}
		}},
	}
}
