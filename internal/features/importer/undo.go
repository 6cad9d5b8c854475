package importer

import (
	"context"
	"maps"
	"slices"

	"github.com/klatch-chat/klatch/internal/features/importer/record"
)

// UndoKinds are the kinds that an undo counts. A mapping is a person who went into an existing account.
var UndoKinds = []string{"message", "room", "account", "mapping", "emoji"}

// Undone says what an undo has removed and kept, or what it would.
type Undone struct {
	Removed map[string]int `json:"removed"` // by kind
	Kept    []Kept         `json:"kept"`
}

// Kept is a reason why things of one kind stay.
type Kept struct {
	Kind     string   `json:"kind"`
	Reason   string   `json:"reason"`
	Count    int      `json:"count"`
	Examples []string `json:"examples"` // names, or the IDs of messages
}

const maxKept = 1000 // examples

// count counts something as kept for a reason or, without one, as removed.
func (u *Undone) count(kind, reason, name string) {
	if reason == "" {
		u.Removed[kind]++
		return
	}
	i := slices.IndexFunc(u.Kept, func(k Kept) bool { return k.Kind == kind && k.Reason == reason })
	if i < 0 {
		i, u.Kept = len(u.Kept), append(u.Kept, Kept{Kind: kind, Reason: reason})
	}
	if u.Kept[i].Count++; u.Kept[i].Count <= maxKept {
		u.Kept[i].Examples = append(u.Kept[i].Examples, name)
	}
}

// Undo removes from a node what imports of an export have stored. The export has been read.
func (x *Export) Undo(ctx context.Context, node Node, dryRun bool) (Undone, error) {
	in := x.request(dryRun)
	p, err := call[plan](ctx, node, stepUndo, in)
	if err != nil {
		return Undone{}, err
	}
	some, done := undoRequest{Run: p.Run}, uint64(0)
	err = x.spool.each(func(m *record.Message) (err error) {
		if room := p.Rooms[m.Room]; !room.New && !room.ID.IsZero() {
			some.Messages = append(some.Messages, message{Ref: refOf(m.Ref), Room: room.ID, Row: rowKeysOf(m)})
			if !m.StandIn { // its aliases are other messages
				for _, alias := range m.Aliases {
					some.Messages = append(some.Messages, message{Ref: refOf(alias), Room: room.ID})
				}
			}
		}
		if done++; len(some.Messages) >= batchEvents || done == x.total {
			_, err = call[bool](ctx, node, stepUndoFind, some)
			some.Messages = nil
			x.Progress("undo, searching", done, x.total)
		}
		return err
	})
	done = 0
	for i := 0; err == nil && i < len(in.Rooms); i++ {
		_, err = call[bool](ctx, node, stepUndoRoom, undoRequest{Run: p.Run, Room: in.Rooms[i].Key})
		done += in.Messages[in.Rooms[i].Key]
		x.Progress("undo", done, x.total)
	}
	if err != nil {
		return Undone{}, err
	}
	result, err := call[Undone](ctx, node, stepUndoEnd, undoRequest{Run: p.Run, Emoji: slices.Sorted(maps.Keys(x.emoji))})
	result.Kept = append([]Kept{}, result.Kept...) // not null in JSON
	return result, err
}
