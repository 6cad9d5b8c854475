package schema

import (
	"encoding/json"
	"testing"

	"go.yaml.in/yaml/v3"
)

// document is what these tests read of an OpenAPI or AsyncAPI document.
type document struct {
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
