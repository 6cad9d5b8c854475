package node

import (
	"net/http"
	"path/filepath"
	"testing"

	"github.com/klatch-chat/klatch/internal/testenv/rig"
)

// backUpAndRestore returns a data directory with a backup of a running node.
func (x *examined) backUpAndRestore() string {
	x.t.Helper()
	saved, data := filepath.Join(x.t.TempDir(), "backup"), x.t.TempDir()
	adminSucceeds(x.t, x.diagnosis.config.Data, "backup", saved)
	adminSucceeds(x.t, data, "restore", saved)
	return data
}

func (x *examined) wantSignIn(name string, want int) {
	x.t.Helper()
	if got := x.signInStatus(name); got != want {
		x.t.Fatalf("the sign-in of %s returns %d, want %d", name, got, want)
	}
}

func TestRestoredMemberWaits(t *testing.T) {
	for name, join := range map[string]bool{"with --join": true, "as the node that the others join": false} {
		runInSimulation(t, name, func(t *testing.T) {
			p := openMemberPair(t, values{"registration": "open"})
			register(t, p.b.node, "eve", "")
			data := p.b.backUpAndRestore()
			p.a.must("PATCH", "/admin/users/eve", object{"disabled": true})
			succeed(t, p.b.stop())
			succeed(t, p.a.stop())

			if !join {
				delete(p.bFlags, "join")
			}
			restored := examine(t, data, p.bFlags)
			for range 2 { // a restart is no way out
				restored.begins("not_ready", "klatch cluster serve-alone")
				restored.wantSignIn("eve", http.StatusServiceUnavailable)
				restored = restored.restart(p.bFlags)
			}
			p.a.startAgain(p.aFlags)
			restored.awaitReadyz(http.StatusOK)
			restored.wantSignIn("eve", http.StatusForbidden)
		})
	}
}

func TestWholeClusterFromOneBackup(t *testing.T) {
	rig.Simulate(t, func(t *testing.T) {
		p := openMemberPair(t, nil)
		data := p.b.backUpAndRestore()
		succeed(t, p.b.stop())
		succeed(t, p.a.stop())

		restored, empty := examine(t, data, p.aFlags), examine(t, t.TempDir(), p.bFlags)
		restored.begins("not_ready", "restored from a backup")
		empty.wantSignIn("ada", http.StatusServiceUnavailable)
		succeed(t, restored.clusterRequest("serve-alone", object{}))
		empty.awaitReadyz(http.StatusOK)
		empty.wantSignIn("ada", http.StatusOK)

		succeed(t, empty.stop())
		restored.restart(p.aFlags).lacks("not_ready")
	})
}

func TestRestoredSingleNodeStarts(t *testing.T) {
	for _, kind := range []string{"no cluster", "a cluster of one", "it joins itself"} {
		runInSimulation(t, kind, func(t *testing.T) {
			flags := values{}
			if kind != "no cluster" {
				flags["cluster-addr"] = unusedAddress(t)
			}
			if kind == "it joins itself" {
				flags["join"] = flags["cluster-addr"]
			}
			old := examine(t, t.TempDir(), flags).signUp()
			data := old.backUpAndRestore()
			succeed(t, old.stop())
			restored := examine(t, data, flags)
			restored.wantSignIn("ada", http.StatusOK)

			// It can later become the first node of a cluster.
			restored.restart(values{"cluster-addr": unusedAddress(t), "join": unusedAddress(t)}).wantSignIn("ada", http.StatusOK)
		})
	}
}
