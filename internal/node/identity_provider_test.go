package node

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"encoding/json"
	"fmt"
	"io"
	"log/slog"
	"maps"
	"net/http"
	"net/http/httptest"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/coreos/go-oidc/v3/oidc/oidctest"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/features/providers"
	"github.com/klatch-chat/klatch/internal/node/config"
	"github.com/klatch-chat/klatch/internal/testenv/enginetest"
	"github.com/klatch-chat/klatch/internal/testenv/rig"
)

// habits say how a habitProvider responds to a refresh. The zero value is a provider without faults.
type habits struct {
	refusal      func(subject string) (status int, code string)
	loses        bool           // a proxy returns 504 after the rotation
	claims       map[string]any // replace those of the sign-on, unless nil
	only         string         // the subject whose claims are replaced; empty: all
	deniesClaims bool           // userinfo returns 403
}

// habitProvider accepts each refresh token once. A code is "SUBJECT NONCE".
type habitProvider struct {
	*httptest.Server
	key *ecdsa.PrivateKey

	mu      sync.Mutex
	habits  habits
	serials map[string]int
}

func startHabitProvider(t *testing.T) *habitProvider {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	p := &habitProvider{key: key, serials: map[string]int{}}
	p.Server = rig.Serve(t, p)
	return p
}

func (p *habitProvider) adopt(h habits) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.habits = h
}

func (p *habitProvider) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	p.mu.Lock()
	defer p.mu.Unlock()
	w.Header().Set("Content-Type", "application/json")
	switch r.URL.Path {
	case "/keys":
		keys := oidctest.Server{PublicKeys: []oidctest.PublicKey{{PublicKey: p.key.Public(), KeyID: "1", Algorithm: "ES256"}}}
		keys.ServeHTTP(w, r)
	case "/token":
		p.issueLocked(w, r)
	case "/userinfo":
		if p.habits.deniesClaims {
			w.WriteHeader(http.StatusForbidden)
		}
		fmt.Fprintf(w, `{"sub":%q}`, strings.TrimPrefix(r.Header.Get("Authorization"), "Bearer "))
	default:
		fmt.Fprintf(w, `{"issuer":"%s","jwks_uri":"%[1]s/keys","token_endpoint":"%[1]s/token","userinfo_endpoint":"%[1]s/userinfo",
			"authorization_endpoint":"%[1]s/auth","id_token_signing_alg_values_supported":["ES256"]}`, "http://"+r.Host)
	}
}

func (p *habitProvider) issueLocked(w http.ResponseWriter, r *http.Request) {
	subject, rest, _ := strings.Cut(r.FormValue("code")+r.FormValue("refresh_token"), " ")
	claims := map[string]any{"groups": []string{"staff", "admins-" + subject}, "email": subject + "@example.org", "email_verified": true, "nonce": rest}
	refreshing := r.FormValue("grant_type") == "refresh_token"
	status, code := 0, ""
	if refreshing && p.habits.refusal != nil {
		status, code = p.habits.refusal(subject)
	}
	if refreshing && status == 0 && rest != fmt.Sprint(p.serials[subject]) {
		status, code = http.StatusBadRequest, "invalid_grant"
	}
	if status != 0 {
		w.WriteHeader(status)
		fmt.Fprintf(w, `{"error":%q}`, code)
		return
	}
	p.serials[subject]++
	if refreshing && p.habits.loses {
		http.Error(w, "Gateway Timeout", http.StatusGatewayTimeout)
		return
	}
	if refreshing && p.habits.claims != nil && (p.habits.only == "" || p.habits.only == subject) {
		claims = maps.Clone(p.habits.claims)
	}
	maps.Copy(claims, map[string]any{"iss": "http://" + r.Host, "aud": "klatch", "sub": subject, "preferred_username": subject, "exp": time.Now().Add(time.Hour).Unix()})
	text, _ := json.Marshal(claims)
	fmt.Fprintf(w, `{"access_token":%q,"refresh_token":"%[1]s %d","id_token":%q}`, subject, p.serials[subject], oidctest.SignIDToken(p.key, "1", "ES256", string(text)))
}

// callbackFor returns the query with which a browser comes back from the provider's address.
func callbackFor(t *testing.T, address, subject string) url.Values {
	u, err := url.Parse(address)
	if err != nil {
		t.Error(err)
		return nil
	}
	return url.Values{"state": u.Query()["state"], "code": {subject + " " + u.Query().Get("nonce")}}
}

func (p *habitProvider) settings() config.Config {
	return config.Config{
		PublicURL: "https://chat.example.org", OIDC: config.OIDC{Issuer: p.URL, ClientID: "klatch", ClientSecret: "secret", UsernameClaim: "preferred_username"},
		OIDCRules: config.OIDCRules{
			RefreshEvery: 4 * time.Hour, Domains: []string{"example.org"},
			Claims: []config.OIDCClaim{{Name: "groups", Value: "staff"}}, Admins: []config.OIDCClaim{{Name: "groups", Value: "admins-user0"}},
		},
	}
}

// providedStaff are people whose sign-ons and checks are spread over an interval.
type providedStaff struct {
	*enginetest.Team
	provider  *habitProvider
	refresher providers.Refresher
	people    []*engine.Identity
}

func newProvidedStaff(t *testing.T, size int, change ...func(*config.OIDCRules)) *providedStaff {
	x := &providedStaff{Team: enginetest.NewTeam(t), provider: startHabitProvider(t)}
	c := x.provider.settings()
	for _, apply := range change {
		apply(&c.OIDCRules)
	}
	client := newIdentityProvider(oidcConfig(c.OIDC, c.OIDCRules, proxyOf(c), slog.New(slog.DiscardHandler)), c.OIDC.Name, c.OIDCRules)
	client.engine = x.Engine
	t.Cleanup(func() { client.Close() })
	x.refresher = providers.Refresher{Issuer: c.OIDC.Issuer, Every: c.OIDCRules.RefreshEvery, Ask: client.refresh}
	engine.Slot[providers.Refresher](x.Engine).Store(&x.refresher)
	for i := range size {
		address, secret, err := client.Start(t.Context(), "")
		x.Must(err)
		person, err := client.Finish(t.Context(), "", secret, callbackFor(t, address, fmt.Sprint("user", i)))
		x.Must(err)
		token, _, err := providers.SignInProvided(t.Context(), x.Engine, person, "")
		x.Must(err)
		x.people = append(x.people, x.Identify(token))
		x.Ahead.Add(int64(x.refresher.Every) / int64(size))
	}
	return x
}

// during lets the provider have some habits for six hours, and checks the result.
func (x *providedStaff) during(h habits, wantRefused int, wantProblem string) {
	x.T.Helper()
	x.provider.adopt(h)
	for range 12 {
		x.Ahead.Add(int64(30 * time.Minute))
		_ = x.refresher.Sweep(x.T.Context(), x.Engine, func() bool { return true }) // it returns the provider's errors
	}
	refused := len(x.people) - len(slices.DeleteFunc(slices.Clone(x.people), x.Refuses))
	problem := providers.Feature.Problems[0].Find(x.Engine, x.Now())
	if refused != wantRefused || !strings.HasPrefix(problem, wantProblem) || wantProblem == "" && problem != "" {
		x.T.Fatalf("%d are refused, and the problem is %q; want %d and %q", refused, problem, wantRefused, wantProblem)
	}
}

func (x *providedStaff) expectRenewal(want bool) {
	x.T.Helper()
	if got, err := providers.AllowsRenewal(x.Engine, x.people[0]); err != nil || got != want {
		x.T.Errorf("renewal is allowed: %t, %v", got, err)
	}
}

func TestProviderHabits(t *testing.T) {
	overage := map[string]any{"_claim_names": map[string]any{"groups": "src1"}, "_claim_sources": map[string]any{"src1": map[string]any{}}}
	t.Run("Keycloak without its directory", func(t *testing.T) {
		x := newProvidedStaff(t, 8)
		x.during(habits{refusal: func(string) (int, string) { return 400, "invalid_grant" }}, 0, "8 would be suspended")
		x.expectRenewal(false)
		x.during(habits{}, 0, "")
		x.expectRenewal(true)
	})
	t.Run("504 after the rotation", func(t *testing.T) {
		x := newProvidedStaff(t, 8)
		x.during(habits{loses: true}, 0, "8 would be suspended because their refresh token is missing")
		for range 5 {
			x.during(habits{}, 0, "8 would be suspended because their refresh token is missing")
		}
	})
	t.Run("dex with one local account", func(t *testing.T) {
		x := newProvidedStaff(t, 12)
		x.during(habits{refusal: func(subject string) (int, string) {
			if subject == "user3" {
				return 0, ""
			}
			return 500, "invalid_request"
		}}, 0, "11 would be suspended")
		x.during(habits{}, 0, "")
	})
	t.Run("claims only at a sign-on", func(t *testing.T) {
		x := newProvidedStaff(t, 8)
		x.during(habits{claims: map[string]any{}}, 0, "")
		x.expectRenewal(true)
		x.Must(x.Administers(x.people[0]))
	})
	t.Run("claims vanish", func(t *testing.T) {
		x := newProvidedStaff(t, 8)
		x.during(habits{}, 0, "")
		x.during(habits{claims: map[string]any{}}, 0, "8 would be suspended because their claims no longer")
		x.during(habits{}, 0, "")
	})
	for name, h := range map[string]habits{"userinfo returns 403": {claims: map[string]any{}, deniesClaims: true}, "overage": {claims: overage}} {
		t.Run(name, func(t *testing.T) {
			x := newProvidedStaff(t, 8)
			x.during(h, 0, "8 would be suspended because their refresh fails")
			x.expectRenewal(false)
			x.during(habits{}, 0, "")
		})
		t.Run(name+" for one person", func(t *testing.T) {
			one := h
			one.only = "user1"
			newProvidedStaff(t, 3).during(one, 1, "")
		})
		t.Run(name+" for a role", func(t *testing.T) {
			x := newProvidedStaff(t, 8, func(r *config.OIDCRules) { r.Domains, r.Claims = nil, nil })
			x.during(h, 0, "")
			if x.Administers(x.people[0]) == nil {
				t.Error("a claim that cannot be read keeps confirming the role")
			}
			x.during(habits{}, 0, "")
			x.Must(x.Administers(x.people[0]))
		})
	}
	t.Run("an outage in a company of one", func(t *testing.T) {
		x := newProvidedStaff(t, 1)
		x.during(habits{refusal: func(string) (int, string) { return 500, "invalid_request" }}, 0, "1 would be suspended")
	})
	t.Run("one leaver", func(t *testing.T) {
		x := newProvidedStaff(t, 3)
		x.during(habits{refusal: func(subject string) (int, string) {
			if subject == "user1" {
				return 400, "invalid_grant"
			}
			return 0, ""
		}}, 1, "")
	})
}

// trialTerminal plays the operator: it reads the address that was printed, and pastes the callback.
type trialTerminal struct {
	strings.Builder
	t *testing.T
}

func (o *trialTerminal) Read(p []byte) (int, error) {
	query := callbackFor(o.t, regexp.MustCompile(`http://\S+/auth\S+`).FindString(o.String()), "user0")
	if !strings.HasPrefix(query.Get("state"), providers.TrialPrefix) {
		o.t.Error("a running node would redirect the browser")
	}
	return copy(p, "https://chat.example.org/signin/callback?"+query.Encode()+"\n"), io.EOF
}

func TestTrySignOn(t *testing.T) {
	for name, tt := range map[string]struct {
		habits     habits
		domain     string
		shows, err string
	}{
		"all is well":   {shows: `(?s)Sign-on.*groups = \["staff".*administrator +yes.*confirmed.*Refresh.*groups = .*admitted +yes.*result +confirmed`},
		"no groups":     {habits: habits{claims: map[string]any{}}, shows: `(?s)Refresh.*admitted +unchanged.*result +confirmed`},
		"403":           {habits: habits{claims: map[string]any{}, deniesClaims: true}, shows: `(?s)Refresh.*userinfo +failed: 403.*result +unknown`, err: "would suspend"},
		"invalid_grant": {habits: habits{refusal: func(string) (int, string) { return 400, "invalid_grant" }}, shows: `result +refused`, err: "invalid_grant"},
		"other domain":  {domain: "example.com", shows: `result +refused`, err: "--oidc-allowed-domains"},
	} {
		p := startHabitProvider(t)
		p.adopt(tt.habits)
		c, operator := p.settings(), &trialTerminal{t: t}
		if tt.domain != "" {
			c.OIDCRules.Domains = []string{tt.domain}
		}
		err := TrySignOn(t.Context(), c, operator, operator)
		if (err == nil) != (tt.err == "") || !strings.Contains(fmt.Sprint(err), tt.err) || !regexp.MustCompile(tt.shows).MatchString(operator.String()) {
			t.Errorf("%s: %v\n%s", name, err, operator.String())
		}
	}
	if err := TrySignOn(t.Context(), startHabitProvider(t).settings(), strings.NewReader("hello\n"), io.Discard); err == nil {
		t.Error("any text counts as an address")
	}
}
