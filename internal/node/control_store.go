package node

import (
	"encoding/json"
	"errors"
	"io"
	"net/http"

	"github.com/klatch-chat/klatch/internal/node/control"
	"github.com/klatch-chat/klatch/storage"
)

// findings returns how many findings a request asks for.
func findings(w http.ResponseWriter, r *http.Request) (n int, ok bool) {
	var in control.CheckRequest
	if err := json.NewDecoder(http.MaxBytesReader(w, r.Body, 4<<10)).Decode(&in); err != nil && !errors.Is(err, io.EOF) {
		refuse(w, http.StatusBadRequest, err)
		return 0, false
	}
	return min(in.Findings, control.MaxFindings), true
}

func (h *controlHandler) check(w http.ResponseWriter, r *http.Request) {
	if n, ok := findings(w, r); ok {
		out := newLineWriter(w)
		out.end(h.store.Check(r.Context(), storage.CheckOptions{Findings: n, Progress: out.progress}))
	}
}

func (h *controlHandler) compact(w http.ResponseWriter, r *http.Request) {
	out := newLineWriter(w)
	out.end(h.store.Compact(r.Context(), out.progress))
}
