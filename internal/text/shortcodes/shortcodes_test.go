package shortcodes

import (
	"strings"
	"testing"
)

func TestEmoji(t *testing.T) {
	for want, names := range map[string]string{
		"👍": "+1 thumbsup", "👍🏼": "+1::skin-tone-3 thumbsup_medium_light_skin_tone", "👍🏽": "+1_medium_skin_tone",
		"❤️": "heart heart::skin-tone-2", "⭐": "star", "🇩🇪": "flag-de de", "1️⃣": "one", "🤖": "robot_face robot",
		"🤝🏿": "handshake::skin-tone-6-6", "🫱🏻‍🫲🏾": "handshake::skin-tone-2-5 handshake_light_skin_tone_medium_dark_skin_tone",
		"": "partyparrot partyparrot::skin-tone-2 skin-tone-2 :fire: License",
	} {
		for name := range strings.FieldsSeq(names) {
			if got, ok := Emoji(name); got != want || ok != (want != "") {
				t.Errorf("%s is %q, %v; want %q", name, got, ok, want)
			}
		}
	}
}
