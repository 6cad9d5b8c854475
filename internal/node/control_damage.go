package node

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"strings"

	"github.com/klatch-chat/klatch/internal/node/control"
	"github.com/klatch-chat/klatch/storage"
	"github.com/klatch-chat/klatch/storage/backup"
	"github.com/klatch-chat/klatch/storage/files"
)

// notedFindings is how many findings of a check of files the node takes, however few the command lists.
const notedFindings = 1000

// noteFileDamage passes the findings of a check to the store of files. In a cluster, opening a damaged file
// fetches it again; missing ones are being copied anyway.
func (h *controlHandler) noteFileDamage(ctx context.Context, found []files.Finding) {
	for _, f := range found {
		hash, err := files.ParseHash(f.SHA256)
		if err != nil {
			continue
		}
		h.uploads.Suspect(hash)
		if h.members == nil || f.State != files.Damaged {
			continue
		}
		if content, err := h.open(ctx, hash); err == nil {
			_ = content.Close() // it was only read
		}
	}
}

// noteBackupDamage passes on what only the backup's own verification has found.
func (h *controlHandler) noteBackupDamage(sum backup.Summary, err error) {
	if errors.Is(err, backup.ErrStore) {
		h.store.SuspectDamage()
	}
	for _, f := range sum.Lacks() {
		h.uploads.Suspect(f.Hash)
	}
}

// adviseOnDamage adds the remedy to the error of a backup or export that has met damage in the store.
func adviseOnDamage(err error) error {
	if !storage.Damaged(err) && !errors.Is(err, backup.ErrStore) {
		return err
	}
	cause, _, _ := strings.Cut(err.Error(), "\n") // Pebble adds a line that says nothing
	return fmt.Errorf("the store is damaged (%s). Stop the node. Then add --skip-damaged to get what can still be read, "+
		"and repair the store with klatch admin check --rebuild", cause)
}

// endWithError ends a response that has begun, with the cause in a trailer.
func endWithError(w http.ResponseWriter, err error) {
	_ = http.NewResponseController(w).Flush() // a short response would get a Content-Length, and lose its trailer
	w.Header().Set(http.TrailerPrefix+control.BackupError, strings.ReplaceAll(err.Error(), "\n", " "))
}
