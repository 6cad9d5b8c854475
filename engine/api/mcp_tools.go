package api

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/url"
	"path"
	"slices"
	"strings"

	"github.com/modelcontextprotocol/go-sdk/mcp"

	"github.com/klatch-chat/klatch/internal/feature"
)

var (
	// toolRoutes are the routes that are tools. Names, descriptions and schemas come from the route table.
	toolRoutes = []string{"listRooms", "listMessages", "listReplies", "search", "getUser", "postMessage"}
	// notForTools are the fields of bodies that need other routes.
	notForTools = []string{"attachments", "stream"}
)

// tool is a route whose parameters and body are one object of arguments.
type tool struct {
	*operation
	places map[string]string // of each argument: path, query or body
}

// toolComponents is what tools need of components.
type toolComponents struct {
	Schemas    map[string]object
	Parameters map[string]struct {
		Name, In, Description string
		Required              bool
		Schema                object
	}
}

// inline returns a copy of a scalar's schema without its reference, which clients could not follow.
func (c *toolComponents) inline(schema object) object {
	ref, _ := schema["$ref"].(string)
	whole := object{}
	maps.Copy(whole, c.Schemas[path.Base(ref)])
	maps.Copy(whole, schema)
	delete(whole, "$ref")
	return whole
}

func (s *server) addTools(to *mcp.Server) {
	var c toolComponents
	_ = json.Unmarshal(components, &c) // New has parsed them
	for _, rt := range allRoutes() {
		if slices.Contains(toolRoutes, rt.id) {
			t := &tool{s.operation(rt), map[string]string{}}
			to.AddTool(&mcp.Tool{
				Name: feature.AuditAction(rt.id), Description: rt.summary, InputSchema: t.describe(&c),
				Annotations: &mcp.ToolAnnotations{ReadOnlyHint: !rt.unsafe(), DestructiveHint: new(false)},
			}, t.call)
		}
	}
}

// describe returns the schema of the arguments, and fills places.
func (t *tool) describe(c *toolComponents) object {
	properties, required, keys := object{}, []any{}, slices.Clone(t.query)
	for part := range strings.SplitSeq(t.path, "/") {
		if name := strings.Trim(part, "{}"); name != part {
			keys = append(keys, name+"Path")
		}
	}
	for _, key := range keys {
		p := c.Parameters[key]
		schema := c.inline(p.Schema)
		schema["description"], properties[p.Name], t.places[p.Name] = p.Description, schema, p.In
		if p.Required {
			required = append(required, p.Name)
		}
	}
	if t.body != nil {
		body := c.Schemas[schemaName(t.body)]
		for name, schema := range body["properties"].(object) {
			if !slices.Contains(notForTools, name) {
				properties[name], t.places[name] = c.inline(schema.(object)), "body"
			}
		}
		required = append(required, body["required"].([]any)...)
	}
	return object{"type": "object", "properties": properties, "required": required, "additionalProperties": false}
}

// call returns the route's response as text. A problem is a result too, so that the model can read it.
func (t *tool) call(ctx context.Context, call *mcp.CallToolRequest) (*mcp.CallToolResult, error) {
	outer := ctx.Value(mcpRequestKey{}).(*http.Request)
	r := &http.Request{Method: t.method, Proto: outer.Proto, Host: outer.Host, URL: &url.URL{Path: t.name}, Header: http.Header{
		"Authorization": outer.Header["Authorization"], "Content-Type": {"application/json"},
	}}
	info, response := *infoOf(outer), &bufferedResponse{header: http.Header{}}
	r = r.WithContext(context.WithValue(outer.Context(), requestInfoKey{}, &info))
	if err := t.fill(r, call.Params.Arguments); err != nil {
		t.server.fail(response, r, err)
	} else {
		t.server.observed(response, r, t.ServeHTTP)
	}
	return &mcp.CallToolResult{IsError: response.status >= 400, Content: []mcp.Content{&mcp.TextContent{Text: response.String()}}}, nil
}

// fill puts the arguments into a request. The route validates their values.
func (t *tool) fill(r *http.Request, arguments []byte) error {
	var given map[string]json.RawMessage
	if len(arguments) > 0 && json.Unmarshal(arguments, &given) != nil {
		return fieldError("arguments", "malformed", "arguments must be an object")
	}
	query, body := url.Values{}, object{}
	for name, raw := range given {
		var text string
		if json.Unmarshal(raw, &text) != nil {
			text = string(raw)
		}
		switch place := t.places[name]; {
		case place == "":
			return fieldError("arguments", "unknown", fmt.Sprintf("this tool has no argument %.64q", name))
		case string(raw) == "null":
		case place == "path":
			r.SetPathValue(name, text)
		case place == "query":
			query.Set(name, text)
		default:
			body[name] = raw
		}
	}
	for name, place := range t.places {
		if place == "path" && r.PathValue(name) == "" {
			return fieldError(name, "required", name+" is missing")
		}
	}
	text := encode(body)
	r.URL.RawQuery, r.Body, r.ContentLength = query.Encode(), io.NopCloser(bytes.NewReader(text)), int64(len(text))
	return nil
}
