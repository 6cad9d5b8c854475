package continuous

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"sync/atomic"
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/lib/parts"
)

const (
	// A segment waits up to smallFilesWait for its files of up to smallFile bytes, so that the newest restore
	// point usually has them.
	smallFile      = 256 << 10
	smallFilesWait = 5 * time.Second
	// fileRetry is how often the node tries the files that it could not read.
	fileRetry = time.Minute
)

// sourceError says that the node cannot supply a content.
type sourceError struct{ error }

func (e sourceError) Unwrap() error { return e.error }

var errDamagedCopy = errors.New("the node's copy is damaged")

// isLost reports whether a sourceError is about the file itself, as opposed to an outage.
func isLost(err error) bool {
	return errors.Is(err, engine.ErrNotFound) || errors.Is(err, errDamagedCopy)
}

// shipFiles uploads the small files of a segment, and queues the rest.
func (s *Service) shipFiles(ctx context.Context, list []engine.StoredFile) {
	var small []*queued
	s.update(func() {
		for _, f := range list {
			if f.Size <= smallFile && !s.knowsLocked(f) {
				small = append(small, &queued{StoredFile: f})
			}
		}
	})
	wait := smallFilesWait
	if deadline, ok := ctx.Deadline(); ok {
		wait = min(wait, time.Until(deadline)/2)
	}
	ctx, cancel := context.WithTimeout(ctx, wait)
	defer cancel()
	_ = s.putFiles(ctx, small) // the uploader tries again, and reports the error
	s.update(func() { s.enqueueLocked(list, s.eventsUntilLocked(), false) })
	s.wakeUp(uploading)
}

// upload uploads the queued files.
func (s *Service) upload(ctx context.Context) error {
	if err := s.skipStored(ctx); err != nil {
		return fmt.Errorf("list the files: %w", err)
	}
	now := s.cfg.Now()
	retry := !now.Before(s.retryFilesAt)
	list := s.queuedFiles(func(q *queued) bool { return (q.looked || !q.snapshot) && (retry || q.unreadable == nil) })
	if err := s.putFiles(ctx, list); err != nil {
		return fmt.Errorf("upload a file: %w", err)
	}
	s.wakeUp(maintaining)
	if !retry || !slices.ContainsFunc(list, func(q *queued) bool { return q.unreadable != nil }) {
		return nil
	}
	s.retryFilesAt = now.Add(fileRetry)
	return s.dropDeleted(ctx)
}

// skipStored takes the files of a snapshot that the bucket already has off the queue.
func (s *Service) skipStored(ctx context.Context) error {
	unknown := s.queuedFiles(func(q *queued) bool { return q.snapshot && !q.looked })
	var list []engine.StoredFile
	for _, q := range unknown {
		list = append(list, q.StoredFile)
	}
	found, _, err := s.repo.findFiles(ctx, "", list)
	for _, q := range unknown {
		q.looked = err == nil
	}
	for _, f := range found {
		s.markStored(f)
	}
	return err
}

// dropDeleted takes unreadable files off the queue if their messages are gone, and logs the others.
func (s *Service) dropDeleted(ctx context.Context) error {
	gone := map[engine.StoredFile]error{}
	for _, q := range s.queuedFiles(func(q *queued) bool { return q.unreadable != nil }) {
		gone[q.StoredFile] = q.unreadable
	}
	var cause error
	unreadable := len(gone)
	err := s.cfg.Store.NamedFiles(func(f engine.StoredFile) error {
		cause = cmp.Or(cause, gone[f])
		delete(gone, f)
		return ctx.Err()
	})
	if err != nil {
		return err
	}
	s.update(func() { maps.DeleteFunc(s.queue, func(f engine.StoredFile, _ *queued) bool { return gone[f] != nil }) })
	if cause != nil {
		s.cfg.Logger.Warn("the continuous backup lacks files that this node cannot read", "files", unreadable-len(gone), "err", cause)
	}
	return nil
}

// putFiles uploads contents. It marks those that the node cannot supply, and continues.
func (s *Service) putFiles(ctx context.Context, list []*queued) error {
	var outage atomic.Pointer[error] // of the source: each further file would wait for its own timeout
	upload := func(ctx context.Context, i int) (_ struct{}, err error) {
		if known := outage.Load(); known != nil {
			err = *known
		} else {
			err = s.putFile(ctx, list[i])
		}
		switch {
		case err == nil:
			s.markStored(list[i].StoredFile)
		case ctx.Err() != nil || !errors.As(err, new(sourceError)):
			return struct{}{}, cmp.Or(ctx.Err(), err)
		case !isLost(err):
			outage.Store(new(err))
		}
		s.update(func() { list[i].unreadable = err })
		return struct{}{}, nil
	}
	for len(list) > 0 {
		// Small files go together, because each waits for a round trip. They take the memory of one part.
		count, size := 1, list[0].Size
		for ; count < len(list) && size+list[count].Size <= filePartSize; count++ {
			size += list[count].Size
		}
		if err := parts.Read(ctx, count, requestsAhead, upload, func(struct{}) error { return nil }); err != nil {
			return err
		}
		list = list[count:]
	}
	return nil
}

// putFile uploads the remaining parts of a content. It leaves out the last one if the node's copy is damaged.
func (s *Service) putFile(ctx context.Context, q *queued) error {
	if err := s.inTurn(ctx, func() error { s.fresh[s.repo.fileID(q.Hash)] = true; return nil }); err != nil {
		return err
	}
	from, err := s.cfg.Open(ctx, q.Hash)
	if err != nil {
		return sourceError{err}
	}
	defer func() { _ = from.Close() }() // it was only read
	sum, names, buffer := sha256.New(), s.repo.fileParts(q.StoredFile), make([]byte, min(q.Size, filePartSize))
	for i, name := range names {
		part := buffer[:min(q.Size-int64(i)*filePartSize, filePartSize)]
		_, err := io.ReadFull(from, part)
		sum.Write(part)
		soFar := engine.FileHash(sum.Sum(nil))
		if err == io.EOF || err == io.ErrUnexpectedEOF || err == nil && i == len(names)-1 && soFar != q.Hash { //nolint:errorlint // a wrapped one is from the network
			err = errDamagedCopy
		}
		if err != nil {
			return sourceError{err}
		}
		if i < len(q.sent) && q.sent[i] == soFar {
			continue
		}
		q.sent = q.sent[:i]
		if err := s.repo.put(ctx, filesDir+name, part); err != nil {
			return err
		}
		q.sent = append(q.sent, soFar)
	}
	return nil
}
