package node

import (
	"encoding/json"
	"net/http"
	"strings"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/testenv/bottest"
)

// botRows are presses and commands in the room with the most members.
func (w *costWorld) botRows() []costRow {
	row := func(op, method, path, body string, status int) costRow {
		var bot, issued struct {
			ID    engine.ID
			Token string
		}
		var message engine.ID
		return costRow{op: op, always: 4 * costPerItem, why: "the bots that have commands, at most 100", ask: func(n *costNode, i int) costCall {
			if i == 0 {
				name := strings.ToLower(op)
				n.decode(costCall{method: "POST", path: "/admin/users", body: costBody{"username": name, "bot": true}, token: w.token["root"], status: http.StatusCreated}, &bot)
				n.decode(costCall{method: "POST", path: "/admin/users/" + name + "/tokens", token: w.token["root"], status: http.StatusCreated}, &issued)
				n.decode(costCall{method: "POST", path: "/rooms/hall/join", token: issued.Token, status: http.StatusOK}, &struct{}{})
				message = bottest.Serve(n.t, n.engine, bot.ID, w.hall)
			}
			fill := strings.NewReplacer("{id}", message.String(), "{bot}", bot.ID.String())
			call := costCall{method: method, path: fill.Replace(path), token: issued.Token, status: status}
			if body != "" {
				call.body = json.RawMessage(fill.Replace(body))
			}
			return call
		}}
	}
	return []costRow{
		row("pressButton", "POST", "/rooms/hall/messages/{id}/press", `{"value":"yes"}`, http.StatusOK),
		row("setCommands", "PUT", "/me/commands", `{"commands":[{"name":"help"}]}`, http.StatusNoContent),
		row("listCommands", "GET", "/rooms/hall/commands", "", http.StatusOK),
		row("runCommand", "POST", "/rooms/hall/commands", `{"name":"status","bot":"{bot}"}`, http.StatusOK),
	}
}
