package node

import (
	"errors"
	"net/http"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/lib/version"
	"github.com/klatch-chat/klatch/internal/node/control"
)

// export streams an export. If it fails midway, a trailer has the cause. For a client that
// reads none, the connection is aborted.
func (h *controlHandler) export(w http.ResponseWriter, r *http.Request) {
	o, err := control.ParseExportQuery(r.URL.Query())
	if err != nil {
		refuse(w, http.StatusBadRequest, err)
		return
	}
	o.Program = version.Current().Version
	w.Header().Set("Content-Type", "application/jsonl")
	begun := &begunWriter{ResponseWriter: w}
	_, err = h.store.Export(r.Context(), begun, o)
	switch {
	case err == nil:
	case begun.begun && r.URL.Query().Has(control.TrailerParam):
		endWithError(w, adviseOnDamage(err))
	case begun.begun:
		panic(http.ErrAbortHandler)
	default:
		refuse(w, statusOfStore(err), adviseOnDamage(control.Sentence(err)))
	}
}

// begunWriter records whether the response has begun.
type begunWriter struct {
	http.ResponseWriter
	begun bool
}

func (w *begunWriter) Write(b []byte) (int, error) {
	w.begun = true
	return w.ResponseWriter.Write(b)
}

func statusOfStore(err error) int {
	if errors.Is(err, &engine.Error{Code: engine.CodeInvalidField}) {
		return http.StatusConflict
	}
	return http.StatusServiceUnavailable
}
