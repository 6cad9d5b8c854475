package filesync

import (
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"math/rand/v2"
	"net"
	"slices"
	"sync"
	"time"

	"github.com/klatch-chat/klatch/engine"
)

// Path is where Handler answers, followed by a hash in hexadecimal.
const Path = "/files/"

const (
	rangeSize     = 8 << 20 // of one request
	chunk         = 256 << 10
	answerTimeout = 20 * time.Second // for the header of an answer
	retryAfter    = 2 * time.Second
)

// transfer brings one file to this node.
type transfer struct {
	hurry  func()        // closes urgent
	urgent chan struct{} // closed once somebody waits for the file
	done   chan struct{}
	err    error // valid once done is closed
}

func newTransfer() *transfer {
	t := &transfer{urgent: make(chan struct{}), done: make(chan struct{})}
	t.hurry = sync.OnceFunc(func() { close(t.urgent) })
	return t
}

// fetch waits until this node has a file. The transfer continues if ctx ends: others may wait.
func (s *Sync) fetch(ctx context.Context, w wanted, urgent bool) error {
	s.mu.Lock()
	t := s.transfers[w.Hash]
	if t == nil {
		if s.closing {
			s.mu.Unlock()
			return net.ErrClosed
		}
		t = newTransfer()
		s.transfers[w.Hash] = t
		s.wg.Go(func() {
			t.err = s.run(t, w)
			s.mu.Lock()
			delete(s.transfers, w.Hash)
			s.mu.Unlock()
			close(t.done)
		})
	}
	s.mu.Unlock()
	if urgent {
		t.hurry()
	}
	select {
	case <-t.done:
		return t.err
	case <-ctx.Done():
		return ctx.Err()
	}
}

// run stores the file of a transfer.
func (s *Sync) run(t *transfer, w wanted) error {
	if s.cfg.Store.Has(w.Hash) { // the transfer before this one ended just now
		return nil
	}
	return s.fromAnyPeer(s.ctx, w, func(r *remoteFile) error {
		defer r.endRange()
		err := s.cfg.Store.Receive(w.Hash, r.size, pacedReader{r, t})
		if err == nil {
			s.copied.Add(1)
			s.copiedBytes.Add(uint64(r.size))
		}
		return err
	})
}

// cannotStore reports whether a transfer failed because of this node's disk.
func cannotStore(err error) bool { return errors.Is(err, engine.ErrUnavailable) }

// fromAnyPeer opens a file on one peer after the other, until use succeeds. use owns the file.
func (s *Sync) fromAnyPeer(ctx context.Context, w wanted, use func(*remoteFile) error) error {
	nodes := s.cfg.Peers.Live()
	rand.Shuffle(len(nodes), func(i, j int) { nodes[i], nodes[j] = nodes[j], nodes[i] })
	if i := slices.Index(nodes, w.from); i > 0 {
		nodes[0], nodes[i] = nodes[i], nodes[0]
	}
	var failed error = engine.ErrNotFound
	for _, node := range nodes {
		r, err := s.openRemote(ctx, node, w.Hash)
		if err == nil {
			err = use(r)
		}
		if err == nil || cannotStore(err) || ctx.Err() != nil {
			return err
		}
		if !errors.Is(err, engine.ErrNotFound) {
			s.log.Debug("could not fetch a file", "file", hex.EncodeToString(w.Hash[:]), "node", node, "err", err)
			failed = fmt.Errorf("fetch a file from node %s: %w", node, err)
		}
	}
	return failed
}

// pacedReader keeps a transfer to the rate while nobody waits for it.
type pacedReader struct {
	from *remoteFile
	t    *transfer
}

// Read implements io.Reader.
func (r pacedReader) Read(b []byte) (int, error) {
	n, err := r.from.Read(b[:min(len(b), chunk)])
	if err == nil {
		err = r.from.s.pace(r.t, n)
	}
	return n, err
}

// pace waits until n more bytes are within the rate, or somebody waits for the file.
func (s *Sync) pace(t *transfer, n int) error {
	select {
	case <-t.urgent:
		return nil
	default:
	}
	turn := s.limit.ReserveN(time.Now(), n)
	select {
	case <-time.After(turn.Delay()):
		return nil
	case <-t.urgent:
		turn.Cancel()
		return nil
	case <-s.ctx.Done():
		return s.ctx.Err()
	}
}
