package markup

import (
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/klatch-chat/klatch/internal/text/mentions"
)

func TestWebhookMentions(t *testing.T) {
	section := func(text string) string { return `"blocks":[{"type":"section","text":{` + text + `}}]` }
	for _, c := range []struct{ fields, want, names string }{ // ¦ is a gap
		// Without link_names, typed names mention only in Mattermost's dialect.
		{`"text":"@olga @room @channel"`, "@olga @room @room", "olga room room"},
		{`"text":"@olga","parse":"none","link_names":null`, "@olga", "olga"},
		{section(`"type":"mrkdwn","text":"@olga @here"`), "@¦olga @¦here", ""},
		{section(`"type":"plain_text","text":"@olga (@here)"`), "@¦olga (@¦here)", ""},
		{`"text":"<https://x.test|#7> @olga <@bob>"`, "[#7](https://x.test) @¦olga @bob", "bob"},
		{`"link_names":1,` + section(`"type":"mrkdwn","text":"@olga @here"`), "@olga @here", "olga here"},
		{`"link_names":1,` + section(`"type":"plain_text","text":"@olga (@here)"`), "@olga (@¦here)", "olga"},
		{`"text":"@olga",` + section(`"type":"mrkdwn","text":"done"`), "done", ""},

		{`"text":"<!subteam^oncall> <!subteam^S1|dba> <!subteam^S2|@ops>"`, "@oncall @dba @ops", "oncall dba ops"},
		{`"text":"<!subteam^oncall|All hands>"`, "All hands (@oncall)", "oncall"},
		{`"text":"cc<@a><@b>'s <@c>s *<@d>*.","blocks":[]`, "cc @a @b's @c¦s **@d**.", "a b c d"},
		{`"text":"<@olga> and <@bob>: done",` + section(`"type":"mrkdwn","text":"<@bob> done"`), "@olga\n\n@bob done", "olga bob"},
		{`"text":"@olga","link_names":true,` + section(`"type":"mrkdwn","text":"done"`), "@olga\n\ndone", "olga"},
		{`"text":"> <!here> down ´<@olga>´"`, "@here\n\n> @here down ´<@olga>´", "here"},
		{`"attachments":[{"text":"down","fallback":"<@olga>"},{"is_share":true,"text":"<!here>"}]`, "down\n\n> Forwarded:\n> @here", ""},

		{`"link_names":0,"text":"Thanks @all, @channel and @olga"`, "Thanks @¦all, @¦channel and @¦olga", ""},
		{`"link_names":false,"text":"<@olga> <!here|@here> <!subteam^S1|@ops> &lt;@bob&gt;"`, "@olga @here @ops <@¦bob>", "olga here ops"},
		{`"link_names":"0","text":"´@a´ b@x.test https://x.test/@c <https://x.test/@d|@e> @_f_\n> @g"`, "´@a´ b@x.test https://x.test/@c [@¦e](https://x.test/@d) @_¦f_\n> @g", ""},
		{`"link_names":0,"text":"@\u0001all @<!date^1|here>","mrkdwn":true`, "@¦all @¦here", ""},
		{`"link_names":0,"text":"@www.a/\\´x ´ @all ´"`, "@¦www.a/\\´x ´ @¦all ´", ""},
		{`"link_names":0,"parse":"full","text":"@olga"`, "@olga", "olga"},
		{`"link_names":0,` + section(`"type":"plain_text","text":"@olga"`), "@¦olga", ""},
		{`"link_names":0,` + section(`"type":"mrkdwn","text":"@olga","verbatim":false`), "@olga", "olga"},
		{`"link_names":1,` + section(`"type":"mrkdwn","text":"Bump @here/harp <@olga>","verbatim":true`), "Bump @¦here/harp @olga", "olga"},
		{`"link_names":0,"blocks":[{"type":"rich_text","elements":[{"elements":[{"text":"@"},{"text":"bob, cc"},{"type":"usergroup","usergroup_id":"ops"}]}]}]`,
			"@¦bob, cc¦@ops", "ops"},
	} {
		payload, err := decode([]byte(tick("{" + c.fields + "}")))
		if err != nil {
			t.Fatal(c.fields, err)
		}
		got := convert(payload, "")
		names := strings.Join(mentions.Names(got), " ")
		if got = strings.ReplaceAll(got, gap, "¦"); got != tick(c.want) || names != c.names {
			t.Errorf("%s\nbecomes %q for %q\n   want %q for %q", c.fields, got, names, c.want, c.names)
		}
	}
}

func TestMentionSurvivesTheCut(t *testing.T) {
	got, _ := Webhook(object{"text": strings.Repeat("word ", 100) + "<@olga>"}, "", 200)
	if !strings.HasPrefix(got, "@olga\n\nword") || len(got) > 200 {
		t.Errorf("got %q", got)
	}
}

// With link_names off, no text mentions anybody, wherever it stands and is cut, and the markup still does.
func TestUnlinkedTextMentionsNobody(t *testing.T) {
	parts := strings.Split(tick("@¦@all¦@bob¦@channel¦@www.a/¦all¦ ¦ ¦\n¦´¦´´´¦\\¦*¦_¦~¦&gt; ¦- ¦[¦](¦)¦|¦\n|-|\n¦https://x.test/¦\x01¦&lt;¦:x:"), "¦")
	for seed := range uint64(3000) {
		random := rand.New(rand.NewPCG(seed, 3))
		text := func() (s string) {
			for range random.IntN(10) {
				s += parts[random.IntN(len(parts))]
			}
			return s
		}
		payload := object{"link_names": false, "text": text(), "attachments": []any{
			map[string]any{"title": text(), "title_link": "https://x.test/@y", "text": text(), "color": "good"},
			map[string]any{"text": text(), "color": "good", "footer": "<@olga>"},
		}}
		got, _ := Webhook(payload, []string{"", "slack"}[random.IntN(2)], 80+random.IntN(200))
		if names := slices.Compact(mentions.Names(got)); !slices.Equal(names, []string{"olga"}) || strings.Contains(got, typedMark) {
			t.Fatalf("seed %d: %q mentions %q", seed, got, names)
		}
	}
}
