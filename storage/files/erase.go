package files

import (
	"context"
	"encoding/json"
	"errors"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/lib/retry"
)

// bucketTick is more than the resolution of a bucket's times.
const bucketTick = 1100 * time.Millisecond

// Erase removes now what a sweep would remove in a day: content that nothing names or claims, the
// posted uploads of such content, and the uploads and ledger entries of deleted accounts. The error
// matches engine.ErrUnavailable while this node may lack messages, or cannot reach the bucket.
func (s *Store) Erase(ctx context.Context) error {
	if s.options.Named == nil {
		return errors.New("erase files: the store does not know which ones messages name")
	}
	s.sweeping.Lock()
	defer s.sweeping.Unlock()
	defer s.book.doom(nil)
	err := s.erase(ctx)
	if errors.Is(err, ErrUnreachable) {
		return unreachable(err)
	}
	return err
}

func (s *Store) erase(ctx context.Context) error {
	s.expireUploads()
	if err := s.eraseAccounts(ctx); err != nil {
		return err
	}
	keep, _, err := s.kept(ctx, nil)
	if err != nil {
		return err
	}
	found, err := s.findUnused(ctx, keep)
	if err != nil || len(found) == 0 && len(s.unusedUploads(keep)) == 0 {
		return err
	}
	doomed := map[engine.FileHash]bool{}
	for _, f := range found {
		doomed[f.hash] = true
	}
	s.book.doom(doomed)
	// Another node may place a content again. If the second look misses its claim, it does so after
	// this pause, and so the object is newer than the one that was found.
	if s.options.Shared != nil {
		if err := retry.Sleep(ctx, bucketTick); err != nil {
			return err
		}
	}
	keep, claimed, err := s.kept(ctx, s.options.Settled)
	if err != nil {
		return err
	}
	if err := s.eraseRecords(ctx, keep, claimed); err != nil {
		return err
	}
	for _, u := range s.unusedUploads(keep) {
		s.forget(u)
	}
	return s.removeFound(ctx, found, keep)
}

// kept returns the content that must stay, and the claimed uploads. A claim is released after its
// event, so it reads the claims first, then waits for the events, and then reads the messages.
func (s *Store) kept(ctx context.Context, settled func(context.Context) error) (keep hashSet, uploads map[engine.ID]bool, err error) {
	if err := s.removeDue(ctx); err != nil {
		return nil, nil, notNow(err)
	}
	claims, err := s.listClaims(ctx, nil)
	if err != nil {
		return nil, nil, err
	}
	keep, uploads = hashSet{}, map[engine.ID]bool{}
	for _, c := range claims {
		keep.add(c.hash)
		uploads[c.upload] = true
	}
	posted := s.recentlyPosted(ctx)
	for _, u := range s.allUploads() {
		if !u.unclaimed {
			continue
		}
		ids, err := posted()
		if err != nil {
			return nil, nil, err
		}
		if !ids[u.id] {
			keep.addAll(*u.file.Load())
		}
	}
	if settled != nil {
		if err := settled(ctx); err != nil {
			return nil, nil, notNow(err)
		}
	}
	return keep, uploads, s.eachNeeded(func(f engine.StoredFile) error { keep.add(f.Hash); return ctx.Err() })
}

// recentlyPosted returns a function that finds the posted uploads among those that have not expired.
// Only uploads from versions without claims need it, so it reads the log on its first call.
func (s *Store) recentlyPosted(ctx context.Context) func() (map[engine.ID]bool, error) {
	return sync.OnceValues(func() (map[engine.ID]bool, error) {
		if s.options.PostedSince == nil {
			return nil, nil
		}
		const skew = time.Hour // between the nodes of the upload and of the post
		return s.options.PostedSince(ctx, engine.Time(s.options.Now().Add(-uploadLife-skew).UnixMilli()))
	})
}

func notNow(cause error) error {
	return &engine.Error{Code: engine.CodeUnavailable, Message: "files cannot be erased now: " + cause.Error(), RetryAfter: 10 * time.Second}
}

func (s *Store) allUploads() []*upload {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.Collect(maps.Values(s.uploads))
}

// unusedUploads returns the complete uploads whose content goes. Their records have the files' names.
func (s *Store) unusedUploads(keep hashSet) []*upload {
	return slices.DeleteFunc(s.allUploads(), func(u *upload) bool {
		file := u.file.Load()
		return file.Hash.IsZero() || keep.has(file.Hash) || s.book.owns(u.id) // claimed after keep was read
	})
}

// unusedContent is one version of a content that nothing needs.
type unusedContent struct {
	hash engine.FileHash
	Info
	in Backend
}

// findUnused lists the content on this node's disk, and the owned content of a bucket, that need not stay.
func (s *Store) findUnused(ctx context.Context, keep hashSet) (found []unusedContent, err error) {
	err = s.disk.Walk(ctx, func(h engine.FileHash, info Info) error {
		if !keep.has(h) {
			found = append(found, unusedContent{h, info, s.disk})
		}
		return nil
	})
	if err != nil || s.options.Shared == nil {
		return found, err
	}
	owned, err := s.owned.load()
	if err != nil {
		return nil, err
	}
	err = owned.each(func(h engine.FileHash) error {
		if keep.has(h) {
			return nil
		}
		info, err := s.options.Shared.Stat(ctx, h)
		if err == nil || errors.Is(err, engine.ErrNotFound) { // another node was faster, and left this one's markers
			found, err = append(found, unusedContent{h, info, s.options.Shared}), nil
		}
		return err
	})
	return found, err
}

func (s *Store) removeFound(ctx context.Context, found []unusedContent, keep hashSet) error {
	removed := 0
	remove := func(f unusedContent) error {
		s.removing.Lock()
		defer s.removing.Unlock()
		if keep.has(f.hash) || !s.book.isDoomed(f.hash) || s.spared(f.Info) {
			return nil
		}
		gone, err := f.in.Remove(ctx, f.hash, f.Placed.Add(1))
		if err != nil {
			return err
		}
		if gone {
			removed++
			s.count.Add(-1)
			s.bytes.Add(-f.Size)
		} else if s.options.State != nil { // a node may be placing it again; the sweep removes the shared markers
			return nil
		}
		return errors.Join(s.owned.remove(f.hash), s.unused.remove(f.hash))
	}
	for _, f := range found {
		if err := errors.Join(remove(f), ctx.Err()); err != nil {
			return err
		}
	}
	if removed > 0 {
		s.options.Logger.Info("erased unreferenced files", "files", removed)
	}
	return nil
}

// eraseRecords removes the shared records of posted uploads whose content goes. It adds to keep the
// content of unposted uploads from versions that wrote no claims.
func (s *Store) eraseRecords(ctx context.Context, keep hashSet, claimed map[engine.ID]bool) error {
	if s.options.State == nil {
		return nil
	}
	names, err := s.options.State.List(ctx, recordsDir)
	if err != nil {
		return err
	}
	// An upload is claimed before it has a record, so this list has the claims of all these records.
	claims, err := s.listClaims(ctx, nil)
	if err != nil {
		return err
	}
	for _, c := range claims {
		claimed[c.upload] = true
	}
	posted := s.recentlyPosted(ctx)
	for name := range names {
		id, _ := engine.ParseID(name)
		if claimed[id] {
			continue
		}
		var r record
		b, err := s.options.State.Get(ctx, recordsDir+name)
		switch {
		case errors.Is(err, engine.ErrNotFound):
			continue
		case err != nil:
		case json.Unmarshal(b, &r) == nil && !r.Claimed && r.Expires > engine.Time(s.options.Now().UnixMilli()):
			var ids map[engine.ID]bool
			if ids, err = posted(); !ids[id] {
				keep.addAll(r.File.attachment())
			}
		}
		if err == nil && !keep.has(r.File.attachment().Hash) {
			err = s.options.State.Remove(ctx, recordsDir+name)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// eraseAccounts ends the uploads of deleted accounts, and removes their ledger entries.
func (s *Store) eraseAccounts(ctx context.Context) (failed error) {
	if s.options.Deleted == nil {
		return nil
	}
	deleted := func(user engine.ID) bool {
		deleted, err := s.options.Deleted(user)
		failed = errors.Join(failed, err)
		return deleted
	}
	for _, u := range s.allUploads() {
		if deleted(u.user) {
			done := u.take(nil)
			s.forget(u)
			done()
		}
	}
	claims, err := s.listClaims(ctx, nil)
	if err != nil {
		return err
	}
	for _, c := range claims {
		if c.upload.IsZero() || !deleted(c.user) {
			continue
		}
		if s.options.State != nil {
			if err := s.options.State.Remove(ctx, recordsDir+c.upload.String()); err != nil {
				return err
			}
		}
		s.book.end(c)
	}
	entries, err := s.ledger.List(ctx, ledgerDir)
	for name := range entries {
		text, _, _ := strings.Cut(name, "/")
		if user, malformed := engine.ParseID(text); err == nil && malformed == nil && deleted(user) {
			err = s.ledger.Remove(ctx, ledgerDir+name)
		}
	}
	return errors.Join(err, failed)
}
