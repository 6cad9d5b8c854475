package references

import (
	"cmp"
	"context"
	"encoding/json"
	"slices"
	"strings"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/lifecycle"
)

// moving returns the records that name a room, and move to its copy.
func moving(ctx context.Context, e *engine.Engine, room engine.ID) ([]Found, error) {
	return find(ctx, e, engine.ID{}, "", declared(e, lifecycle.Moves), func(f *Found) (bool, error) {
		return slices.Contains(f.ids(lifecycle.WeakRoom), room), nil
	})
}

// ids returns the references of one kind in a record's value.
func (f *Found) ids(kind lifecycle.Kind) (ids []engine.ID) {
	for _, ref := range f.Type.References("", f.Value) {
		if id, err := engine.ParseID(ref.ID); err == nil && ref.Kind == kind {
			ids = append(ids, id)
		}
	}
	return ids
}

// MessagesToMove returns the messages for whose copies Move would ask.
func MessagesToMove(ctx context.Context, e *engine.Engine, room engine.ID) (messages []engine.ID, _ error) {
	list, err := moving(ctx, e, room)
	for _, f := range list {
		messages = append(messages, f.ids(lifecycle.WeakMessage)...)
	}
	return messages, err
}

// Move replaces a room and its messages in the records that lifecycle.Moves selects, also within links.
func Move(ctx context.Context, e *engine.Engine, from, to engine.ID, copyOf func(message engine.ID) engine.ID) error {
	list, err := moving(ctx, e, from)
	for some := range slices.Chunk(list, recordsAtOnce) {
		if err != nil {
			break
		}
		_, err = e.Update(ctx, func(u *engine.Update) (err error) {
			for _, f := range some {
				err = cmp.Or(err, engine.IgnoreNotFound(f.move(u, from, to, copyOf)))
			}
			return err
		})
	}
	return err
}

// move reads the record again, because it may have changed since it was found.
func (f *Found) move(u *engine.Update, from, to engine.ID, copyOf func(engine.ID) engine.ID) error {
	now, err := u.Record(f.Owner.User, engine.ID{}, f.name, f.Key)
	if f.Value = now.Value; err != nil || !slices.Contains(f.ids(lifecycle.WeakRoom), from) {
		return err
	}
	value := strings.ReplaceAll(f.Value, from.String(), to.String())
	for _, message := range f.ids(lifecycle.WeakMessage) {
		value = strings.ReplaceAll(value, message.String(), copyOf(message).String())
	}
	return engine.RecordType[json.RawMessage]{Name: f.name}.Set(u, f.Owner, f.Key, json.RawMessage(value))
}
