package community

import (
	"context"
	"fmt"
	"regexp"
	"strings"

	"github.com/klatch-chat/klatch/internal/core"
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
func ListEmoji(e *core.Engine) ([]CustomEmoji, error) {
	records, err := core.EmojiVersions.List(e.Store(), core.OfServer)
	list := make([]CustomEmoji, len(records))
	for i, r := range records {
		list[i] = CustomEmoji{r.Key, core.EmojiURL(r.Key, r.Value)}
	}
	return list, err
}

// EmojiImage returns the image of a custom emoji.
func EmojiImage(e *core.Engine, name string) (core.FileHash, error) {
	return AvatarOf(e, imageOwner(core.EmojiVersions, name))
}

// SetEmoji adds or replaces a custom emoji, or removes it if the image's hash is zero. Messages and
// reactions that use a removed one show its name.
func SetEmoji(ctx context.Context, e *core.Engine, who *core.Identity, name string, image core.StoredFile) (core.Receipt, error) {
	name = strings.ToLower(strings.Trim(name, ":")) // as people type it
	if !emojiName.MatchString(name) {
		return core.Receipt{}, core.InvalidField("name", "malformed", "an emoji's name has 2 to 30 characters of a-z, 0-9, _, + and -")
	}
	return setImage(ctx, e, who, core.EmojiVersions, name, image, func(b *core.Batch) error {
		if _, found, err := core.EmojiVersions.GetOf(b.Tx, core.ID{}, name); err != nil || found {
			return err
		}
		if image.Hash.IsZero() {
			return &core.Error{Code: core.CodeNotFound, Message: "there is no custom emoji :" + name + ":"}
		}
		all, err := core.EmojiVersions.List(b.Tx, core.OfServer)
		if err == nil && len(all) >= maxCustomEmoji {
			err = &core.Error{Code: core.CodeConflict, Message: fmt.Sprintf("a server may have %d custom emoji: remove one first", maxCustomEmoji)}
		}
		return err
	})
}
