package continuous

import (
	"bytes"
	"context"
	"crypto/rand"
	"crypto/sha256"
	"errors"
	"flag"
	"io"
	"log/slog"
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
	"go.uber.org/goleak"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/features/community"
	"github.com/klatch-chat/klatch/internal/testenv/enginetest"
	"github.com/klatch-chat/klatch/storage"
	"github.com/klatch-chat/klatch/storage/files"
)

var realBucket = flag.String("bucket", "", "the URL of a real bucket, with credentials in the environment; by default objects stay in memory")

func TestMain(m *testing.M) {
	// The client of a real bucket keeps idle connections.
	goleak.VerifyTestMain(m, goleak.IgnoreAnyFunction("net/http.(*persistConn).readLoop"), goleak.IgnoreAnyFunction("net/http.(*persistConn).writeLoop"))
}

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// site is a bucket, and the clock of all that use it.
type site struct {
	t       testing.TB
	live    bool // the clock is that of package synctest
	elapsed atomic.Int64
	remote  files.Objects // with -bucket it serves all requests; objects is then a copy, with the times of this clock

	mu      sync.Mutex
	objects map[string]object
	puts    int
	pages   int64 // of listings, as S3 would return them
	fault   fault
	// onPut may refuse a request, and says whether the object is stored nevertheless.
	onPut func(name string, content []byte) (stored bool, err error)
}

type object struct {
	content []byte
	written time.Time
}

func newSite(t testing.TB) *site {
	s := &site{t: t, objects: map[string]object{}}
	if *realBucket != "" {
		r, err := Open(*realBucket+"/"+rand.Text(), "", nil)
		must(t, err)
		s.remote = r.objects
	}
	return s
}

// now advances by a millisecond with each call.
func (s *site) now() time.Time {
	if s.live {
		return time.Now()
	}
	return time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC).Add(time.Duration(s.elapsed.Add(int64(time.Millisecond))))
}

func (s *site) pass(d time.Duration) {
	if s.elapsed.Add(int64(d)); s.live {
		time.Sleep(d)
		synctest.Wait()
	}
}

func (s *site) repository() *Repository { return &Repository{objects: s} }

func (s *site) Put(ctx context.Context, name string, content []byte) (err error) {
	if err := s.admit(ctx, "PUT", name, len(content)); err != nil {
		return err
	}
	stored := true
	if s.onPut != nil {
		stored, err = s.onPut(name, content)
	}
	if stored {
		err = errors.Join(err, s.set(name, object{bytes.Clone(content), s.now()}), s.admit(ctx, "STORED", name, 0))
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.puts++
	return err
}

func (s *site) set(name string, o object) (err error) {
	if s.remote != nil {
		err = s.remote.Put(s.t.Context(), name, o.content)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.objects[name] = o
	return err
}

func (s *site) Get(ctx context.Context, name string) ([]byte, error) {
	if err := s.admit(ctx, "GET", name, 0); err != nil {
		return nil, err
	}
	if s.remote != nil {
		return s.remote.Get(ctx, name)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if o, ok := s.objects[name]; ok {
		return o.content, nil
	}
	return nil, engine.ErrNotFound
}

func (s *site) List(ctx context.Context, prefix string) (map[string]time.Time, error) {
	if err := s.admit(ctx, "LIST", prefix, 0); err != nil {
		return nil, err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.remote != nil {
		names, err := s.remote.List(ctx, prefix)
		for name := range names {
			names[name] = s.objects[prefix+name].written
		}
		return names, err
	}
	names := map[string]time.Time{}
	for name, o := range s.objects {
		if rest, ok := strings.CutPrefix(name, prefix); ok {
			names[rest] = o.written
		}
	}
	s.pages += int64(max(1, (len(names)+999)/1000))
	return names, nil
}

func (s *site) Remove(ctx context.Context, name string) (err error) {
	if err := s.admit(ctx, "DELETE", name, 0); err != nil {
		return err
	}
	if s.remote != nil {
		err = s.remote.Remove(ctx, name)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	delete(s.objects, name)
	return err
}

func (s *site) names(part string) []string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.DeleteFunc(slices.Sorted(maps.Keys(s.objects)), func(name string) bool { return !strings.Contains(name, part) })
}

func (s *site) flip(name string) {
	o := s.objects[name]
	o.content = bytes.Clone(o.content)
	o.content[len(o.content)-1] ^= 1
	must(s.t, s.set(name, o))
}

var errDown = errors.New("the bucket is down")

// node is an engine with a backup whose steps the test calls.
type node struct {
	*engine.Engine
	*site
	test     *enginetest.Node
	fs       *vfs.MemFS
	store    *storage.Store
	backup   *Service
	contents map[engine.FileHash][]byte
	uploads  map[engine.ID]engine.Attachment

	who  *engine.Identity
	room engine.ID
}

// start opens a node on a disk. Its backup has done nothing yet.
func (s *site) start(fs *vfs.MemFS) *node {
	n := &node{site: s, fs: fs, contents: map[engine.FileHash][]byte{}, uploads: map[engine.ID]engine.Attachment{}}
	n.test = enginetest.New(s.t, "data", storage.Options{FS: fs, Memory: 8 << 20, Now: s.now}).Start(engine.Config{Now: s.now, Uploads: n, MaxMessage: 1 << 20})
	n.Engine, n.store = n.test.Engine, n.test.Storage
	n.backup = newService(s.repository(), Config{
		Store: n.store, Open: n.open, Keep: 7 * day, Ready: func() bool { return true }, Now: s.now, Logger: slog.New(slog.DiscardHandler),
		Files: map[string][]byte{"settings.yaml": []byte("memory: 8MiB\n")},
		Note:  func(ctx context.Context) error { _, err := community.NoteBackup(ctx, n.Engine); return err },
	})
	return n
}

// newChat returns a node with a user and a room.
func (s *site) newChat() *node {
	n := s.start(vfs.NewCrashableMem())
	n.who = n.test.AddAdmin("ann")
	n.room = n.test.AddRoom("hall", n.who)
	return n
}

// copyDisk starts a node on a copy of this one's directory.
func (n *node) copyDisk() *node {
	c := n.start(n.fs.CrashClone(vfs.CrashCloneCfg{UnsyncedDataPercent: 0}))
	c.who, c.room, c.contents = n.who, n.room, maps.Clone(n.contents)
	return c
}

func (n *node) Uploaded(_, id engine.ID) (engine.Attachment, error) { return n.uploads[id], nil }

type content struct{ *bytes.Reader }

func (content) Close() error { return nil }

func (n *node) open(_ context.Context, h engine.FileHash) (io.ReadSeekCloser, error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if b, ok := n.contents[h]; ok {
		return content{bytes.NewReader(b)}, nil
	}
	return nil, engine.ErrNotFound
}

// post posts a text, with files of the given contents.
func (n *node) post(body string, contents ...[]byte) engine.ID {
	n.t.Helper()
	var attachments []engine.NewAttachment
	for _, b := range contents {
		a := engine.Attachment{ID: engine.MakeID(engine.StampAt(n.now()), 1), Name: "a.txt", Type: "text/plain", Size: int64(len(b)), Hash: sha256.Sum256(b)}
		n.mu.Lock()
		n.contents[a.Hash], n.uploads[a.ID], attachments = b, a, append(attachments, engine.NewAttachment{Upload: a.ID})
		n.mu.Unlock()
	}
	posted, _, err := n.Post(n.t.Context(), n.who, engine.NewMessage{Room: n.room, Body: body, Attachments: attachments})
	must(n.t, err)
	return posted.ID
}

func (n *node) delete(message engine.ID) {
	n.t.Helper()
	_, err := n.Delete(n.t.Context(), n.who, n.room, message)
	must(n.t, err)
}

// erase erases the store, and reports that in the log as a node does.
func (n *node) erase() {
	n.t.Helper()
	_, err := n.store.Erase(n.t.Context(), engine.MakeID(engine.StampAt(n.now()), 1), nil)
	must(n.t, err)
	n.post("erased")
}

// step does what is due, and ships.
func (n *node) step() {
	n.t.Helper()
	for range 2 { // the daily work continues when the files are uploaded
		if err := n.backup.maintainNow(n.t.Context()); !errors.Is(err, ErrHistories) {
			must(n.t, err)
		}
		must(n.t, errors.Join(n.backup.ship(n.t.Context()), n.backup.upload(n.t.Context())))
	}
	if err := n.backup.audit(n.t.Context()); !errors.Is(err, errWaiting) {
		must(n.t, err)
	}
}

func dump(t testing.TB, s *storage.Store) string {
	t.Helper()
	var b strings.Builder
	must(t, s.Dump(&b))
	return b.String()
}

// copied is a restored directory.
type copied struct {
	Restored
	fs    *vfs.MemFS
	store *storage.Store
}

func (s *site) tryRestore(r *Repository, selection Selection) (c copied, err error) {
	s.t.Helper()
	c.fs = vfs.NewCrashableMem()
	options := storage.Options{FS: c.fs, Memory: 8 << 20, Reserve: -1, Now: s.now}
	c.Restored, err = r.Restore(s.t.Context(), "data", Options{Selection: selection, Store: options, Want: func(engine.FileHash) bool { return true }})
	if err != nil {
		if left, _ := c.fs.List("data"); len(left) > 0 {
			s.t.Errorf("a failed restore leaves %v", left)
		}
		return c, err
	}
	c.store, err = storage.Open("data", options)
	must(s.t, err)
	s.t.Cleanup(func() { _ = c.store.Close() })
	return c, nil
}

func (s *site) restore(selection Selection) copied {
	s.t.Helper()
	c, err := s.tryRestore(s.repository(), selection)
	must(s.t, err)
	return c
}

// hasFiles reports whether a copy has every content that it names.
func (c copied) hasFiles() bool {
	return c.store.NamedFiles(func(f engine.StoredFile) error {
		file, err := c.fs.Open(filepath.Join("data", files.Dir, files.Path(f.Hash)))
		if err != nil {
			return err
		}
		b, err := io.ReadAll(file)
		if sha256.Sum256(b) != f.Hash {
			err = errChecksum
		}
		return errors.Join(err, file.Close())
	}) == nil
}

// restoresWhole expects the newest restore point to be the node's present state.
func (n *node) restoresWhole(selection Selection) {
	n.t.Helper()
	if c := n.restore(selection); dump(n.t, c.store) != dump(n.t, n.store) || !c.hasFiles() || len(c.Lacks) > 0 {
		n.t.Fatalf("the restore has %s, and lacks %v; want %s", c.Position, c.Lacks, n.store.Position())
	}
}

// holds reports whether any decoded object contains a word.
func (s *site) holds(word string) bool {
	s.t.Helper()
	return slices.ContainsFunc(s.names(""), func(name string) bool {
		content, err := s.repository().get(s.t.Context(), name)
		must(s.t, err)
		return bytes.Contains(content, []byte(word))
	})
}
