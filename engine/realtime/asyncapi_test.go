package realtime

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/santhosh-tekuri/jsonschema/v6"
	"go.yaml.in/yaml/v3"

	"github.com/klatch-chat/klatch/engine/client"
)

const asyncapiFile = "../../docs/asyncapi.yaml"

func readAsyncAPI(t *testing.T) fields {
	t.Helper()
	b, err := os.ReadFile(asyncapiFile)
	if err != nil {
		t.Fatal(err)
	}
	var doc fields
	if err := yaml.Unmarshal(b, &doc); err != nil {
		t.Fatal(err)
	}
	return doc
}

func dig(v any, path ...string) fields {
	for _, p := range path {
		v = v.(fields)[p]
	}
	return v.(fields)
}

// TestAsyncAPITypes: serverFrames has exactly the types that the engine sends, and the parts of the
// document refer to each other.
func TestAsyncAPITypes(t *testing.T) {
	t.Parallel()
	doc := readAsyncAPI(t)
	if got, want := coreServerTypes(), serverTypes(t); !slices.Equal(got, want) {
		t.Errorf("serverFrames has %q, and the engine sends %q", got, want)
	}
	for _, ref := range refs(doc) {
		if !resolves(doc, ref) {
			t.Errorf("%s leads nowhere", ref)
		}
	}
	for _, code := range []int{1000, 1001, 4001, 4002, 4008, 4009, 4029} {
		if !strings.Contains(dig(doc, "info")["description"].(string), fmt.Sprintf("| %d |", code)) {
			t.Errorf("close code %d is not described", code)
		}
	}
}

func coreServerTypes() []string {
	types := []string{typeAck}
	for _, f := range serverFrames {
		types = append(types, f.name)
	}
	slices.Sort(types)
	return types
}

// serverTypes finds in the source every literal that a frame's Type is given.
func serverTypes(t *testing.T) []string {
	types := map[string]bool{typeAck: true, typeError: true, typePong: true}
	files, err := filepath.Glob("../*.go")
	if err != nil || len(files) == 0 {
		t.Fatalf("no source of the engine: %v", err)
	}
	files = append(files, "../../internal/features/interactions/listener.go")
	notices := map[string]bool{}
	for _, pass := range []func(ast.Node){
		func(n ast.Node) { noticeStruct(n, notices) },
		func(n ast.Node) { noticeLiteral(n, notices, types) },
	} {
		for _, name := range files {
			if strings.HasSuffix(name, "_test.go") {
				continue
			}
			f, err := parser.ParseFile(token.NewFileSet(), name, nil, 0)
			if err != nil {
				t.Fatal(err)
			}
			ast.Inspect(f, func(n ast.Node) bool { pass(n); return true })
		}
	}
	return slices.Sorted(maps.Keys(types))
}

// noticeStruct notes the structs whose first field is Type, named "type" on the wire.
func noticeStruct(n ast.Node, notices map[string]bool) {
	spec, ok := n.(*ast.TypeSpec)
	if !ok {
		return
	}
	s, ok := spec.Type.(*ast.StructType)
	if !ok || len(s.Fields.List) == 0 {
		return
	}
	first := s.Fields.List[0]
	if len(first.Names) == 1 && first.Names[0].Name == "Type" && first.Tag != nil && first.Tag.Value == "`json:\"type\"`" {
		notices[spec.Name.Name] = true
	}
}

// noticeLiteral notes the type that a composite literal of a notice has.
func noticeLiteral(n ast.Node, notices, types map[string]bool) {
	lit, ok := n.(*ast.CompositeLit)
	if !ok || len(lit.Elts) == 0 {
		return
	}
	name, ok := lit.Type.(*ast.Ident)
	if !ok || !notices[name.Name] {
		return
	}
	first := lit.Elts[0]
	if kv, ok := first.(*ast.KeyValueExpr); ok {
		first = kv.Value
	}
	if text, ok := first.(*ast.BasicLit); ok {
		if s, err := strconv.Unquote(text.Value); err == nil {
			types[s] = true
		}
	}
}

func refs(v any) (all []string) {
	switch v := v.(type) {
	case fields:
		for k, x := range v {
			if s, ok := x.(string); ok && k == "$ref" {
				all = append(all, s)
			}
			all = append(all, refs(x)...)
		}
	case []any:
		for _, x := range v {
			all = append(all, refs(x)...)
		}
	}
	return all
}

func resolves(doc fields, ref string) bool {
	var at any = doc
	for p := range strings.SplitSeq(strings.TrimPrefix(ref, "#/"), "/") {
		m, ok := at.(fields)
		if !ok || m[p] == nil {
			return false
		}
		at = m[p]
	}
	return true
}

// TestAsyncAPILive: every frame of a live session is valid by the document, and the session has
// every frame of the engine.
func TestAsyncAPILive(t *testing.T) {
	t.Parallel()
	for _, format := range []client.Format{client.JSON, client.CBOR} {
		seen := checkFrames(t, slices.Concat(contract(t, format), watching(t, format), interacting(t, format), returning(t, format))...)
		for _, f := range clientFrames {
			if !seen["client."+f.name] {
				t.Errorf("the client sent no %s", f.name)
			}
		}
		for _, name := range coreServerTypes() {
			if !seen["server."+name] {
				t.Errorf("the server sent no %s", name)
			}
		}
	}
}

// checkFrames validates all frames of connections against the document, which must also have
// each of their fields. It returns the keys of their messages.
func checkFrames(t *testing.T, connections ...*raw) (seen map[string]bool) {
	t.Helper()
	doc := readAsyncAPI(t)
	closeSchemas(doc["components"])
	compiler := jsonschema.NewCompiler()
	noError(t, compiler.AddResource("asyncapi.json", doc))
	seen = map[string]bool{}
	for _, r := range connections {
		r.mu.Lock()
		sides := map[string][]fields{"client.": slices.Clone(r.sent), "server.": slices.Clone(r.frames)}
		r.mu.Unlock()
		for side, frames := range sides {
			for _, f := range frames {
				key := side + f["type"].(string)
				seen[key] = true
				s, err := compiler.Compile("asyncapi.json#/components/messages/" + key + "/payload")
				noError(t, err)
				if err := s.Validate(f); err != nil {
					t.Errorf("%s %v: %v", key, f, err)
				}
			}
		}
	}
	return seen
}

// closeSchemas lets no object have more than its properties.
func closeSchemas(v any) {
	switch v := v.(type) {
	case fields:
		if _, ok := v["properties"]; ok {
			v["additionalProperties"] = false
		}
		for _, x := range v {
			closeSchemas(x)
		}
	case []any:
		for _, x := range v {
			closeSchemas(x)
		}
	}
}
