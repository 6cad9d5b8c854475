package realtime

import (
	"fmt"
	"log/slog"
	"strings"
	"testing"
	"time"

	"github.com/klatch-chat/klatch/internal/testenv/enginetest"
)

func TestTargetLog(t *testing.T) {
	t.Parallel()
	e := enginetest.OpenAPI(t, enginetest.PlainTokens).Node.Engine
	const uuid = "0b9c6f1e-52d1-4c59-9f0e-0d6f3a1c7e42"
	who := must(e.Authenticate(t.Context(), "2 key:2 key:order:7 tea"))
	must(e.Authenticate(t.Context(), uuid))
	var l targetLog
	now := time.Now()
	logged := func(targets ...string) string {
		var out strings.Builder
		l.check(e, slog.New(slog.NewTextHandler(&out, nil)), now, targets)
		return out.String()
	}
	if got := logged("sub:2", "sub:99", "key:2", "order:7", "tea", who.User.String(), "Zx3_k9QwLm-2Ty8bAAAB"); got != "" {
		t.Errorf("valid targets are logged: %s", got)
	}
	for target, remedy := range map[string]string{
		"user:2": `"write sub:2 for the user"`, "User_2": `"write sub:2 for the user"`, "room:2": `"write key:2 for the room"`,
		"chat-2": "sub:2 for the user, or key:2 for the room", uuid: "write sub:" + uuid, "user:" + uuid: "write sub:" + uuid,
		"2":       "write key:2 for the room, or sub:2 for the user",
		"user:99": "write sub:99, if", "key:3": "create a room", "user:" + strings.Repeat("x", 1<<20): "write sub:xxx",
	} {
		now = now.Add(targetPeriod)
		if got := logged(target); !strings.Contains(got, remedy) || len(got) > 500 {
			t.Errorf("%.50s: logged %.600s, want %s", target, got, remedy)
		}
	}

	now = now.Add(targetPeriod)
	if got := logged(strings.Fields(enginetest.Numbered("job:", 1000) + " user:2 user:3")...); strings.Count(got, "\n") != 2 || !strings.Contains(got, "sub:2") {
		t.Errorf("want one line for each kind, got %s", got)
	}
	lines := 2
	for i := range 1000 {
		lines += strings.Count(logged(fmt.Sprintf("%c", 'ā'+i)), "\n")
	}
	if lines != maxTargetLines || len(l.logged) != maxTargetLines {
		t.Errorf("%d lines and %d kinds in one period", lines, len(l.logged))
	}
}
