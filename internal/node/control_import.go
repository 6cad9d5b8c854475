package node

import (
	"context"
	"errors"
	"io"
	"net/http"
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/features/importer"
	"github.com/klatch-chat/klatch/internal/node/control"
)

// importFlushTimeout is how long the end of an import waits for a peer that is still copying it.
const importFlushTimeout = 10 * time.Minute

// importHandler serves the steps of an import from another chat.
func (h *controlHandler) importHandler() http.HandlerFunc {
	s := &importer.Server{
		Engine: h.engine, Store: h.store, Now: h.now, MaxMessage: h.config.MaxMessage, MaxUpload: h.config.MaxUpload,
		Apply: h.apply, Save: h.save, SaveEmoji: h.uploads.Emoji, Flush: func(context.Context) error { return nil },
	}
	if h.members != nil {
		s.Apply = func(ctx context.Context, events []*engine.Event) error {
			if err := h.members.Accepting(); err != nil {
				return err
			}
			return h.apply(ctx, events)
		}
		s.Away = func() string {
			for _, m := range h.members.erasureMembers() {
				if !m.Reachable && h.members.stream == nil { // a stream has all acknowledged writes
					return m.ID
				}
			}
			return ""
		}
		s.Flush = func(ctx context.Context) error {
			ctx, cancel := context.WithTimeout(ctx, importFlushTimeout)
			defer cancel()
			return h.members.Flush(ctx)
		}
	}
	return func(w http.ResponseWriter, r *http.Request) {
		if h.members != nil && !h.members.hasJoined() {
			refuse(w, http.StatusServiceUnavailable, errors.New("this node has just started and is still looking for other nodes: try again in a few seconds"))
			return
		}
		response, err := s.Serve(r.Context(), r.PathValue("step"), r.URL.Query(), r.Body)
		if err != nil {
			refuse(w, http.StatusConflict, control.Sentence(err))
			return
		}
		_, _ = w.Write(response) // the client may have gone
	}
}

// save stores an imported file. It is nobody's upload, so only the server's quota applies.
func (h *controlHandler) save(n engine.NewUpload, from io.Reader) (engine.Attachment, error) {
	file, err := h.uploads.Save(engine.ID{}, n, from)
	if err == nil && h.secure != nil {
		_, err = h.secure(file.Contents())
	}
	return file, err
}
