package api

import (
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
)

func (c caller) mcp(message string) *response {
	r := c.request("POST", mcpPath)
	r.Body, r.ContentLength = io.NopCloser(strings.NewReader(message)), int64(len(message))
	r.Header.Set("Content-Type", "application/json")
	r.Header.Set("Accept", "application/json, text/event-stream")
	return c.unchecked(r)
}

func TestMCP(t *testing.T) {
	t.Parallel()
	n := newNode(t, nil)
	ann := n.user(t, "ann")
	ann.room("tea", false)
	n.user(t, "bob").room("secret", true)
	const list = `{"jsonrpc":"2.0","id":1,"method":"tools/list"}`
	n.anonymous(t).mcp(list).want(401)
	n.anonymous(t).with("Cookie", sessionCookie+"="+ann.token).mcp(list).want(401)
	n.anonymous(t).with("Authorization", "Bearer wrong").mcp(list).want(401)
	ann.mcp("[" + list + "]").want(400)
	ann.unchecked(ann.request("GET", mcpPath)).want(405)
	if tools := string(ann.mcp(list).want(200).body); strings.Count(tools, "inputSchema") != len(toolRoutes) || strings.Contains(tools, "$ref") {
		t.Errorf("the tools are %s", tools)
	}
	for _, c := range []struct {
		tool, arguments, want string
		fails                 bool
	}{
		{"post_message", `{"room":"tea","body":"oolong","reply_to":null}`, "oolong", false},
		{"list_messages", `{"room":"tea","limit":1,"collapsed":true}`, "oolong", false},
		{"get_user", `{"user":"bob"}`, "display_name", false},
		{"list_messages", `{"room":"secret"}`, "not_found", true},
		{"list_messages", `{"room":"../me"}`, "not_found", true},
		{"list_messages", `{}`, "room is missing", true},
		{"post_message", `{"room":"tea","body":"","stream":true}`, "no argument", true},
		{"post_message", `{"room":"tea","body":7}`, "body", true},
	} {
		got := string(ann.mcp(`{"jsonrpc":"2.0","id":1,"method":"tools/call","params":{"name":"` + c.tool + `","arguments":` + c.arguments + `}}`).want(200).body)
		if !strings.Contains(got, c.want) || strings.Contains(got, `"isError":true`) != c.fails {
			t.Errorf("%s %s: %s", c.tool, c.arguments, got)
		}
	}
}

// No argument changes the route, or adds a parameter.
func FuzzToolArguments(f *testing.F) {
	f.Add(`{"room":"a/../b?x=1","limit":"1&x=2","body":{"a":[null]}}`)
	f.Add(`[1]`)
	tool := &tool{places: map[string]string{"room": "path", "limit": "query", "body": "body"}}
	f.Fuzz(func(t *testing.T, arguments string) {
		r := httptest.NewRequest(http.MethodGet, "/route", nil)
		if tool.fill(r, []byte(arguments)) != nil {
			return
		}
		query := r.URL.Query()
		if query.Del("limit"); len(query) > 0 || r.URL.Path != "/route" || r.PathValue("room") == "" {
			t.Errorf("the request is %s", r.URL)
		}
	})
}
