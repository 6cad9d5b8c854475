package node

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/feature"
	"github.com/klatch-chat/klatch/internal/features/community"
	"github.com/klatch-chat/klatch/internal/lib/outbound"
	"github.com/klatch-chat/klatch/storage"
)

const (
	lowDisk    = 2e9 // free bytes; on a small volume, a quarter of it
	lateBackup = 3 * time.Minute
)

func (d *diagnosis) storageProblems() []feature.Problem {
	return []feature.Problem{{
		Name: "disk_low", Title: "The disk is nearly full", Find: finding(d.findLowDisk),
		Consequence: "When it is full, the node refuses messages and uploads.",
		Remedy:      "Free some space, or enlarge the volume. A retention keeps the store from growing.",
	}, {
		Name: "writes_refused", Title: "The store refuses writes", Critical: true,
		Consequence: "Nobody can post on this node.",
		Remedy:      "Free some space, or enlarge the volume. Writes resume by themselves.",
		Find:        finding(d.findRefusedWrites),
	}, {
		Name: "disk_failed", Title: "The disk has failed", Critical: true,
		Consequence: "Nobody can post on this node until it is restarted.",
		Remedy:      "Find the cause with `dmesg`, repair or replace the disk, and restart the node.",
		Find:        finding(func() string { return describeIf(d.load.storeFailed, "%v", d.store.Writable()) }),
	}, {
		Name: "store_damaged", Title: "The store is damaged", Critical: true, Find: finding(d.findDamagedStore),
		Consequence: "Backups and erasure fail, and so does each read or post that needs the damaged part.",
		Remedy: "Stop the node, run `klatch admin check --rebuild`, and start it again. The command lists what is lost, and asks first. " +
			"In a cluster the other nodes send that again; on a single node you can restore a backup instead. Test the disk.",
	}, {
		Name: "files_damaged", Title: "Uploaded files are damaged or missing",
		Consequence: "People cannot open them, and new backups may lack them.",
		Remedy: "`klatch admin check` lists them, and makes a member of a cluster fetch them from the others. " +
			"Otherwise run `klatch admin restore BACKUP --only-files`, or delete their messages.",
		Find: finding(func() string { return d.node.control.uploads.Damage() }),
	}, {
		Name: "writes_stalled", Title: "Writes do not finish", Critical: true, After: 20 * time.Second,
		Consequence: "Posts on this node wait, and time out.",
		Remedy:      "Check with `dmesg` whether the disk responds. If it does, restart the node.",
		Find: finding(func() string {
			return describeIf(d.stalled, "at each check, the queue of writes has needed over a second")
		}),
	}, {
		Name: "backup_failing", Title: "The continuous backup fails", Critical: true, After: 30 * time.Second, Find: finding(d.findFailingBackup),
		Consequence: "A restore would lack messages or files.",
		Remedy:      "Remove the cause that was found, such as wrong credentials or a second history in the bucket. The backup then catches up by itself, but new environment variables need a restart." + outbound.ProxyAdvice,
	}, {
		Name: "backup_late", Title: "The continuous backup is behind", Find: d.findLateBackup,
		Consequence: "A restore would lack the newest messages or files.",
		Remedy:      "Wait for the upload, or give the node a faster link to the bucket.",
	}, {
		Name: "backup_old", Title: "Backups have stopped", Shared: true, After: 30 * time.Second, Find: d.findOldBackup,
		Consequence: "A restore would lack over a week of messages.",
		Remedy:      "Run `klatch admin backup DIR` while the node runs, and check its timer. Or restart one node with `--backup-bucket`. If you now back up in another way, run `klatch admin backup forget-schedule`.",
	}, {
		Name: "backup_unencrypted", Title: "The bucket still holds an unencrypted backup", Find: finding(d.findUnencryptedBackup),
		Consequence: "Anyone who can read the bucket has the messages and secrets from before the key was set.",
		Remedy:      "New uploads are encrypted, and the node removes the old ones after `--backup-keep`. To be faster, restart it with a new prefix in `--backup-bucket`, verify that backup, and delete the old prefix.",
	}}
}

// causeText returns the sentence of an error of the engine with its cause, or "" for nil.
func causeText(err error) string {
	if err == nil {
		return ""
	}
	e := engine.AsError(err)
	if e.Err == nil || storage.Damaged(err) { // Damage says more
		return e.Message
	}
	return fmt.Sprintf("%s (%v)", e.Message, e.Err)
}

// findRefusedWrites leaves a failed disk and a damaged store to their own problems, which have other remedies.
func (d *diagnosis) findRefusedWrites() string {
	err := d.store.Writable()
	return describeIf(!d.load.storeFailed && !storage.Damaged(err), "%s", causeText(err))
}

func (d *diagnosis) findDamagedStore() string {
	damage := d.store.Damage()
	if err := d.store.Writable(); storage.Damaged(err) {
		return strings.TrimSuffix(causeText(err)+"; "+damage, "; ")
	}
	return damage
}

func (d *diagnosis) findLowDisk() string {
	u, err := d.disk.GetDiskUsage(d.config.Data)
	return describeIf(err == nil && u.AvailBytes < min(lowDisk, u.TotalBytes/4), "%d MiB of %d MiB are free in %s", u.AvailBytes>>20, u.TotalBytes>>20, d.config.Data)
}

func (d *diagnosis) findFailingBackup() string {
	if d.node.backup == nil {
		return ""
	}
	s := d.node.backup.Stats()
	if s.Problem != nil {
		return s.Problem.Error()
	}
	return describeIf(s.MissingFiles > 0, "the node cannot read %d files: run klatch admin check", s.MissingFiles)
}

func (d *diagnosis) findLateBackup(_ *engine.Engine, now time.Time) string {
	if d.node.backup == nil {
		return ""
	}
	s := d.node.backup.Stats()
	lag := now.Sub(cmp.Or(s.Current, d.started))
	return describeIf(s.Lag > 0 && lag > max(lateBackup, d.config.Backup.Every+time.Minute),
		"the bucket lacks the last %s; files to upload: %d", lag.Round(time.Second), s.PendingFiles)
}

func (d *diagnosis) findUnencryptedBackup() string {
	return describeIf(d.node.backup != nil && d.node.backup.Stats().Unencrypted, "some generations were written without the key")
}

// findOldBackup says nothing about single backups: the operator may use snapshots of the volume. A continuous
// backup records none while nobody writes.
func (d *diagnosis) findOldBackup(e *engine.Engine, now time.Time) string {
	if d.node.backup != nil || d.peers != nil && d.peers.mayBackUp() {
		return ""
	}
	last, err := community.OverdueBackup(e, now)
	if err != nil || last == nil {
		return ""
	}
	return "the last one was made at " + feature.TimeText(last.At)
}
