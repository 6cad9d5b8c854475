package takeout

import (
	"encoding/json"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/features/references"
)

// record is an entry of records.json.
type record struct {
	Room    engine.ID       `json:"room,omitzero"` // with Message, the owner, unless that is the person
	Message engine.ID       `json:"message,omitzero"`
	Key     string          `json:"key,omitempty"`
	Value   json.RawMessage `json:"value,omitempty"`
}

// addRecords writes the person's records by type. Like the settings, they are not for administrators.
func (e *export) addRecords() error {
	if e.contents.Limited {
		return nil
	}
	list, err := references.Personal(e.ctx, e.engine, e.person.User)
	if err != nil {
		return err
	}
	all := map[string][]record{}
	for _, f := range list {
		all[f.Type.Name] = append(all[f.Type.Name], record{f.Owner.Room, f.Owner.Message, f.Key, without([]byte(f.Value), f.Type.Withheld)})
	}
	return e.out.AddJSON("records.json", all)
}

// without removes fields from a value. It returns nil for a malformed one, which an import may contain.
func without(value []byte, withheld []string) []byte {
	if len(withheld) == 0 && json.Valid(value) {
		return value
	}
	var fields map[string]json.RawMessage
	if json.Unmarshal(value, &fields) != nil {
		return nil
	}
	for _, name := range withheld {
		delete(fields, name)
	}
	value, _ = json.Marshal(fields) // they have been decoded
	return value
}
