package api

import (
	"context"
	"net/http"
	"net/url"
	"strings"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/engine/internal/cookie"
)

// IdentityProvider signs people in elsewhere, in two steps. Between them the browser goes to the
// provider and comes back, maybe to another node.
type IdentityProvider interface {
	// Name is what people call the provider.
	Name() string
	// Start returns the provider's address for the browser, and a secret for Finish, which the
	// browser keeps. callback is the address to which the provider sends the browser back.
	Start(ctx context.Context, callback string) (address, secret string, err error)
	// Finish returns who has signed in. query is that of the request to callback. Errors say what
	// to mend, and only the log has them.
	Finish(ctx context.Context, callback, secret string, query url.Values) (engine.ProvidedUser, error)
}

// The paths of signing in at the identity provider. Browsers open the last two as pages, so they
// are no operations of the API.
const (
	providerPath  = "/signin/provider.json" // whether there is one, for the page
	providerStart = "/signin/start"
	providerEnd   = "/signin/callback"
)

// failedSignIn is the fragment by which the page learns that a sign-in has failed.
const failedSignIn = "#/sign-in-failed"

const providerCookie = "klatch_signin"

// providerSeconds is how long a person may take at the provider.
const providerSeconds = 600

func (s *server) mountProvider() {
	s.mux.HandleFunc("GET "+providerPath, s.describeProvider)
	if s.Provider != nil {
		s.mux.HandleFunc("GET "+providerStart, s.startAtProvider)
		s.mux.HandleFunc("GET "+providerEnd, s.endAtProvider)
	}
}

func (s *server) describeProvider(w http.ResponseWriter, r *http.Request) {
	infoOf(r).route = providerPath
	var about struct {
		Name string `json:"name"` // empty: there is none
	}
	if s.Provider != nil {
		about.Name = s.Provider.Name()
	}
	writeJSON(w, r, http.StatusOK, jsonType, encode(about))
}

// startAtProvider sends the browser to the provider.
func (s *server) startAtProvider(w http.ResponseWriter, r *http.Request) {
	infoOf(r).route = providerStart
	if err := s.limits().signIns.take(w.Header(), engine.ClientNetwork(infoOf(r).client)); err != nil {
		s.fail(w, r, err)
		return
	}
	base := s.cookiePath(r)
	address, secret, err := s.Provider.Start(r.Context(), callbackOf(r, base))
	if err != nil {
		s.signInFailed(w, r, base, err)
		return
	}
	// The path of the callback, because a proxy may remove it from that request.
	kept := url.Values{"base": {base}, "secret": {secret}}.Encode()
	s.setCookie(w, &request{Request: r, requestInfo: infoOf(r)}, http.Cookie{Name: providerCookie, Value: kept, MaxAge: providerSeconds})
	redirect(w, address)
}

// endAtProvider signs in whoever comes back from the provider, and shows the page.
func (s *server) endAtProvider(w http.ResponseWriter, r *http.Request) {
	infoOf(r).route = providerEnd
	if s.refused(w, r) {
		return
	}
	if err := s.limits().signIns.take(w.Header(), engine.ClientNetwork(infoOf(r).client)); err != nil {
		s.fail(w, r, err)
		return
	}
	var kept url.Values
	if c, err := cookie.Find(r, providerCookie); err == nil {
		kept, _ = url.ParseQuery(c.Value) // without it Finish says what is wrong
	}
	base := "/"
	if kept.Get("base") == s.BasePath && s.BasePath != "" {
		base = s.BasePath
	}
	callback := callbackOf(r, base)
	r.Header.Set("Referer", callback) // the provider's page says nothing about the path of our cookies
	q := &request{Request: r, requestInfo: infoOf(r)}
	s.setCookie(w, q, http.Cookie{Name: providerCookie, MaxAge: -1})

	who, err := s.Provider.Finish(r.Context(), callback, kept.Get("secret"), r.URL.Query())
	if err != nil {
		s.signInFailed(w, r, base, err)
		return
	}
	token, receipt, err := s.engine.SignInProvided(r.Context(), who, r.UserAgent())
	if err == nil {
		err = s.setHeaders(w, q, reply{signIn: token, receipt: receipt})
	}
	if err != nil {
		s.signInFailed(w, r, base, err)
		return
	}
	redirect(w, pageBelow(base))
}

// signInFailed shows the page again, which says that the sign-in has failed. The log says why.
func (s *server) signInFailed(w http.ResponseWriter, r *http.Request, base string, err error) {
	s.Logger.WarnContext(r.Context(), "a sign-in at the identity provider failed", "request", infoOf(r).id, "err", err)
	redirect(w, pageBelow(base)+failedSignIn)
}

func pageBelow(base string) string { return strings.TrimSuffix(base, "/") + "/" }

func redirect(w http.ResponseWriter, to string) {
	w.Header().Set("Location", to)
	w.WriteHeader(http.StatusSeeOther)
}
