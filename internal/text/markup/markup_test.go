package markup

import "testing"

func TestShortcodesInText(t *testing.T) {
	if got := plain("db:lock:1 fe80::a:1 up:rocket:"); got != "db:lock:1 fe80::a:1 up🚀" {
		t.Errorf("got %q", got)
	}
}

func member(name string) (string, bool) {
	return "{" + name + "}", name == "ada" || name == "ada.l" || name == "jr."
}

func TestMattermost(t *testing.T) {
	const same = "="
	for text, want := range map[string]string{
		"@ada, @Ada. @ADA.L... _@ada_ (@jr..) 様@ada":                        "{ada}, {ada}. {ada.l}... _{ada}_ ({jr.}.) 様{ada}",
		`@adam @ada.x @channel x@ada \@ada https://x.test/@ada [a](/@ada)`:  same,
		"´@ada :x:´ *a* &lt; <@U1> <https://x.test|a> <!here>\n>b\n    c  ": same,
		"@ada\n´´´\n@ada":                            "{ada}\n´´´\n@ada",
		"a\x00\r\n:+1_dark_skin_tone: :own: 1:100:1": "a\n👍🏿 :own: 1:100:1",
	} {
		if want == same {
			want = text
		}
		if got := Mattermost(tick(text), nil, member); got != tick(want) {
			t.Errorf("%q is %q, want %q", text, got, want)
		}
	}
	attachment := map[string]any{"text": "by @ada", "fields": []any{map[string]any{"title": "n", "value": 1e6}}}
	if got := Mattermost("done", []any{attachment, nil}, member); got != "done\n\nby {ada}\n\n**n:** 1000000" {
		t.Errorf("got %q", got)
	}
}

func known(sign, id, _ string) (string, bool) { return sign + "{" + id + "}", id != "C9" }

func TestSlack(t *testing.T) {
	for text, want := range map[string]string{
		"*<@U1|old>* <#C1> <#C9|gone> <tel:123|1 23>":   "**@{U1}** #{C1} #gone 1 23",
		"´<http://a.test|a.test> <@U1> &lt;@U1&gt;´":    "´a.test @{U1} <@U1>´",
		"どうも:pray::skin-tone-2: :wave::wave: fe80::a:1": "どうも🙏🏻 👋👋 fe80::a:1",
	} {
		if got := Slack(tick(text), nil, nil, known); got != tick(want) {
			t.Errorf("%q is %q, want %q", text, got, want)
		}
	}
}

func BenchmarkText(b *testing.B) {
	for name, text := range map[string]string{
		"plain":  "I think that we should ship it on Tuesday, after the review is done.",
		"marked": "<@U1> @ada we should *ship* it on Tuesday: <https://x.test/a|the review> :tada:",
	} {
		b.Run("slack/"+name, func(b *testing.B) {
			for b.Loop() {
				Slack(text, nil, nil, known)
			}
		})
		b.Run("mattermost/"+name, func(b *testing.B) {
			for b.Loop() {
				Mattermost(text, nil, member)
			}
		})
	}
}
