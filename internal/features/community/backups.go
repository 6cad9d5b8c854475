package community

import (
	"context"
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/lifecycle"
)

// BackupGap is the longest time between two backups of a schedule. Weekly backups are in time.
const BackupGap = 8 * 24 * time.Hour

// scheduleDays is on how many days backups must follow each other to count as a schedule. A backup before
// an upgrade, and a drill on the next day, do not.
const scheduleDays = 3

// LastBackup is the newest backup that any node has reported.
type LastBackup struct {
	At   engine.Time `json:"at"`
	Node string      `json:"node"`
}

// backupRecord is stored. v0.6.0 writes only LastBackup.
type backupRecord struct {
	LastBackup
	Scheduled bool `json:"scheduled,omitempty"` // more backups are expected, until ForgetBackupSchedule
	Days      int  `json:"days,omitempty"`      // in UTC, with a backup, since the last pause above BackupGap
}

var lastBackup = engine.RecordType[backupRecord]{Name: "server.backup", Owner: lifecycle.Server}

// next returns the record after another backup.
func (r backupRecord) next(backup LastBackup) backupRecord {
	const day = 24 * time.Hour
	before, now := r.At.Std(), backup.At.Std()
	switch {
	case r.Days == 0 || now.Sub(before) > BackupGap:
		r.Days = 1
	case now.Truncate(day).After(before.Truncate(day)):
		r.Days++
	}
	r.LastBackup = backup
	r.Scheduled = r.Scheduled || r.Days >= scheduleDays
	return r
}

// NoteBackup records that a backup of this node is complete.
func NoteBackup(ctx context.Context, e *engine.Engine) (engine.Receipt, error) {
	return changeBackups(ctx, e, func(r backupRecord) backupRecord { return r.next(backupNow(e)) })
}

// NoteScheduledBackup is NoteBackup for a backup that is known to be one of a schedule.
func NoteScheduledBackup(ctx context.Context, e *engine.Engine) (engine.Receipt, error) {
	return changeBackups(ctx, e, func(r backupRecord) backupRecord {
		r.Scheduled = true
		return r.next(backupNow(e))
	})
}

// ForgetBackupSchedule records that no more backups are expected.
func ForgetBackupSchedule(ctx context.Context, e *engine.Engine) (engine.Receipt, error) {
	return changeBackups(ctx, e, func(r backupRecord) backupRecord { return backupRecord{LastBackup: r.LastBackup} })
}

func backupNow(e *engine.Engine) LastBackup {
	return LastBackup{engine.Time(e.Now().UnixMilli()), e.Store().Origin().String()}
}

func changeBackups(ctx context.Context, e *engine.Engine, change func(backupRecord) backupRecord) (engine.Receipt, error) {
	return e.Write(ctx, func(b *engine.Batch) error {
		r, _, err := lastBackup.GetOf(b.Tx, engine.ID{}, "")
		if err != nil {
			return err
		}
		r = change(r)
		if r.At == 0 { // there never was a backup
			return nil
		}
		return lastBackup.SetIn(b, engine.OfServer, "", r)
	})
}

// NewestBackup returns what NoteBackup has recorded last; nil if nothing.
func NewestBackup(e *engine.Engine) (*LastBackup, error) {
	r, found, err := lastBackup.GetOf(e.Store(), engine.ID{}, "")
	if !found {
		return nil, err
	}
	return &r.LastBackup, nil
}

// OverdueBackup returns the newest backup if another one should have followed it by now, or else nil.
func OverdueBackup(e *engine.Engine, now time.Time) (*LastBackup, error) {
	r, _, err := lastBackup.GetOf(e.Store(), engine.ID{}, "")
	if err != nil || !r.Scheduled || now.Sub(r.At.Std()) <= BackupGap {
		return nil, err
	}
	return &r.LastBackup, nil
}
