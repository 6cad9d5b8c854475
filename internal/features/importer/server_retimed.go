package importer

import (
	"cmp"
	"hash/crc32"
	"slices"
	"strings"
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/features/importer/record"
)

// The id of a message in an app's tables identifies it, whatever its time. The store has that id only as a hash
// together with the time (refOf), so it cannot be looked up. It can be tried against a stored message, though.
// This file finds the messages that are worth trying:
//
//   - those whose time differs as two zones do, whatever their text;
//   - those whose text begins alike, whatever their time.
//
// Rejected: a nonce without the time. It would not find what earlier releases have imported, nor they what this one has.

const (
	zoneStep    = engine.Time(15 * time.Minute / time.Millisecond) // every offset since 1980 is a multiple of it
	zoneSpan    = engine.Time(26 * time.Hour / time.Millisecond)   // from the westernmost zone to the easternmost
	openingSize = 64                                               // bytes of a text that are compared
	alikeTries  = 200                                              // of messages with one opening, in each direction of time
)

// rowKeys find a message of an app's tables, and its parent, under another time.
type rowKeys struct {
	ID, ParentID string
	Opening      uint32
}

// rowKeysOf returns zero for a message of another format.
func rowKeysOf(m *record.Message) rowKeys {
	if !m.UniqueKey {
		return rowKeys{}
	}
	return rowKeys{ID: m.Key, ParentID: m.Parent.Key, Opening: openingOf(printable(m.Text))}
}

// openingOf ignores further lines, where an import names lost files.
func openingOf(text string) uint32 {
	line, _, _ := strings.Cut(strings.TrimSpace(text), "\n")
	return checksum(strings.TrimSpace(line[:min(len(line), openingSize)]))
}

func checksum(text string) uint32 { return crc32.ChecksumIEEE([]byte(text)) }

// roomIndex has the posts that earlier imports have stored in a room, in 32 bytes each.
type roomIndex struct {
	byPhase   []indexEntry   // the key is the time modulo zoneStep
	byOpening []indexEntry   // the key is openingOf the text
	found     map[string]ref // by id: the messages that only their opening has led to, for their replies
}

type indexEntry struct {
	key   uint32
	nonce uint32 // its checksum
	at    engine.Time
}

func compareEntries(a, b indexEntry) int {
	return cmp.Or(cmp.Compare(a.key, b.key), cmp.Compare(a.at, b.at))
}

// indexOf reads a room once for each import or undo.
func (s *Server) indexOf(room engine.ID) (*roomIndex, error) {
	if index, ok := s.indexes[room]; ok {
		return index, nil
	}
	index := &roomIndex{found: map[string]ref{}}
	for span := (engine.Range{Limit: engine.MaxPage}); ; {
		page, err := s.Store.History(room, span, engine.ID{})
		if ignoreNotFound(err) != nil { // a dry run has not created the room
			return nil, err
		}
		for _, m := range page.Items {
			index.add(m)
		}
		if page.Prev == nil {
			break
		}
		span.Before = *page.Prev
	}
	slices.SortFunc(index.byPhase, compareEntries)
	slices.SortFunc(index.byOpening, compareEntries)
	if s.indexes == nil {
		s.indexes = map[engine.ID]*roomIndex{}
	}
	s.indexes[room] = index
	return index, nil
}

func (x *roomIndex) add(m engine.Message) {
	if !m.ID.Origin().Imported() {
		return
	}
	nonce, _, _ := strings.Cut(m.Nonce, copyMark)
	sum := checksum(nonce)
	x.byPhase = append(x.byPhase, indexEntry{uint32(m.At % zoneStep), sum, m.At})
	x.byOpening = append(x.byOpening, indexEntry{openingOf(m.Body), sum, m.At})
}

// inOtherZones returns the refs of an id whose times differ from at as zones do.
func (x *roomIndex) inOtherZones(id string, at engine.Time) []ref {
	key := uint32(at % zoneStep)
	first := search(x.byPhase, key, at-zoneSpan)
	end := search(x.byPhase, key, at+zoneSpan+1)
	return refsAmong(x.byPhase[first:end], key, id, at)
}

// withOpening returns the refs of an id, other than that of at, whose texts have an opening.
func (x *roomIndex) withOpening(id string, at engine.Time, opening uint32) []ref {
	i := search(x.byOpening, opening, at)
	nearest := x.byOpening[max(i-alikeTries, 0):min(i+alikeTries, len(x.byOpening))]
	return refsAmong(nearest, opening, id, at)
}

func search(entries []indexEntry, key uint32, at engine.Time) int {
	i, _ := slices.BinarySearchFunc(entries, indexEntry{key: key, at: at}, compareEntries)
	return i
}

// refsAmong tries an id against the entries that have a key, and another time than at.
func refsAmong(entries []indexEntry, key uint32, id string, at engine.Time) (refs []ref) {
	for _, entry := range entries {
		if entry.key != key || entry.at == at {
			continue
		}
		r := refOf(record.Ref{Key: id, Time: entry.at.Std()})
		if checksum(r.Nonce) == entry.nonce {
			refs = append(refs, r)
		}
	}
	return refs
}

// retimed returns the refs under which earlier imports have stored a message with other times. An undo may have
// deleted them since.
func (s *Server) retimed(m *message) ([]ref, error) {
	if m.Row.ID == "" {
		return nil, nil
	}
	index, err := s.indexOf(m.Room)
	if err != nil {
		return nil, err
	}
	refs := index.inOtherZones(m.Row.ID, m.Ref.At)
	for _, r := range index.withOpening(m.Row.ID, m.Ref.At, m.Row.Opening) {
		if !slices.Contains(refs, r) {
			refs = append(refs, r)
			index.found[m.Row.ID] = r
		}
	}
	return refs, nil
}

// retimedParent returns the parent of a message if an earlier import has stored it with another time, or nil.
func (w *batchWriter) retimedParent(m *message) (*engine.Message, error) {
	if m.Row.ParentID == "" {
		return nil, nil
	}
	index, err := w.indexOf(m.Room)
	if err != nil {
		return nil, err
	}
	for _, r := range append(index.inOtherZones(m.Row.ParentID, m.Parent.At), index.found[m.Row.ParentID]) {
		parent, err := w.earlier(m, r)
		if parent != nil || err != nil {
			return parent, err
		}
	}
	return nil, nil
}
