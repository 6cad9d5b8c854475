package files

import (
	"context"
	"crypto/sha256"
	"io"
	"os"
	"sync"
	"time"

	"golang.org/x/sync/singleflight"

	"github.com/klatch-chat/klatch/engine"
)

const (
	// verifyEvery is how long an unchanged file is trusted. Players request a video in many ranges, and
	// everybody in a room opens the same image: they must not each pay for the hash.
	verifyEvery = time.Hour
	maxVerdicts = 1 << 14 // about 2 MB
)

// verdict is the result of verifying a file.
type verdict struct {
	file   Info
	at     time.Time
	intact bool
}

// verdicts caches the results for the files on this node's disk.
type verdicts struct {
	running singleflight.Group

	mu    sync.Mutex
	known map[engine.FileHash]verdict
}

// get returns the verdict on a file, if it has not changed since.
func (v *verdicts) get(h engine.FileHash, file Info) (verdict, bool) {
	v.mu.Lock()
	defer v.mu.Unlock()
	k, ok := v.known[h]
	return k, ok && k.file.Size == file.Size && k.file.Placed.Equal(file.Placed)
}

func (v *verdicts) set(h engine.FileHash, k verdict) {
	v.mu.Lock()
	defer v.mu.Unlock()
	if v.known == nil {
		v.known = map[engine.FileHash]verdict{}
	}
	for other := range v.known { // evicts at random
		if len(v.known) < maxVerdicts {
			break
		}
		delete(v.known, other)
	}
	v.known[h] = k
}

// distrust forgets that a file was intact.
func (v *verdicts) distrust(h engine.FileHash) {
	v.mu.Lock()
	defer v.mu.Unlock()
	if v.known[h].intact {
		delete(v.known, h)
	}
}

func (v *verdicts) damaged(h engine.FileHash, file Info) bool {
	k, ok := v.get(h, file)
	return ok && !k.intact
}

// verify reports whether an open file has the content that its hash names. It does not move the
// file's offset.
func (s *Store) verify(h engine.FileHash, f *os.File) bool {
	stat, err := f.Stat()
	if err != nil {
		return false
	}
	file := Info{stat.Size(), stat.ModTime()}
	if k, ok := s.verdicts.get(h, file); ok && k.intact && s.options.Now().Sub(k.at) < verifyEvery {
		return true
	}
	intact, _, _ := s.verdicts.running.Do(string(h[:])+file.Placed.String(), func() (any, error) {
		sum := sha256.New()
		_, err := io.Copy(sum, io.NewSectionReader(f, 0, file.Size))
		intact := err == nil && engine.FileHash(sum.Sum(nil)) == h
		s.judge(h, file, intact)
		return intact, nil
	})
	return intact == true
}

// judge records a verdict, and logs damage once.
func (s *Store) judge(h engine.FileHash, file Info, intact bool) {
	if !intact && !s.verdicts.damaged(h, file) {
		s.damaged.Add(1)
		s.options.Logger.Error("a file is damaged", "path", s.disk.Where(h))
	}
	s.verdicts.set(h, verdict{file, s.options.Now(), intact})
	if intact {
		s.damage.clear(h)
	} else {
		s.damage.add(h, "")
	}
}

// Intact is Has for a content whose size is known, so it finds a truncated file without reading it.
func (s *Store) Intact(f engine.StoredFile) bool {
	file, err := s.backend.Stat(context.Background(), f.Hash)
	if err != nil {
		return false
	}
	if file.Size != f.Size {
		s.judge(f.Hash, file, false)
	}
	return !s.verdicts.damaged(f.Hash, file)
}
