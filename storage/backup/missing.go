package backup

import (
	"crypto/sha256"
	"encoding/hex"
	"hash"
	"slices"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/storage"
)

// Lacks returns the uses of contents that are not in the backup, or only in part. The backup is
// complete if there is none.
func (s *Summary) Lacks() []storage.NeededFile { return s.lacks }

// withoutDeleted removes from lacks the contents that no message names any more. An erasure on another
// node does not wait for this backup, and may have removed them since the snapshot. The caller checks
// that the store has changed: an older version may have left the view of a stopped one incomplete.
func (m *making) withoutDeleted(store Store, lacks []storage.NeededFile) ([]storage.NeededFile, error) {
	deleted := map[engine.FileHash]bool{}
	for _, f := range lacks {
		deleted[f.Hash] = true
	}
	err := store.NamedFiles(func(f engine.StoredFile) error {
		delete(deleted, f.Hash)
		return m.ctx.Err()
	})
	if err != nil {
		return lacks, m.ctx.Err() // damage to the view must not prevent a backup
	}
	for h := range deleted {
		m.manifest.Deleted = append(m.manifest.Deleted, hex.EncodeToString(h[:]))
	}
	slices.Sort(m.manifest.Deleted)
	if m.manifest.Missing -= len(deleted); m.manifest.Missing == 0 {
		m.manifest.Causes = nil
	}
	return slices.DeleteFunc(lacks, func(f storage.NeededFile) bool { return deleted[f.Hash] }), nil
}

// wholeFiles finds the contents whose parts add up to the SHA-256 in their name.
type wholeFiles struct {
	whole map[engine.FileHash]bool // has a key for each content of which a part was read
	sum   hash.Hash                // of the parts of the current content
}

func newWholeFiles() wholeFiles { return wholeFiles{map[engine.FileHash]bool{}, sha256.New()} }

func (w wholeFiles) add(part File, content []byte) {
	h, n := splitPartName(part.Name)
	if n == 1 {
		w.sum.Reset()
		if part.SHA256 == hex.EncodeToString(h[:]) {
			w.whole[h] = true
			return
		}
	}
	w.sum.Write(content)
	w.whole[h] = engine.FileHash(w.sum.Sum(nil)) == h
}

// summary compares what the store in a backup needs with the contents that were read. It does not
// trust the manifest's count, which earlier versions could get wrong.
func (r *reading) summary(m Manifest, sum string) Summary {
	s, missing := Summary{Manifest: m, SHA256: sum}, map[engine.FileHash]bool{}
	linked := map[string]File{}
	for _, f := range m.Files {
		if r.shared[f.Name] == f {
			linked[f.Name] = f
		}
	}
	deleted := map[string]bool{}
	for _, sum := range m.Deleted {
		deleted[sum] = true
	}
	for _, f := range r.chunks.Files() {
		if !deleted[hex.EncodeToString(f.Hash[:])] && !r.contents.whole[f.Hash] && sharedParts(linked, f.StoredFile) == nil {
			s.lacks, missing[f.Hash] = append(s.lacks, f), true
		}
	}
	s.Missing = len(missing)
	return s
}
