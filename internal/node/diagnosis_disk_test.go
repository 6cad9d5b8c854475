package node

import (
	"context"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/klatch-chat/klatch/engine/api"
	"github.com/klatch-chat/klatch/internal/testenv/rig"
)

func TestRemedyOfAFullDisk(t *testing.T) {
	rig.Simulate(t, func(t *testing.T) {
		x := examine(t, t.TempDir(), nil).signUp()
		x.disk.free.Store(1 << 30)
		x.begins("disk_low", "1024 MiB of")
		_, list := x.call("GET", "/admin/problems", nil)
		x.wantText("an administrator's list", list, "disk_low")
		if status, _ := x.sendFile("text"); status != http.StatusServiceUnavailable {
			t.Errorf("an upload returns %d", status)
		}

		x.disk.free.Store(1 << 20)
		x.begins("writes_refused", "nearly full")
		x.pass(time.Minute)
		for range 10 {
			x.wantPosts(http.StatusServiceUnavailable)
		}
		x.begins("requests_failing", "10 server errors")

		x.advises("requests_failing", "Fix the other problems first")
		x.advises("disk_low", "Free some space, or enlarge the volume")
		x.advises("writes_refused", "Free some space, or enlarge the volume. Writes resume by themselves")
		x.disk.free.Store(50 << 30)
		x.ends("writes_refused")
		x.ends("disk_low")
		x.ends("requests_failing")
		x.wantPosts(http.StatusCreated)
		if status, _ := x.sendFile("text"); status != http.StatusCreated {
			t.Errorf("an upload returns %d", status)
		}
	})
}

// Here the cause is no problem of its own: a directory that somebody has replaced.
func TestRemedyOfFailingRequests(t *testing.T) {
	rig.Simulate(t, func(t *testing.T) {
		data := t.TempDir()
		x := examine(t, data, nil).signUp()
		files, moved := filepath.Join(data, "files"), filepath.Join(data, "moved")
		succeed(t, os.Rename(files, moved))
		succeed(t, os.WriteFile(files, nil, 0o600))
		x.pass(time.Minute)
		for range 10 {
			if status, _ := x.sendFile("text"); status < 500 {
				t.Fatalf("an upload returns %d", status)
			}
		}
		x.begins("requests_failing", "10 server errors")
		x.advises("requests_failing", "the node's log has the cause")
		x.wantText("the log", x.logs.String(), "not a directory")
		succeed(t, os.Remove(files))
		succeed(t, os.Rename(moved, files))
		x.ends("requests_failing")
		if status, _ := x.sendFile("text"); status != http.StatusCreated {
			t.Errorf("an upload returns %d", status)
		}
	})
}

func TestRemedyOfAFailedDisk(t *testing.T) {
	x := examine(t, t.TempDir(), nil).signUp()
	x.disk.onSync.Store(new(func() error { return syscall.EIO }))
	x.post()
	x.begins("disk_failed", "input/output error")
	x.lacks("writes_refused")
	x.advises("disk_failed", "repair or replace the disk, and restart the node")
	x.disk.onSync.Store(nil)
	x.wantPosts(http.StatusServiceUnavailable)
	x = x.restart(nil)
	x.ends("disk_failed")
	x.wantPosts(http.StatusCreated)
}

// slowDown makes three posts wait for the disk, and expects both problems.
func (x *examined) slowDown() {
	x.t.Helper()
	x.now = x.now.Add(time.Hour) // if the real disk was slow, what follows is no relapse
	x.lacks()
	x.disk.onSync.Store(new(func() error { <-time.After(1010 * time.Millisecond); return nil }))
	for range 3 {
		x.wantPosts(http.StatusCreated)
	}
	x.must("GET", "/rooms/tea/messages", nil)
	x.begins("disk_slow", "took over 100ms")
	x.begins("posts_slow", "3 of 3 posts")
}

// wantFastPosts expects that posts take no time, which holds in a simulation if nothing delays them.
func (x *examined) wantFastPosts() {
	x.t.Helper()
	begun := time.Now()
	for range 3 {
		x.wantPosts(http.StatusCreated)
	}
	if took := time.Since(begun); took > 100*time.Millisecond {
		x.t.Errorf("three posts take %s", took)
	}
}

func TestRemedyOfASlowDisk(t *testing.T) {
	rig.Simulate(t, func(t *testing.T) {
		data := t.TempDir()
		x := examine(t, data, nil).signUp()
		for range 20 { // these must not hide the slow ones
			x.post()
		}
		x.slowDown()
		r := x.diagnosis.meter.lastMinute(x.now)
		if r.Posts.Count != 3 || r.Posts.P50 < 1 || r.Syncs.P99 < 1 || r.Reads.Count != 1 || r.MemoryBytes == 0 || r.CoresUsed == 0 ||
			!slices.ContainsFunc(r.Costliest, func(o api.OperationStats) bool { return strings.HasPrefix(o.Name, "POST ") && o.Seconds >= 3 }) {
			t.Errorf("the last minute: %+v", r)
		}
		x.advises("posts_slow", "`klatch admin stats` shows whether the disk or the CPU is the cause")
		if stats := x.command("stats"); !regexp.MustCompile(`sync latency +mean (\d{3}\S* ms|1\S* s)`).MatchString(stats) {
			t.Errorf("klatch admin stats shows no slow syncs:\n%s", stats)
		}
		x.advises("disk_slow", "Stop other programs that use the disk")
		x.disk.onSync.Store(nil)
		x.wantFastPosts()
		x.ends("disk_slow")
		x.ends("posts_slow")
		if r := x.diagnosis.meter.lastMinute(x.now); r.Posts.Count != 0 || len(r.Costliest) != 0 {
			t.Errorf("the next minute: %+v", r)
		}

		x.slowDown()
		x.advises("disk_slow", "move the data directory to a faster one")
		succeed(t, x.stop())
		faster := filepath.Join(t.TempDir(), "klatch")
		succeed(t, os.CopyFS(faster, os.DirFS(data)))
		moved := examine(t, faster, nil)
		moved.token = x.token
		moved.wantFastPosts()
		moved.ends("disk_slow")
	})
}

func TestRemedyOfAHangingDisk(t *testing.T) {
	rig.Simulate(t, func(t *testing.T) {
		x := examine(t, t.TempDir(), nil).signUp()
		repaired, repair := context.WithCancel(t.Context())
		defer repair()
		x.disk.onSync.Store(new(func() error { <-repaired.Done(); return nil }))
		var post sync.WaitGroup
		post.Go(func() {
			if x.postStatus("hello") == http.StatusCreated && repaired.Err() == nil {
				t.Error("a post succeeds without the disk")
			}
		})
		x.begins("writes_stalled", "over a second")
		x.advises("writes_stalled", "whether the disk responds. If it does, restart the node")
		repair()
		post.Wait()
		x.ends("writes_stalled") // even without the restart
		x = x.restart(nil)
		x.wantFastPosts()
		x.ends("writes_stalled")
	})
}
