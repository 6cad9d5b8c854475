package backup

import (
	"crypto/sha256"
	"encoding/hex"
	"hash"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/storage"
)

// Lacks returns the uses of contents that are not in the backup, or only in part. The backup is
// complete if there is none.
func (s *Summary) Lacks() []storage.NeededFile { return s.lacks }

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
	for _, f := range r.chunks.Files() {
		if !r.contents.whole[f.Hash] && sharedParts(linked, f.StoredFile) == nil {
			s.lacks, missing[f.Hash] = append(s.lacks, f), true
		}
	}
	s.Missing = len(missing)
	return s
}
