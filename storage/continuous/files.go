package continuous

import (
	"context"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"slices"
	"strings"

	"github.com/klatch-chat/klatch/engine"
)

const (
	filesDir     = "files/"
	filePartSize = 8 << 20
	// listLength is how many files one object lists.
	listLength = 50_000
	// sampleDays is in how many days the read-back covers the content of every file.
	sampleDays = 30
)

// fileID names a content in the bucket. With a key it does not reveal the content's hash.
func (r *Repository) fileID(h engine.FileHash) string {
	if r.key == nil {
		return hex.EncodeToString(h[:])
	}
	mac := hmac.New(sha256.New, []byte(r.key.Text))
	mac.Write(h[:])
	return hex.EncodeToString(mac.Sum(nil))
}

// fileParts returns the names of a content's objects below filesDir.
func (r *Repository) fileParts(f engine.StoredFile) (names []string) {
	id := r.fileID(f.Hash)
	for n := range max(1, (f.Size+filePartSize-1)/filePartSize) {
		names = append(names, fmt.Sprintf("%s.%d", id, n))
	}
	return names
}

// getFile passes the parts of a content to take, which may modify them.
func (r *Repository) getFile(ctx context.Context, f engine.StoredFile, take func(offset int64, part []byte) error) error {
	sum, names := sha256.New(), r.fileParts(f)
	for i, name := range names {
		part, err := r.get(ctx, filesDir+name)
		if err != nil {
			return err
		}
		sum.Write(part)
		if err := take(int64(i)*filePartSize, part); err != nil {
			return err
		}
	}
	if engine.FileHash(sum.Sum(nil)) != f.Hash {
		return &DamageError{filesDir + names[0], errChecksum}
	}
	return nil
}

func listsDir(generation string) string { return dataDir + generation + "/files/" }

// putList protects files from pruning, for as long as a generation exists. It must precede their upload.
func (r *Repository) putList(ctx context.Context, generation string, segment int, list []engine.StoredFile) error {
	k := 0
	for some := range slices.Chunk(list, listLength) {
		var ids []string
		for _, f := range some {
			ids = append(ids, r.fileID(f.Hash))
		}
		if err := r.put(ctx, fmt.Sprintf("%s%08d-%d", listsDir(generation), segment, k), []byte(strings.Join(ids, "\n"))); err != nil {
			return err
		}
		k++
	}
	return nil
}

// findFiles divides contents whose IDs have a prefix into those that the bucket lists, and the others.
func (r *Repository) findFiles(ctx context.Context, prefix string, list []engine.StoredFile) (found, missing []engine.StoredFile, err error) {
	if len(list) == 0 {
		return nil, nil, nil
	}
	listing, err := r.objects.List(ctx, filesDir+prefix)
	if err != nil {
		return nil, nil, explain(err)
	}
	for _, f := range list {
		if slices.ContainsFunc(r.fileParts(f), func(name string) bool { _, ok := listing[name[len(prefix):]]; return !ok }) {
			missing = append(missing, f)
		} else {
			found = append(found, f)
		}
	}
	return found, missing, nil
}
