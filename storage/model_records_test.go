package storage

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/klatch-chat/klatch/engine"
)

// One type is a prefix of the other, so that a key without the separator would confuse them.
var (
	worldRecordTypes = []string{"pin", "pinned"}
	worldRecordKeys  = []string{"", "a", "a\x00b"}
)

// record sets or removes a record of the server, a user or a room.
func (w *world) record(o engine.Origin, at engine.Stamp) *engine.Event {
	r, seq := w.records, uint64(len(w.logs[o])+1)
	p := &engine.RecordSet{Type: worldRecordTypes[r.IntN(2)], Key: worldRecordKeys[r.IntN(3)]}
	if r.IntN(4) > 0 {
		p.Value = fmt.Sprintf(`{"seq":%d}`, seq)
	}
	e := &engine.Event{Origin: o, Seq: seq, Stamp: at, Kind: engine.KindRecordSet, Payload: p}
	switch r.IntN(4) {
	case 0:
	case 1:
		e.User = w.users[0]
	default:
		e.Room = w.rooms[r.IntN(len(w.rooms))]
	}
	return e
}

// records checks each record alone, and the list of each owner.
func (c *check) records() {
	type name struct {
		owner    engine.ID
		typ, key string
	}
	values := map[name]string{}
	for _, e := range c.o.events {
		if p, ok := e.Payload.(*engine.RecordSet); ok {
			values[name{cmp.Or(e.Room, e.User), p.Type, p.Key}] = p.Value
		}
	}
	for _, owner := range slices.Concat(c.w.rooms, []engine.ID{{}, c.w.users[0]}) {
		var want []engine.RecordSet
		for _, typ := range worldRecordTypes {
			for _, key := range worldRecordKeys {
				value := values[name{owner, typ, key}]
				if text, err := c.s.Record(owner, typ, key); c.found("record", value != "", err) {
					c.same("record", text, value, nil)
					want = append(want, engine.RecordSet{Type: typ, Key: key, Value: value})
				}
			}
		}
		got, err := c.s.RecordsOf(owner)
		c.same("records", got, want, err)
	}
}
