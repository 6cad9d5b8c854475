package node

import (
	"net/http"

	"github.com/klatch-chat/klatch/internal/testenv/calltest"
)

// callRows are the operations of package calls, in the largest room.
func (w *costWorld) callRows() []costRow {
	row := func(op, method, path string, body any, status int) costRow {
		return costRow{op: op, ask: func(n *costNode, i int) costCall {
			if i == 0 {
				n.decode(costCall{method: "POST", path: "/rooms/hall/join", token: w.token["ann"], status: http.StatusOK}, &struct{}{})
				calltest.Open(n.t, n.engine, w.hall)
			}
			return costCall{method: method, path: "/rooms/hall" + path, body: body, token: w.token["bob"], status: status}
		}}
	}
	return []costRow{
		row("getCall", "GET", "/call", nil, http.StatusOK),
		row("declineCall", "POST", "/call/decline", nil, http.StatusNoContent),
		row("leaveCall", "POST", "/call/leave", costBody{}, http.StatusNoContent),
		row("restrictInCall", "PUT", "/call/restrictions/ann", costBody{"restriction": "muted"}, http.StatusNoContent),
		row("createMeetingLink", "POST", "/meeting", nil, http.StatusOK),
		{op: "adminCheckCalls", ask: func(*costNode, int) costCall {
			return costCall{method: "POST", path: "/admin/calls/check", token: w.token["root"]}
		}},
	}
}
