package node

import (
	"bytes"
	"io"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"filippo.io/age"

	"github.com/klatch-chat/klatch/internal/features/community"
	"github.com/klatch-chat/klatch/internal/node/config"
	"github.com/klatch-chat/klatch/internal/testenv/s3test"
)

// backupCalendar returns a function that restarts a node some days later. A running node distrusts such a jump.
func backupCalendar(t *testing.T) (later func(x *examined, days int, flags values) *examined) {
	var ahead atomic.Int64
	usual := config.Clock
	t.Cleanup(func() { config.Clock = usual })
	config.Clock = func() time.Time { return time.Now().Add(time.Duration(ahead.Load())) }
	return func(x *examined, days int, flags values) *examined {
		succeed(t, x.stop())
		ahead.Add(int64(time.Duration(days) * 24 * time.Hour))
		x = examine(t, x.diagnosis.config.Data, flags)
		x.now = config.Clock()
		return x
	}
}

// backupCommand runs klatch admin backup, and returns what it has printed.
func backupCommand(t *testing.T, args ...string) string {
	t.Helper()
	output, failed := runAdmin(t, append([]string{"backup"}, args...)...)
	if failed {
		t.Fatalf("klatch admin backup %q: %s", args, output)
	}
	return output
}

func (x *examined) awaitContinuousBackup() {
	x.t.Helper()
	await(x.t, "a verified backup", func() bool { return !x.backup.Stats().Verified.IsZero() })
}

func TestRemediesOfOldBackups(t *testing.T) {
	s3test.Setenv(t)
	later, data := backupCalendar(t), t.TempDir()
	x := examine(t, data, nil).signUp()
	backUp := func(flags ...string) {
		t.Helper()
		backupCommand(t, append(flags, "--data", data, filepath.Join(t.TempDir(), "backup"))...)
	}

	backUp() // as in upgrade.md, by somebody who otherwise takes snapshots of the volume
	x = later(x, 9, nil)
	x.lacks("backup_old")

	for range 3 { // a timer
		backUp()
		x = later(x, 1, nil)
	}
	x.lacks("backup_old")
	x = later(x, 8, nil)
	x.begins("backup_old", "the last one")
	x.advises("backup_old", "Run `klatch admin backup DIR` while the node runs")
	backUp()
	x.ends("backup_old")

	x = later(x, 9, nil) // nobody has repaired the timer
	x.begins("backup_old", "the last one")
	x.advises("backup_old", "run `klatch admin backup forget-schedule`")
	backupCommand(t, "forget-schedule", "--data", data)
	x.ends("backup_old")
	backUp()
	x = later(x, 40, nil)
	x.lacks("backup_old")

	backUp("--keep", "14") // the manual's timer, which runs only once
	x = later(x, 9, nil)
	x.begins("backup_old", "the last one")
	x.advises("backup_old", "restart one node with `--backup-bucket`")
	continuous := values{"backup-bucket": s3test.Start(t) + "/chat"}
	x = later(x, 0, continuous)
	x.ends("backup_old")

	x = later(x, 0, nil)
	backupCommand(t, "forget-schedule", "--data", data)
	x = later(x, 1, continuous) // a continuous backup is a schedule too
	await(t, "the record of the continuous backup", func() bool {
		last, _ := community.NewestBackup(x.control.engine)
		return x.now.Sub(last.At.Std()) < time.Hour
	})
	x = later(x, 9, nil)
	x.begins("backup_old", "the last one")
}

// TestBackupKeyFileAfterAnUpgrade has the node of somebody who set KLATCH_BACKUP_KEY_FILE while that was ignored.
func TestBackupKeyFileAfterAnUpgrade(t *testing.T) {
	s3test.Setenv(t)
	bucket, data := s3test.Start(t), t.TempDir()
	key, err := age.GenerateHybridIdentity()
	succeed(t, err)
	environment := values{"KLATCH_BACKUP_KEY_FILE": filepath.Join(t.TempDir(), "key.txt")}
	t.Setenv("KLATCH_BACKUP_KEY_FILE", environment["KLATCH_BACKUP_KEY_FILE"])
	verify := func(prefix string) string {
		t.Helper()
		return backupCommand(t, "verify", bucket+prefix)
	}
	flags := values{"addr": "127.0.0.1:0", "ops-addr": "off", "data": data, "memory": "8MiB", "backup-bucket": bucket + "/chat"}
	x := examine(t, data, values{"backup-bucket": bucket + "/chat"}).signUp()
	x.awaitContinuousBackup()
	succeed(t, x.stop())

	// The file is missing: the node starts, and uploads nothing.
	c, err := load(flags, environment)
	succeed(t, err)
	if err := Check(t.Context(), c, nil, io.Discard); err == nil || !strings.Contains(err.Error(), "KLATCH_BACKUP_KEY_FILE") {
		t.Errorf("the check returns %v", err)
	}
	n, err := openNode(t.Context(), c, nil, silent)
	succeed(t, err)
	await(t, "the backup to fail", func() bool { return n.backup.Stats().Problem != nil })
	if detail := n.diagnosis.findFailingBackup(); !strings.Contains(detail, "KLATCH_BACKUP_KEY_FILE") {
		t.Errorf("the backup fails with %q", detail)
	}
	succeed(t, n.shut())
	c.Data = t.TempDir()
	bothRefuse(t, "KLATCH_BACKUP_KEY_FILE", c) // a new installation

	succeed(t, os.WriteFile(environment["KLATCH_BACKUP_KEY_FILE"], []byte("# a comment\n"+key.String()+"\n"), 0o600))
	out, failed := runAdmin(t, "backup", "verify", bucket+"/chat")
	if !failed || !strings.Contains(out, "unset KLATCH_BACKUP_KEY and KLATCH_BACKUP_KEY_FILE") {
		t.Errorf("with the key's file, verify accepts an unencrypted backup:\n%s", out)
	}
	t.Setenv("KLATCH_BACKUP_KEY_FILE", "")
	verify("/chat")
	t.Setenv("KLATCH_BACKUP_KEY_FILE", environment["KLATCH_BACKUP_KEY_FILE"])
	out, failed = runAdmin(t, "backup", "verify", "--backup-key", key.String(), bucket+"/chat")
	if !failed || !strings.Contains(out, "leave out the key") {
		t.Errorf("with --backup-key, verify accepts an unencrypted backup:\n%s", out)
	}
	c, err = load(flags, environment)
	succeed(t, err)
	var warnings bytes.Buffer
	if err := Check(t.Context(), c, nil, &warnings); err != nil || !strings.Contains(warnings.String(), "holds an unencrypted backup") {
		t.Errorf("the check returns %v, and warns: %s", err, &warnings)
	}

	x = examine(t, data, values{"backup-bucket": bucket + "/chat", "backup-key": string(c.Backup.Key)})
	x.awaitContinuousBackup()
	verify("/chat") // with the key, so the newest state is encrypted
	x.begins("backup_unencrypted", "without the key")
	x.advises("backup_unencrypted", "restart it with a new prefix in `--backup-bucket`, verify that backup") // TestAddingAKey waits instead
	x = x.restart(values{"backup-bucket": bucket + "/new", "backup-key": string(c.Backup.Key)})
	x.awaitContinuousBackup()
	verify("/new")
	x.ends("backup_unencrypted")
}
