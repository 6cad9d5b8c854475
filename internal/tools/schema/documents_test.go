package schema

import (
	"encoding/json"
	"maps"
	"slices"
	"strings"
	"testing"

	"go.yaml.in/yaml/v3"
)

// document is what these tests read of an OpenAPI or AsyncAPI document.
type document struct {
	Paths      map[string]map[string]json.RawMessage
	Operations map[string]struct{ Messages []Schema }
	Components struct {
		Schemas  map[string]*Schema
		Messages map[string]struct {
			Summary string
			Payload *Schema
		}
	}
}

// readDocuments returns the published documents. The tests of engine/api and engine/realtime
// check that they are current.
func readDocuments(t *testing.T) (rest, frames document) {
	t.Helper()
	var parsed any
	if err := yaml.Unmarshal([]byte(readFile(t, "docs/asyncapi.yaml")), &parsed); err != nil {
		t.Fatal(err)
	}
	asyncAPI, err := json.Marshal(parsed)
	if err == nil {
		err = json.Unmarshal(asyncAPI, &frames)
	}
	if err == nil {
		err = json.Unmarshal([]byte(readFile(t, "docs/openapi.json")), &rest)
	}
	if err != nil {
		t.Fatal(err)
	}
	return rest, frames
}

// resolve follows references to a schema that is not one.
func (d document) resolve(s *Schema) *Schema {
	for s != nil && s.Ref != "" {
		s = d.Components.Schemas[s.Name()]
	}
	return s
}

// names returns what generators of clients take names from: each schema, message and operation,
// with its fields or its route.
func (d document) names(format string) map[string][]string {
	all := map[string][]string{}
	for name, s := range d.Components.Schemas {
		all[format+" schema "+name] = slices.Collect(maps.Keys(d.resolve(s).Properties))
	}
	for name, m := range d.Components.Messages {
		all[format+" message "+name] = slices.Collect(maps.Keys(m.Payload.Properties))
	}
	for name := range d.Operations {
		all[format+" operation "+name] = nil
	}
	for path, item := range d.Paths {
		for method, raw := range item {
			var op struct{ OperationID string }
			if json.Unmarshal(raw, &op) == nil { // servers is a list, not an operation
				all[format+" operation "+op.OperationID] = []string{method, path}
			}
		}
	}
	return all
}

// TestReleasedNames fails when a name of a released document is gone, which breaks the code of
// people who generate their client again.
func TestReleasedNames(t *testing.T) {
	rest, frames := readDocuments(t)
	current := rest.names("openapi")
	maps.Copy(current, frames.names("asyncapi"))
	for line := range strings.Lines(readFile(t, "internal/tools/schema/testdata/released.txt")) {
		if strings.HasPrefix(line, "#") {
			continue
		}
		name, parts, _ := strings.Cut(line, ":")
		has, ok := current[name]
		if !ok {
			t.Errorf("the released %s is gone: keep its name, or add a deprecated alias", name)
			continue
		}
		for part := range strings.FieldsSeq(parts) {
			if !slices.Contains(has, part) {
				t.Errorf("the released %s has lost %s", name, part)
			}
		}
	}
}
