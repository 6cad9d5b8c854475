package oauth

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"

	oautherrors "github.com/go-oauth2/oauth2/v4/errors"
	"github.com/go-oauth2/oauth2/v4/server"
	"github.com/modelcontextprotocol/go-sdk/oauthex"

	"github.com/klatch-chat/klatch/engine"
)

const (
	// ResourcePath is the one path that a grant opens.
	ResourcePath = "/api/v1/mcp"
	// MaxRequest is the most bytes of a body, a query or a metadata document.
	MaxRequest = 8 << 10

	resourceMetadataPath = "/.well-known/oauth-protected-resource"
	authorizePath        = "/oauth/authorize"
	registerPath         = "/oauth/register"
	tokenPath            = "/oauth/token"
	revokePath           = "/oauth/revoke"
	keysPath             = "/oauth/keys"
)

// Endpoint is a route that needs no session. issuer is the server's URL, without a slash at the end.
type Endpoint struct {
	Method, Path string
	Serve        func(s *Service, w http.ResponseWriter, r *http.Request, issuer *url.URL)
}

// Endpoints are the routes of OAuth.
var Endpoints = []Endpoint{
	{"GET", resourceMetadataPath, (*Service).describeResource},
	{"GET", "/.well-known/oauth-authorization-server", (*Service).describeServer},
	{"GET", "/.well-known/openid-configuration", (*Service).describeServer}, // the only one that clients seek below a base path
	{"GET", keysPath, (*Service).listKeys},
	{"POST", registerPath, (*Service).register},
	{"GET", authorizePath, (*Service).authorize},
	{"POST", tokenPath, (*Service).token},
	{"POST", revokePath, (*Service).revoke},
}

var (
	allScopes     = []string{scopeRead, scopeWrite}
	grantTypes    = []string{"authorization_code", "refresh_token"}
	responseTypes = []string{"code"}
)

// Challenge returns the WWW-Authenticate field of the resource's 401 (RFC 9728, 5.1).
func Challenge(issuer *url.URL, hadToken bool) string {
	text := fmt.Sprintf(`Bearer realm="klatch", resource_metadata=%q, scope=%q`, issuer.String()+resourceMetadataPath+ResourcePath, strings.Join(allScopes, " "))
	if hadToken {
		text += `, error="invalid_token"`
	}
	return text
}

// ScopeChallenge returns that field for the 403 of a grant that may not write (RFC 6750, 3.1).
func ScopeChallenge(issuer *url.URL) string {
	return Challenge(issuer, false) + `, error="insufficient_scope"`
}

func resourceOf(issuer *url.URL) string { return issuer.String() + ResourcePath }

// namesOurResource refuses a client that would send its token elsewhere (RFC 8707). Those of MCP 2025-03-26 name none.
func namesOurResource(form url.Values, issuer *url.URL) bool {
	ours := []string{"", resourceOf(issuer), issuer.String(), issuer.Scheme + "://" + issuer.Host}
	for _, named := range form["resource"] {
		if !slices.ContainsFunc(ours, func(r string) bool { return strings.EqualFold(strings.TrimSuffix(named, "/"), r) }) {
			return false
		}
	}
	return true
}

func repeatsParameter(form url.Values) bool {
	for name, values := range form {
		if len(values) > 1 && name != "resource" {
			return true
		}
	}
	return false
}

func (*Service) describeResource(w http.ResponseWriter, _ *http.Request, issuer *url.URL) {
	respond(w, http.StatusOK, oauthex.ProtectedResourceMetadata{
		Resource: resourceOf(issuer), AuthorizationServers: []string{issuer.String()}, ScopesSupported: allScopes, BearerMethodsSupported: []string{"header"},
	})
}

func (s *Service) describeServer(w http.ResponseWriter, _ *http.Request, issuer *url.URL) {
	base, public := issuer.String(), []string{"none"}
	respond(w, http.StatusOK, struct {
		oauthex.AuthServerMeta
		// OpenID Connect Discovery requires these and the keys, although there are no ID tokens.
		SubjectTypes []string `json:"subject_types_supported"`
		Algorithms   []string `json:"id_token_signing_alg_values_supported"`
	}{oauthex.AuthServerMeta{
		Issuer: base, AuthorizationEndpoint: base + authorizePath, TokenEndpoint: base + tokenPath,
		RegistrationEndpoint: base + registerPath, RevocationEndpoint: base + revokePath, JWKSURI: base + keysPath,
		ScopesSupported: allScopes, ResponseTypesSupported: responseTypes, ResponseModesSupported: []string{"query"}, GrantTypesSupported: grantTypes,
		TokenEndpointAuthMethodsSupported: public, RevocationEndpointAuthMethodsSupported: public, CodeChallengeMethodsSupported: []string{"S256"},
		ClientIDMetadataDocumentSupported: !s.documents.Off(), AuthorizationResponseIssParameterSupported: true,
	}, []string{"public"}, []string{}})
}

func (*Service) listKeys(w http.ResponseWriter, _ *http.Request, _ *url.URL) {
	respond(w, http.StatusOK, json.RawMessage(`{"keys":[]}`))
}

// register replaces the metadata that it does not support (RFC 7591, 3.2.1).
func (*Service) register(w http.ResponseWriter, r *http.Request, _ *url.URL) {
	var wanted oauthex.ClientRegistrationMetadata
	if json.NewDecoder(r.Body).Decode(&wanted) != nil {
		refuse(w, "invalid_client_metadata", fmt.Sprintf("send the client's metadata as JSON of at most %d bytes", MaxRequest))
		return
	}
	c, uris := newClient(wanted.ClientName, wanted.RedirectURIs)
	if len(uris) == 0 || len(uris) > maxRedirects {
		refuse(w, "invalid_redirect_uri", fmt.Sprintf("name 1 to %d redirect URIs, with https, an app's scheme, or on localhost", maxRedirects))
		return
	}
	respond(w, http.StatusCreated, &oauthex.ClientRegistrationResponse{ClientID: c.id(), ClientRegistrationMetadata: oauthex.ClientRegistrationMetadata{
		ClientName: c.name, RedirectURIs: uris, TokenEndpointAuthMethod: "none", GrantTypes: grantTypes, ResponseTypes: responseTypes,
	}})
}

// authorize leads to the consent page, which also shows any error: sending that to the client would be an open redirect.
func (*Service) authorize(w http.ResponseWriter, r *http.Request, _ *url.URL) {
	if len(r.URL.RawQuery) > MaxRequest {
		refuse(w, "invalid_request", "the query is too long")
		return
	}
	w.Header().Set("Location", "../#authorize?"+r.URL.Query().Encode()) // a proxy may have removed a base path
	w.WriteHeader(http.StatusSeeOther)
}

func (s *Service) token(w http.ResponseWriter, r *http.Request, issuer *url.URL) {
	switch {
	case r.ParseForm() != nil || repeatsParameter(r.Form):
		refuse(w, "invalid_request", "the form is malformed or too long, or repeats a parameter")
	case !namesOurResource(r.Form, issuer):
		refuse(w, "invalid_target", "resource must be "+resourceOf(issuer))
	default:
		r.Form = r.PostForm // proxies log the query
		if r.Form.Get("redirect_uri") == "" {
			r.Form.Set("redirect_uri", omittedRedirect)
		}
		_ = s.protocol.HandleTokenRequest(w, r) // fails if the client has gone
	}
}

func (s *Service) revoke(w http.ResponseWriter, r *http.Request, _ *url.URL) {
	if token := r.PostFormValue("token"); token == "" {
		refuse(w, "invalid_request", "token is missing")
	} else if err := revokeToken(r.Context(), s.engine, token); err != nil {
		body, status, _ := s.protocol.GetErrorData(r.Context(), err)
		respond(w, status, body)
	} else {
		w.WriteHeader(http.StatusOK)
	}
}

// clientOfRequest also reads Basic authentication, which some clients use even without a secret.
func clientOfRequest(r *http.Request) (id, secret string, err error) {
	if user, _, found := r.BasicAuth(); found && !r.Form.Has("client_id") {
		id, _ = url.QueryUnescape(user) // a malformed one has no grant
		return id, "", nil
	}
	return server.ClientFormHandler(r)
}

// describeError translates an error of the engine. A client drops its tokens after invalid_grant, so a
// passing failure must not look like that.
func (s *Service) describeError(_ context.Context, err error) *oautherrors.Response {
	kind := oautherrors.ErrTemporarilyUnavailable
	switch engine.AsError(err).Code {
	case engine.CodeUnauthorized, engine.CodeForbidden, engine.CodeNotFound:
		kind = oautherrors.ErrInvalidGrant
	case engine.CodeInternal:
		kind = oautherrors.ErrServerError
		s.engine.Logger().Error("request failed", "err", err)
	}
	return &oautherrors.Response{Error: kind, Description: oautherrors.Descriptions[kind], StatusCode: oautherrors.StatusCodes[kind]}
}

// correctStatus follows RFC 6749, 5.2, where the library would return 401.
func correctStatus(_ context.Context, r *oautherrors.Response) {
	if r.StatusCode == http.StatusUnauthorized {
		r.StatusCode = http.StatusBadRequest
	}
}

func refuse(w http.ResponseWriter, code, description string) {
	respond(w, http.StatusBadRequest, map[string]string{"error": code, "error_description": description})
}

func respond(w http.ResponseWriter, status int, body any) {
	w.Header().Set("Content-Type", "application/json")
	w.WriteHeader(status)
	_ = json.NewEncoder(w).Encode(body) // fails if the client has gone
}
