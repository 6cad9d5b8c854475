package storage

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
	"unicode"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/klatch-chat/klatch/engine"
)

// One type is a prefix of another, so that a key without the separator would confuse them. The last
// one outlives its owner.
var (
	worldRecordTypes = []string{"pin", "pinned", engine.RecordRoomSuccessor}
	worldRecordKeys  = []string{"", "a", "a\x00b"}
)

// record sets or removes a record of the server, a user, a room or a message.
func (w *world) record(o engine.Origin, at engine.Stamp) *engine.Event {
	r, seq := w.records, uint64(len(w.logs[o])+1)
	p := &engine.RecordSet{Type: worldRecordTypes[r.IntN(5)/2], Key: worldRecordKeys[r.IntN(3)]}
	e := &engine.Event{Origin: o, Seq: seq, Stamp: at, Kind: engine.KindRecordSet, Payload: p}
	switch owner := r.IntN(8); {
	case owner == 0:
	case owner < 3:
		e.User = w.users[r.IntN(len(w.users))]
	case owner < 5 || len(w.messages) == 0:
		e.Room = w.rooms[r.IntN(len(w.rooms))]
	default:
		m := w.messages[r.IntN(len(w.messages))]
		e.Room, p.Message = m.Room, m.Message
	}
	if earlier := w.all[len(w.all)-1]; earlier.Kind == engine.KindRecordSet && r.IntN(3) == 0 {
		e.Room, e.User, *p = earlier.Room, earlier.User, *earlier.Payload.(*engine.RecordSet)
	}
	p.Value, p.Sealed = "", nil
	switch value := fmt.Sprintf("%d%05d", o, seq); r.IntN(5) {
	case 0:
	case 1:
		p.Sealed = []byte(value)
	default:
		p.Value = value
	}
	return e
}

// appData sets or removes the data of a room or a message.
func (w *world) appData(o engine.Origin, at engine.Stamp) *engine.Event {
	seq := uint64(len(w.logs[o]) + 1)
	p := &engine.RecordSet{Type: engine.RecordRoomData, Value: fmt.Sprintf("%d%05d", o, seq)}
	e := &engine.Event{Origin: o, Seq: seq, Stamp: at, Kind: engine.KindRecordSet, Room: w.rooms[w.apps.IntN(len(w.rooms))], Payload: p}
	if len(w.messages) > 0 && w.apps.IntN(4) > 0 {
		m := w.messages[w.apps.IntN(len(w.messages))]
		e.Room, p.Type, p.Message = m.Room, engine.RecordMessageData, m.Message
	}
	if w.apps.IntN(4) == 0 {
		p.Value = "null"
	}
	return e
}

// appData returns the data that records give a room or one of its messages; "" for none.
func (o *oracle) appData(room, message engine.ID) (data string, set bool) {
	for _, e := range o.events {
		if p, ok := e.Payload.(*engine.RecordSet); ok && strings.HasSuffix(p.Type, ".data") && e.Room == room && p.Message == message {
			data, set = strings.TrimPrefix(p.Value, "null"), true
		}
	}
	if !set || o.released(room, message) {
		return "", false
	}
	return data, true
}

// standing suspends, reinstates, links or unlinks one of the first two accounts.
func (w *world) standing(o engine.Origin, at engine.Stamp) *engine.Event {
	p := &engine.RecordSet{Type: engine.Suspensions.Name, Value: "true"}
	switch w.apps.IntN(8) {
	case 0:
		p.Value = ""
	case 1:
		p.Type, p.Value = engine.IdentityLinks.Name, `{"issuer":""}`
	case 2, 3, 4:
		p.Type, p.Value = engine.IdentityLinks.Name, worldLink
	}
	return &engine.Event{Origin: o, Seq: uint64(len(w.logs[o]) + 1), Stamp: at, Kind: engine.KindRecordSet, User: w.users[w.apps.IntN(2)], Payload: p}
}

const worldLink = `{"issuer":"https://id.example"}`

// suspended reports whether an account is both linked and flagged.
func (o *oracle) suspended(user engine.ID) bool {
	values := map[string]string{}
	for _, e := range o.events {
		if p, ok := e.Payload.(*engine.RecordSet); ok && e.User == user {
			values[p.Type] = p.Value
		}
	}
	return values[engine.Suspensions.Name] != "" && values[engine.IdentityLinks.Name] == worldLink
}

// recordName identifies a record.
type recordName struct {
	owner, message engine.ID
	typ, key       string
}

func nameOfRecord(e *engine.Event) recordName {
	p := e.Payload.(*engine.RecordSet)
	return recordName{cmp.Or(e.Room, e.User), p.Message, p.Type, p.Key}
}

// records returns the last event of each record whose owner is not deleted.
func (o *oracle) records() map[recordName]*engine.Event {
	last := map[recordName]*engine.Event{}
	for _, e := range o.events {
		p, ok := e.Payload.(*engine.RecordSet)
		if !ok {
			continue
		}
		gone := e.Room.IsZero() && !o.user(e.User).ended.IsZero() || !e.Room.IsZero() && o.released(e.Room, p.Message)
		if !gone || p.Type == engine.RecordRoomSuccessor || p.Type == engine.IdentityLinks.Name {
			last[nameOfRecord(e)] = e
		}
	}
	return last
}

// records checks each record alone, and the lists of each owner.
func (c *check) records(r engine.Reader) {
	last, lists := c.o.records(), map[engine.ID][]engine.RecordSet{}
	for _, e := range c.w.all {
		if e.Kind != engine.KindRecordSet {
			continue
		}
		name, want := nameOfRecord(e), engine.RecordSet{}
		if last[name] != nil {
			want = *last[name].Payload.(*engine.RecordSet)
		}
		got, err := r.Record(name.owner, name.message, name.typ, name.key)
		if c.found("record", want.Value != "" || want.Sealed != nil, err) {
			c.same("record", got, want, nil)
			if last[name].ID() == e.ID() {
				lists[name.owner] = append(lists[name.owner], want)
			}
		}
	}
	for _, owner := range slices.Concat(c.w.rooms, c.w.users, []engine.ID{{}}) {
		want := lists[owner]
		slices.SortFunc(want, func(a, b engine.RecordSet) int {
			return cmp.Or(cmp.Compare(a.Type, b.Type), a.Message.Compare(b.Message), cmp.Compare(a.Key, b.Key))
		})
		var got []engine.RecordSet
		for _, typ := range slices.Sorted(slices.Values(append(worldRecordTypes, engine.RecordMessageData, engine.RecordRoomData, engine.Suspensions.Name, engine.IdentityLinks.Name))) {
			list, err := r.Records(owner, typ)
			c.same("error of records", err, error(nil), nil)
			got = append(got, list...)
		}
		c.same("records by type", got, want, nil)
		if s, ok := r.(*Store); ok {
			got, err := s.RecordsOf(owner)
			c.same("records", got, want, err)
		}
	}
}

// An export has only the present values of records, and an import of it has the same records.
func TestExportOfRecords(t *testing.T) {
	t.Parallel()
	sequential(t)
	eachExported(t, 0, func(x *exported) {
		o, shown := newOracle(x.w.all), x.export(ExportOptions{Secrets: true})
		last := o.records()
		for _, e := range x.w.all {
			if p, ok := e.Payload.(*engine.RecordSet); ok && p.Value != "" && unicode.IsDigit(rune(p.Value[0])) { // only numbers are unique
				present := last[nameOfRecord(e)]
				x.holds(string(shown), p.Value, present != nil && present.ID() == e.ID())
			}
		}
		s := imported(x.t, shown)
		(&check{t: x.t, s: s, o: o, w: x.w, rng: x.w.rng}).records(s)
		if regexp.MustCompile(`"sealed":"[^"]`).Match(x.export(ExportOptions{Everything: true})) {
			x.t.Error("an export without secrets has an encrypted value")
		}
	})
}

// An export has the first data of a message only if nothing has replaced it.
func TestExportOmitsReplacedData(t *testing.T) {
	t.Parallel()
	s := openMem(t, vfs.NewMem())
	defer s.Close()
	w, room := newWriter(t, s), engine.ID{1}
	changed := w.event(engine.KindPosted, room, engine.ID{2}, &engine.Posted{Body: "a", Data: `"replaced"`})
	w.append(changed, w.event(engine.KindPosted, room, engine.ID{2}, &engine.Posted{Body: "b", Data: `"kept"`}),
		w.event(engine.KindRecordSet, room, engine.ID{}, &engine.RecordSet{Type: engine.RecordMessageData, Message: changed.ID(), Value: "null"}))
	if shown := string(exportOf(t, s, ExportOptions{})); strings.Contains(shown, `\"replaced\"`) || !strings.Contains(shown, `\"kept\"`) {
		t.Errorf("exported %s", shown)
	}
	if whole := string(exportOf(t, s, wholeExport)); !strings.Contains(whole, `\"replaced\"`) {
		t.Errorf("a whole export is %s", whole)
	}
}
