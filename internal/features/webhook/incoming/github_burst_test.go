package incoming

import (
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/feature"
	"github.com/klatch-chat/klatch/internal/lib/ratelimit"
)

// forge sends events to a webhook with the default rate limit.
type forge struct {
	t *testing.T
	poster
}

func simulateForge(t *testing.T, test func(forge)) {
	synctest.Test(t, func(t *testing.T) {
		c, _ := openApp(t)
		w, err := add(t.Context(), c, NewIncomingWebhook{Room: "ops"})
		must(t, err)
		c.Engine.Writes().SetRate(ratelimit.Rate{PerSecond: 20, Burst: 40})
		test(forge{t, poster{w.IncomingWebhook, c.Engine}})
	})
}

func (f forge) send(kind, delivery, body string) {
	if err := post(f.t.Context(), f.engine, f.ID, feature.Delivery{Header: eventHeaders(kind, delivery), Body: []byte(body)}); err != nil {
		f.t.Errorf("%s %s: %v", kind, delivery, err)
	}
}

func closedIssue(n int) string {
	return eventBody("issues", `"action":"closed",`+anIssue, fmt.Sprint("number ", n))
}

func (f forge) closeIssue(n int) { f.send("issues", fmt.Sprint(n), closedIssue(n)) }

// messages returns the bot's messages, oldest first.
func (f forge) messages() []engine.Message {
	page, err := f.engine.History(f.bot(), f.Room, engine.Range{Limit: engine.MaxPage})
	must(f.t, err)
	return slices.DeleteFunc(slices.Clone(page.Items), func(m engine.Message) bool { return m.User != f.Bot || m.Deleted })
}

func (f forge) wantSummary(messages, more int) engine.Message {
	f.t.Helper()
	all := f.messages()
	i := slices.IndexFunc(all, func(m engine.Message) bool {
		return strings.HasPrefix(m.Body, fmt.Sprintf("**More events like these: %d**\n", more))
	})
	if len(all) != messages || i < 0 {
		f.t.Fatalf("want %d messages, with a summary of %d; the room has %d, and last %q", messages, more, len(all), all[len(all)-1].Body)
	}
	return all[i]
}

func TestBurstIsSummedUp(t *testing.T) {
	simulateForge(t, func(f forge) {
		for n := range 150 {
			f.send("check_run", fmt.Sprint("check", n), eventBody("check_run", `"action":"completed"`, ""))
			f.closeIssue(n)
		}
		f.closeIssue(3) // redeliveries
		f.closeIssue(70)
		summary := f.wantSummary(11, 140).Body
		if !strings.Contains(summary, "number 29]") || !strings.HasSuffix(summary, "\n- and 120 more") {
			f.t.Errorf("the summary is %q", summary)
		}

		f.send("release", "release", eventBody("release", `"action":"published","release":{"tag_name":"v2"}`, ""))
		time.Sleep(burstLength)
		f.closeIssue(150)
		all := f.messages()
		if len(all) != 13 || !strings.Contains(all[11].Body, "release v2") || !strings.Contains(all[12].Body, "number 150") {
			f.t.Errorf("after the burst, the room has %v", all[11:])
		}
	})
}

func TestSimultaneousEventsShareTheirWrites(t *testing.T) {
	simulateForge(t, func(f forge) {
		began := time.Now()
		var requests sync.WaitGroup
		for n := range 2000 {
			requests.Go(func() { f.closeIssue(n) })
		}
		requests.Wait()
		f.wantSummary(11, 1990)
		if took := time.Since(began); took > time.Second {
			f.t.Errorf("the last request has waited %v", took)
		}
	})
}

func TestSummaryOfAPrivateRepositoryIsNotForTheWeb(t *testing.T) {
	simulateForge(t, func(f forge) {
		for n := range 11 {
			f.closeIssue(n)
		}
		for n := 100; n < 112; n++ {
			f.send("issues", fmt.Sprint(n), strings.Replace(closedIssue(n), `"id":1,`, `"private":true,`, 1))
		}
		public, private := f.wantSummary(22, 1), f.wantSummary(22, 2)
		if len(public.Data) > 0 || string(private.Data) != engine.UnpublishedData {
			f.t.Errorf("the summaries have the data %q and %q", public.Data, private.Data)
		}
	})
}

func TestDeletedSummaryIsPostedAgain(t *testing.T) {
	simulateForge(t, func(f forge) {
		for n := range 11 {
			f.closeIssue(n)
		}
		_, err := f.engine.Delete(f.t.Context(), f.bot(), f.Room, f.wantSummary(11, 1).ID)
		must(f.t, err)
		f.closeIssue(11)
		f.wantSummary(11, 2)
	})
}
