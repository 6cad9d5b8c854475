package node

import (
	"encoding/hex"
	"errors"
	"io"
	"net/http"

	"github.com/klatch-chat/klatch/cli/control"
	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/storage/files"
)

func (h *controlHandler) checkFiles(w http.ResponseWriter, r *http.Request) {
	if n, ok := findings(w, r); ok {
		newLineWriter(w).end(files.Check(r.Context(), h.files, h.store, n))
	}
}

// listFiles names all content that messages need.
func (h *controlHandler) listFiles(w http.ResponseWriter, _ *http.Request) {
	list := control.List[string]{Items: []string{}}
	err := h.store.NamedFiles(func(f engine.StoredFile) error {
		list.Items = append(list.Items, hex.EncodeToString(f.Hash[:]))
		return nil
	})
	if err != nil {
		refuse(w, http.StatusInternalServerError, err)
		return
	}
	reply(w, list)
}

// getFile sends a content, or 204 if no node has it.
func (h *controlHandler) getFile(w http.ResponseWriter, r *http.Request) {
	hash, err := files.ParseHash(r.PathValue("sha256"))
	if err != nil {
		refuse(w, http.StatusBadRequest, err)
		return
	}
	content, err := h.open(r.Context(), hash)
	if errors.Is(err, engine.ErrNotFound) {
		w.WriteHeader(http.StatusNoContent)
		return
	}
	if err != nil {
		refuse(w, http.StatusServiceUnavailable, control.Sentence(err))
		return
	}
	defer content.Close()
	w.Header().Set("Content-Type", "application/octet-stream")
	if _, err := io.Copy(w, content); err != nil {
		panic(http.ErrAbortHandler) // so that the client notices
	}
}

// putFile stores the request's body if it has the hash in the path.
func (h *controlHandler) putFile(w http.ResponseWriter, r *http.Request) {
	hash, err := files.ParseHash(r.PathValue("sha256"))
	if err != nil {
		refuse(w, http.StatusBadRequest, err)
		return
	}
	if err := h.receive(hash, r.ContentLength, r.Body); err != nil {
		refuse(w, http.StatusServiceUnavailable, control.Sentence(err))
		return
	}
	w.WriteHeader(http.StatusNoContent)
}
