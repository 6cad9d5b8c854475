package continuous

import (
	"context"
	"errors"
	"fmt"
	"io"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/lib/retry"
	"github.com/klatch-chat/klatch/internal/testenv"
)

// TestMissingObjects: an idle node notices each kind of loss, reports no point until it has repaired it,
// and then repairs it.
func TestMissingObjects(t *testing.T) {
	t.Parallel()
	for kind, part := range map[string]string{
		"all": "", "manifest": "/manifest", "latest": "/latest", "snapshot": "/parts/", "segment": "/segments/00000001", "files": ".0",
	} {
		t.Run(kind, func(t *testing.T) {
			live(t, func(t *testing.T, n *node) {
				n.post("in the snapshot", []byte("one"))
				n.run()
				n.post("in a segment", []byte("two"))
				n.pass(time.Minute)
				n.isCurrent()
				n.setFault(func(_ context.Context, method, _ string, _ int) error {
					return map[string]error{"PUT": errDown}[method]
				})
				n.lose(part)
				n.pass(auditEvery)
				if s := n.backup.Stats(); s.Current.IsZero() == (kind == "latest") || s.Lag == 0 || s.Problem == nil || s.Damage != 1 {
					t.Errorf("%+v", s)
				}
				n.setFault(nil)
				n.pass(2 * time.Minute)
				if n.isCurrent(); len(n.names(part)) == 0 {
					t.Error("the object was not replaced")
				}
			})
		})
	}
}

// TestLossBeforeManifest: a read-back that was long ago does not count as an audit.
func TestLossBeforeManifest(t *testing.T) {
	t.Parallel()
	live(t, func(_ *testing.T, n *node) {
		n.setFault(func(ctx context.Context, _, name string, _ int) error {
			if !strings.HasSuffix(name, "/manifest") {
				return nil
			}
			n.setFault(nil)
			n.lose("/parts/")
			return stall(ctx, 5*time.Minute)
		})
		n.run()
		n.pass(5*time.Minute + 20*time.Second)
		n.isCurrent()
	})
}

// TestAuditOfManyFiles: an audit lists only a share of many files, but the audits reach each, and a loss
// of many is found at once.
func TestAuditOfManyFiles(t *testing.T) {
	t.Parallel()
	live(t, func(t *testing.T, n *node) {
		const count = 2 * auditFiles
		for i := range count {
			f := engine.StoredFile{Hash: engine.FileHash(noise(i, 32)), Size: 1}
			must(t, n.set(filesDir+n.backup.repo.fileParts(f)[0], object{}))
			n.backup.markStored(f)
		}
		names := n.names(filesDir)
		n.lose(names[count-1])
		for _, want := range []int{0, 1, count} {
			if want == count {
				n.lose(filesDir)
			}
			must(t, n.backup.auditFiles(t.Context()))
			if got := n.backup.Stats().PendingFiles; got != want {
				t.Errorf("%d files are queued, want %d", got, want)
			}
		}
	})
}

// TestFilesStillToUpload: there is no reported point before the existing files are in the bucket. A
// restart does not upload them again.
func TestFilesStillToUpload(t *testing.T) {
	t.Parallel()
	live(t, func(t *testing.T, n *node) {
		for i := range 8 {
			n.post("a file", noise(i, 100_000+min(i, 1)<<20))
		}
		n.setFault(megabit)
		n.run()
		n.pass(3 * time.Second)
		if s := n.backup.Stats(); !s.Current.IsZero() || !s.Verified.IsZero() || s.Lag == 0 || s.PendingFiles != 7 {
			t.Errorf("%+v", s)
		}
		n.pass(time.Minute)
		n.isCurrent()
		n.kill()
		n.run()
		n.pass(time.Minute)
		if n.isCurrent(); n.backup.Stats().Uploaded > 100_000 {
			t.Errorf("after a restart: %+v", n.backup.Stats())
		}
	})
}

// TestLargeFile: at 1 Mbit/s, messages and small files overtake a file of 9 MiB, and the reported point
// does not. After an error, the upload continues with the part that has failed.
func TestLargeFile(t *testing.T) {
	t.Parallel()
	live(t, func(t *testing.T, n *node) {
		var failed atomic.Bool
		n.setFault(func(ctx context.Context, method, name string, size int) error {
			if strings.HasSuffix(name, ".1") && !failed.Swap(true) {
				return errDown
			}
			return megabit(ctx, method, name, size)
		})
		n.run()
		posted, large := n.now(), n.post("large", noise(0, 9<<20))
		for i := range 3 {
			n.post("small", noise(i, 1000))
			n.pass(10 * time.Second)
			c, s := n.frozen().restore(Selection{}), n.backup.Stats()
			if !c.Position.Equal(n.store.Position()) || len(c.Lacks) != 1 || c.Lacks[0].Message != large || s.Current.IsZero() || s.Current.After(posted) || s.Lag == 0 {
				t.Fatalf("the restore has %s of %s, and lacks %v; %+v", c.Position, n.store.Position(), c.Lacks, s)
			}
		}
		n.pass(2 * time.Minute)
		if n.isCurrent(); n.backup.Stats().Uploaded > 10<<20 {
			t.Errorf("%+v", n.backup.Stats())
		}
	})
}

// TestFileSourceHangs: messages do not wait for --files-bucket or a peer, and the reported point does.
func TestFileSourceHangs(t *testing.T) {
	t.Parallel()
	live(t, func(t *testing.T, n *node) {
		n.backup.cfg.Open = func(ctx context.Context, _ engine.FileHash) (io.ReadSeekCloser, error) {
			return nil, errors.Join(stall(ctx, time.Minute), errDown)
		}
		n.run()
		posted, message := n.now(), n.post("a file", []byte("content"))
		n.pass(10*time.Second + smallFilesWait)
		if c := n.frozen().restore(Selection{}); !c.Position.Equal(n.store.Position()) {
			t.Error("the message waits")
		}
		n.pass(2 * time.Minute)
		if s := n.backup.Stats(); s.Current.After(posted) || s.MissingFiles != 1 {
			t.Errorf("%+v", s)
		}
		n.delete(message)
		n.pass(3 * time.Minute)
		n.isCurrent()
	})
}

// TestRetryIsVisible: an idle node shows the error and the lag while the client still repeats a request.
func TestRetryIsVisible(t *testing.T) {
	t.Parallel()
	live(t, func(t *testing.T, n *node) {
		n.run()
		end := time.Now().Add(4 * time.Minute)
		n.setFault(func(ctx context.Context, _, _ string, _ int) error {
			for backoff := new(retry.Backoff); time.Now().Before(end); {
				if !backoff.Wait(ctx, retry.Failure{Err: errDown}) {
					return errors.New("gave up")
				}
			}
			return nil
		})
		n.pass(auditOverdue)
		if s := n.backup.Stats(); !errors.Is(s.Problem, errDown) || s.Lag < auditOverdue {
			t.Errorf("%+v", s)
		}
		n.pass(2 * time.Minute)
		n.isCurrent()
	})
}

// TestRequestsPerMonth counts the figures of docs/run/backup.md#continuous-backup. It does the work of one day.
func TestRequestsPerMonth(t *testing.T) {
	testenv.Long(t, "simulates two days in steps of ten seconds")
	t.Parallel()
	for name, busy := range map[string]bool{"idle": false, "a write every 10 s": true} {
		n := (&site{t: t, objects: map[string]object{}}).newChat()
		n.post("a file", []byte("content"))
		for range 2 {
			n.pass(day)
			n.step()
		}
		counts := map[string]*atomic.Int64{"PUT": {}, "STORED": {}, "GET": {}, "LIST": {}, "DELETE": {}}
		n.setFault(func(_ context.Context, method, _ string, _ int) error { counts[method].Add(1); return nil })
		n.pages = 0
		n.backup.cfg.Keep = time.Hour // so that pruning reads a generation back, as on each later day
		for range day / (10 * time.Second) {
			if n.pass(10 * time.Second); busy {
				n.post("text")
			}
			n.step()
		}
		month := func(daily int64) string {
			return strings.TrimPrefix(fmt.Sprint((30*daily+5000)/10_000*10, ",000"), "0,00")
		}
		row := fmt.Sprintf("| %s | %s | %s | %s |", name, month(counts["PUT"].Load()), month(n.pages), month(counts["GET"].Load()))
		if !strings.Contains(readDoc(t, "run/backup.md"), row) {
			t.Errorf("the docs lack the row %s", row)
		}
	}
}

// The peers may respond before the first snapshot begins. No restore reaches back to that time.
func TestPointIsWithinTheBackup(t *testing.T) {
	t.Parallel()
	n := newSite(t).newChat()
	n.backup.cfg.Peers = func(context.Context) (engine.Position, error) { return engine.Position{}, nil }
	must(t, n.backup.askPeers(t.Context()))
	n.pass(time.Second)
	if n.step(); !n.backup.Stats().Current.IsZero() {
		t.Errorf("%+v", n.backup.Stats())
	}
	must(t, n.backup.askPeers(t.Context()))
	at := n.backup.Stats().Current
	if n.restoresWhole(Selection{At: at}); at.IsZero() {
		t.Error("no point is reported")
	}
}
