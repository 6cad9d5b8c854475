package importer

import (
	"bytes"
	"context"
	"errors"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/features/community"
	"github.com/klatch-chat/klatch/internal/lifecycle"
)

// addedEmoji are the server's records of the custom emoji that imports have added, by name. The value is the version
// of the image, which tells whether an administrator has replaced it.
var addedEmoji = engine.RecordType[string]{Name: "import.emoji", Owner: lifecycle.Server}

// addEmoji adds a custom emoji, unless the server has one with that name or an administrator has removed it.
func (s *Server) addEmoji(ctx context.Context, in emojiRequest) (emojiOutcome, error) {
	_, exists, err1 := engine.EmojiVersions.Get(s.Store, engine.OfServer, in.Name)
	_, imported, err2 := addedEmoji.Get(s.Store, engine.OfServer, in.Name)
	switch err := errors.Join(err1, err2); {
	case err != nil || exists:
		return emojiOutcome{}, err
	case imported:
		return emojiOutcome{Refusal: "it was deleted here"}, nil
	case in.DryRun:
		return emojiOutcome{New: true}, nil
	}
	image, err := s.SaveEmoji(ctx, bytes.NewReader(in.Image))
	if err == nil {
		_, err = community.SetEmoji(ctx, s.Engine, engine.TheOperator, in.Name, image)
	}
	if refusal, ok := errors.AsType[*engine.Error](err); ok && !errors.Is(err, engine.ErrUnavailable) {
		return emojiOutcome{Refusal: refusal.Message}, nil
	} else if err != nil {
		return emojiOutcome{}, err
	}
	_, err = s.Engine.Update(ctx, func(u *engine.Update) error {
		version, _, err := engine.EmojiVersions.Get(u, engine.OfServer, in.Name)
		return engine.FirstError(err, addedEmoji.Set(u, engine.OfServer, in.Name, version))
	})
	return emojiOutcome{New: true}, err
}

// removeEmoji removes those of the export's custom emoji that an import has added. No manifest lists emoji, so they
// stay while any other export does.
func (u *undo) removeEmoji(ctx context.Context, names []string) error {
	for _, name := range names {
		version, exists, err1 := engine.EmojiVersions.Get(u.Store, engine.OfServer, name)
		added, imported, err2 := addedEmoji.Get(u.Store, engine.OfServer, name)
		err := errors.Join(err1, err2)
		switch {
		case err != nil || !imported:
		case exists && version != added:
			u.result.count("emoji", "was replaced here", name)
		case exists && len(u.ofOthers) > 0:
			u.result.count("emoji", "may be in another export", name)
		default:
			if u.result.count("emoji", "", name); exists && !u.dryRun {
				_, err = community.SetEmoji(ctx, u.Engine, engine.TheOperator, name, engine.StoredFile{})
			}
			u.set(engine.ID{}, &engine.RecordSet{Type: addedEmoji.Name, Key: name})
		}
		if err != nil {
			return err
		}
	}
	return nil
}
