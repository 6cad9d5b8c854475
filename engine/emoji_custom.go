package engine

import (
	"context"
	"fmt"
	"net/url"
	"regexp"
	"strings"
)

// RecordEmoji is the type of the records of custom emoji. The key is the name, and the value the
// version of the image (community.go).
const RecordEmoji = "server.emoji"

const maxCustomEmoji = 1000 // all are listed at once

var (
	customEmoji = RecordType[string]{Name: RecordEmoji}
	emojiName   = regexp.MustCompile(`^[a-z0-9_+-]{2,30}$`)
)

// CustomEmoji is an image that bodies and reactions write as its name between colons.
type CustomEmoji struct {
	Name string `json:"name" schema:"EmojiName"`
	URL  string `json:"url"` // relative to the server's; it changes with the image
}

// CustomEmoji lists the custom emoji in order of name.
func (e *Engine) CustomEmoji() ([]CustomEmoji, error) {
	records, err := customEmoji.List(e.store, ofServer)
	list := make([]CustomEmoji, len(records))
	for i, r := range records {
		list[i] = CustomEmoji{r.Key, fmt.Sprintf("api/v1/emoji/%s/image?v=%s", url.PathEscape(r.Key), r.Value)}
	}
	return list, err
}

// EmojiImage returns the image of a custom emoji.
func (e *Engine) EmojiImage(name string) (FileHash, error) {
	return e.AvatarOf(imageOwner(customEmoji, name))
}

// SetEmoji adds or replaces a custom emoji, or removes it if the image's hash is zero. Messages and
// reactions that use a removed one show its name.
func (e *Engine) SetEmoji(ctx context.Context, who *Identity, name string, image StoredFile) (Receipt, error) {
	name = strings.ToLower(strings.Trim(name, ":")) // as people type it
	if !emojiName.MatchString(name) {
		return Receipt{}, invalidField("name", "malformed", "an emoji's name has 2 to 30 characters of a-z, 0-9, _, + and -")
	}
	return e.setImage(ctx, who, customEmoji, name, image, func(b *batch) error {
		if _, found, err := customEmoji.get(b.tx, ID{}, name); err != nil || found {
			return err
		}
		if image.Hash.IsZero() {
			return &Error{Code: CodeNotFound, Message: "there is no custom emoji :" + name + ":"}
		}
		all, err := customEmoji.List(b.tx, ofServer)
		if err == nil && len(all) >= maxCustomEmoji {
			err = &Error{Code: CodeConflict, Message: fmt.Sprintf("a server may have %d custom emoji: remove one first", maxCustomEmoji)}
		}
		return err
	})
}

// checkNewReaction checks the first reaction of its kind to a message.
func checkNewReaction(from Reader, emoji string) error {
	if isEmoji(emoji) {
		return nil
	}
	name := strings.Trim(emoji, ":")
	_, found, err := customEmoji.get(from, ID{}, name)
	if err == nil && (!found || emoji != ":"+name+":") {
		err = invalidField("emoji", "malformed", "emoji must be one emoji, or the :name: of a custom one")
	}
	return err
}
