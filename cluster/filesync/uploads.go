package filesync

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"sync/atomic"
	"time"

	"github.com/fxamacker/cbor/v2"

	"github.com/klatch-chat/klatch/engine"
)

// uploadsPath is where Handler describes uploads, followed by the IDs of the upload and its user.
const uploadsPath = Path + "uploads/"

// lookupTimeout limits a request about an upload.
const lookupTimeout = 5 * time.Second

// sharedUpload is a complete upload in a copyRequest.
type sharedUpload struct {
	User     engine.ID         `cbor:"1,keyasint"`
	File     engine.Attachment `cbor:"2,keyasint"`
	Length   int64             `cbor:"3,keyasint"`
	Expires  engine.Time       `cbor:"4,keyasint"`
	Metadata string            `cbor:"5,keyasint,omitempty"`
}

func (s *Sync) uploadRequest(user engine.ID, u engine.Upload) copyRequest {
	r := copyRequest{From: s.cfg.Node, Upload: &sharedUpload{user, u.Attachment, u.Length, u.Expires, u.Metadata}}
	if !s.cfg.Shared {
		r.Files = u.Contents()
	}
	return r
}

// Share copies a complete upload to the peers, and waits for as many as the write concern wants. It
// reports no failure: Secure decides when the upload is posted.
func (s *Sync) Share(user engine.ID, u engine.Upload) {
	s.replicate(s.uploadRequest(user, u), s.cfg.Members.CopiesNeeded())
}

// Unshare tells the live peers that a user has discarded an upload. On other nodes it expires.
func (s *Sync) Unshare(user, upload engine.ID) {
	for _, err := range s.askAll(s.cfg.Peers.Live(), func(node engine.Origin) error {
		_, err := s.callUpload(node, http.MethodDelete, user, upload)
		return err
	}) {
		if err != nil {
			s.log.Debug("could not discard the copy of an upload", "upload", upload, "err", err)
		}
	}
}

// Uploaded implements engine.Uploads for files that other nodes have taken: behind a balancer, an
// upload and its message can reach different nodes. The content is copied first, if this node has room
// for it. While a node that may have the upload is away, the error matches engine.ErrUnavailable.
func (s *Sync) Uploaded(user, upload engine.ID) (engine.Attachment, error) {
	file, err := s.cfg.Store.Uploaded(user, upload)
	if err == nil {
		return file, nil
	}
	if file, err = s.findUpload(user, upload); err != nil {
		return file, err
	}
	ctx, cancel := context.WithTimeout(s.ctx, answerTimeout)
	defer cancel()
	for _, f := range file.Contents() {
		if err := s.fetch(ctx, wanted{f, upload.Origin()}, true); err != nil && !cannotStore(err) {
			return file, unavailable("the file is on another node, which cannot send it now", err)
		}
	}
	return file, nil
}

// findUpload asks all live peers for an upload.
func (s *Sync) findUpload(user, upload engine.ID) (engine.Attachment, error) {
	var found atomic.Pointer[engine.Attachment]
	var failed error
	live := s.cfg.Peers.Live()
	denied := upload.Origin() == s.cfg.Node // by the node that would have taken it
	for node, err := range s.askAll(live, func(node engine.Origin) error {
		file, err := s.describe(node, user, upload)
		if err == nil {
			found.Store(&file)
		}
		return err
	}) {
		switch {
		case err == nil:
			return *found.Load(), nil
		case !errors.Is(err, engine.ErrNotFound):
			failed = err
		case node == upload.Origin():
			denied = true
		}
	}
	allAsked := failed == nil && s.cfg.Members.CaughtUp() && len(s.cfg.Members.Absent()) == 0 && slices.Equal(live, s.cfg.Peers.Live())
	if denied || allAsked || time.Since(upload.Time().Std()) > uploadLife {
		return engine.Attachment{}, engine.ErrNotFound
	}
	return engine.Attachment{}, unavailable("the node that has this upload cannot be reached: try again, or upload the file again", failed)
}

// uploadLife is the day that engine.Uploads promises.
const uploadLife = 24 * time.Hour

func (s *Sync) describe(node engine.Origin, user, upload engine.ID) (file engine.Attachment, err error) {
	got, err := s.callUpload(node, http.MethodGet, user, upload)
	switch {
	case err != nil:
	case got.status == http.StatusOK:
		err = cbor.Unmarshal(got.body, &file)
	case got.status == http.StatusNotFound:
		err = engine.ErrNotFound
	default:
		err = errors.New(http.StatusText(got.status))
	}
	return file, err
}

func (s *Sync) callUpload(node engine.Origin, method string, user, upload engine.ID) (response, error) {
	ctx, cancel := context.WithTimeout(s.ctx, lookupTimeout)
	defer cancel()
	return s.call(ctx, node, method, fmt.Sprintf("%s%s/%s", uploadsPath, upload, user), http.NoBody)
}

// serveUpload describes or discards an upload of this node for another one.
func (s *Sync) serveUpload(w http.ResponseWriter, r *http.Request) {
	upload, err := engine.ParseID(r.PathValue("upload"))
	user, malformed := engine.ParseID(r.PathValue("user"))
	if err != nil || malformed != nil {
		http.NotFound(w, r)
		return
	}
	file, err := s.cfg.Store.Uploaded(user, upload)
	if err == nil && r.Method == http.MethodDelete {
		err = s.cfg.Replicas.Discard(user, upload)
	}
	var b []byte
	if err == nil {
		b, err = cbor.Marshal(file)
	}
	if err != nil {
		http.NotFound(w, r)
		return
	}
	_, _ = w.Write(b)
}
