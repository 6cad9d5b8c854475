package filesync

import (
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"iter"
	"net"
	"net/http"
	"time"

	"github.com/klatch-chat/klatch/engine"
)

// maxMessage limits the requests and responses between nodes that are not files.
const maxMessage = 64 << 10

// response is a peer's short response.
type response struct {
	status int
	body   []byte
}

// call sends a peer a request that is safe to repeat.
func (s *Sync) call(ctx context.Context, node engine.Origin, method, path string, body io.Reader) (response, error) {
	request, err := http.NewRequestWithContext(ctx, method, "http://"+node.String()+path, body)
	if err != nil {
		return response{}, err
	}
	request.Header["Idempotency-Key"] = nil // net/http then retries if an idle tunnel has broken
	got, err := s.client.Do(request)
	if err != nil {
		return response{}, err
	}
	b, err := io.ReadAll(io.LimitReader(got.Body, maxMessage))
	return response{got.StatusCode, b}, errors.Join(err, got.Body.Close())
}

// askAll calls ask for all nodes at once, and yields the results as they arrive. Calls continue if the
// loop ends early.
func (s *Sync) askAll(nodes []engine.Origin, ask func(engine.Origin) error) iter.Seq2[engine.Origin, error] {
	type result struct {
		node engine.Origin
		err  error
	}
	results := make(chan result, len(nodes))
	for _, node := range nodes {
		s.mu.Lock()
		closing := s.closing
		if !closing {
			s.wg.Go(func() { results <- result{node, ask(node)} })
		}
		s.mu.Unlock()
		if closing {
			results <- result{node, net.ErrClosed}
		}
	}
	return func(yield func(engine.Origin, error) bool) {
		for range nodes {
			r := <-results
			if r.err != nil {
				r.err = fmt.Errorf("node %s: %w", r.node, r.err)
			}
			if !yield(r.node, r.err) {
				return
			}
		}
	}
}

func (s *Sync) transport() *http.Transport {
	return &http.Transport{
		DialContext: func(ctx context.Context, _, addr string) (net.Conn, error) {
			host, _, _ := net.SplitHostPort(addr)
			node, err := engine.ParseOrigin(host)
			if err != nil {
				return nil, err
			}
			return s.cfg.Peers.Dial(ctx, node)
		},
		DisableCompression:    true,
		MaxIdleConnsPerHost:   8,
		IdleConnTimeout:       30 * time.Second,
		ResponseHeaderTimeout: answerTimeout,
	}
}

// Handler answers other nodes with the files on this node's disk. It must be reachable through
// tunnels alone: it asks for no rights.
func (s *Sync) Handler() http.Handler {
	mux := http.NewServeMux()
	mux.HandleFunc("GET "+uploadsPath+"{upload}/{user}", s.serveUpload)
	mux.HandleFunc("GET "+Path+"{hash}", s.serveFile)
	mux.HandleFunc("POST "+copiesPath, s.serveCopies)
	mux.HandleFunc("DELETE "+uploadsPath+"{upload}/{user}", s.serveUpload)
	return mux
}

func (s *Sync) serveFile(w http.ResponseWriter, r *http.Request) {
	var h engine.FileHash
	name := r.PathValue("hash")
	if len(name) != hex.EncodedLen(len(h)) {
		http.NotFound(w, r)
		return
	}
	if _, err := hex.Decode(h[:], []byte(name)); err != nil {
		http.NotFound(w, r)
		return
	}
	f, err := s.cfg.Store.Open(r.Context(), h)
	if errors.Is(err, engine.ErrNotFound) {
		http.NotFound(w, r)
		return
	}
	if err != nil {
		s.log.Warn("could not open a file for another node", "file", name, "err", err)
		http.Error(w, "the disk failed", http.StatusInternalServerError)
		return
	}
	defer f.Close()
	w.Header().Set("Content-Type", "application/octet-stream")
	http.ServeContent(w, r, "", time.Time{}, f)
}
