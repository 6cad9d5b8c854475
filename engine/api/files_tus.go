package api

import (
	"encoding/base64"
	"errors"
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

	maxTusMetadata = 4 << 10 // bytes of Upload-Metadata, which is stored with the upload
)

// prepareTus responds to OPTIONS, and applies X-HTTP-Method-Override for clients that cannot send PATCH or
// DELETE. Only a POST can become another method: a link must not change anything.
func (s *server) prepareTus(w http.ResponseWriter, r *http.Request) (responded bool) {
	const uploads = basePath + "/uploads"
	if r.URL.Path != uploads && !strings.HasPrefix(r.URL.Path, uploads+"/") || s.Files == nil {
		return false
	}
	if method := r.Header.Get("X-Http-Method-Override"); method != "" && r.Method == http.MethodPost {
		r.Method = strings.ToUpper(method)
	}
	if r.Method != http.MethodOptions {
		return false
	}
	infoOf(r).route = uploads
	h := w.Header()
	h.Set("Tus-Resumable", tusVersion)
	h.Set("Tus-Version", tusVersion)
	h.Set("Tus-Extension", "creation,creation-with-upload,expiration,termination")
	h.Set("Tus-Max-Size", strconv.FormatInt(s.Files.MaxUpload(), 10))
	w.WriteHeader(http.StatusNoContent)
	return true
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
		if err != nil {
			return reply{}, err
		}
		if !u.ID.IsZero() {
			h.Set("Upload-Offset", strconv.FormatInt(u.Received, 10))
			h.Set("Upload-Expires", u.Expires.Std().UTC().Format(http.TimeFormat))
		}
		if u.MetadataKept {
			h.Set(metadataKeptKey, "true")
		}
		return reply{status: status}, nil
	}
}

func (s *server) createUpload(w http.ResponseWriter, r *request) (engine.Upload, int, error) {
	size, err := strconv.ParseInt(r.Header.Get("Upload-Length"), 10, 64)
	if err != nil || size < 0 {
		return engine.Upload{}, 0, fieldError("Upload-Length", "required", "Upload-Length must be the file's size in bytes")
	}
	metadata := r.Header.Get("Upload-Metadata")
	about := tusMetadata(metadata)
	if len(metadata) > maxTusMetadata { // released versions accept any size
		metadata = ""
	}
	u, err := s.Files.Create(r.who.User, engine.NewUpload{Name: about["filename"], Type: about["filetype"], Size: size, Metadata: metadata})
	if err != nil {
		return u, 0, err
	}
	w.Header().Set("Location", "uploads/"+u.ID.String()) // relative, because a proxy may have removed a part of the path
	if r.Header.Get("Content-Type") == tusBody && r.ContentLength != 0 {
		if now, err := s.Files.Append(r.who.User, u.ID, 0, r.Body); err == nil { // otherwise the client continues where this ended
			u = now
		}
	}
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
	if r.Header.Get("Content-Type") != tusBody {
		return engine.Upload{}, 0, errUploadType
	}
	offset, err := strconv.ParseInt(r.Header.Get("Upload-Offset"), 10, 64)
	if err != nil {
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
