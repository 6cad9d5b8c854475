package schema

import (
	"bytes"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
)

// Schema is the part of JSON Schema 2020-12 that the documents use.
type Schema struct {
	Ref         string `json:"$ref,omitempty"`
	Type        Types  `json:"type,omitempty"`
	Description string `json:"description,omitempty"`

	Const    any      `json:"const,omitempty"`
	Enum     []string `json:"enum,omitempty"`
	Default  any      `json:"default,omitempty"`
	Examples []string `json:"examples,omitempty"`

	Format    string `json:"format,omitempty"`
	MediaType string `json:"contentMediaType,omitempty"`
	Pattern   string `json:"pattern,omitempty"`
	MinLength int    `json:"minLength,omitempty"`
	MaxLength int    `json:"maxLength,omitempty"`
	Minimum   *int64 `json:"minimum,omitempty"`
	Maximum   *int64 `json:"maximum,omitempty"`

	Items    *Schema `json:"items,omitempty"`
	MinItems int     `json:"minItems,omitempty"`
	MaxItems int     `json:"maxItems,omitempty"`

	Required      []string           `json:"required,omitempty"` // in the order of the struct
	Properties    map[string]*Schema `json:"properties,omitempty"`
	MinProperties int                `json:"minProperties,omitempty"`
	Additional    *bool              `json:"additionalProperties,omitempty"`

	AnyOf []*Schema `json:"anyOf,omitempty"`
	OneOf []*Schema `json:"oneOf,omitempty"`
}

// Types is the value of the keyword type: one name, or a list.
type Types []string

// MarshalJSON implements json.Marshaler.
func (t Types) MarshalJSON() ([]byte, error) {
	if len(t) == 1 {
		return json.Marshal(t[0])
	}
	return json.Marshal([]string(t))
}

// UnmarshalJSON implements json.Unmarshaler.
func (t *Types) UnmarshalJSON(b []byte) error {
	if bytes.HasPrefix(b, []byte(`"`)) {
		b = slices.Concat([]byte("["), b, []byte("]"))
	}
	return json.Unmarshal(b, (*[]string)(t))
}

const refPrefix = "#/components/schemas/"

// Ref returns a reference to a published schema.
func Ref(name string) *Schema { return &Schema{Ref: refPrefix + name} }

// Name returns the name of the schema that s refers to; "" if s is not a reference.
func (s *Schema) Name() string { return strings.TrimPrefix(s.Ref, refPrefix) }

// Requires reports whether an object must have a field.
func (s *Schema) Requires(field string) bool { return slices.Contains(s.Required, field) }

// Fields returns the names of an object's fields: the required ones, then the others by name.
func (s *Schema) Fields() []string {
	optional := slices.DeleteFunc(slices.Sorted(maps.Keys(s.Properties)), s.Requires)
	return slices.Concat(s.Required, optional)
}

// alternatives returns the schemas of which a value must match one.
func (s *Schema) alternatives() []*Schema { return slices.Concat(s.AnyOf, s.OneOf) }

// orNull returns a schema that also accepts null.
func (s *Schema) orNull() *Schema {
	switch {
	case slices.Equal(s.Type, Types{"null"}):
		return s
	case len(s.Type) > 0 && s.Enum == nil && s.MinLength == 0:
		s.Type = append(s.Type, "null")
		return s
	}
	return &Schema{AnyOf: []*Schema{s, {Type: Types{"null"}}}}
}

// set applies one key=value of a tag.
func (s *Schema) set(keyword string) error {
	key, text, _ := strings.Cut(keyword, "=")
	var value any = text
	switch {
	case key == "requiredAny":
		for field := range strings.SplitSeq(text, "|") {
			s.AnyOf = append(s.AnyOf, &Schema{Required: []string{field}})
		}
		return nil
	case key == "enum" || key == "type" || key == "examples":
		value = strings.Split(text, "|")
	case json.Valid([]byte(text)):
		value = json.RawMessage(text)
	}
	b, err := json.Marshal(map[string]any{key: value})
	if err == nil {
		decoder := json.NewDecoder(bytes.NewReader(b))
		decoder.DisallowUnknownFields()
		err = decoder.Decode(s)
	}
	if err != nil {
		return fmt.Errorf("%q is not a valid constraint: %w", keyword, err)
	}
	return nil
}
