package e2e_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"testing"

	"github.com/klatch-chat/klatch/internal/testenv"
)

// The bot of docs/build/websocket.md replies to "ping".
func TestBotExample(t *testing.T) {
	node := testenv.Tool(t, "node")
	t.Parallel()
	n := newGroup(t, buildKlatch(t), 1).nodes[0]
	script := filepath.Join("..", "..", "docs", "examples", "bot", "bot.mjs")
	bot := exec.CommandContext(t.Context(), node, script)
	bot.Env = append(os.Environ(), "URL=ws://"+n.addr+"/api/v1/ws", "TOKEN="+groupToken(t, "robot", "tea"))
	bot.Stderr = t.Output()
	mustSucceed(t, bot.Start())
	t.Cleanup(func() { _ = bot.Wait() })

	ada := rest(t, n.url(), "ada", "tea")
	await(t, "the bot's reply", func() bool {
		_, err := post(ada, "tea", posting{Body: "ping"}) // the bot does not report when it has connected
		mustSucceed(t, err)
		texts, err := bodies(ada, "tea")
		mustSucceed(t, err)
		return slices.Contains(texts, "pong")
	})
}
