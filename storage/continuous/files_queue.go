package continuous

import (
	"maps"
	"slices"
	"time"

	"github.com/klatch-chat/klatch/engine"
)

// fileState has each file of the current generation in one of its maps.
type fileState struct {
	stored map[engine.StoredFile]idPrefix // in the bucket
	queue  map[engine.StoredFile]*queued
}

// idPrefix is the first digits of a file's ID.
type idPrefix [2]byte

// queued is a file that is not known to be in the bucket.
type queued struct {
	engine.StoredFile
	since    time.Time // no write before it needs the file; zero: unknown
	snapshot bool      // a snapshot names it, so the bucket may have it from an earlier run

	// The uploader owns these. It changes unreadable under Service.mu.
	looked     bool              // for it in the bucket
	sent       []engine.FileHash // of the content up to the end of each uploaded part: a damaged copy may be repaired meanwhile
	unreadable error             // why the node could not supply it
}

// enqueueLocked queues the files that are new to this run.
func (s *Service) enqueueLocked(list []engine.StoredFile, since time.Time, snapshot bool) {
	for _, f := range list {
		if !s.knowsLocked(f) {
			s.queue[f] = &queued{StoredFile: f, since: since, snapshot: snapshot}
		}
	}
}

func (s *Service) knowsLocked(f engine.StoredFile) bool {
	_, stored := s.stored[f]
	return stored || s.queue[f] != nil
}

// uploadAgain queues files that the bucket has lost.
func (s *Service) uploadAgain(list ...engine.StoredFile) {
	s.update(func() {
		for _, f := range list {
			delete(s.stored, f)
		}
		s.enqueueLocked(list, time.Time{}, false)
	})
	s.wakeUp(uploading)
}

func (s *Service) markStored(f engine.StoredFile) {
	prefix := idPrefix([]byte(s.repo.fileID(f.Hash)))
	s.update(func() { s.stored[f] = prefix; delete(s.queue, f) })
}

// queuedFiles returns the files that match, those that hold the reported point back the most first.
func (s *Service) queuedFiles(match func(*queued) bool) (list []*queued) {
	s.update(func() {
		list = slices.DeleteFunc(slices.Collect(maps.Values(s.queue)), func(q *queued) bool { return !match(q) })
	})
	slices.SortFunc(list, func(a, b *queued) int { return a.since.Compare(b.since) })
	return list
}

// lacksSnapshotFiles reports whether readable files of a snapshot are still to upload.
func (s *Service) lacksSnapshotFiles() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, q := range s.queue {
		if q.snapshot && q.unreadable == nil {
			return true
		}
	}
	return false
}

// knownIDs returns the IDs of all files of the current generation.
func (s *Service) knownIDs() map[string]bool {
	var list []engine.StoredFile
	s.update(func() { list = slices.AppendSeq(slices.Collect(maps.Keys(s.stored)), maps.Keys(s.queue)) })
	ids := map[string]bool{}
	for _, f := range list {
		ids[s.repo.fileID(f.Hash)] = true
	}
	return ids
}
