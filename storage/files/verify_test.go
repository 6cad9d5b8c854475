package files

import (
	"errors"
	"os"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/klatch-chat/klatch/engine"
)

// TestDamage changes a file behind the store's back, with and without a trace in its size and time.
func TestDamage(t *testing.T) {
	for _, damaged := range []string{"", "a ph", "a photo and more", "a phot0"} {
		synctest.Test(t, func(t *testing.T) {
			s := open(t, t.TempDir(), Options{})
			file := save(t, s, ann, "a photo")
			path := s.Backend().Where(file.Hash)
			before, err := os.Stat(path)
			noError(t, err)
			noError(t, errors.Join(os.WriteFile(path, []byte(damaged), 0o600), os.Chtimes(path, before.ModTime(), before.ModTime())))
			if int64(len(damaged)) == file.Size {
				pass(verifyEvery)
			} else if s.Intact(file.Contents()[0]) {
				t.Errorf("%q counts as intact", damaged)
			}
			if _, err := s.Open(t.Context(), file.Hash); !errors.Is(err, engine.ErrNotFound) || s.Has(file.Hash) {
				t.Errorf("%q counts as present: %v", damaged, err)
			}
			if _, err := os.Stat(path); err != nil || s.Stats().Damaged != 1 {
				t.Errorf("%q must stay and count once: %v, %+v", damaged, err, s.Stats())
			}
			noError(t, s.Receive(file.Hash, file.Size, strings.NewReader("a photo")))
			noError(t, s.Keep(t.Context(), file.Hash))
		})
	}
}
