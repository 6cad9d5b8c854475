package push

import (
	"encoding/json"
	"math/rand/v2"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/features/notify"
)

func TestSummary(t *testing.T) {
	for body, want := range map[string]string{
		"it was ||" + strings.Repeat("x", 2000) + "||": "it was ▒▒▒",

		"🔴 **[[FIRING:1] DiskFull](https://grafana.test/?q=" + strings.Repeat("x", 1500) + ")**\nsda1": "🔴 [FIRING:1] DiskFull sda1",

		"two\n\n  lines":                           "two lines",
		"**done :tada:** `:tada:` :our-logo:":      "done 🎉 :tada: :our-logo:",
		"db:lock:1 https://example.org/:tada:":     "db:lock:1 https://example.org/:tada:",
		"**bold** and **b**, ~~gone~~":             "bold and b, gone",
		"2**3 + 4**5, a ** b ** c":                 "2**3 + 4**5, a ** b ** c",
		"run `a **b** $1`":                         "run a **b** $1",
		"```go\nx := 1\n```":                       "x := 1",
		"see [the plan](https://example.org/plan)": "see the plan",
		"<b>snake_case_name</b> a[0](1)":           "<b>snake_case_name</b> a[0](1)",
		"":                                         "plan.pdf, cat.png",
	} {
		if got := summary(&engine.Message{Body: body, Files: []engine.Attachment{{Name: "plan.pdf"}, {Name: "cat.png"}}}); got != want {
			t.Errorf("%q becomes %q, not %q", body, got, want)
		}
	}
}

func TestForwardShowsNoAddress(t *testing.T) {
	const page = "https://chat.invalid/"
	id := engine.ID{1}.String()
	s := &notify.Subject{Content: engine.Message{Body: "look\n" + page + "#/room/" + id + "/" + id}}
	if got := newPayload(&subscription{PushSubscription: PushSubscription{PageURL: page}}, s, engine.User{}).Notification.Body; got != "look ↪️" {
		t.Errorf("the body is %q", got)
	}
}

// checkPayload uses one text for the body and all names, with the longest URL.
func checkPayload(t *testing.T, text string) {
	id := engine.ID{1}
	sub := &subscription{PushSubscription: PushSubscription{PageURL: strings.Repeat(`"`, maxPageURL)}}
	subject := &notify.Subject{News: notify.News{Room: id, Message: id, Thread: id}, InRoom: engine.Room{Title: text}, Content: engine.Message{Body: text}}
	largest := newPayload(sub, subject, engine.User{DisplayName: text})
	largest.AppBadge, largest.Notification.AppBadge = 99_999, 99_999
	encoded, err := largest.encode()
	var p payload
	if err != nil || len(encoded) > maxPayload || json.Unmarshal(encoded, &p) != nil || p.Notification.Title == "" {
		t.Fatalf("%q: %d bytes, %v", text, len(encoded), err)
	}
	if shown := p.Notification.Title + p.Notification.Body; utf8.ValidString(text) && !strings.ContainsRune(text, utf8.RuneError) && strings.ContainsRune(shown, utf8.RuneError) {
		t.Fatalf("%q was cut inside a character: %q", text, shown)
	}
}

func TestPayloadFits(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 2))
	parts := []string{"\x01", "👩‍👩‍👧", "ü", `"`, "**", "`", "[a](https://b)", " ", "word"}
	for range 300 {
		var text strings.Builder
		for kinds := 1 + rng.IntN(len(parts)); rng.IntN(400) > 0; {
			text.WriteString(parts[rng.IntN(kinds)])
		}
		checkPayload(t, text.String())
	}
}

func FuzzPayload(f *testing.F) {
	f.Add("**a** `b` [c](https://d)")
	f.Fuzz(checkPayload)
}
