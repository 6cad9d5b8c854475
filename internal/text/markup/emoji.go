package markup

import (
	"cmp"
	"strings"
	"unicode/utf8"

	"github.com/klatch-chat/klatch/internal/text/shortcodes"
)

const shortcodePattern = `:[a-z0-9_+-]+:(?::skin-tone-[2-6](?:-[2-6])?:)?`

var shortcode = newPattern(":", shortcodePattern)

// emoji converts a shortcode such as :fire:. One that it does not know stays as it is.
func emoji(shortcode string) string {
	e, _ := shortcodes.Emoji(strings.Trim(shortcode, ":"))
	return cmp.Or(e, shortcode)
}

// emojiBetween converts a shortcode unless it is part of something like db:lock:1 or fe80::a:1.
func emojiBetween(before rune, shortcode string, after rune) string {
	if isAlphanumeric(after) && (isAlphanumeric(before) || strings.Trim(shortcode, ":0123456789abcdef") == "") {
		return shortcode
	}
	return emoji(shortcode)
}

// WithEmoji replaces the shortcodes of standard emoji in plain text.
func WithEmoji(text string) string { return shortcode.replace(text, emojiBetween) }

// isAlphanumeric accepts only ASCII: other scripts have no space before a shortcode or a mention.
func isAlphanumeric(r rune) bool { return r < utf8.RuneSelf && inWord(r) }
