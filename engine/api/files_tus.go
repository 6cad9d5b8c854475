package api

import (
	"encoding/base64"
	"errors"
	"mime"
	"net/http"
	"strconv"
	"strings"

	"github.com/klatch-chat/klatch/engine"
)

// Resumable uploads by tus 1.0 (https://tus.io/protocols/resumable-upload): the core protocol, and
// the extensions creation, creation-with-upload, expiration and termination.
//
//	POST /uploads                  Upload-Length, Upload-Metadata -> 201, Location
//	PATCH /uploads/ID              Upload-Offset, bytes -> 204, the new Upload-Offset
//	HEAD /uploads/ID               -> Upload-Offset, after a lost connection
//	OPTIONS /uploads               -> Tus-Version, Tus-Extension, Tus-Max-Size
//
// tus/tusd has a handler for this. It is more code to fit it to our users, limits and errors than
// the protocol itself takes, and its module requires the clients of three clouds.
const (
	tusVersion = "1.0.0"
	tusBody    = "application/offset+octet-stream"

	// metadataKeptKey is the header for uploadedFile.MetadataKept, in responses about a complete upload.
	metadataKeptKey = "Klatch-Metadata-Kept"

	// maxTusMetadata is the most bytes of Upload-Metadata that are kept. HEAD returns them, and nginx
	// turns a response with more than 4 KiB of headers into a 502.
	maxTusMetadata = 2 << 10
)

var errDeferLength = &engine.Error{Code: engine.CodeInvalidJSON, Message: "Upload-Defer-Length must be 1"}

// prepareTus responds to OPTIONS, and then returns nil. Otherwise it returns the writer for the response.
// It applies X-HTTP-Method-Override, but never to make a safe request unsafe: a link must not change anything.
func (s *server) prepareTus(w http.ResponseWriter, r *http.Request) http.ResponseWriter {
	const uploads = basePath + "/uploads"
	if r.URL.Path != uploads && !strings.HasPrefix(r.URL.Path, uploads+"/") || s.Files == nil {
		return w
	}
	h := w.Header()
	h.Set("Tus-Resumable", tusVersion) // also for refusals before the route
	if method := strings.ToUpper(r.Header.Get("X-Http-Method-Override")); method != "" && (!isSafe(r.Method) || isSafe(method)) {
		if method == http.MethodHead && r.Method != method {
			w = bodiless{w}
		}
		r.Method = method
	}
	if r.Method != http.MethodOptions {
		return w
	}
	infoOf(r).route = uploads
	h.Set("Tus-Version", tusVersion)
	h.Set("Tus-Extension", "creation,creation-with-upload,expiration,termination")
	h.Set("Tus-Max-Size", strconv.FormatInt(s.Files.MaxUpload(), 10))
	w.WriteHeader(http.StatusNoContent)
	return nil
}

func isSafe(method string) bool {
	return method == http.MethodGet || method == http.MethodHead || method == http.MethodOptions
}

// bodiless sends the response to a HEAD that came as another method. Its client would wait for the
// body that Content-Length announces.
type bodiless struct{ http.ResponseWriter }

func (w bodiless) Unwrap() http.ResponseWriter { return w.ResponseWriter }
func (bodiless) Write(b []byte) (int, error)   { return len(b), nil }

func (w bodiless) WriteHeader(status int) {
	w.Header().Set("Content-Length", "0")
	w.ResponseWriter.WriteHeader(status)
}

// tusNumber parses a non-negative integer. One that is too large becomes the largest.
func tusNumber(text string) (n int64, ok bool) {
	u, err := strconv.ParseUint(text, 10, 63)
	return int64(u), err == nil || errors.Is(err, strconv.ErrRange)
}

func hasTusBody(r *request) bool {
	kind, _, _ := mime.ParseMediaType(r.Header.Get("Content-Type"))
	return kind == tusBody
}

// tus wraps the calls of the protocol.
func tus(do func(*server, http.ResponseWriter, *request) (engine.Upload, int, error)) func(*server, http.ResponseWriter, *request) (reply, error) {
	return func(s *server, w http.ResponseWriter, r *request) (reply, error) {
		h := w.Header()
		h.Set("Tus-Resumable", tusVersion)
		if s.Files == nil {
			return reply{}, errNoUploads
		}
		h.Set("Tus-Max-Size", strconv.FormatInt(s.Files.MaxUpload(), 10))
		if v := r.Header.Get("Tus-Resumable"); v != "" && v != tusVersion {
			h.Set("Tus-Version", tusVersion)
			return reply{status: http.StatusPreconditionFailed}, nil
		}
		u, status, err := do(s, w, r)
		if errors.Is(err, engine.ErrNotFound) && s.forwardUpload(w, r) {
			return reply{}, nil
		}
		if !u.ID.IsZero() {
			h.Set("Upload-Expires", u.Expires.Std().UTC().Format(http.TimeFormat))
		}
		if err != nil {
			return reply{}, err
		}
		if !u.ID.IsZero() {
			h.Set("Upload-Offset", strconv.FormatInt(u.Received, 10))
		}
		if u.MetadataKept {
			h.Set(metadataKeptKey, "true")
		}
		return reply{status: status}, nil
	}
}

func (s *server) createUpload(w http.ResponseWriter, r *request) (engine.Upload, int, error) {
	if err := s.engine.May(s.engine.Store(), r.who, engine.PermitUpload); err != nil {
		return engine.Upload{}, 0, err
	}
	if deferred := r.Header.Get("Upload-Defer-Length"); deferred != "" && deferred != "1" {
		return engine.Upload{}, 0, errDeferLength
	}
	size, ok := tusNumber(r.Header.Get("Upload-Length"))
	if !ok {
		return engine.Upload{}, 0, fieldError("Upload-Length", "required", "Upload-Length must be the file's size in bytes")
	}
	metadata := strings.Join(r.Header.Values("Upload-Metadata"), ",")
	about := tusMetadata(metadata)
	if len(metadata) > maxTusMetadata { // released versions accept any size
		metadata = ""
	}
	if _, err := s.engine.PaceUpload(r.Context(), r.who.User, size, size); err != nil {
		return engine.Upload{}, 0, err
	}
	u, err := s.Files.Create(r.who.User, engine.NewUpload{Name: about["filename"], Type: about["filetype"], Size: size, Metadata: metadata})
	if err != nil {
		return u, 0, err
	}
	if hasTusBody(r) && r.ContentLength != 0 {
		now, err := s.Files.Append(r.who.User, u.ID, 0, r.Body)
		// After a lost connection the client continues at the offset. It must not take a full offset for success.
		if err != nil && (now.ID.IsZero() || now.Received == size || engine.AsError(err).Code == engine.CodeTooLarge) {
			_ = s.Files.Discard(r.who.User, u.ID) // otherwise it expires
			return engine.Upload{}, 0, err
		}
		u = now
	}
	w.Header().Set("Location", "uploads/"+u.ID.String()) // relative, because a proxy may have removed a part of the path
	return u, http.StatusCreated, nil
}

// tusMetadata decodes pairs of a name and a value in base64.
func tusMetadata(field string) map[string]string {
	about := map[string]string{}
	for pair := range strings.SplitSeq(field, ",") {
		name, value, _ := strings.Cut(strings.TrimSpace(pair), " ")
		if b, err := base64.StdEncoding.DecodeString(value); err == nil {
			about[name] = string(b)
		}
	}
	return about
}

// forwardUpload has another node answer if the upload began there: behind a balancer, each part
// can reach another one.
func (s *server) forwardUpload(w http.ResponseWriter, r *request) bool {
	id, err := uploadID(r)
	return err == nil && s.Forward != nil && s.Forward(w, r.Request, id.Origin().String())
}

func uploadID(r *request) (engine.ID, error) {
	id, err := engine.ParseID(r.PathValue("upload"))
	if err != nil {
		return id, engine.ErrNotFound
	}
	return id, nil
}

func (s *server) continueUpload(_ http.ResponseWriter, r *request) (engine.Upload, int, error) {
	id, err := uploadID(r)
	if err != nil {
		return engine.Upload{}, 0, err
	}
	if !hasTusBody(r) {
		return engine.Upload{}, 0, errUploadType
	}
	offset, ok := tusNumber(r.Header.Get("Upload-Offset"))
	if !ok {
		return engine.Upload{}, 0, fieldError("Upload-Offset", "required", "Upload-Offset must be the offset in bytes at which the upload continues")
	}
	u, err := s.Files.Append(r.who.User, id, offset, r.Body)
	return u, http.StatusNoContent, err
}

func (s *server) uploadState(w http.ResponseWriter, r *request) (engine.Upload, int, error) {
	id, err := uploadID(r)
	if err != nil {
		return engine.Upload{}, 0, err
	}
	u, err := s.Files.Upload(r.who.User, id)
	if err == nil {
		w.Header().Set("Upload-Length", strconv.FormatInt(u.Length, 10))
	}
	if u.Metadata != "" {
		w.Header().Set("Upload-Metadata", u.Metadata)
	}
	return u, http.StatusOK, err
}

func (s *server) discardUpload(_ http.ResponseWriter, r *request) (engine.Upload, int, error) {
	id, err := uploadID(r)
	if err == nil {
		err = s.Files.Discard(r.who.User, id)
	}
	return engine.Upload{}, http.StatusNoContent, err
}
