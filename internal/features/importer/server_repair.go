package importer

import (
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/features/groups"
	"github.com/klatch-chat/klatch/internal/features/importer/record"
	"github.com/klatch-chat/klatch/internal/features/invites"
	"github.com/klatch-chat/klatch/internal/lifecycle"
)

// An undo cannot remove a room in which people have written, and it does not know what the mistake was. So it only
// marks the room, and the next import repairs it:
//
//   - A public room that is to be private closes, and loses the members whom the export does not list.
//   - If others depend on that room or are invited to it, the history gets a new one. The messages
//     that the undo had to keep move there.
//   - A deleted room is replaced.

var (
	// cleared are the server's records of the rooms in which an undo has found history, until an import uses them
	// again. The key is that of clearedKey.
	cleared = engine.RecordType[bool]{Name: "import.cleared", Owner: lifecycle.Server, Key: lifecycle.Key{lifecycle.Other, lifecycle.Other}}
	// replaced are the server's records of the rooms that an import has created, and another has replaced, by ID.
	replaced = engine.RecordType[bool]{Name: "import.replaced", Owner: lifecycle.Server, Key: lifecycle.Key{lifecycle.Other}}
)

func sourceID(key string) string { return engine.DerivedID("imported room", key).String() }

func clearedKey(key string, room engine.ID) string { return sourceID(key) + "/" + room.String() }

func (p *planner) readCleared() error {
	list, err := cleared.List(p.Store, engine.OfServer)
	for _, r := range list {
		source, room, _ := strings.Cut(r.Key, "/")
		if id, bad := engine.ParseID(room); bad == nil {
			p.cleared[source] = append(p.cleared[source], id)
		}
	}
	return err
}

func (p *planner) isCleared(key string, room engine.ID) bool {
	return slices.Contains(p.cleared[sourceID(key)], room)
}

// destination is where the history of a room goes.
type destination struct {
	own engine.ID // the room that an import creates for it
	id  engine.ID // that, or an existing one
}

// destinationOf returns where earlier imports have put a room, unless that must be replaced.
func (p *planner) destinationOf(r record.Room) (d destination, err error) {
	if r.AppKey != "" {
		return p.keyedDestination(r)
	}
	if d.own, err = p.ownID("imported room", r.Key); err != nil {
		return d, err
	}
	if d.id, _, err = p.targetOf(d.own); err != nil || !p.isCleared(r.Key, d.id) {
		return d, err
	}
	if usable, err := p.isUsable(d, r); usable || err != nil {
		return d, err
	}
	if d.id == d.own {
		p.setOfServer(replaced.Name, d.own.String(), "true")
		d.own = successorOf(d.own)
	} else {
		p.setOfServer(targets.Name, d.own.String(), "")
	}
	return destination{d.own, d.own}, nil
}

// isUsable reports whether a cleared room can take its history again, if necessary by closing.
func (p *planner) isUsable(d destination, r record.Room) (bool, error) {
	here, err := p.Store.Room(d.id)
	if err != nil || r.Access == record.Public || d.id != d.own {
		return err == nil && r.Access == record.Public, ignoreNotFound(err)
	}
	if _, dated, err := membersAsOf.GetOf(p.Store, d.id, ""); err != nil || dated && here.Private {
		return true, err
	}
	hasGroups, err1 := groups.Attached(p.Engine.Store(), d.id)
	merged, err2 := targets.List(p.Store, engine.OfServer)
	invited, err3 := invites.Pending(p.Engine, d.id)
	shared := false
	for _, target := range merged {
		shared = shared || target.Value == d.id
	}
	return !here.Default && !hasGroups && !invited && !shared, errors.Join(err1, err2, err3)
}

// endRepair unmarks the room that takes a history, and notes the others from which messages must move to it.
func (p *planner) endRepair(key string, room *Room) error {
	if room.Refusal != "" {
		return nil
	}
	for _, id := range p.cleared[sourceID(key)] {
		held, err := p.isHeld(id)
		former, gone := p.Store.Room(id)
		switch err := errors.Join(err, ignoreNotFound(gone)); {
		case err != nil:
			return err
		case id == room.ID || gone != nil:
			p.setOfServer(cleared.Name, clearedKey(key, id), "")
		case (room.Private || !former.Private) && !held:
			room.Former = append(room.Former, id)
		}
	}
	return nil
}

// closeRooms makes the rooms private that a plan closes. The plan is then outdated: anybody could join until now.
func (s *Server) closeRooms(ctx context.Context, rooms []engine.ID) error {
	l := s.newLog()
	l.stamp = s.Engine.Newest()
	for _, id := range rooms {
		l.add(s.now(), engine.KindRecordSet, id, engine.ID{}, &engine.RecordSet{Type: membersAsOf.Name})
		l.add(s.now(), engine.KindRoomUpdated, id, engine.ID{}, &engine.RoomUpdated{Private: new(true)})
	}
	if err := s.write(&l, writeEvents); err != nil {
		return err
	}
	return s.share(ctx)
}

// moveFromFormer deletes the posts of a message from its former rooms. It keeps what people have edited there.
func (w *batchWriter) moveFromFormer(m *message) error {
	for _, room := range m.Former {
		then, err := w.at(room, m.Ref.At)
		if err != nil {
			return err
		}
		for i := range m.Parts {
			if old := then[partNonce(m.Ref.Nonce, i)]; old != nil && editedHere(old) {
				m.Parts[i], m.Edited = part{old.Body, old.Mentions}, true
			}
		}
		for nonce, old := range then {
			if isPartOf(nonce, m.Ref.Nonce) && !old.Deleted && old.ID.Origin().Imported() {
				old.Deleted, w.changed[room], w.stamp = true, true, max(w.stamp, w.newest)
				w.add(m.Ref.At, engine.KindDeleted, room, engine.ID{}, &engine.Deleted{Message: old.ID})
			}
		}
	}
	return nil
}
