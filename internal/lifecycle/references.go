package lifecycle

import (
	"encoding/json"
	"slices"
	"strings"
)

// Reference is a text of a record, at a place that is declared to hold an ID.
type Reference struct {
	Kind Kind
	ID   string
}

// Refers reports whether the key or the value has a reference of exactly one of these kinds.
func (t *Type) Refers(kinds ...Kind) bool {
	for _, kind := range t.Refs {
		if slices.Contains(kinds, kind) {
			return true
		}
	}
	return slices.ContainsFunc(t.Key, func(kind Kind) bool { return slices.Contains(kinds, kind) })
}

// References returns the references of a record, those of its key first.
func (t *Type) References(key, value string) (found []Reference) {
	parts := strings.Split(key, "/")
	for i, kind := range t.Key[:min(len(t.Key), len(parts))] {
		found = append(found, Reference{kind, parts[i]})
	}
	var tree any
	if len(t.Refs) == 0 || json.Unmarshal([]byte(value), &tree) != nil { // a secret record has no value here
		return found
	}
	for path, kind := range t.Refs {
		eachText(tree, path, func(text string) { found = append(found, Reference{kind, text}) })
	}
	return found
}

func eachText(tree any, path string, fn func(string)) {
	switch v := tree.(type) {
	case string:
		if path == "" {
			fn(v)
		}
	case []any:
		for _, item := range v {
			eachText(item, path, fn)
		}
	case map[string]any:
		if field, rest, _ := strings.Cut(path, "."); field != "" {
			eachText(v[field], rest, fn)
		}
	}
}

// Moves reports whether the records of a type outlast a room that their value names, and then refer to its copy.
func Moves(t *Type) bool {
	value := Type{Refs: t.Refs}
	return !t.NoCopy && t.Owner&(Room|Message) == 0 && value.Refers(WeakRoom)
}
