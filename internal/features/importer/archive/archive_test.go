package archive

import (
	"archive/tar"
	"archive/zip"
	"bytes"
	"encoding/binary"
	"fmt"
	"io"
	"io/fs"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/fstest"
)

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func wantError(t *testing.T, err error, text string) {
	t.Helper()
	if err == nil || !strings.Contains(err.Error(), text) {
		t.Errorf("got %v, want an error with %q", err, text)
	}
}

func save(t *testing.T, name string, content []byte) string {
	name = filepath.Join(t.TempDir(), name)
	must(t, os.WriteFile(name, content, 0o600))
	return name
}

func open(t *testing.T, name string) *Archive {
	t.Helper()
	a, err := Open(name)
	must(t, err)
	t.Cleanup(func() { must(t, a.Close()) })
	return a
}

// zipOf returns a zip whose files contain their names. A name that ends with "@" is a symbolic link.
func zipOf(t testing.TB, names ...string) []byte {
	var b bytes.Buffer
	w := zip.NewWriter(&b)
	for _, name := range names {
		h := &zip.FileHeader{Name: name, NonUTF8: true}
		if strings.HasSuffix(name, "@") {
			h.SetMode(fs.ModeSymlink | 0o777)
		}
		f, err := w.CreateHeader(h)
		must(t, err)
		io.WriteString(f, name) // fails for a folder
	}
	must(t, w.Close())
	return b.Bytes()
}

// declaring returns a zip with one empty entry, whose header is taken as it is.
func declaring(t *testing.T, h zip.FileHeader) []byte {
	var b bytes.Buffer
	w := zip.NewWriter(&b)
	h.Name = "a"
	_, err := w.CreateRaw(&h)
	must(t, err)
	must(t, w.Close())
	return b.Bytes()
}

type memoryFile struct{ *bytes.Reader }

func (memoryFile) Close() error { return nil }

func openBytes(b []byte, l limits) (*Archive, error) {
	return openZip(memoryFile{bytes.NewReader(b)}, int64(len(b)), l)
}

func filesOf(t *testing.T, a *Archive) (names []string) {
	must(t, fs.WalkDir(a, ".", func(name string, e fs.DirEntry, err error) error {
		if err == nil && !e.IsDir() {
			names = append(names, name)
		}
		return err
	}))
	return names
}

func TestZipNames(t *testing.T) {
	ignored := []string{"../up", "x/y/../../../up", "/root", "C:/drive", "x/y/link@", "x/y/users.json", "x/y/users.json/below"}
	a := open(t, save(t, "export.bin", zipOf(t, append([]string{
		"./", "x/", "./x/y/users.json", `x\y\general\day.json`, "x/y/開発/day.json", "x/y/caf\x82/day.json",
		"__MACOSX/x/._y", "x/.DS_Store", "x/y/._users.json"}, ignored...)...)))
	want := []string{"café/day.json", "general/day.json", "users.json", "開発/day.json"}
	if got := filesOf(t, a); !slices.Equal(got, want) || a.File != "" {
		t.Errorf("files %q, File %q", got, a.File)
	}
	if !slices.Equal(a.Ignored, ignored) {
		t.Errorf("ignored %q", a.Ignored)
	}
	if b, err := fs.ReadFile(a, "users.json"); string(b) != "./x/y/users.json" {
		t.Errorf("read %q, %v", b, err)
	}
	must(t, fstest.TestFS(a, want...))
}

func TestFolderAndFile(t *testing.T) {
	dir := t.TempDir()
	must(t, os.CopyFS(dir, fstest.MapFS{"x/import.jsonl": {}, "x/data/a.png": {}, ".DS_Store": {}, "__MACOSX/x": {}, "x/._data": {}}))
	want := []string{"data/a.png", "import.jsonl"}
	for name, file := range map[string]string{dir: "", filepath.Join(dir, "x", "import.jsonl"): "import.jsonl"} {
		a := open(t, name)
		if got := filesOf(t, a); !slices.Equal(got, want) || a.File != file {
			t.Errorf("%s: files %q, File %q", name, got, a.File)
		}
		must(t, fstest.TestFS(a, want...))
	}
}

func TestRefusals(t *testing.T) {
	var tarred bytes.Buffer
	must(t, tar.NewWriter(&tarred).WriteHeader(&tar.Header{Name: "a"}))

	// A zip64 end record that declares three million entries, without any of them.
	many := append([]byte(fileSignature+"PK\x06\x06"), make([]byte, 52)...)
	binary.LittleEndian.PutUint64(many[4+32:], 3_000_000)
	many = append(many, locatorSignature+"\x00\x00\x00\x00\x04\x00\x00\x00\x00\x00\x00\x00\x01\x00\x00\x00"+endSignature...)
	many = append(many, make([]byte, 18)...)

	for want, content := range map[string][]byte{
		"truncated":                   zipOf(t, "a", "b")[:80],
		"tar file: unpack it first":   tarred.Bytes(),
		"gzip file: unpack it first":  []byte("\x1f\x8b\x08"),
		"encrypted":                   declaring(t, zip.FileHeader{Flags: flagEncrypted}),
		"method 9":                    declaring(t, zip.FileHeader{Method: 9}),
		"limit of 1024 GiB: unpack":   declaring(t, zip.FileHeader{UncompressedSize64: 1<<40 + 1}),
		"its size, and the limit is ": declaring(t, zip.FileHeader{UncompressedSize64: 2 << 30}),
		"limit of 2000000 entries":    many,
	} {
		_, err := Open(save(t, "export.zip", content))
		wantError(t, err, want)
	}
}

func TestWrongChecksumNamesTheRemedy(t *testing.T) {
	packed := zipOf(t, "users.json")
	packed[bytes.LastIndex(packed, []byte("users.json"))-30]++ // the checksum in the directory
	_, err := fs.ReadFile(open(t, save(t, "export.zip", packed)), "users.json")
	wantError(t, err, "download or copy it again")
	packed = zipOf(t, "users.json")
	packed[bytes.Index(packed, []byte("users.jsonusers.json"))+10]++ // the content
	_, err = fs.ReadFile(open(t, save(t, "export.zip", packed)), "users.json")
	wantError(t, err, "download or copy it again")
}

func TestUndeclaredEntriesCount(t *testing.T) {
	l := zipLimits
	l.entries = 10
	_, err := openBytes(zipOf(t, strings.Repeat("a/", 10)+"b"), l)
	wantError(t, err, "limit of 10 entries")

	b := zipOf(t, slices.Repeat([]string{"a/"}, 3000)...)
	binary.LittleEndian.PutUint16(b[len(b)-12:], 1)
	_, err = openBytes(b, l)
	wantError(t, err, "limit of 10 entries")

	l.directory = 1000
	_, err = openBytes(b, l)
	wantError(t, err, "list of entries is larger")
}

func TestEveryEntryIsServedOrIgnored(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	parts := []string{"a", "b", "..", ".", "", "é", "\x82", "C:"}
	for range 300 {
		var names []string
		for range 1 + random.IntN(8) {
			name := ""
			for range random.IntN(4) {
				name += parts[random.IntN(len(parts))] + []string{"/", `\`}[random.IntN(2)]
			}
			names = append(names, name+fmt.Sprint(random.IntN(3)))
		}
		a, err := openBytes(zipOf(t, names...), zipLimits)
		must(t, err)
		files := filesOf(t, a)
		if len(files)+len(a.Ignored) != len(names) {
			t.Fatalf("%q: served %q, ignored %q", names, files, a.Ignored)
		}
		for _, name := range files {
			if b, err := fs.ReadFile(a, name); err != nil || bytes.Contains(b, []byte("..")) || b[0] == '/' || b[0] == '\\' {
				t.Fatalf("%s serves %q, %v", name, b, err)
			}
		}
	}
}

func FuzzZip(f *testing.F) {
	f.Add(zipOf(f, "x/a", `x\b\c`, "../d", "e@"))
	f.Fuzz(func(t *testing.T, b []byte) {
		a, err := openBytes(b, zipLimits)
		if err != nil {
			return
		}
		for _, name := range filesOf(t, a) {
			if _, err := a.Stat(name); err != nil {
				t.Errorf("%q is listed, but: %v", name, err)
			}
			if file, err := a.Open(name); err == nil {
				io.CopyN(io.Discard, file, 1<<20)
				file.Close()
			}
		}
	})
}
