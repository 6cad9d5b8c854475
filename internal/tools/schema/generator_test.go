package schema

import (
	"encoding/json"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/klatch-chat/klatch/engine"
)

// note is a note with a
// long comment.
//
// This paragraph is not published.
//
//schema:minProperties=1
type note struct {
	heading
	// Readers are who may read it.
	Readers []string   `json:"readers,omitempty" schema:"Name,maxItems=3"`
	Parent  *note      `json:"parent"` // nil at the top
	Next    *string    `json:"next"`
	Span    [2]int     `json:"span,omitzero" schema:"minimum=-1"`
	Size    uint       `json:"size,omitempty" schema:"required"`
	Color   *string    `json:"color,omitempty" schema:"enum=red|blue,default=red"`
	Due     time.Time  `json:"due,omitzero" schema:"type=string,format=date-time"`
	Data    any        `json:"data"`
	Secret  chan error `json:"-"`
}

type heading struct {
	ID engine.ID `json:"id"` // from the embedded struct
}

func newGenerator() *Generator {
	return &Generator{TypeName: func(t reflect.Type) string { return Capitalize(t.Name()) }}
}

func TestPublish(t *testing.T) {
	g := newGenerator()
	g.ScalarNames = map[string]string{"Name": "Username"}
	g.Close(g.Publish(reflect.TypeFor[note]()))
	schemas, err := g.Schemas()
	if err != nil {
		t.Fatal(err)
	}
	const want = `{
		"type": "object", "description": "A note with a long comment", "minProperties": 1, "additionalProperties": false,
		"required": ["id", "parent", "next", "size", "data"],
		"properties": {
			"id":      {"$ref": "#/components/schemas/Id", "description": "From the embedded struct"},
			"readers": {"type": "array", "maxItems": 3, "items": {"$ref": "#/components/schemas/Username"}, "description": "Who may read it"},
			"parent":  {"anyOf": [{"$ref": "#/components/schemas/Note"}, {"type": "null"}], "description": "Null at the top"},
			"next":    {"type": ["string", "null"]},
			"span":    {"type": "array", "minItems": 2, "maxItems": 2, "items": {"type": "integer", "minimum": -1}},
			"size":    {"type": "integer", "minimum": 0},
			"color":   {"type": "string", "enum": ["red", "blue"], "default": "red"},
			"due":     {"type": "string", "format": "date-time"},
			"data":    {}
		}}`
	var wanted *Schema
	if err := json.Unmarshal([]byte(want), &wanted); err != nil {
		t.Fatal(err)
	}
	if !reflect.DeepEqual(schemas["Note"], wanted) {
		got, _ := json.Marshal(schemas["Note"])
		t.Errorf("got %s\nwant %s", got, want)
	}
	if len(schemas) != 3 || schemas["Id"] == nil || schemas["Username"] == nil {
		t.Errorf("published %v, want Note and the two scalars that it uses", schemas)
	}
}

// TestRefusals: a type that cannot be described fails the generation, and the error says what to do.
func TestRefusals(t *testing.T) {
	type id struct{}
	for want, typ := range map[string]reflect.Type{
		`"maxLenght=1" is not a valid constraint`: reflect.TypeFor[struct {
			A string `json:"a" schema:"maxLenght=1"`
		}](),
		`"maxLength=many" is not a valid constraint`: reflect.TypeFor[struct {
			A string `json:"a" schema:"maxLength=many"`
		}](),
		"unknown scalar Colour": reflect.TypeFor[struct {
			A string `json:"a" schema:"Colour"`
		}](),
		"time.Time has its own JSON encoding": reflect.TypeFor[struct {
			A time.Time `json:"a"`
		}](),
		"[]uint8 has no JSON Schema": reflect.TypeFor[struct {
			A []byte `json:"a"`
		}](),
		"A has no name in JSON": reflect.TypeFor[struct{ A int }](),
		"another field is also called id": reflect.TypeFor[struct {
			heading
			A int `json:"id"`
		}](),
		"would both be published as Id": reflect.TypeFor[struct {
			heading
			A id `json:"a"`
		}](),
	} {
		g := newGenerator()
		g.Inline(typ)
		if _, err := g.Schemas(); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got the error %v, want %q", err, want)
		}
	}
}

// recorder notes the failures of a test without failing.
type recorder struct {
	testing.TB
	failures int
}

func (r *recorder) Errorf(string, ...any) { r.failures++ }

func TestStaleSection(t *testing.T) {
	if *update {
		t.Skip("-docs.update would write the file")
	}
	for content, want := range map[string]int{"new\n": 1, "old\n": 0} {
		r := &recorder{TB: t}
		if CheckSection(r, "internal/tools/schema/testdata/section.txt", content); r.failures != want {
			t.Errorf("with %q: %d failures, want %d", content, r.failures, want)
		}
	}
}
