//go:build linux

package deploy

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"time"

	"filippo.io/age"

	"github.com/klatch-chat/klatch/engine/api"
	"github.com/klatch-chat/klatch/internal/testenv/natstest"
)

// withBackup edits a copy of a setup as docs/run/containers.md says. It returns that, and the Job that restores.
func withBackup(t *testing.T, setup, bucket string) (m, restore *manifests) {
	dir := t.TempDir()
	check(t, os.CopyFS(dir, os.DirFS(filepath.Join(files, "kubernetes"))))
	edit := func(name, from, to string) []byte {
		text, err := os.ReadFile(filepath.Join(dir, name))
		check(t, err)
		text = bytes.ReplaceAll(text, []byte(from), []byte(to))
		check(t, os.WriteFile(filepath.Join(dir, name), text, 0o600))
		return text
	}
	const example = "https://s3.example.org"
	edit(setup+"/kustomization.yaml", "# components:", "components:")
	edit(setup+"/kustomization.yaml", example, bucket)
	edit(setup+"/backup/kustomization.yaml", example, bucket)
	m, job := kustomizeIn(t, dir, setup), edit("gossip/backup/restore.yaml", example, bucket)
	for _, path := range append(unknownFields(t, m.yaml), unknownFields(t, job)...) {
		t.Errorf("Kubernetes does not know %s", path)
	}
	key, err := age.GenerateHybridIdentity()
	check(t, err)
	secret["KLATCH_BACKUP_KEY"] = key.String() // a sandbox runs only one test
	return m, manifests{t: t, objects: decode(t, job)}.of("Job", "klatch-restore")
}

func (p pod) backup() *api.BackupStats {
	var stats api.NodeStats
	check(p.t, json.Unmarshal(p.klatch("admin", "stats", "--json"), &stats))
	return stats.Backup
}

func (p pod) awaitBackup() {
	begun := time.Now()
	await(p.t, "the backup", func() error {
		if b := p.backup(); b == nil || b.Verified == 0 || b.Current.Std().Before(begun) || b.Problem != "" {
			return fmt.Errorf("%+v", b)
		}
		return nil
	})
}

// loseAll destroys the pods, of which only the first may run the backup, and restores into the volume of klatch-0.
func loseAll(box *sandbox, restore *manifests, pods ...pod) {
	pods[0].awaitBackup()
	for i, p := range pods {
		if i > 0 && p.backup() != nil {
			p.t.Errorf("%s runs a second backup", p.name)
		}
		p.process.Kill()
		p.disconnect()
		p.deleteVolumes()
	}
	job := restore.start(box, "klatch-0", "")
	await(job.t, "the restore", func() error {
		if job.process.Exited() == nil {
			return fmt.Errorf("it still runs: %s", job.log())
		}
		return nil
	})
	job.stop(0) // checks the exit status
}

// TestStatefulSetBackup follows the steps of docs/run/containers.md after the loss of all volumes.
func TestStatefulSetBackup(t *testing.T) {
	deployTool(t, "kubectl")
	box := enterSandbox(t)
	if box == nil {
		return
	}
	m, restore := withBackup(t, "gossip", startBucket(t))
	m.checkReferences()
	pods := m.startSet(box)
	ada := firstUser(pods[0].container, pods[1].endpoint())
	ada.post(pods[2].endpoint(), "before the loss")
	ada.findsAll(pods[0].endpoint())

	loseAll(box, restore, pods...)
	pods = []pod{m.member(box, 0), m.member(box, 1), m.member(box, 2)}
	await(t, "the restored pod's advice", func() error { return pods[0].logged("restored from a backup") })
	pods[0].klatch("cluster", "serve-alone")
	pods = m.startSet(box, pods...)
	ada.post(pods[1].endpoint(), "after the restore")
	ada.findsAll(pods[2].endpoint())
	pods[0].awaitMembers(3, 0)
	pods[0].awaitBackup()
}

// TestDeploymentBackup replaces the pod of the backup, and then restores onto a new stream and prefix.
func TestDeploymentBackup(t *testing.T) {
	deployTool(t, "kubectl")
	broker, err := natstest.Binary()
	check(t, err)
	box := enterSandbox(t, "TEST_NATS_BINARY="+broker)
	if box == nil {
		return
	}
	bucket := startServices(box)
	m, restore := withBackup(t, "nats", bucket)
	set := m.of("StatefulSet", "klatch-backup")
	if got, want := set.app.text("image"), m.app.text("image"); got != want {
		t.Errorf("the backup runs %s, not %s", got, want)
	}
	serving, backup := m.start(box, "klatch-serving", ""), set.start(box, "klatch-backup-0", "")
	serving.awaitReady()
	backup.awaitReady()
	backup.awaitBackup()
	ada := firstUser(serving.container, serving.endpoint())
	backup.terminate()
	backup.deleteVolumes()
	ada.post(serving.endpoint(), "between two pods")
	backup = set.start(box, "klatch-backup-0", "")
	backup.awaitReady()

	loseAll(box, restore, backup, serving)
	settings := m.find("ConfigMap", m.app.text("envFrom.0.configMapRef.name")).part("data")
	settings["KLATCH_NATS_STREAM"], settings["KLATCH_FILES_BUCKET"] = "restored", bucket+"/restored"
	first := m.start(box, "klatch-0", "")
	first.awaitReady()
	first.terminate()
	backup = set.start(box, "klatch-backup-0", "")
	backup.awaitReady()
	backup.awaitBackup()
	ada.findsAll(backup.endpoint())
}
