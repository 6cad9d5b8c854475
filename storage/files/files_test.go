package files

import (
	"bytes"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"hash/crc32"
	"image"
	"image/png"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/klatch-chat/klatch/engine"
)

var ann, bob = engine.ID{1}, engine.ID{2}

func open(t *testing.T, dir string, o Options) *Store {
	t.Helper()
	s, err := Open(dir, o)
	noError(t, err)
	t.Cleanup(func() { noError(t, s.Close()) })
	<-s.measured // a file that is stored before may count twice
	return s
}

func noError(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func save(t *testing.T, s *Store, user engine.ID, content string) engine.Attachment {
	t.Helper()
	file, err := s.Save(user, engine.NewUpload{Name: "f", Size: int64(len(content))}, strings.NewReader(content))
	noError(t, err)
	return file
}

// TestRestart: what kill -9 leaves of an upload continues, and nothing else stays.
func TestRestart(t *testing.T) {
	dir := t.TempDir()
	s := open(t, dir, Options{Origin: 7})
	done := save(t, s, ann, "done")
	u, err := s.Create(ann, engine.NewUpload{Name: "half", Size: 10})
	noError(t, err)
	if _, err := s.Append(ann, u.ID, 0, io.MultiReader(strings.NewReader("01234"), brokenReader{})); err == nil {
		t.Fatal("a lost connection is no error")
	}
	parts := filepath.Join(dir, "uploads")
	noError(t, os.WriteFile(filepath.Join(parts, "01ARZ3NDEKTSV4RRFFQ69G5FAV"), []byte("of a form"), 0o600))
	noError(t, os.WriteFile(filepath.Join(parts, "01ARZ3NDEKTSV4RRFFQ69G5FAW.json"), []byte("{"), 0o600))

	again := open(t, dir, Options{Origin: 7}) // as after a kill: the first was not closed
	at, err := again.Upload(ann, u.ID)
	if err != nil || at.Received != 5 {
		t.Fatalf("continues at %d, %v", at.Received, err)
	}
	at, err = again.Append(ann, u.ID, 5, strings.NewReader("56789"))
	noError(t, err)
	content, err := again.Open(t.Context(), at.Hash)
	noError(t, err)
	defer content.Close()
	if b, err := io.ReadAll(content); string(b) != "0123456789" || err != nil {
		t.Errorf("%q, %v", b, err)
	}
	if file, err := again.Uploaded(ann, done.ID); err != nil || file != done {
		t.Errorf("%+v, %v", file, err)
	}
	left, err := os.ReadDir(parts)
	if err != nil || len(left) != 2 {
		t.Errorf("%d files are left: %v, %v", len(left), left, err)
	}
}

type brokenReader struct{}

func (brokenReader) Read([]byte) (int, error) { return 0, io.ErrUnexpectedEOF }

// TestLimits: each is refused before anything is read, with a sentence that names the limit.
func TestLimits(t *testing.T) {
	used := int64(0)
	s := open(t, t.TempDir(), Options{MaxUpload: 100, UserQuota: 250, Quota: 300, Used: func(engine.ID) (int64, error) { return used, nil }})
	refused := func(user engine.ID, size int64, want string) {
		t.Helper()
		_, err := s.Create(user, engine.NewUpload{Size: size})
		if e := engine.AsError(err); err == nil || e.Code != engine.CodeTooLarge || !strings.Contains(e.Message, want) {
			t.Errorf("%d bytes: %v", size, err)
		}
	}
	refused(ann, 101, "at most 100 bytes")
	used = 200
	refused(ann, 100, "your storage quota is 250 bytes")
	used = 0
	save(t, s, ann, strings.Repeat("a", 100))
	save(t, s, ann, strings.Repeat("b", 100))
	refused(ann, 51, "your storage quota is 250 bytes")
	save(t, s, bob, strings.Repeat("c", 90))
	refused(bob, 20, "the server's storage quota for files")
}

func TestCleanName(t *testing.T) {
	for name, want := range map[string]string{
		"": "file", "..": "file", "/etc/passwd": "passwd", `C:\a\b.txt`: "b.txt", "Übersicht (final).pdf": "Übersicht (final).pdf",
		"a\x00b\n.txt": "ab.txt", "photo\u202egpj.exe": "photogpj.exe", "\xff.txt": "\uFFFD.txt",
		strings.Repeat("ü", 150) + ".jpeg": strings.Repeat("ü", 97) + ".jpeg",
	} {
		if got := cleanName(name); got != want {
			t.Errorf("%q: %q, not %q", name, got, want)
		}
	}
}

// TestType: a picture is one by its content alone.
func TestType(t *testing.T) {
	s := open(t, t.TempDir(), Options{})
	for _, c := range []struct{ said, content, want string }{
		{"image/png", "no picture", "text/plain"},
		{"text/csv", "a,b\n1,2", "text/csv"},
		{"application/x-thing; a=b", "\x00\x01\x02", "application/x-thing"},
		{"image/png", "", "text/plain"},
		{"nonsense", "\x00\x01\x02", unknownType},
	} {
		file, err := s.Save(ann, engine.NewUpload{Type: c.said, Size: 100}, bytes.NewReader([]byte(c.content)))
		if err != nil || file.Type != c.want {
			t.Errorf("%q as %s: %s, %v", c.content, c.said, file.Type, err)
		}
	}
}

// messages have a picture that somebody sees as x.png, and an avatar.
type messages []engine.Attachment

func (m messages) FileUses(fn func(room, message engine.ID, f engine.StoredFile) error) (err error) {
	for i, a := range m {
		err = errors.Join(err, fn(engine.ID{1}, engine.ID{byte(i + 1)}, engine.StoredFile{Hash: a.Hash, Size: a.Size}))
	}
	return err
}

func (m messages) Message(_, id, _ engine.ID) (engine.Message, error) {
	return engine.Message{ID: id, Files: m[id[0]-1 : id[0]]}, nil
}

func (messages) Room(engine.ID) (engine.Room, error) { return engine.Room{Name: "tea"}, nil }
func (messages) User(engine.ID) (engine.User, error) { return engine.User{}, nil }

// TestCheck finds one changed byte, and files that are gone, and says where people miss them.
func TestCheck(t *testing.T) {
	dir := t.TempDir()
	s := open(t, dir, Options{})
	save(t, s, ann, "good")
	bad, gone := save(t, s, ann, "bad"), save(t, s, ann, "gone")
	path := filepath.Join(dir, Path(bad.Hash))
	noError(t, errors.Join(os.WriteFile(path, []byte("bae"), 0o600), os.Remove(filepath.Join(dir, Path(gone.Hash)))))
	bad.Name, gone.Name = "bad.png", "gone.png"
	r, err := Check(t.Context(), Directory(dir), messages{gone, gone, bad}, 10)
	if err != nil || r.Files != 2 || r.Missing != 1 || r.Damaged != 1 || len(r.Findings) != 3 {
		t.Fatalf("%+v, %v", r, err)
	}
	if f := r.Findings[0]; f.State != Missing || f.Name != "picture of #tea" {
		t.Errorf("the avatar: %+v", f)
	}
	if f := r.Findings[1]; f.State != Missing || f.Name != "gone.png" || f.Room != "tea" {
		t.Errorf("the missing file: %+v", f)
	}
	if f := r.Findings[2]; f.State != Damaged || f.Name != "bad.png" || f.Where != path {
		t.Errorf("the damaged file: %+v", f)
	}
	if r, err := Check(t.Context(), Directory(t.TempDir()), messages{}, 10); err != nil || r.Files != 0 || !r.OK() {
		t.Errorf("without files: %+v, %v", r, err)
	}
}

// TestEndsAfterKill: a node that was killed after the last byte of an upload ends it when the client
// asks how far it has come.
func TestEndsAfterKill(t *testing.T) {
	dir := t.TempDir()
	s := open(t, dir, Options{})
	u, err := s.Create(ann, engine.NewUpload{Name: "a.txt", Size: 5})
	noError(t, err)
	_, err = s.Append(ann, u.ID, 0, strings.NewReader("hell"))
	noError(t, err)
	part := s.part(u.ID)
	noError(t, os.WriteFile(part, []byte("hello"), 0o600))
	s = open(t, dir, Options{})
	u, err = s.Upload(ann, u.ID)
	if err != nil || u.Received != 5 {
		t.Fatalf("%+v, %v", u, err)
	}
	if file, err := s.Uploaded(ann, u.ID); err != nil || file.Size != 5 {
		t.Errorf("it cannot be posted: %+v, %v", file, err)
	}
}

// TestKilledWhileCleaning: a node is killed after it has removed a picture's metadata, and before the
// upload has ended. The client's next question ends it with the same content as without the kill.
func TestKilledWhileCleaning(t *testing.T) {
	var b bytes.Buffer
	noError(t, png.Encode(&b, image.NewGray(image.Rect(0, 0, 9, 9))))
	chunk := append([]byte("eXIf"), make([]byte, 100)...)
	exif := binary.BigEndian.AppendUint32(nil, 100)
	exif = binary.BigEndian.AppendUint32(append(exif, chunk...), crc32.ChecksumIEEE(chunk))
	photo := slices.Insert(b.Bytes(), 33, exif...) // after the header

	dir := t.TempDir()
	s := open(t, dir, Options{})
	want := save(t, s, ann, string(photo))
	if want.Size != int64(b.Len()) {
		t.Fatalf("%d bytes are left of the picture, want %d", want.Size, b.Len())
	}
	created, err := s.Create(ann, engine.NewUpload{Name: "a.png", Size: int64(len(photo))})
	noError(t, err)
	noError(t, os.WriteFile(s.part(created.ID), photo, 0o600))
	s = open(t, dir, Options{})
	u, err := s.find(ann, created.ID)
	noError(t, err)
	u.sum = sha256.New()
	file := *u.file.Load()
	_, err = s.inspect(u, &file)
	noError(t, err)

	s = open(t, dir, Options{})
	got, err := s.Upload(ann, created.ID)
	if err != nil || got.Received != int64(len(photo)) || got.Hash != want.Hash {
		t.Errorf("%+v, %v; want the content %x", got, err, want.Hash)
	}
}
