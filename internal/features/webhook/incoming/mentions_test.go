package incoming

import (
	"slices"
	"testing"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/feature"
	"github.com/klatch-chat/klatch/internal/features/groups"
	"github.com/klatch-chat/klatch/internal/testenv/enginetest"
	"github.com/klatch-chat/klatch/internal/text/markup"
)

// The payloads have the fields that these tools' sources send.
func TestWhomToolsNotify(t *testing.T) {
	x := enginetest.NewTeam(t, Feature, groups.Feature)
	x.Do(enginetest.As(x.Root), "adminSetGroup", `{"name":"oncall","add":["bob"]}`)
	w, err := add(t.Context(), &feature.Call{Engine: x.Engine, Who: operator}, NewIncomingWebhook{Room: "tea"})
	must(t, err)
	for name, c := range map[string]struct {
		payload, reads string
		users          []engine.ID
		everyone       bool
	}{
		"Grafana": {
			payload: `{"attachments":[{"title":"[FIRING:1] DiskFull","title_link":"https://g.test/1","text":"","color":"#D63232",
				"pretext":"<!here|here> <!subteam^dba><!subteam^oncall> <@nobody><@ann>","mrkdwn_in":["pretext"]}]}`,
			reads: "@here @dba @oncall @nobody @ann 🔴 [FIRING:1] DiskFull", users: []engine.ID{x.Ann.User, x.Bob.User}, everyone: true,
		},
		"Gitea": {
			payload: `{"text":"[<https://git.test/a|a>] New comment","unfurl_links":0,"link_names":0,
				"attachments":[{"color":"eb6420","title":"#7 Bump @here/harp","title_link":"https://git.test/7","text":"Thanks @all, and @bob"}]}`,
			reads: "[a] New comment 🔴 #7 Bump @here/harp Thanks @all, and @bob",
		},
		"Alertmanager": {
			payload: `{"attachments":[{"text":"@bob @room down","fallback":"down","color":"danger","mrkdwn_in":["fallback","pretext","text"]}]}`,
			reads:   "🔴 @bob @room down",
		},
		"Alertmanager with link_names": {
			payload: `{"link_names":true,"attachments":[{"text":"@bob @room down","color":"danger","mrkdwn_in":["fallback","pretext","text"]}]}`,
			reads:   "🔴 @bob @room down", users: []engine.ID{x.Bob.User}, everyone: true,
		},
		"text beside blocks": {
			payload: `{"text":"<@ann> look","blocks":[{"type":"section","text":{"type":"mrkdwn","text":"Thanks @all","verbatim":true}}]}`,
			reads:   "@ann Thanks @all", users: []engine.ID{x.Ann.User},
		},
		"title and message": {payload: `{"title":"@bob","message":"@all","link_names":0}`, reads: "@bob @all"},
	} {
		must(t, post(t.Context(), x.Engine, w.ID, feature.Delivery{Body: []byte(c.payload)}))
		last, err := x.Store().Last(x.Tea)
		must(t, err)
		m, err := x.Store().Message(x.Tea, last, engine.ID{})
		must(t, err)
		if reads := markup.Summary(m.Body, 200); reads != c.reads || !slices.Equal(m.Mentions, c.users) || m.Everyone != c.everyone {
			t.Errorf("%s reads %q, and mentions %v, everyone %v", name, reads, m.Mentions, m.Everyone)
		}
	}
}
