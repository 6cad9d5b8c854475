package api

import (
	"strings"
	"testing"

	"github.com/klatch-chat/klatch/internal/tools/schema"
)

// TestTypeNames: generators of clients name a type after each schema and each parameter,
// and after a schema and its field where the field has an enum. oapi-codegen and ogen stop
// when two of these are the same.
func TestTypeNames(t *testing.T) {
	t.Parallel()
	d := loadDocument()
	seen := map[string]string{}
	add := func(from string, parts ...string) {
		name := ""
		for _, part := range parts {
			for word := range strings.FieldsFuncSeq(part, func(r rune) bool { return r == '_' || r == '-' }) {
				name += schema.Capitalize(word)
			}
		}
		if other := seen[name]; other != "" {
			t.Errorf("%s and %s both become the type %s", other, from, name)
		}
		seen[name] = from
	}
	for name := range d.at("components", "parameters") {
		add("the parameter "+name, name)
	}
	for name := range d.at("components", "schemas") {
		add("the schema "+name, name)
		for field, of := range d.at("components", "schemas", name, "properties") {
			if of, _ := of.(object); of["enum"] != nil {
				add("the field "+name+"."+field, name, field)
				if of["type"] == nil {
					t.Errorf("%s.%s has an enum and no type", name, field)
				}
			}
		}
	}
}
