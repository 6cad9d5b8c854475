package schema

import (
	"encoding"
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"unicode"
)

// Generator collects the schemas of one document. Its methods do not fail: Schemas returns
// all errors.
type Generator struct {
	// TypeName returns the published name of a Go type.
	TypeName func(reflect.Type) string
	// ScalarNames has the published names of scalars, where they differ from those in tags.
	ScalarNames map[string]string

	schemas  map[string]*Schema
	sources  map[string]any // what each name stands for: a type, or the name of a scalar
	comments comments
	errs     []error
}

// Schemas returns the named schemas that the results of the other methods refer to.
func (g *Generator) Schemas() (map[string]*Schema, error) { return g.schemas, errors.Join(g.errs...) }

// Publish adds the schema of a named type to the document, and returns a reference to it.
func (g *Generator) Publish(t reflect.Type) *Schema {
	return g.Define(g.TypeName(t), t, func() *Schema { return g.Inline(t) })
}

// Define adds the schema that build returns, unless the same source has added it before.
func (g *Generator) Define(name string, source any, build func() *Schema) *Schema {
	if g.sources == nil {
		g.sources, g.schemas = map[string]any{}, map[string]*Schema{}
	}
	if other, ok := g.sources[name]; !ok {
		g.sources[name] = source // first, because a type may refer to itself
		g.schemas[name] = build()
	} else if other != source {
		g.fail("%v and %v would both be published as %s: rename one", other, source, name)
	}
	return Ref(name)
}

// Inline returns the schema of a named type itself, with its description.
func (g *Generator) Inline(t reflect.Type) *Schema {
	s := g.ofKind(t, t.String())
	doc, err := g.comments.ofType(t)
	g.errs = append(g.errs, err)
	s.Description = doc.description
	g.constrain(s, doc.directives, t.String())
	return s
}

// Tagged returns the schema that a tag describes, for values that are not fields of a struct.
func (g *Generator) Tagged(tag string) *Schema { return g.of(reflect.TypeFor[any](), tag, tag) }

// Close forbids unknown fields in an object, and in all objects within it.
func (g *Generator) Close(s *Schema) {
	switch {
	case s == nil || s.Additional != nil:
	case s.Ref != "":
		g.Close(g.schemas[s.Name()])
	case s.Properties != nil:
		s.Additional = new(false)
		for _, field := range s.Properties {
			g.Close(field)
		}
	default:
		for _, part := range append(s.alternatives(), s.Items) {
			g.Close(part)
		}
	}
}

func (g *Generator) fail(format string, args ...any) {
	g.errs = append(g.errs, fmt.Errorf(format, args...))
}

// of returns the schema of a value with a tag. Errors name the value as where.
func (g *Generator) of(t reflect.Type, tag, where string) *Schema {
	if t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	var scalar string
	var ofList, ofValue []string
	for word := range strings.SplitSeq(tag, ",") {
		switch {
		case word == "" || word == "required":
		case unicode.IsUpper(rune(word[0])):
			scalar = word
		case strings.HasPrefix(word, "minItems=") || strings.HasPrefix(word, "maxItems="):
			ofList = append(ofList, word)
		default:
			ofValue = append(ofValue, word)
		}
	}

	var s *Schema
	customTag, custom := customTypes[t]
	switch {
	case !custom && isList(t):
		s = &Schema{Type: Types{"array"}, Items: g.of(t.Elem(), strings.Join(append(ofValue, scalar), ","), where)}
		if t.Kind() == reflect.Array {
			s.MinItems, s.MaxItems = t.Len(), t.Len()
		}
		ofValue = nil
	case scalar != "":
		s = g.scalar(scalar, where)
	case slices.ContainsFunc(ofValue, func(word string) bool { return strings.HasPrefix(word, "type=") }):
		s = &Schema{}
	case custom:
		s = g.Tagged(customTag)
	case encodesItself(t):
		g.fail("%s: %v has its own JSON encoding: add it to customTypes, or give the field a tag with type=", where, t)
		s = &Schema{}
	case t.Kind() == reflect.Struct && t.Name() != "":
		s = g.Publish(t)
	default:
		s = g.ofKind(t, where)
	}
	g.constrain(s, slices.Concat(ofList, ofValue), where)
	return s
}

func isList(t reflect.Type) bool {
	return (t.Kind() == reflect.Slice || t.Kind() == reflect.Array) && t.Elem().Kind() != reflect.Uint8
}

func encodesItself(t reflect.Type) bool {
	p := reflect.PointerTo(t)
	return p.Implements(reflect.TypeFor[json.Marshaler]()) || p.Implements(reflect.TypeFor[encoding.TextMarshaler]())
}

func (g *Generator) constrain(s *Schema, keywords []string, where string) {
	for _, keyword := range keywords {
		if err := s.set(keyword); err != nil {
			g.fail("%s: %w", where, err)
		}
	}
}

func (g *Generator) scalar(name, where string) *Schema {
	s, ok := scalars[name]
	if !ok {
		g.fail("%s: unknown scalar %s: add it to internal/tools/schema/scalars.go", where, name)
	}
	published, ok := g.ScalarNames[name]
	if !ok {
		published = name
	}
	return g.Define(published, name, func() *Schema { return &s })
}

func (g *Generator) ofKind(t reflect.Type, where string) *Schema {
	switch zero := reflect.Zero(t); {
	case t.Kind() == reflect.Struct:
		s := &Schema{Type: Types{"object"}, Properties: map[string]*Schema{}}
		g.addFields(s, t)
		return s
	case t.Kind() == reflect.Map:
		return &Schema{Type: Types{"object"}}
	case t.Kind() == reflect.String:
		return &Schema{Type: Types{"string"}}
	case t.Kind() == reflect.Bool:
		return &Schema{Type: Types{"boolean"}}
	case zero.CanInt():
		return &Schema{Type: Types{"integer"}}
	case zero.CanUint():
		return &Schema{Type: Types{"integer"}, Minimum: new(int64(0))}
	case zero.CanFloat():
		return &Schema{Type: Types{"number"}}
	case t.Kind() != reflect.Interface:
		g.fail("%s: %v has no JSON Schema: use another type, or give the field a tag with type=", where, t)
	}
	return &Schema{}
}

// redeclares reports whether a field repeats one of an embedded struct, which it then hides in JSON too.
func redeclares(t reflect.Type, f reflect.StructField) bool {
	for embedded := range t.Fields() {
		if !embedded.Anonymous || embedded.Type.Kind() != reflect.Struct {
			continue
		}
		inner, found := embedded.Type.FieldByName(f.Name)
		if found && inner.Type == f.Type && inner.Tag == f.Tag {
			return true
		}
	}
	return false
}

// addFields adds the fields of a struct, and of the structs that it embeds, to an object.
func (g *Generator) addFields(s *Schema, t reflect.Type) {
	for f := range t.Fields() {
		options := strings.Split(f.Tag.Get("json"), ",")
		name, tag, where := options[0], f.Tag.Get("schema"), t.String()+"."+f.Name
		switch {
		case f.Anonymous && name == "" && f.Type.Kind() == reflect.Struct:
			g.addFields(s, f.Type)
			continue
		case !f.IsExported() || name == "-":
			continue
		case name == "":
			g.fail("%s has no name in JSON: give it a json tag", where)
		case s.Properties[name] != nil && !redeclares(t, f):
			g.fail("%s: another field is also called %s in JSON", where, name)
		}

		field := g.of(f.Type, tag, where)
		omitted := slices.Contains(options[1:], "omitempty") || slices.Contains(options[1:], "omitzero")
		if !omitted && f.Type.Kind() == reflect.Pointer {
			field = field.orNull()
		}
		if !omitted || slices.Contains(strings.Split(tag, ","), "required") {
			s.Required = append(s.Required, name)
		}
		doc, err := g.comments.ofField(t, f.Name)
		g.errs = append(g.errs, err)
		field.Description = doc.description
		s.Properties[name] = field
	}
}
