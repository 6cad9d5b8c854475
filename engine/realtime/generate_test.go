package realtime

import (
	"cmp"
	"encoding/json"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"

	"go.yaml.in/yaml/v3"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/feature"
	"github.com/klatch-chat/klatch/internal/features"
	"github.com/klatch-chat/klatch/internal/tools/schema"
)

// schemaNames has the published names that are not those of the Go types.
var schemaNames = map[reflect.Type]string{
	reflect.TypeFor[engine.HeartbeatNotice](): "Heartbeat",
	reflect.TypeFor[engine.RoomView]():        "Room",
	reflect.TypeFor[engine.SearchResult]():    "FoundMessage",
	reflect.TypeFor[upload]():                 "NewAttachment",
	reflect.TypeFor[plainAck]():               "AckPlain",
	reflect.TypeFor[ackFrame]():               "AckWrite",
	reflect.TypeFor[postAck]():                "AckPost",
	reflect.TypeFor[joinAck]():                "AckJoin",
	reflect.TypeFor[historyAck]():             "AckHistory",
	reflect.TypeFor[searchAck]():              "AckSearch",
	reflect.TypeFor[featureAck]():             "AckResult",
}

// asyncMessage is a Message Object of AsyncAPI.
type asyncMessage struct {
	class   engine.NoticeClass
	Name    string         `json:"name"`
	Summary string         `json:"summary"`
	Payload *schema.Schema `json:"payload"`

	// Of a client's frame:
	replies  []string // the server's frames that may follow
	response string   // the one on success, in Markdown
}

// asyncDocument collects the generated parts of the AsyncAPI document.
type asyncDocument struct {
	*testing.T
	schema.Generator
	client, server []asyncMessage
	acks           map[string]*schema.Schema
	ack            *schema.Schema // one of acks
}

// TestDocsAreGenerated keeps everything that is made from the frames and their types.
func TestDocsAreGenerated(t *testing.T) {
	d := &asyncDocument{T: t, acks: map[string]*schema.Schema{}, ack: &schema.Schema{}}
	d.TypeName = func(t reflect.Type) string { return cmp.Or(schemaNames[t], schema.Capitalize(t.Name())) }
	d.ScalarNames = map[string]string{"FrameRef": "Ref", "SessionCursor": "Cursor", "Ref": "IdOrName", "Cursor": "ListCursor"}
	// These two must be closed, or they would also match the other acks.
	d.addAck(reflect.TypeFor[plainAck]()).Additional = new(false)
	d.addAck(reflect.TypeFor[ackFrame]()).Additional = new(false)
	d.addCore()
	d.addFeatures()
	d.server = slices.Insert(d.server, 1, asyncMessage{
		Name: typeAck, Summary: "A frame succeeded. The other fields are its result, and depend on the type of that frame", Payload: d.ack})
	schemas, err := d.Schemas()
	if err != nil {
		t.Fatal(err)
	}
	schema.CheckSection(t, "docs/asyncapi.yaml", d.yaml(schemas))
	schema.CheckSection(t, "docs/reference/frames.md", d.tables())
}

func (d *asyncDocument) addCore() {
	for _, f := range clientFrames {
		m := asyncMessage{Name: f.name, Summary: f.summary, Payload: d.payload(f.name, reflect.TypeFor[frame](), "ref? "+f.fields)}
		switch f.response.(type) {
		case engine.Ready:
			m.replies, m.response = []string{"ready", "reset", typeError}, "`ready`"
		case pongFrame:
			m.replies, m.response = []string{typePong, typeError}, "`pong`"
		default:
			m.replies, m.response = []string{typeAck, typeError}, ackWords(d.addAck(reflect.TypeOf(f.response)))
		}
		d.client = append(d.client, m)
	}
	for _, f := range serverFrames {
		d.addServer(f.name, f.summary, f.class, reflect.TypeOf(f.payload), f.fields)
	}
}

func (d *asyncDocument) addFeatures() {
	for _, op := range features.Operations() {
		if op.Frame == "" {
			continue
		}
		uses := "ref?"
		if op.TakesMessage() {
			uses += " id"
		} else if op.TakesRoom() {
			uses += " room"
		}
		if op.Paged {
			uses += " after? limit?"
		}
		m := asyncMessage{Name: op.Frame, Summary: op.Summary, Payload: d.payload(op.Frame, reflect.TypeFor[frame](), uses),
			replies: []string{typeAck, typeError}, response: ackWords(d.addAck(reflect.TypeFor[ackFrame]()))}
		if op.Input != nil {
			m.Payload.Properties["data"] = d.Publish(op.Input)
			m.Payload.Required = append(m.Payload.Required, "data")
			d.Close(m.Payload.Properties["data"]) // as decodeData does
		}
		if op.Output != nil {
			output := d.Publish(op.Output)
			result := d.addAck(reflect.TypeFor[featureAck]()).Properties["result"]
			result.AnyOf = addRef(result.AnyOf, output)
			m.Summary += ". The result in its ack is " + output.Name()
			m.response = "`ack`: `result`, a " + schema.Link("api-schemas.md", output.Name())
		}
		d.client = append(d.client, m)
	}
	for _, f := range features.All {
		// Several types of record may share a frame.
		for _, n := range slices.CompactFunc(slices.Clone(f.Notices), func(a, b feature.Notice) bool { return a.Frame == b.Frame }) {
			d.addServer(n.Frame, n.Summary, n.Class, n.Type, "")
			if w := n.Watched; w != nil {
				d.addServer(w.Frame, w.Summary, w.Class, w.Type, "")
			}
		}
	}
}

func addRef(refs []*schema.Schema, ref *schema.Schema) []*schema.Schema {
	if slices.ContainsFunc(refs, func(s *schema.Schema) bool { return s.Ref == ref.Ref }) {
		return refs
	}
	return append(refs, ref)
}

func (d *asyncDocument) addServer(name, summary string, class engine.NoticeClass, t reflect.Type, uses string) {
	if class == 0 {
		d.Fatalf("the frame %s declares no class", name)
	}
	d.server = append(d.server, asyncMessage{Name: name, class: class, Summary: cmp.Or(summary, d.Inline(t).Description), Payload: d.payload(name, t, uses)})
}

// addAck publishes a form of ack, and returns its schema.
func (d *asyncDocument) addAck(t reflect.Type) *schema.Schema {
	ref := d.Define(d.TypeName(t), t, func() *schema.Schema {
		s := d.Inline(t)
		s.Properties["type"] = &schema.Schema{Const: typeAck}
		d.acks[d.TypeName(t)] = s
		return s
	})
	d.ack.OneOf = addRef(d.ack.OneOf, ref)
	return d.acks[ref.Name()]
}

// payload returns the schema of a frame that uses some fields of a Go type; all if uses is empty.
func (d *asyncDocument) payload(name string, t reflect.Type, uses string) *schema.Schema {
	s := d.Inline(t)
	if all := s.Properties; uses != "" {
		s.Required, s.Properties = []string{"type"}, map[string]*schema.Schema{}
		for field := range strings.FieldsSeq(uses) {
			field, optional := strings.CutSuffix(field, "?")
			if s.Properties[field] = all[field]; all[field] == nil {
				d.Fatalf("the frame %s uses the field %s, which %v does not have", name, field, t)
			}
			if !optional {
				s.Required = append(s.Required, field)
			}
		}
	}
	s.Description, s.Properties["type"] = "", &schema.Schema{Const: name}
	return s
}

// yaml returns the messages of the channel, the operations and the components.
func (d *asyncDocument) yaml(schemas map[string]*schema.Schema) string {
	const channel = "#/channels/session"
	refs := func(side string, names ...string) (list []fields) {
		for _, name := range names {
			list = append(list, fields{"$ref": channel + "/messages/" + side + "." + name})
		}
		return list
	}
	inChannel, messages, operations := fields{}, fields{}, fields{}
	add := func(key string, m asyncMessage) {
		if messages[key] != nil {
			d.Fatalf("two frames are called %s", key)
		}
		inChannel[key], messages[key] = fields{"$ref": "#/components/messages/" + key}, m
	}
	for _, m := range d.client {
		add("client."+m.Name, m)
		operations[m.Name] = fields{
			"action": "receive", "summary": m.Summary, "channel": fields{"$ref": channel}, "messages": refs("client", m.Name),
			"reply": fields{"channel": fields{"$ref": channel}, "messages": refs("server", m.replies...)},
		}
	}
	var unasked []string
	for _, m := range d.server {
		if add("server."+m.Name, m); m.Name != typeAck && m.Name != typePong {
			unasked = append(unasked, m.Name)
		}
	}
	operations["tell"] = fields{"action": "send", "summary": "The frames that the server sends without a request",
		"channel": fields{"$ref": channel}, "messages": refs("server", unasked...)}

	text := ""
	for line := range strings.Lines(d.encode(fields{"messages": inChannel})) {
		text += "    " + line // it continues channels.session
	}
	return text + "\n" + d.encode(fields{"operations": operations}) + "\n" + d.encode(fields{"components": fields{"messages": messages, "schemas": schemas}})
}

// encode returns a value as YAML, with the names and the order that it has in JSON.
func (d *asyncDocument) encode(v any) string {
	var node yaml.Node
	text, err := json.Marshal(v)
	if err == nil {
		err = yaml.Unmarshal(text, &node)
	}
	var out strings.Builder
	if err == nil {
		restyle(&node)
		encoder := yaml.NewEncoder(&out)
		encoder.SetIndent(2)
		err = encoder.Encode(&node)
	}
	if err != nil {
		d.Fatal(err)
	}
	return out.String()
}

// restyle gives each property, reference and list of words one line, and the rest YAML's block style.
func restyle(n *yaml.Node) {
	n.Style = 0
	for i, child := range n.Content {
		restyle(child)
		if n.Kind == yaml.MappingNode && i%2 == 1 && n.Content[i-1].Value == "properties" {
			for j := 1; j < len(child.Content); j += 2 {
				child.Content[j].Style = yaml.FlowStyle
			}
		}
	}
	isWords := n.Kind == yaml.SequenceNode && len(n.Content) > 0 && n.Content[0].Kind == yaml.ScalarNode
	if isRef := n.Kind == yaml.MappingNode && len(n.Content) == 2 && n.Content[0].Value == "$ref"; isWords || isRef {
		n.Style = yaml.FlowStyle
	}
}

func (d *asyncDocument) tables() string {
	text := "\n### From the client\n" + schema.Header("`type`", "fields", "what it does", "response")
	for _, m := range d.client {
		text += schema.Row("`"+m.Name+"`", fieldWords(m.Payload), m.Summary, m.response)
	}
	text += "\n### From the server\n" + schema.Header("`type`", "fields", "[class](../build/websocket.md#watching)", "meaning")
	for _, m := range d.server {
		text += schema.Row("`"+m.Name+"`", fieldWords(m.Payload), m.class.String(), m.Summary)
	}
	return text + "\n"
}

// fieldWords lists the fields of a frame, except type and ref.
func fieldWords(s *schema.Schema) string {
	var labels []string
	for _, field := range s.Fields() {
		if field != "type" && field != "ref" {
			labels = append(labels, s.Label(field))
		}
	}
	return strings.Join(labels, ", ")
}

func ackWords(s *schema.Schema) string {
	return strings.TrimSuffix(fmt.Sprintf("`ack`: %s", fieldWords(s)), ": ")
}
