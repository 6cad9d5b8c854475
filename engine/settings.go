package engine

import (
	"net/url"
	"strings"

	"github.com/klatch-chat/klatch/internal/lifecycle"
	"github.com/klatch-chat/klatch/internal/text/emoji"
)

// Package community changes the server's settings and custom emoji. The engine enforces them.

// RecordSetting is the type of the records of the community's settings.
const RecordSetting = "server.setting"

// RecordEmoji is the type of the records of custom emoji. The key is the name, and the value the
// version of the image.
const RecordEmoji = "server.emoji"

// The records of these types.
var (
	Settings      = RecordType[string]{Name: RecordSetting, Owner: lifecycle.Server}
	EmojiVersions = RecordType[string]{Name: RecordEmoji, Owner: lifecycle.Server}
)

// Setting returns a setting of the community; "" if it has its default.
func (e *Engine) Setting(key string) (string, error) {
	value, _, err := Settings.GetOf(e.store, ID{}, key)
	return value, err
}

// checkNewReaction checks the first reaction of its kind to a message.
func checkNewReaction(from Reader, text string) error {
	if emoji.Valid(text) {
		return nil
	}
	name := strings.Trim(text, ":")
	_, found, err := EmojiVersions.GetOf(from, ID{}, name)
	if err == nil && (!found || text != ":"+name+":") {
		err = InvalidField("emoji", "malformed", "emoji must be one emoji, or the :name: of a custom one")
	}
	return err
}

// EmojiURL returns the address of a custom emoji's image, relative to the server's.
func EmojiURL(name, version string) string {
	return "api/v1/emoji/" + url.PathEscape(name) + "/image?v=" + version
}
