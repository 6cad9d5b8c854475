package picture

import (
	"bytes"
	"context"
	"errors"
	"io"
	"io/fs"
	"math/rand/v2"
	"os"
	"testing"
)

// check holds for any file: nothing panics, sizes are sane, and a file without metadata has none
// to remove and is the same kind of thing.
func check(t *testing.T, file []byte) {
	in, size := bytes.NewReader(file), int64(len(file))
	info, err := Inspect(in, size)
	if err != nil {
		t.Fatalf("Inspect said the disk failed: %v", err)
	}
	if info.Width < 0 || info.Height < 0 || (info.Width == 0) != (info.Height == 0) {
		t.Fatalf("impossible size: %+v", info)
	}
	r, err := cleanOrFail(in, size)
	if err != nil || r == nil {
		return
	}
	clean, err := io.ReadAll(r)
	if err != nil {
		t.Fatalf("read what is left: %v", err)
	}
	if len(clean) > len(file) {
		t.Fatalf("%d bytes became %d", len(file), len(clean))
	}
	again, err := cleanOrFail(bytes.NewReader(clean), int64(len(clean)))
	if err != nil || again != nil {
		t.Fatalf("cleaned twice: %v, %v", again, err)
	}
	if after := inspect(t, clean); after != info {
		t.Fatalf("%+v became %+v", info, after)
	}
}

// TestDamagedFiles changes, cuts and repeats bytes of ordinary files.
func TestDamagedFiles(t *testing.T) {
	stored := len(storedSamples(t))
	for i, file := range samples(t) {
		rounds := 300
		if i >= stored { // these are more, and small
			rounds = 50
		}
		random := rand.New(rand.NewPCG(25, uint64(len(file))))
		for range rounds {
			damaged := bytes.Clone(file)
			for range 1 + random.IntN(4) {
				at := random.IntN(len(damaged))
				switch random.IntN(4) {
				case 0:
					damaged[at] = byte(random.Uint32())
				case 1:
					damaged[at] ^= 1 << random.IntN(8)
				case 2:
					damaged = damaged[:max(1, at)]
				case 3:
					n := min(random.IntN(64), len(damaged)-at)
					damaged = append(damaged[:at+n:at+n], damaged[at:]...)
				}
			}
			if !t.Run("", func(t *testing.T) { check(t, damaged) }) {
				t.Fatalf("file: %q", damaged)
			}
			_, err := Scale(t.Context(), bytes.NewReader(damaged), int64(len(damaged)), 16)
			if errors.Is(err, context.Canceled) {
				t.Fatal(err)
			}
		}
	}
}

func FuzzPicture(f *testing.F) {
	for _, file := range samples(f) {
		f.Add(file)
	}
	f.Fuzz(func(t *testing.T, file []byte) { check(t, file) })
}

func samples(t testing.TB) [][]byte {
	t.Helper()
	all := storedSamples(t)
	for _, s := range builtSamples(t) {
		all = append(all, []byte(s.file))
	}
	return all
}

func storedSamples(t testing.TB) (all [][]byte) {
	t.Helper()
	names, err := fs.Glob(os.DirFS("testdata"), "*.*[^h]") // without make.sh
	if err != nil || len(names) < 10 {
		t.Fatal("found no files", names, err)
	}
	for _, name := range names {
		all = append(all, read(t, name))
	}
	return all
}
