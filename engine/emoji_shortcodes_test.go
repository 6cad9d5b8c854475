package engine

import (
	"os"
	"strings"
	"testing"
)

// An import turns shortcodes into reactions with this table.
func TestShortcodesAreReactions(t *testing.T) {
	table, err := os.ReadFile("../internal/markup/emoji.txt")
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
	for _, emoji := range all {
		if err := checkEmoji(emoji); err != nil || !isEmoji(emoji) {
			t.Errorf("%s is not accepted: %v", emoji, err)
		}
	}
	if len(all) < 3500 {
		t.Errorf("the table has only %d emoji", len(all))
	}
}
