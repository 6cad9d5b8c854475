package engine

import (
	"os"
	"strings"
	"testing"

	"github.com/klatch-chat/klatch/internal/text/emoji"
)

// An import turns shortcodes into reactions with this table.
func TestShortcodesAreReactions(t *testing.T) {
	t.Parallel()
	table, err := os.ReadFile("../internal/text/shortcodes/emoji.txt")
	if err != nil {
		t.Fatal(err)
	}
	var all []string
	for line := range strings.Lines(string(table)) {
		if emoji, rest, ok := strings.Cut(line, "\t"); ok {
			all = append(all, emoji)
			for field := range strings.FieldsSeq(rest) {
				if _, skin, ok := strings.Cut(field, "="); ok {
					all = append(all, skin)
				}
			}
		}
	}
	for _, text := range all {
		if err := checkEmoji(text); err != nil || !emoji.Valid(text) {
			t.Errorf("%s is not accepted: %v", text, err)
		}
	}
	if len(all) < 3500 {
		t.Errorf("the table has only %d emoji", len(all))
	}
}
