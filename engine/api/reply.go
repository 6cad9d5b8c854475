package api

import (
	"net/http"
	"slices"
	"strconv"
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/engine/internal/inflight"
)

// reply is what a route's function returns. The method send writes it as HTTP.
type reply struct {
	status      int
	body        any            // nil: none
	receipt     engine.Receipt // of a write
	unconfirmed bool           // see feature.Call
	signIn      string         // a token for the session cookie
	signOut     bool           // removes the session cookie
	links       string         // the Link field, "" for none
	cacheEntry  *cacheEntry    // a ready answer to a GET, instead of body
}

func answer(body any) (reply, error) { return reply{status: http.StatusOK, body: body}, nil }

// wrote is the reply to a write: body is the object that it created or changed.
func wrote(status int, body any, r engine.Receipt, err error) (reply, error) {
	return reply{status: status, body: body, receipt: r}, err
}

// done answers a write that has nothing to show.
func done(r engine.Receipt, err error) (reply, error) {
	return reply{status: http.StatusNoContent, receipt: r}, err
}

// send writes the answer to a write.
func (s *server) send(w http.ResponseWriter, r *request, a reply) {
	if a.body == nil {
		w.WriteHeader(a.status)
		return
	}
	body := encode(a.body)
	if len(body) > inflight.Small && r.who != nil {
		defer s.budget.Sending(r.who.User, len(body), abortOf(w))()
	}
	writeJSON(w, r.Request, a.status, jsonType, body)
}

// All answers share these values of header fields. Never change them.
var (
	jsonType    = []string{"application/json"}
	problemType = []string{"application/problem+json"}
)

func writeJSON(w http.ResponseWriter, r *http.Request, status int, kind []string, b []byte) {
	h := w.Header()
	h["Content-Type"] = kind
	h["Content-Length"] = []string{strconv.Itoa(len(b))}
	w.WriteHeader(status)
	if r.Method != http.MethodHead {
		_, _ = w.Write(b) // if the client has gone, there is nobody to report an error to
	}
}

// fields are the header values that all answers of a GET route share.
type fields struct {
	cacheControl, vary []string
}

// commonFields returns the fields of a route. An answer that depends on the caller may be
// stored by the browser that requested it, which must revalidate it each time. The
// validator makes that cheap, and no node has to promise how long an answer stays valid.
func (rt route) commonFields() fields {
	f := fields{cacheControl: []string{"private, no-cache"}, vary: []string{"Accept-Encoding, Authorization, Cookie"}}
	if rt.cacheable != "" {
		f = fields{cacheControl: []string{rt.cacheable}, vary: []string{"Accept-Encoding"}}
	}
	return f
}

// The values of X-Cache.
var sources = map[source][]string{hit: {string(hit)}, miss: {string(miss)}, bypass: {string(bypass)}}

// sendEntry answers a GET: with the whole answer, or with 304 if the client has it.
func (s *server) sendEntry(w http.ResponseWriter, r *http.Request, f *fields, k *cacheEntry, how source) {
	coding := k.choose(r.Header["Accept-Encoding"])
	tag := k.etag(coding)
	h := w.Header()
	h["Cache-Control"], h["Vary"], h["Etag"] = f.cacheControl, f.vary, []string{tag}
	if len(s.tuned.Load().CORSOrigins) > 0 {
		h["Vary"] = append(slices.Clip(f.vary), "Origin")
	}
	if how != "" {
		h["X-Cache"] = sources[how]
	}
	if how == hit {
		h["Age"] = []string{strconv.FormatInt(max(0, int64(s.Now().Sub(k.stored)/time.Second)), 10)}
	}
	if k.links != nil {
		h["Link"] = k.links
	}
	if lines := r.Header["If-None-Match"]; len(lines) > 0 && !noneMatch(lines, tag) {
		w.WriteHeader(http.StatusNotModified)
		return
	}
	form := k.in(coding)
	h["Content-Type"], h["Content-Length"] = jsonType, form.length
	if form.coding != nil {
		h["Content-Encoding"] = form.coding
	}
	w.WriteHeader(http.StatusOK)
	if r.Method != http.MethodHead {
		_, _ = w.Write(form.body) // if the client has gone, there is nobody to report an error to
	}
}
