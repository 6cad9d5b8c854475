package node

import (
	"context"
	"errors"
	"io"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/klatch-chat/klatch/internal/node/control"
	"github.com/klatch-chat/klatch/internal/testenv/nodetest"
	"github.com/klatch-chat/klatch/storage/backup"
)

// held serves a node's backups from a store that waits.
func held(t *testing.T) (*backupHandler, *nodetest.HeldSource, *control.Client) {
	t.Helper()
	data := t.TempDir()
	h := nodetest.NewHeld(t, data)
	a := newBackupHandler(h.Source)
	c, err := openControl(data)
	if err != nil {
		t.Fatal(err)
	}
	mux := http.NewServeMux()
	mux.Handle("POST /backup", a)
	c.start(mux, silent)
	t.Cleanup(func() {
		h.Release()
		if err := errors.Join(c.stop(), a.close()); err != nil {
			t.Error(err)
		}
	})
	return a, h, control.NewClient(data, 0)
}

// One backup at a time; the second is told so, and a later one is served.
func TestOneBackupAtATime(t *testing.T) {
	_, h, o := held(t)
	first, err := o.Backup(t.Context(), control.BackupRequest{})
	if err != nil {
		t.Fatal(err)
	}
	defer first.Body.Close()
	<-h.At
	if _, err := o.Backup(t.Context(), control.BackupRequest{}); err == nil || !strings.Contains(err.Error(), "already in progress") {
		t.Errorf("a second one: %v", err)
	}
	h.Release()
	if _, err := backup.Verify(t.Context(), backup.OpenTar(first.Body), nil); err != nil {
		t.Error(err)
	}
	end := time.Now().Add(time.Minute)
	for {
		again, err := o.Backup(t.Context(), control.BackupRequest{})
		if err == nil {
			_, err = io.Copy(io.Discard, again.Body)
			again.Body.Close()
		}
		if err == nil {
			return
		}
		if time.Now().After(end) {
			t.Fatal(err)
		}
	}
}

// A node that stops does not wait for a backup; who has asked hears why it ends,
// and keeps nothing of it.
func TestBackupOfAStoppingNode(t *testing.T) {
	a, h, o := held(t)
	stream, err := o.Backup(context.Background(), control.BackupRequest{})
	if err != nil {
		t.Fatal(err)
	}
	defer stream.Body.Close()
	<-h.At
	a.end()
	h.Release()
	_, err = backup.Verify(t.Context(), backup.OpenTar(stream.Body), nil)
	if why := stream.Trailer.Get(control.BackupError); err == nil || why != "the node is stopping" {
		t.Errorf("it ends with %v, and says %q", err, why)
	}
	if err := a.close(); err != nil {
		t.Error(err)
	}
	if _, err := o.Backup(context.Background(), control.BackupRequest{}); err == nil || !strings.Contains(err.Error(), "stopping") {
		t.Errorf("afterwards: %v", err)
	}
	<-a.turn // the clean-up closes it again
}
