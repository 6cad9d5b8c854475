package community

import (
	"context"
	"fmt"
	"regexp"
	"strings"

	"github.com/klatch-chat/klatch/engine"
)

const maxCustomEmoji = 1000 // all are listed at once

var (
	emojiName = regexp.MustCompile(`^[a-z0-9_+-]{2,30}$`)
)

// CustomEmoji is an image that bodies and reactions write as its name between colons.
type CustomEmoji struct {
	Name string `json:"name" schema:"EmojiName"`
	URL  string `json:"url"` // relative to the server's; it changes with the image
}

// ListEmoji lists the custom emoji in order of name.
func ListEmoji(e *engine.Engine) ([]CustomEmoji, error) {
	records, err := engine.EmojiVersions.List(e.Store(), engine.OfServer)
	list := make([]CustomEmoji, len(records))
	for i, r := range records {
		list[i] = CustomEmoji{r.Key, engine.EmojiURL(r.Key, r.Value)}
	}
	return list, err
}

// EmojiImage returns the image of a custom emoji.
func EmojiImage(e *engine.Engine, name string) (engine.FileHash, error) {
	return AvatarOf(e, imageOwner(engine.EmojiVersions, name))
}

// SetEmoji adds or replaces a custom emoji, or removes it if the image's hash is zero. Messages and
// reactions that use a removed one show its name.
func SetEmoji(ctx context.Context, e *engine.Engine, who *engine.Identity, name string, image engine.StoredFile) (engine.Receipt, error) {
	name = strings.ToLower(strings.Trim(name, ":")) // as people type it
	if !emojiName.MatchString(name) {
		return engine.Receipt{}, engine.InvalidField("name", "malformed", "an emoji's name has 2 to 30 characters of a-z, 0-9, _, + and -")
	}
	return setImage(ctx, e, who, engine.EmojiVersions, name, image, func(b *engine.Batch) error {
		if _, found, err := engine.EmojiVersions.GetOf(b.Tx, engine.ID{}, name); err != nil || found {
			return err
		}
		if image.Hash.IsZero() {
			return &engine.Error{Code: engine.CodeNotFound, Message: "there is no custom emoji :" + name + ":"}
		}
		all, err := engine.EmojiVersions.List(b.Tx, engine.OfServer)
		if err == nil && len(all) >= maxCustomEmoji {
			err = &engine.Error{Code: engine.CodeConflict, Message: fmt.Sprintf("a server may have %d custom emoji: remove one first", maxCustomEmoji)}
		}
		return err
	})
}
