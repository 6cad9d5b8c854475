package filesync

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"github.com/klatch-chat/klatch/engine"
)

// HandOver copies this node's files and uploads to its peers, and then calls leave. It returns an error
// instead if a file that a message names is not on enough of them: two, or as many as the write concern
// wants, or all if there are fewer. The node serves users meanwhile.
func (s *Sync) HandOver(ctx context.Context, progress func(done, total int), leave func() error) (err error) {
	if !s.leaving.CompareAndSwap(false, true) {
		return errors.New("this node is already leaving")
	}
	defer func() { s.leaving.Store(err == nil) }()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	defer context.AfterFunc(s.ctx, cancel)()
	// All of the disk, because a message may be about to name any of it.
	all, err := s.cfg.Replicas.OnDisk(ctx)
	if err != nil {
		return fmt.Errorf("list this node's files: %w", err)
	}
	peers := s.cfg.Peers.Live()
	need := max(1, min(len(peers), max(2, s.cfg.Members.CopiesNeeded())))
	send := func(r copyRequest) (t tally) {
		for _, err := range s.askAll(peers, func(node engine.Origin) error { return s.requestCopies(ctx, node, r) }) {
			t.add(err)
		}
		return t
	}
	failed := map[engine.FileHash]error{}
	for i, f := range all {
		progress(i, len(all))
		t := send(copyRequest{From: s.cfg.Node, Files: []engine.StoredFile{f}})
		if ctx.Err() != nil {
			return ctx.Err()
		}
		// A damaged file cannot be handed over, and staying would not save it.
		if t.copies < need && !errors.Is(s.cfg.Replicas.Keep(ctx, f.Hash), engine.ErrNotFound) {
			failed[f.Hash] = t.err
		}
	}
	if err := s.refuseIfNamed(failed); err != nil {
		return err
	}
	for user, uploads := range s.cfg.Replicas.Completed() {
		for _, u := range uploads {
			send(s.uploadRequest(user, u))
		}
	}
	return leave()
}

// refuseIfNamed returns an error if messages or holds need any of the files that could not be handed over.
func (s *Sync) refuseIfNamed(failed map[engine.FileHash]error) error {
	named, cause := 0, errors.New("no other node is live")
	count := func(f engine.StoredFile) error {
		if err, ok := failed[f.Hash]; ok {
			delete(failed, f.Hash)
			named, cause = named+1, cmp.Or(err, cause)
		}
		return nil
	}
	err := s.cfg.Named(count)
	if err == nil && s.cfg.Held != nil {
		err = s.cfg.Held(count)
	}
	if err != nil || named == 0 {
		return err
	}
	return fmt.Errorf("this node stays, because too few others could take %d of its files (%w): fix that or add a node, and try again", named, cause)
}
