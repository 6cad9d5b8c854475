package engine

import "testing"

func TestVisible(t *testing.T) {
	t.Parallel()
	for _, s := range []string{"a", " a", "👍", "❤️", "\u202ea", "½", "́", "\U0001fae9", "\ue000", "한"} {
		if !IsVisible(s) {
			t.Errorf("%+q can be seen", s)
		}
	}
	for _, s := range []string{"", " ", "\n", "\u00a0", "\u200b", "\u200d\u200c", "\u2060", "\ufeff", "\u3164", "\uffa0", "\u115f", "\u2800", "\u00ad", "\ufe0f", "\u202e", "\u2067 \u2069", "\U000e0041", "\u034f", "\u180e"} {
		if IsVisible(s) {
			t.Errorf("%+q cannot be seen", s)
		}
	}
}
