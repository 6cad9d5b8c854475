package categories

import (
	"encoding/json"
	"slices"
	"strconv"
	"strings"

	"github.com/klatch-chat/klatch/engine"
)

// importedPrefix begins the ID of a category that an import has created.
const importedPrefix = "import-"

// Importer returns the server's records with which an import changes categories. It remembers its changes.
type Importer struct {
	all    []CategoryName
	placed map[string]string // categories, by room
}

// NewImporter reads the present categories.
func NewImporter(from engine.Reader) (*Importer, error) {
	all, _, err1 := names.Get(from, engine.OfServer, "")
	placed, err2 := places.List(from, engine.OfServer)
	x := &Importer{all, map[string]string{}}
	for _, p := range placed {
		x.placed[p.Key] = p.Value
	}
	return x, engine.FirstError(err1, err2)
}

func listRecord(all []CategoryName) *engine.RecordSet {
	value, _ := json.Marshal(all) // of strings
	return &engine.RecordSet{Type: names.Name, Value: string(value)}
}

// Place puts a room into the category with a name, which it creates if necessary. It returns nil at a limit.
func (x *Importer) Place(room engine.ID, name string) (records []*engine.RecordSet) {
	if runes := []rune(name); len(runes) > maxName {
		name = string(runes[:maxName-1]) + "…"
	}
	if len(x.placed) >= maxRooms || engine.CheckText("name", name, 1, maxName) != nil {
		return nil
	}
	hash := strings.ToLower(engine.DerivedID("category", name).String())
	id := importedPrefix + hash[len(hash)-9:]
	i := slices.IndexFunc(x.all, func(c CategoryName) bool { return c.ID == id || strings.EqualFold(c.Name, name) })
	if i < 0 {
		all := append(x.all, CategoryName{id, name})
		if records = append(records, listRecord(all)); len(all) > maxCategories || len(records[0].Value) > engine.MaxRecordValue {
			return nil
		}
		i, x.all = len(x.all), all
	}
	x.placed[room.String()] = x.all[i].ID
	return append(records, &engine.RecordSet{Type: places.Name, Key: room.String(), Value: strconv.Quote(x.all[i].ID)})
}

// Remove takes a room out of its category. A category that an import has created goes with its last room.
func (x *Importer) Remove(room engine.ID) []*engine.RecordSet {
	id, placed := x.placed[room.String()]
	if !placed {
		return nil
	}
	delete(x.placed, room.String())
	records, stays := []*engine.RecordSet{{Type: places.Name, Key: room.String()}}, !strings.HasPrefix(id, importedPrefix)
	for _, other := range x.placed {
		stays = stays || other == id
	}
	if stays {
		return records
	}
	x.all = slices.DeleteFunc(x.all, func(c CategoryName) bool { return c.ID == id })
	return append(records, listRecord(x.all))
}
