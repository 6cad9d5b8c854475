package emoji

import "testing"

func TestIsEmoji(t *testing.T) {
	for _, s := range []string{
		"👍", "👍🏽", "❤", "❤️", "❤\ufe0e", "😀", "🇩🇪", "1️⃣", "#⃣", "👩‍👩‍👧‍👦", "🏳️‍⚧️", "👩🏽‍🚀", "🏴󠁧󠁢󠁳󠁣󠁴󠁿", "🧑🏻‍❤️‍💋‍🧑🏿", "☠️", "©️", "⛹🏿‍♀️", "🫩", "➕",
	} {
		if !Valid(s) {
			t.Errorf("%s %+q is an emoji", s, s)
		}
	}
	for _, s := range []string{
		"", "x", "yes", "1", "12", "👍👍", "👍x", "x👍", "👍 ", "👍\u200d", "\u200d👍", "\ufe0f", "🇩", "🇩🇪🇫", "🏽", "⃣", "👍\u202e", "👍\u0301", "❤️\u200b",
		"🏴󠁧󠁢", "\U000e007f", "ü", "\u3164", "👍⃣",
	} {
		if Valid(s) {
			t.Errorf("%s %+q is none", s, s)
		}
	}
}
