package oauth

import (
	"encoding/base64"
	"fmt"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"reflect"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/lib/outbound"
)

func TestRegistration(t *testing.T) {
	s := openSite(t)
	ann := s.AddUser("ann")
	before := s.Position()
	register := func(uri string) result { return s.post(registerPath, fmt.Sprintf(`{"redirect_uris":[%q]}`, uri)) }
	for _, uri := range []string{"", "/path", "http://agent.example/", "http://localhost.example/", "data:,x", "javascript://a/x", "JavaScript://a/x", "file:/x", "app://a/%0ax", "app://a@b/", "app:https://a.example/", "https://a.example@b.example/", "https://a.example/#x", "https://ä.example/", `https://a.example\.b.example/`} {
		if got := register(uri); got.Error != "invalid_redirect_uri" {
			t.Errorf("%s: %+v", uri, got)
		}
	}
	request := with(testRequest, "client_id", register("http://127.0.0.1:1000/back").Client)
	if !before.Covers(s.Position()) {
		t.Error("a registration has written to the store")
	}
	for uri, want := range map[string]bool{"http://127.0.0.1:2000/back": true, "http://127.0.0.1/back": true, "http://127.0.0.1:1000/other": false, "http://localhost:1000/back": false} {
		if _, err := s.consent(ann, with(request, "redirect_uri", uri)); (err == nil) != want {
			t.Errorf("%s: %v", uri, err)
		}
	}
}

// An ID stands for its registration, and the host that a person sees is where the browser goes.
func TestRandomClients(t *testing.T) {
	rng := rand.New(rand.NewPCG(7, 3))
	parts := []string{"a", "localhost", "[::1]", ".", ":", "80", "/", "?", "#", "@", `\`, "%2f", " ", "\n", "\u202e", "é", "\xff"}
	text := func(most int) (s string) {
		for range rng.IntN(most) {
			s += parts[rng.IntN(len(parts))]
		}
		return s
	}
	for range 5000 {
		rest := text(7)
		c, allowed := newClient(text(60), []string{"https://agent.example", "https://" + rest})
		if found, err := new(Service).findClient(t.Context(), c.id()); err != nil || !reflect.DeepEqual(found, c) || len(c.name) > maxName || strings.ContainsAny(c.name, "\n\u202e") {
			t.Fatalf("%q becomes %q: %v", c, found, err)
		}
		if authority := rest[:strings.IndexAny(rest+"/", `/?#\`)]; len(allowed) == 2 && parseRedirect(allowed[1]).Host != authority {
			t.Fatalf("%q has another host in a browser", rest)
		}
	}
}

func TestMetadataDocument(t *testing.T) {
	var requests atomic.Int32
	host := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		requests.Add(1)
		id, name := "http://"+r.Host+r.URL.Path, "Agent"
		switch r.URL.Path {
		case "/moved":
			http.Redirect(w, r, "/other", http.StatusFound)
		case "/other":
			id = "http://" + r.Host + "/moved"
		case "/large":
			name = strings.Repeat("x", MaxRequest)
		case "/gone":
			w.WriteHeader(http.StatusGone)
		}
		fmt.Fprintf(w, `{"client_id":%q,"client_name":%q,"redirect_uris":["https://agent.example/callback"]}`, id, name)
	}))
	defer host.Close()
	s := &Service{documents: outbound.New(outbound.Config{})}
	if _, err := s.fetchClient(t.Context(), host.URL+"/good"); err != errDocument || requests.Load() > 0 {
		t.Errorf("an address that is not public: %v, %d requests", err, requests.Load())
	}
	secure := strings.Replace(host.URL, "http", "https", 1)
	for id, want := range map[string]error{host.URL + "/good": errClient, secure: errClient, secure + "/": errClient, secure + "/a/../good": errClient, secure + "/good": errDocument} {
		if _, err := s.findClient(t.Context(), id); err != want {
			t.Errorf("%s: %v", id, err)
		}
	}
	s.documents = outbound.New(outbound.Config{Allow: []netip.Prefix{netip.MustParsePrefix("127.0.0.1/32")}})
	defer s.documents.Close()
	if c, err := s.fetchClient(t.Context(), host.URL+"/good"); err != nil || c.id() != testRequest.Get("client_id")+".~"+base64.RawURLEncoding.EncodeToString([]byte(testRequest.Get("redirect_uri"))) {
		t.Errorf("the client is %+v: %v", c, err)
	}
	for _, path := range []string{"/moved", "/other", "/large", "/gone"} {
		if _, err := s.fetchClient(t.Context(), host.URL+path); err != errDocument {
			t.Errorf("%s: %v", path, err)
		}
	}
}

func TestNativeClient(t *testing.T) {
	s := openSite(t)
	ann := s.AddUser("ann")
	for uri, host := range map[string]string{"cursor://editor.example/oauth/callback": "cursor://editor.example", "org.example.app:/back": "org.example.app://"} {
		id := s.post(registerPath, fmt.Sprintf(`{"redirect_uris":[%q]}`, uri)).Client
		request := with(with(with(testRequest, "client_id", id), "redirect_uri"), "resource", resourceOf(testIssuer), "https://chat.example.org/")
		if made, err := s.consent(ann, request); !strings.HasPrefix(made.URL, uri+"?") {
			t.Errorf("%s: the browser goes to %q: %v", uri, made.URL, err)
		}
		code := s.code(ann, request)
		s.redeem(with(code, "resource", resourceOf(testIssuer), "https://other.example"), "invalid_target")
		tokens := s.redeem(with(code, "resource", request["resource"]...), "")
		for _, scope := range []string{"read", "read write"} {
			tokens = s.redeem(with(with(tokens.renewal(), "client_id", id), "scope", scope), "")
			who, err := Authenticate(t.Context(), s.Engine, tokens.Access)
			if s.Must(err); tokens.Scope != scope || engine.ScopeOf(who).ReadOnly != (scope == "read") {
				t.Errorf("a refresh for %q gives %q and %+v", scope, tokens.Scope, engine.ScopeOf(who))
			}
		}
		s.post(revokePath, "token="+tokens.Access)
		log, _, err := s.AuditEntries(engine.ID{}, 2)
		if s.Must(err); log[0].Action != "revoke_grant" || log[1].Action != "add_grant" || log[1].By != ann.User || log[1].Details["host"] != host {
			t.Errorf("the audit log has %+v", log)
		}
	}
	two := s.post(registerPath, `{"redirect_uris":["https://a.example/","https://b.example/"]}`).Client
	if _, err := s.consent(ann, with(with(testRequest, "client_id", two), "redirect_uri")); err == nil {
		t.Error("a client with two redirect URIs need not choose")
	}
}
