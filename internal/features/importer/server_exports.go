package importer

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/lifecycle"
)

// manifests are the server's records of the people and rooms of each imported export. They tell an undo whom
// other exports need.
var manifests = engine.RecordType[manifest]{
	Name: "import.manifest", Owner: lifecycle.Server, NoCopy: true,
	Refs: lifecycle.Refs{"export": lifecycle.Other, "people": lifecycle.WeakUser, "rooms": lifecycle.WeakRoom},
}

// manifest has some of the people or rooms of an export.
type manifest struct {
	Export engine.ID   `json:"export"`
	People []engine.ID `json:"people,omitempty"` // Account.own
	Rooms  []engine.ID `json:"rooms,omitempty"`
}

const manifestIDs = 100 // in one record

// exportID identifies an export, however it is packed and whatever the operator has chosen.
func exportID(in planRequest) engine.ID {
	var keys []string
	for _, p := range in.People {
		keys = append(keys, p.Identity)
	}
	for _, r := range in.Rooms {
		keys = append(keys, fmt.Sprint(r.Key, " ", in.Messages[r.Key]))
	}
	slices.Sort(keys)
	return engine.DerivedID("imported export", fmt.Sprintf("%d %d %q", in.Oldest, in.Newest, keys))
}

// addManifests records the people and rooms of the plan, unless an earlier run has.
func (p *planner) addManifests(export engine.ID) error {
	var parts []manifest
	for keys := range slices.Chunk(slices.Sorted(maps.Keys(p.People)), manifestIDs) {
		m := manifest{Export: export}
		for _, key := range keys {
			m.People = append(m.People, p.People[key].own)
		}
		parts = append(parts, m)
	}
	for keys := range slices.Chunk(slices.Sorted(maps.Keys(p.Rooms)), manifestIDs) {
		m := manifest{Export: export}
		for _, key := range keys {
			if id := p.Rooms[key].ID; !id.IsZero() {
				m.Rooms = append(m.Rooms, id)
			}
		}
		parts = append(parts, m)
	}
	for i, m := range parts {
		key := fmt.Sprint(export, "/", i)
		stored, _, err1 := manifests.Get(p.Store, engine.OfServer, key)
		value, err2 := json.Marshal(m)
		if err := engine.FirstError(err1, err2); err != nil {
			return err
		}
		if !slices.Equal(stored.People, m.People) || !slices.Equal(stored.Rooms, m.Rooms) {
			p.emit(engine.KindRecordSet, engine.ID{}, engine.ID{}, &engine.RecordSet{Type: manifests.Name, Key: key, Value: string(value)})
		}
	}
	return nil
}

// readManifests notes the people and rooms of the other exports, once the rooms are cleared. It returns the keys of
// the records that end with the undo: those of its export, and of any other of which it has left nothing.
func (u *undo) readManifests() (ended []string, _ error) {
	list, err := manifests.List(u.Store, engine.OfServer)
	if err != nil {
		return nil, err
	}
	stays := map[engine.ID]bool{} // by export, if it has rooms
	for _, m := range list {
		export := m.Value.Export
		for _, id := range m.Value.Rooms {
			_, err := u.Store.Room(id)
			if ignoreNotFound(err) != nil {
				return nil, err
			}
			r := u.rooms[id]
			stays[export] = stays[export] || r != nil && r.held || err == nil && export != u.export && (r == nil || r.shared)
		}
	}
	for _, m := range list {
		stay, hasRooms := stays[m.Value.Export]
		if m.Value.Export != u.export && (stay || !hasRooms) {
			for _, id := range slices.Concat(m.Value.People, m.Value.Rooms) {
				u.ofOthers[id] = true
			}
		} else if !stay {
			ended = append(ended, m.Key)
		}
	}
	return ended, nil
}
