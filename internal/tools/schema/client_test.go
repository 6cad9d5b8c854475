package schema

import (
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/klatch-chat/klatch/engine/client"
)

// TestGoClient fails when the types of engine/client drift from the server's. They are not
// generated, because their released form merges several types of the server into one, and has
// its own names and order of fields.
func TestGoClient(t *testing.T) {
	_, frames := readDocuments(t)
	// Each type of the client, and the schemas and messages that it decodes.
	for typ, sources := range map[reflect.Type]string{
		reflect.TypeFor[client.User]():        "User server.user_updated",
		reflect.TypeFor[client.Room]():        "Room server.room_created server.room_updated",
		reflect.TypeFor[client.Last]():        "Last",
		reflect.TypeFor[client.Message]():     "Message FoundMessage server.message server.message_edited",
		reflect.TypeFor[client.Reacted]():     "ReactionCount",
		reflect.TypeFor[client.Attachment]():  "Attachment",
		reflect.TypeFor[client.Ready]():       "server.ready",
		reflect.TypeFor[client.Heartbeat]():   "Heartbeat",
		reflect.TypeFor[client.Reset]():       "server.reset",
		reflect.TypeFor[client.Checkpoint]():  "server.checkpoint",
		reflect.TypeFor[client.Deleted]():     "server.message_deleted",
		reflect.TypeFor[client.Reaction]():    "server.reaction server.reaction_count",
		reflect.TypeFor[client.Member]():      "server.member_joined server.member_left",
		reflect.TypeFor[client.Read]():        "server.read",
		reflect.TypeFor[client.Typing]():      "server.typing",
		reflect.TypeFor[client.Presence]():    "server.presence",
		reflect.TypeFor[client.Interaction](): "server.interaction",
		reflect.TypeFor[client.Signal]():      "server.signal",
	} {
		sent := map[string]*Schema{}
		for source := range strings.FieldsSeq(sources) {
			s, isMessage := frames.Components.Schemas[source], strings.HasPrefix(source, "server.")
			if isMessage {
				s = frames.Components.Messages[source].Payload
			}
			if s == nil {
				t.Fatalf("docs/asyncapi.yaml has no %s, which %v decodes", source, typ)
			}
			for name, field := range s.Properties {
				if !isMessage || name != "type" { // that is Event.Type
					sent[name] = field
				}
			}
		}
		for f := range typ.Fields() {
			name, _, _ := strings.Cut(f.Tag.Get("json"), ",")
			if sent[name] == nil {
				t.Errorf("%v.%s: the server sends no field %q", typ, f.Name, name)
			} else if !frames.decodes(f.Type, sent[name]) {
				t.Errorf("%v.%s: a %v cannot hold the server's %s", typ, f.Name, f.Type, frames.tsType(sent[name]))
			}
			delete(sent, name)
		}
		for name := range sent {
			t.Errorf("%v lacks the field %q of %s: add it", typ, name, sources)
		}
	}
}

// decodes reports whether a Go type can hold the values of a schema. The fields of structs are
// checked under their own types.
func (d document) decodes(t reflect.Type, s *Schema) bool {
	if s = d.resolve(s); s.AnyOf != nil {
		s = d.resolve(s.AnyOf[0]) // the other one is null
	}
	switch {
	case t.Kind() == reflect.Pointer:
		return d.decodes(t.Elem(), s)
	case t == reflect.TypeFor[time.Time]():
		return s.Format == "date-time"
	case isList(t):
		return s.Items != nil && d.decodes(t.Elem(), s.Items)
	case t.Kind() == reflect.Struct:
		return slices.Contains(s.Type, "object")
	}
	return slices.Equal(new(Generator).ofKind(t, "").Type, s.Type)
}
