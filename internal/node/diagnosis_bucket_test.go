package node

import (
	"bytes"
	"crypto/rand"
	"io"
	"net/http"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/klatch-chat/klatch/internal/testenv/rig"
	"github.com/klatch-chat/klatch/internal/testenv/s3test"
)

// wantRestorable restores a bucket, and expects whether the result has a message.
func (x *examined) wantRestorable(bucket, text string, want bool) {
	x.t.Helper()
	data := filepath.Join(x.t.TempDir(), "restored")
	if output, failed := runAdmin(x.t, "restore", bucket, "--data", data); failed {
		x.t.Fatalf("klatch admin restore: %s", output)
	}
	restored := examine(x.t, data, nil)
	restored.token = x.token
	status, history := restored.call("GET", "/rooms/tea/messages", nil)
	if status != http.StatusOK || strings.Contains(history, text) != want {
		x.t.Fatalf("a restore has %q: %t, want %t (%d %s)", text, !want, want, status, history)
	}
	succeed(x.t, restored.stop())
}

func TestRemedyOfAFailingBackup(t *testing.T) {
	s3test.Setenv(t)
	setKey := func(id string) { t.Setenv("AWS_ACCESS_KEY_ID", id) }
	rig.Simulate(t, func(t *testing.T) {
		var revoked atomic.Bool
		s3 := s3test.Handler()
		direct := rig.Serve(t, s3).URL + "/chat"
		bucket, down := serveUnlessDown(t, http.StatusServiceUnavailable, func(w http.ResponseWriter, r *http.Request) {
			if revoked.Load() && strings.Contains(r.Header.Get("Authorization"), "Credential=key/") {
				w.WriteHeader(http.StatusForbidden)
				return
			}
			s3.ServeHTTP(w, r)
		})
		flags := values{"backup-bucket": bucket + "/chat"}
		x := examine(t, t.TempDir(), flags).signUp()
		x.lacks("backup_failing")

		down.Store(true)
		x.postStatus("during the outage")
		x.begins("backup_failing", "503")
		x.wantRestorable(direct, "during the outage", false)
		x.advises("backup_failing", "such as wrong credentials or a second history in the bucket. The backup then catches up by itself")
		down.Store(false)
		x.ends("backup_failing")
		x.wantRestorable(direct, "during the outage", true)

		revoked.Store(true)
		x.postStatus("without a key")
		x.begins("backup_failing", "")
		x.wantRestorable(direct, "without a key", false)
		x.advises("backup_failing", "new environment variables need a restart")
		setKey("new")
		x = x.restart(flags)
		x.ends("backup_failing")
		x.wantRestorable(direct, "without a key", true)
	})
}

// slowLink reads a request at 4 KiB a second while it is congested.
type slowLink struct {
	next      http.Handler
	congested atomic.Bool
}

func (l *slowLink) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	var body bytes.Buffer
	for {
		if _, err := io.CopyN(&body, r.Body, 4<<10); err != nil {
			break
		}
		if l.congested.Load() {
			time.Sleep(time.Second)
		}
	}
	r.Body = io.NopCloser(&body)
	l.next.ServeHTTP(w, r)
}

func TestRemedyOfALateBackup(t *testing.T) {
	s3test.Setenv(t)
	rig.Simulate(t, func(t *testing.T) {
		link := &slowLink{next: s3test.Handler()}
		direct := rig.Serve(t, link.next).URL + "/chat"
		x := examine(t, t.TempDir(), values{"backup-bucket": rig.Serve(t, link).URL + "/chat"}).signUp()
		x.lacks("backup_late")
		postLargeFile := func() {
			content := make([]byte, 1500<<10) // six minutes
			_, _ = rand.Read(content)
			_, id := x.sendFile(string(content))
			x.must("POST", "/rooms/tea/messages", object{"body": "a video", "attachments": []object{{"id": id}}})
			x.pass(lateBackup)
			x.begins("backup_late", "files to upload: 1")
			if output, failed := runAdmin(t, "backup", "verify", direct); !failed {
				t.Errorf("the backup lacks nothing: %s", output)
			}
		}
		wantComplete := func() {
			t.Helper()
			if output, failed := runAdmin(t, "backup", "verify", direct); failed {
				t.Errorf("klatch admin backup verify: %s", output)
			}
		}
		link.congested.Store(true)
		postLargeFile()
		x.advises("backup_late", "Wait for the upload")
		x.pass(4 * time.Minute)
		x.ends("backup_late")
		wantComplete()

		postLargeFile()
		x.advises("backup_late", "a faster link to the bucket")
		link.congested.Store(false)
		x.ends("backup_late")
		wantComplete()
		if line := grepText(x.logs.String(), "problem=backup_failing"); line != "" {
			t.Errorf("a slow link counts as a failure: %s", line)
		}
	})
}
