package api

import (
	"net/http"
	"slices"
	"strconv"
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/engine/internal/buffers"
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

	// Only for a GET:
	json   []byte        // the encoded body, instead of body
	reused bool          // json is from buffers.Get, and nobody shares it
	kind   []string      // the Content-Type, if that is not JSON
	digest string        // of json, if the route has kept it
	source source        // "": the route uses no cache
	age    time.Duration // of a whole response from the cache
}

// encode sets json, unless the route has done that.
func (a *reply) encode() {
	if a.json == nil {
		a.json = encodeReused(a.body)
		a.reused = true
	}
}

// release lets another response reuse the bytes of json.
func (a *reply) release() {
	if a.reused {
		buffers.Put(a.json)
	}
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

// sendRead answers a GET: with the whole response, or with 304 if the client has it.
func (s *server) sendRead(w http.ResponseWriter, r *http.Request, f *fields, a reply) {
	a.encode()
	coding := chooseCoding(r.Header["Accept-Encoding"], len(a.json))
	if a.digest == "" {
		a.digest = s.validators.Of(a.json)
	}
	etag := etagOf(a.digest, coding)
	h := w.Header()
	h["Cache-Control"] = f.cacheControl
	h["Vary"] = f.vary
	h["Etag"] = []string{etag}
	if len(s.tuned.Load().CORSOrigins) > 0 {
		h["Vary"] = append(slices.Clip(f.vary), "Origin")
	}
	if a.source != "" {
		h["X-Cache"] = sources[a.source]
	}
	if a.source == hit {
		h["Age"] = []string{strconv.FormatInt(max(0, int64(a.age/time.Second)), 10)}
	}
	if a.links != "" {
		h["Link"] = []string{a.links}
	}
	if !noneMatch(r.Header["If-None-Match"], etag) {
		w.WriteHeader(http.StatusNotModified)
		a.release()
		return
	}

	body := a.json
	if coding != "" {
		h["Content-Encoding"] = []string{coding}
		if a.source == bypass {
			body = pack(coding, body)
		} else {
			body = s.cache.compressed(etag, coding, body)
		}
	}
	h["Content-Type"] = jsonType
	if a.kind != nil {
		h["Content-Type"] = a.kind
	}
	h["Content-Length"] = []string{strconv.Itoa(len(body))}
	w.WriteHeader(http.StatusOK)
	if r.Method != http.MethodHead {
		if _, err := w.Write(body); err != nil {
			return // the client has gone, and HTTP/2 may still hold the body
		}
	}
	a.release()
}

// etagOf returns the ETag of a body's digest in a coding. A strong validator belongs to one representation, so it
// includes the coding.
func etagOf(digest, coding string) string {
	if coding == "" {
		return `"` + digest + `"`
	}
	return `"` + digest + "." + coding + `"`
}
