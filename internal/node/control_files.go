package node

import (
	"context"
	"encoding/hex"
	"errors"
	"io"
	"net/http"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/node/control"
	"github.com/klatch-chat/klatch/storage/files"
)

func (h *controlHandler) checkFiles(w http.ResponseWriter, r *http.Request) {
	n, ok := findings(w, r)
	if !ok {
		return
	}
	report, err := files.Check(r.Context(), h.files, h.store, max(n, notedFindings))
	h.noteFileDamage(r.Context(), report.Findings)
	report.Findings = report.Findings[:min(len(report.Findings), max(n, 0))]
	newLineWriter(w).end(report, err)
}

// listFiles names all content that messages need, or that of rooms on hold.
func (h *controlHandler) listFiles(w http.ResponseWriter, r *http.Request) {
	list, each := control.List[string]{Items: []string{}}, h.store.NamedFiles
	if r.URL.Query().Has("held") {
		each = h.store.HeldFiles
	}
	err := each(func(f engine.StoredFile) error {
		list.Items = append(list.Items, hex.EncodeToString(f.Hash[:]))
		return nil
	})
	if err != nil {
		refuse(w, http.StatusInternalServerError, err)
		return
	}
	reply(w, list)
}

// keepFiles makes the erasure of files wait until the client closes the response. An export reads its
// files with a request each.
func (h *controlHandler) keepFiles(w http.ResponseWriter, r *http.Request) {
	_, _ = io.Copy(io.Discard, r.Body) // only then does net/http notice a client that has gone
	h.exports.Add(1)
	defer h.exports.Add(-1)
	ctx, cancel := context.WithCancel(r.Context())
	defer cancel()
	if server, ok := ctx.Value(http.ServerContextKey).(*http.Server); ok {
		server.RegisterOnShutdown(cancel)
	}
	if http.NewResponseController(w).Flush() == nil {
		<-ctx.Done()
	}
}

// copiesFiles reports whether a backup or an export with files is running.
func (h *controlHandler) copiesFiles() bool { return len(h.backups.turn) > 0 || h.exports.Load() > 0 }

// getFile sends a content, or 204 if no node has it.
func (h *controlHandler) getFile(w http.ResponseWriter, r *http.Request) {
	hash, err := files.ParseHash(r.PathValue("sha256"))
	if err != nil {
		refuse(w, http.StatusBadRequest, err)
		return
	}
	content, err := h.open(r.Context(), hash)
	if errors.Is(err, engine.ErrNotFound) {
		h.uploads.Suspect(hash)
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
