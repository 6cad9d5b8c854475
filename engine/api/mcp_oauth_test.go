package api

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/modelcontextprotocol/go-sdk/auth"
	"github.com/modelcontextprotocol/go-sdk/mcp"
	"github.com/modelcontextprotocol/go-sdk/oauthex"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/features/oauth"
	"github.com/klatch-chat/klatch/internal/lib/outbound"
	"github.com/klatch-chat/klatch/internal/testenv/enginetest"
)

var grantRequest = enginetest.GrantRequest("Agent")

func (n *node) startOAuth(t testing.TB) (stop func() error) {
	stop, err := oauth.Start(n.engine, oauth.Config{Documents: outbound.Config{Off: true}})
	must(t, err)
	t.Cleanup(func() { must(t, stop()) })
	return stop
}

// agent is an MCP client with a grant.
type agent struct {
	caller
	grant, refresh string
}

func (c caller) requestTokens(form url.Values) *response {
	form["client_id"] = grantRequest["client_id"]
	r := httptest.NewRequest("POST", "/oauth/token", strings.NewReader(form.Encode()))
	r.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	return c.unchecked(r)
}

func (c caller) connectAgent(consent object) agent {
	c.t.Helper()
	var made oauth.MadeGrant
	consent["request"] = grantRequest.Encode()
	c.do("POST", "/me/grants", consent).want(201).into(&made)
	back, err := url.Parse(made.URL)
	must(c.t, err)
	var tokens rawObject
	c.requestTokens(url.Values{
		"grant_type": {"authorization_code"}, "code": back.Query()["code"], "code_verifier": {enginetest.GrantVerifier}, "redirect_uri": grantRequest["redirect_uri"],
	}).want(200).into(&tokens)
	c.token = fieldOf[string](tokens, "access_token")
	return agent{c, made.ID.String(), fieldOf[string](tokens, "refresh_token")}
}

func walkGrants(ann, admin caller) {
	ann.n.startOAuth(ann.t)
	ann.do("POST", "/me/grant-check", object{"request": grantRequest.Encode()}).want(200)
	for path, who := range map[string]caller{"/me/grants": ann, "/admin/users/ann/grants": admin} {
		a := ann.connectAgent(object{})
		who.do("GET", path, nil).want(200)
		who.do("DELETE", path+"/"+a.grant, nil).want(204)
	}
}

func TestMCPDiscovery(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ name, base, public, sent, stripped, issuer string }{
		{name: "plain", issuer: "http://example.com"},
		{name: "base path", base: "/chat", sent: "/chat", issuer: "http://example.com/chat"},
		{name: "proxy", public: "https://example.org/chat", issuer: "https://example.org/chat"},
		{name: "embedded", sent: "/chat", stripped: "/chat", issuer: "http://example.com/chat"},
	} {
		n := newNode(t, func(_ *engine.Config, ac *Config) { ac.BasePath, ac.PublicURL = c.base, c.public })
		n.startOAuth(t)
		get := func(path string) *response {
			r, w := httptest.NewRequest("GET", c.sent+path, nil), httptest.NewRecorder()
			http.StripPrefix(c.stripped, n.handler).ServeHTTP(w, r)
			result := w.Result()
			result.Request = r
			return &response{t, result, w.Body.Bytes()}
		}
		challenges, err := oauthex.ParseWWWAuthenticate(get(mcpPath).want(401).Header.Values("WWW-Authenticate"))
		must(t, err)
		var resource oauthex.ProtectedResourceMetadata
		get(strings.TrimPrefix(challenges[0].Params["resource_metadata"], c.issuer)).want(200).into(&resource)
		if resource.Resource != c.issuer+mcpPath || resource.AuthorizationServers[0] != c.issuer {
			t.Errorf("%s: the resource is %+v", c.name, resource)
		}
		for _, name := range []string{"oauth-authorization-server" + c.base, "openid-configuration"} {
			var server oauthex.AuthServerMeta
			if get("/.well-known/" + name).want(200).into(&server); server.Issuer != c.issuer || server.TokenEndpoint != c.issuer+"/oauth/token" || server.ClientIDMetadataDocumentSupported {
				t.Errorf("%s: the server is %+v", c.name, server)
			}
		}
		get("/.well-known/oauth-authorization-server/other").want(404)
		if to := get("/oauth/authorize?redirect_uri=https://other.example").want(303).Header.Get("Location"); !strings.HasPrefix(to, "../#authorize?") {
			t.Errorf("%s: an invalid request leads to %s", c.name, to)
		}
	}
}

// The SDK's own client speaks the newest version of the protocol.
func TestMCPGoClient(t *testing.T) {
	t.Parallel()
	n := newNode(t, nil)
	n.startOAuth(t)
	ann, server := n.user(t, "ann"), httptest.NewServer(n.handler)
	defer server.Close()
	handler, err := auth.NewAuthorizationCodeHandler(&auth.AuthorizationCodeHandlerConfig{
		Client:                          server.Client(),
		DynamicClientRegistrationConfig: &auth.DynamicClientRegistrationConfig{Metadata: &oauthex.ClientRegistrationMetadata{RedirectURIs: grantRequest["redirect_uri"]}},
		AuthorizationCodeFetcher: func(_ context.Context, args *auth.AuthorizationArgs) (*auth.AuthorizationResult, error) {
			var made oauth.MadeGrant
			_, query, _ := strings.Cut(args.URL, "?")
			ann.raw("POST", server.URL+basePath+"/me/grants", object{"request": query}).want(201).into(&made)
			_, query, _ = strings.Cut(made.URL, "?")
			back, err := url.ParseQuery(query)
			return &auth.AuthorizationResult{Code: back.Get("code"), State: back.Get("state"), Iss: back.Get("iss")}, err
		},
	})
	must(t, err)
	client := mcp.NewClient(&mcp.Implementation{Name: "agent"}, &mcp.ClientOptions{ToolListChangedHandler: func(context.Context, *mcp.ToolListChangedRequest) {}})
	session, err := client.Connect(t.Context(), &mcp.StreamableClientTransport{Endpoint: server.URL + mcpPath, HTTPClient: server.Client(), OAuthHandler: handler}, nil)
	must(t, err)
	defer session.Close()
	result, err := session.CallTool(t.Context(), &mcp.CallToolParams{Name: "list_rooms"})
	if must(t, err); result.IsError || session.InitializeResult().ProtocolVersion < "2026-07-28" {
		t.Errorf("%+v in %s", result, session.InitializeResult().ProtocolVersion)
	}
}

func TestMCPGrantOfGuest(t *testing.T) {
	t.Parallel()
	n := newNode(t, nil)
	n.startOAuth(t)
	admin := n.admin(t)
	_, staff := admin.room("tea", true), admin.room("staff", false)
	var made struct{ Invite string }
	admin.do("POST", "/admin/invites", object{"guest_rooms": []string{"tea"}}).want(201).into(&made)
	gus := n.invited(t, "gus", made.Invite)
	gus.do("POST", "/me/grants", object{"request": grantRequest.Encode(), "rooms": []engine.ID{staff.ID}}).want(422)
	a := gus.connectAgent(object{})
	a.toolShows("list_messages", object{"room": "tea"}, "not_found", false)
	a.toolShows("list_messages", object{"room": staff.ID}, "not_found", true)
}

func TestMCPGrantLimits(t *testing.T) {
	t.Parallel()
	n := newNode(t, nil)
	turnOff := n.startOAuth(t)
	ann, bob := n.user(t, "ann"), n.user(t, "bob")
	tea, _ := ann.room("tea", true), ann.room("staff", false)
	reader, writer := ann.connectAgent(object{}), ann.connectAgent(object{"write": true, "rooms": []engine.ID{tea.ID}})
	for offered, a := range map[bool]agent{false: reader, true: writer} {
		if strings.Contains(string(a.mcp(listTools).want(200).body), "post_message") != offered {
			t.Errorf("post_message should be offered: %v", offered)
		}
		a.toolShows("list_rooms", object{}, "staff", !offered)
		a.do("GET", "/rooms", nil).want(401)
		a.with("Authorization", "Bearer "+a.refresh).mcp(listTools).want(401)
		bob.do("DELETE", "/me/grants/"+a.grant, nil).want(404)
	}
	writer.toolShows("post_message", object{"room": "tea", "body": "oolong"}, "oolong", true)
	const post = `{"jsonrpc":"2.0","id":1,"method":"tools/call","params":{"name":"post_message","arguments":{"room":"tea","body":"sencha"}}}`
	if challenge := reader.mcp(post).want(403).Header.Get("WWW-Authenticate"); !strings.Contains(challenge, "insufficient_scope") {
		t.Errorf("the challenge is %q", challenge)
	}
	reader.mcp("[" + post + "]").want(200)
	reader.toolShows("list_messages", object{"room": "tea"}, "sencha", false)
	ann.do("DELETE", "/rooms/tea", nil).want(204) // no room left is not all rooms
	writer.toolShows("list_messages", object{"room": "staff"}, "not_found", true)

	consent := object{"request": grantRequest.Encode()}
	n.anonymous(t).with("Cookie", sessionCookie+"="+ann.token).with("Origin", "https://agent.example").do("POST", "/me/grants", consent).want(403)

	must(t, turnOff())
	reader.mcp(listTools).want(401)
	reader.requestTokens(url.Values{}).want(404)
	ann.do("POST", "/me/grants", consent).want(403)
	ann.do("DELETE", "/me/grants/"+reader.grant, nil).want(204)
	ann.mcp(listTools).want(200)
}

func TestMCPGrantIsNoAdministrator(t *testing.T) {
	t.Parallel()
	n := newNode(t, nil)
	n.startOAuth(t)
	admin, ann := n.admin(t), n.user(t, "ann")
	for room, rules := range map[string]object{"news": {"announcement": true}, "slow": {"slow_mode_s": 60}} {
		ann.room(room, false)
		ann.do("PATCH", "/rooms/"+room+"/rules", rules).want(200)
		ann.do("PUT", "/rooms/"+room+"/members/admin", object{"role": "member"})
	}
	admin.do("PATCH", "/admin/community", object{"mention_everyone": "moderators"}).want(200)
	many := []string{"ann"}
	for i := range 20 {
		name := fmt.Sprint("person", i)
		many = append(many, name)
		admin.do("POST", "/admin/users", object{"username": name}).want(201)
		ann.do("PUT", "/rooms/slow/members/"+name, object{"role": "member"}).want(204)
	}
	admin.do("POST", "/admin/groups", object{"name": "design", "add": many}).want(201)
	for exempt, c := range map[bool]caller{true: admin, false: admin.connectAgent(object{"write": true}).caller} {
		c.toolShows("post_message", object{"room": "news", "body": "hi"}, "announcement room", !exempt)
		posted := c.tool("post_message", object{"room": "slow", "body": "@room @design"})
		if !strings.Contains(posted, "@room") || strings.Contains(posted, `"everyone"`) != exempt || strings.Contains(posted, `"mentions"`) != exempt {
			t.Errorf("exempt %v: %s", exempt, posted)
		}
		c.toolShows("post_message", object{"room": "slow", "body": "hi"}, "slow mode", !exempt)
	}
	ann.connectAgent(object{"write": true}).toolShows("post_message", object{"room": "news", "body": "as its owner"}, "as its owner", true)
}

func TestMCPGrantIsNoModerator(t *testing.T) {
	t.Parallel()
	n := newNode(t, nil)
	n.startOAuth(t)
	admin, ann := n.admin(t), n.user(t, "ann")
	admin.do("PATCH", "/admin/users/ann", object{"role": "moderator"}).want(200)
	admin.room("news", false)
	admin.do("PATCH", "/rooms/news/rules", object{"announcement": true}).want(200)
	ann.do("POST", "/rooms/news/join", nil).want(200)
	ann.toolShows("post_message", object{"room": "news", "body": "hi"}, "announcement room", false)
	ann.connectAgent(object{"write": true}).toolShows("post_message", object{"room": "news", "body": "hi"}, "announcement room", true)
}

func TestMCPGrantInAppMode(t *testing.T) {
	t.Parallel()
	n := newNode(t, func(c *engine.Config, _ *Config) { c.AppMode = true })
	n.startOAuth(t)
	admin := n.admin(t)
	admin.do("POST", "/admin/users", object{"username": "ann"}).want(201)
	for i, c := range []caller{admin, admin.connectAgent(object{}).caller} { // the first fills the cache
		c.toolShows("get_user", object{"user": "ann"}, "not_found", i == 1)
	}
}

func TestMCPGrantEnds(t *testing.T) {
	t.Parallel()
	for name, end := range map[string]func(ann, admin caller, grant string){
		"revoked": func(ann, _ caller, grant string) { ann.do("DELETE", "/me/grants/"+grant, nil).want(204) },
		"by admin": func(_, admin caller, grant string) {
			admin.do("DELETE", "/admin/users/ann/grants/"+grant, nil).want(204)
		},
		"signed out": func(ann, _ caller, _ string) { ann.do("DELETE", "/me/sessions", nil).want(204) },
		"recovered":  func(_, admin caller, _ string) { admin.do("POST", "/admin/users/ann/recovery", nil).want(200) },
		"disabled": func(_, admin caller, _ string) {
			admin.do("PATCH", "/admin/users/ann", object{"disabled": true}).want(200)
		},
		"deleted": func(_, admin caller, _ string) { admin.do("DELETE", "/admin/users/ann", nil) },
		"expired": func(ann, _ caller, _ string) { ann.n.clock.add(30 * 24 * time.Hour) },
		"new password": func(ann, _ caller, _ string) {
			ann.do("PATCH", "/me", object{"current_password": "correct horse", "password": "another horse"}).want(200)
		},
		"once banned": func(_, admin caller, _ string) {
			admin.do("POST", "/admin/bans", object{"user": "ann"})
			admin.do("DELETE", "/admin/bans?user=ann", nil).want(204)
		},
	} {
		t.Run(name, func(t *testing.T) {
			n := newNode(t, nil)
			n.startOAuth(t)
			admin, ann := n.admin(t), n.user(t, "ann")
			a := ann.connectAgent(object{})
			a.mcp(listTools).want(200)
			if ways := admin.do("GET", "/admin/users/ann/access", nil).String(); strings.Count(ways, "agent.example") != 1 || !strings.Contains(ways, `"grant"`) {
				t.Error(ways)
			}
			end(ann, admin, a.grant)
			if challenge := a.mcp(listTools).want(401).Header.Get("WWW-Authenticate"); !strings.Contains(challenge, "invalid_token") {
				t.Errorf("the challenge is %s", challenge)
			}
			if got := a.requestTokens(url.Values{"grant_type": {"refresh_token"}, "refresh_token": {a.refresh}}).want(400); !strings.Contains(got.String(), "invalid_grant") {
				t.Error(got)
			}
		})
	}
}
