package references_test

import (
	"context"
	"encoding/json"
	"maps"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/features"
	"github.com/klatch-chat/klatch/internal/lifecycle"
	"github.com/klatch-chat/klatch/internal/testenv/enginetest"
)

// subjects are what a set of records belongs to and refers to.
type subjects struct{ user, room, message engine.ID }

func (s subjects) id(kind lifecycle.Kind) string {
	switch kind &^ lifecycle.Weak {
	case lifecycle.User, lifecycle.Author:
		return s.user.String()
	case lifecycle.Room:
		return s.room.String()
	case lifecycle.Message, lifecycle.Marker:
		return s.message.String()
	}
	return engine.DerivedID("test", "other").String()
}

const withheld = "not for the download"

// value returns a value of a type that has all its references and withheld fields.
func (s subjects) value(d *lifecycle.Declaration, path string) any {
	var v any = reflect.Zero(d.Value).Interface()
	fields := map[string]any{}
	for _, p := range slices.AppendSeq(slices.Clone(d.Withheld), maps.Keys(d.Refs)) {
		rest, within := strings.CutPrefix(p, strings.TrimPrefix(path+".", "."))
		switch field, _, _ := strings.Cut(rest, "."); {
		case p == path && d.Refs[p] == 0:
			v = withheld
		case p == path:
			v = s.id(d.Refs[p])
		case within:
			v, fields[field] = fields, s.value(d, strings.TrimPrefix(path+"."+field, "."))
		}
	}
	eachField(d.Value, "", func(p string, t reflect.Type) {
		if p == path && t.Kind() == reflect.Slice && len(d.Refs) > 0 {
			v = []any{v}
		}
	})
	return v
}

// sample is a record of a declared type.
type sample struct {
	lifecycle.Type
	kind  lifecycle.Kind // of its owner
	owner engine.RecordOwner
	key   string
	value json.RawMessage
}

// samples returns a record of every type, for each kind of owner that it can have.
func (s subjects) samples(t *testing.T) (list []sample) {
	owners := map[lifecycle.Kind]engine.RecordOwner{
		lifecycle.Server: engine.OfServer, lifecycle.User: engine.OfUser(s.user), lifecycle.Room: engine.OfRoom(s.room), lifecycle.Message: {Room: s.room, Message: s.message},
	}
	for _, d := range features.Records() {
		var parts []string
		for _, kind := range d.Key {
			parts = append(parts, s.id(kind))
		}
		if strings.HasSuffix(d.Name, ".") {
			d.Name += "suffix"
		}
		value, err := json.Marshal(s.value(&d, ""))
		must(t, err)
		for kind, owner := range owners {
			if d.Owner&kind == 0 {
				continue
			}
			r := sample{d.Type, kind, owner, strings.Join(parts, "/"), value}
			if kind == lifecycle.Server { // each set has its own
				r.key = strings.TrimPrefix(r.key+"/of "+s.user.String(), "/")
			}
			list = append(list, r)
		}
	}
	return list
}

// site is an engine with two sets of samples. Tests act on the first, and the second must not change.
type site struct {
	*enginetest.Node
	t *testing.T
	subjects
	bystander subjects
}

func fill(t *testing.T) *site {
	s := &site{Node: enginetest.Open(t, engine.Config{}), t: t}
	features.Install(s.Engine)
	for name, to := range map[string]*subjects{"ann": &s.subjects, "bob": &s.bystander} {
		who := s.AddUser(name)
		room := s.AddRoom("of-"+name, who)
		*to = subjects{who.User, room, s.AddPost(who, room, "hello").ID}
	}
	for _, r := range append(s.samples(t), s.bystander.samples(t)...) {
		s.set(r)
	}
	t.Cleanup(func() { s.expect(s.bystander, func(*sample) bool { return true }) })
	return s
}

func (s *site) set(r sample) {
	s.done(s.Update(s.t.Context(), func(u *engine.Update) error {
		return engine.RecordType[json.RawMessage](r.Type).Set(u, r.owner, r.key, r.value)
	}))
}

// write adds an event of the room. Its owner could not: the samples make them a banned guest.
func (s *site) write(ctx context.Context, kind engine.Kind, payload any) (engine.Receipt, error) {
	return s.Write(ctx, func(b *engine.Batch) error {
		return b.Append(&engine.Event{Kind: kind, Room: s.room, Payload: payload})
	})
}

func (s *site) done(_ engine.Receipt, err error) {
	s.t.Helper()
	must(s.t, err)
}

func (s *site) has(r sample) bool {
	value, _, err := engine.RecordType[json.RawMessage](r.Type).Get(s.Store(), r.owner, r.key)
	must(s.t, err)
	return string(value) == string(r.value)
}

// expect checks which samples of some subjects are stored.
func (s *site) expect(of subjects, stored func(*sample) bool) {
	s.t.Helper()
	for _, r := range of.samples(s.t) {
		if want := stored(&r); s.has(r) != want {
			s.t.Errorf("%s %q = %s of %+v: stored is %t, want %t", r.Name, r.key, r.value, r.owner, !want, want)
		}
	}
}
