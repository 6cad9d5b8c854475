package importer

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/feature"
	"github.com/klatch-chat/klatch/internal/features/accounts"
	"github.com/klatch-chat/klatch/internal/lifecycle"
)

// v0.3.0, and no other release, named the room of a person's messages to themselves after that person. This
// migration finds those rooms (migrate_notes_find.go). Once the account is deleted, it gives the room a
// neutral name, and marks the old one for the next erasure. Every node does so, with the same result.

var (
	// namedAfterOwner keeps the verdict on a room, because an erasure removes the usernames that it rests on.
	namedAfterOwner = engine.RecordType[bool]{Name: "import.personal_name", Owner: lifecycle.Room, NoCopy: true}
	erasedNames     = engine.RecordType[bool](lifecycle.ErasedName)
)

// startMigration migrates at once, after each deletion, and every hour: an account that is in no room leaves
// no record of its deletion.
func startMigration(e *engine.Engine, _ feature.Settings) (stop func() error, err error) {
	ctx, cancel := context.WithCancel(context.Background())
	deleted, unwatch := accounts.Deletions.Watch(e)
	stopped := make(chan struct{})
	go func() {
		defer close(stopped)
		for plans := (planCache{}); ctx.Err() == nil; {
			wait := time.Hour
			if err := migrateNotes(ctx, e, plans); err != nil && ctx.Err() == nil {
				if wait = time.Minute; !errors.Is(err, errAlone) {
					e.Logger().Warn("could not migrate the rooms of an earlier import; trying again", "err", err)
				}
			}
			select {
			case <-deleted:
			case <-time.After(wait):
			case <-ctx.Done():
			}
		}
	}()
	return func() error {
		cancel()
		<-stopped
		unwatch()
		return nil
	}, nil
}

func migrateNotes(ctx context.Context, e *engine.Engine, plans planCache) error {
	rooms, err := plans.candidates(ctx, e.Store())
	if err != nil {
		return err
	}
	err = judge(ctx, e, rooms)
	for _, c := range rooms {
		err = engine.FirstError(err, ignoreNotFound(c.anonymize(ctx, e)))
	}
	return err
}

// judge stores a verdict on each room that has none.
func judge(ctx context.Context, e *engine.Engine, rooms []candidate) error {
	var usernames map[engine.ID][]string
	for _, c := range rooms {
		_, gone := e.Store().Room(c.id)
		_, judged, err := namedAfterOwner.GetOf(e.Store(), c.id, "")
		if err := engine.FirstError(err, ignoreNotFound(gone)); err != nil {
			return err
		}
		if judged || gone != nil {
			continue
		}
		if usernames == nil {
			if !e.CatchUpWithMajority(ctx) {
				return errAlone
			}
			if usernames, err = allUsernames(ctx, e.Store()); err != nil {
				return err
			}
		}
		if len(usernames[c.owner]) == 0 { // the account is on its way from another node
			continue
		}
		_, err = e.Update(ctx, func(u *engine.Update) error {
			if _, judged, err := namedAfterOwner.GetOf(u, c.id, ""); err != nil || judged {
				return err
			}
			return namedAfterOwner.Set(u, engine.OfRoom(c.id), "", c.isNamedAfter(usernames[c.owner]))
		})
		if ignoreNotFound(err) != nil {
			return err
		}
	}
	return nil
}

// anonymize removes a deleted person's name from their room. It keeps a name or title that somebody has chosen since.
func (c candidate) anonymize(ctx context.Context, e *engine.Engine) error {
	hash := engine.ErasedName(c.name)
	personal, _, err1 := namedAfterOwner.GetOf(e.Store(), c.id, "")
	_, done, err2 := erasedNames.GetOf(e.Store(), c.id, hash)
	owner, err3 := e.Store().Standing(c.owner)
	if err := engine.FirstError(err1, err2, err3); err != nil || !personal || done || !owner.Deleted {
		return err
	}
	_, err := e.Write(ctx, func(b *engine.Batch) error {
		r, err := b.Tx.Room(c.id)
		if err == nil && r.Title != "" && r.Title == c.title {
			err = b.Append(&engine.Event{Kind: engine.KindRoomDetails, Room: c.id, Payload: &engine.RoomDetails{Title: new("")}})
		}
		if err == nil && accounts.WithoutSuffix(r.Name) == c.name {
			name := fmt.Sprintf("imported-notes-%x", c.id[len(c.id)-4:])
			err = b.Append(&engine.Event{Kind: engine.KindRoomUpdated, Room: c.id, Payload: &engine.RoomUpdated{Name: &name}})
		}
		if err != nil {
			return err
		}
		return erasedNames.SetIn(b, engine.OfRoom(c.id), hash, true)
	})
	return err
}
