// Package shortcodes has the names of the standard emoji, as Slack and GitHub write them.
package shortcodes

import (
	_ "embed"
	"strings"
	"sync"
)

//go:generate go run emoji_generate.go ../../../web/node_modules/emojibase-data

// emojiTable has a line for each emoji, with three columns: the emoji, its names, and its skin
// tones by Slack's numbers, such as 3=👍🏼.
//
//go:embed emoji.txt
var emojiTable string

type emojiEntry struct{ emoji, skins string }

var emojiByName = sync.OnceValue(func() map[string]emojiEntry {
	byName := map[string]emojiEntry{}
	for line := range strings.Lines(emojiTable) {
		if columns := strings.SplitN(strings.TrimSpace(line)+"\t", "\t", 3); len(columns) == 3 {
			for name := range strings.FieldsSeq(columns[1]) {
				byName[name] = emojiEntry{columns[0], columns[2]}
			}
		}
	}
	return byName
})

// slackTones writes Mattermost's skin tones as Slack does.
var slackTones = strings.NewReplacer("_light_skin_tone", "::skin-tone-2", "_medium_light_skin_tone", "::skin-tone-3",
	"_medium_skin_tone", "::skin-tone-4", "_medium_dark_skin_tone", "::skin-tone-5", "_dark_skin_tone", "::skin-tone-6")

// Emoji returns the standard emoji with a shortcode, which has no colons around it. A skin tone is
// written as in "+1::skin-tone-4" or "+1_medium_skin_tone".
func Emoji(name string) (emoji string, ok bool) {
	if strings.HasSuffix(name, "_skin_tone") {
		name = slackTones.Replace(name)
	}
	name, tone, toned := strings.Cut(name, "::skin-tone-")
	e, ok := emojiByName()[name]
	if !toned {
		return e.emoji, ok
	}
	if first, second, _ := strings.Cut(strings.Replace(tone, "::skin-tone-", "-", 1), "-"); second == "" || second == first {
		tone = first
	} else {
		tone = first + "-" + second // of two people
	}
	for skin := range strings.FieldsSeq(e.skins) {
		if emoji, found := strings.CutPrefix(skin, tone+"="); found {
			return emoji, true
		}
	}
	return e.emoji, ok
}
