package node

import (
	"context"
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"time"

	"github.com/klatch-chat/klatch/internal/features/community"
	"github.com/klatch-chat/klatch/internal/lib/version"
	"github.com/klatch-chat/klatch/internal/node/config"
	"github.com/klatch-chat/klatch/internal/node/control"
	"github.com/klatch-chat/klatch/storage/backup"
)

// backupSource describes what a backup of this node contains.
func (h *controlHandler) backupSource() backup.Source {
	source := backup.Source{Store: h.store, Version: version.Current().Version, Config: h.config.BackupFiles(), Files: h.files, Now: config.Clock}
	if h.members != nil {
		source.Fetch = h.open
	}
	return source
}

// backupDone records a backup, for the statistics. Only the client knows that it has stored all of it.
func (h *controlHandler) backupDone(w http.ResponseWriter, r *http.Request) {
	ctx, cancel := context.WithTimeout(r.Context(), 2*time.Second)
	defer cancel()
	note := community.NoteBackup
	if r.URL.Query().Has("scheduled") {
		note = community.NoteScheduledBackup
	}
	if _, err := note(ctx, h.engine); err != nil {
		refuse(w, http.StatusServiceUnavailable, err)
		return
	}
	reply(w, struct{}{})
}

func (h *controlHandler) forgetBackupSchedule(w http.ResponseWriter, r *http.Request) {
	if _, err := community.ForgetBackupSchedule(r.Context(), h.engine); err != nil {
		refuse(w, http.StatusServiceUnavailable, err)
		return
	}
	reply(w, struct{}{})
}

// backupHandler serves backups of the running node, one at a time.
type backupHandler struct {
	source func() backup.Source
	ended  func(backup.Summary, error) // receives the result of each backup
	turn   chan struct{}               // a semaphore; close keeps it for good
	ending context.Context
	end    context.CancelFunc
}

func newBackupHandler(source func() backup.Source) *backupHandler {
	a := &backupHandler{source: source, ended: func(backup.Summary, error) {}, turn: make(chan struct{}, 1)}
	a.ending, a.end = context.WithCancel(context.Background())
	return a
}

// close cancels a running backup and waits for its end, because it reads the store.
func (a *backupHandler) close() error {
	a.end()
	a.turn <- struct{}{}
	return nil
}

// readTimeout ends a backup whose client has stopped reading: the store cannot delete
// replaced files before the backup ends.
const readTimeout = 5 * time.Minute

var errBackupRuns = errors.New("a backup of this node is already in progress, or the node is stopping: try again later")

func (a *backupHandler) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	select {
	case a.turn <- struct{}{}:
		defer func() { <-a.turn }()
	default:
		refuse(w, http.StatusConflict, errBackupRuns)
		return
	}
	var in control.BackupRequest
	if err := json.NewDecoder(r.Body).Decode(&in); err != nil && !errors.Is(err, io.EOF) {
		refuse(w, http.StatusBadRequest, err)
		return
	}
	ctx, cancel := context.WithCancel(a.ending) // ends with the node, so that nothing reads a closed store
	defer cancel()
	defer context.AfterFunc(r.Context(), cancel)()
	w.Header().Set("Content-Type", "application/x-tar")
	out := &patientWriter{w: w, control: http.NewResponseController(w)}
	source := a.source()
	source.Have, source.KeepIncomplete = in.Have, in.KeepIncomplete
	sum, err := backup.Make(ctx, source, backup.NewTar(out), nil)
	a.ended(sum, err)
	switch {
	case err == nil:
	case !out.begun:
		refuse(w, http.StatusServiceUnavailable, adviseOnDamage(err))
	case a.ending.Err() != nil:
		endWithError(w, errors.New("the node is stopping"))
	default:
		endWithError(w, adviseOnDamage(err))
	}
}

// patientWriter extends the write deadline of a response with each write.
type patientWriter struct {
	w       http.ResponseWriter
	control *http.ResponseController
	begun   bool
}

func (p *patientWriter) Write(b []byte) (int, error) {
	p.begun = true
	if err := p.control.SetWriteDeadline(time.Now().Add(readTimeout)); err != nil {
		return 0, err
	}
	return p.w.Write(b)
}
