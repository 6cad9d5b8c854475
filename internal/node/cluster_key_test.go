package node

import (
	"io"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/klatch-chat/klatch/cluster"
	"github.com/klatch-chat/klatch/internal/testenv/rig"
)

// becomeUser gives the nodes that start next a home directory.
func becomeUser(t *testing.T, home string) {
	t.Setenv("XDG_STATE_HOME", "")
	t.Setenv("HOME", home)
}

func TestI9OnlyOneUserJoinsOnLoopback(t *testing.T) {
	rig.Simulate(t, func(t *testing.T) {
		home := t.TempDir()
		becomeUser(t, home)
		first := examine(t, t.TempDir(), values{"cluster-addr": unusedAddress(t)}).signUp()
		join := values{"join": first.members.Addr()}
		second := examine(t, t.TempDir(), join)
		second.awaitReadyz(http.StatusOK)
		if _, err := os.Stat(filepath.Join(home, ".local", "state", "klatch", "cluster.key")); err != nil {
			t.Error(err)
		}

		becomeUser(t, t.TempDir())
		other := examine(t, t.TempDir(), join)
		other.begins("not_ready", "has not joined")
		if members := first.members.Members(); len(members) != 2 {
			t.Errorf("the members are %+v", members)
		}
		if logs := other.logs.String(); !strings.Contains(logs, cluster.ErrWrongKey.Error()) || !strings.Contains(logs, "the same KLATCH_CLUSTER_KEY") {
			t.Errorf("the log lacks the step:\n%s", logs)
		}
	})
}

func TestUserWithoutHome(t *testing.T) {
	for _, home := range []string{"", os.DevNull} {
		becomeUser(t, home)
		keyless := nodeConfig(t, t.TempDir(), values{"cluster-addr": "127.0.0.1:0"})
		_, started := openMembership(keyless, nil, nil, nil, nil, "", "", 0, nil)
		for _, err := range []error{started, Check(t.Context(), keyless, nil, io.Discard)} {
			if err == nil || !strings.Contains(err.Error(), "Set KLATCH_CLUSTER_KEY") {
				t.Errorf("with the home %q: %v", home, err)
			}
		}
		examine(t, t.TempDir(), nil).signUp()
		examine(t, t.TempDir(), values{"cluster-addr": "127.0.0.1:0", "cluster-key": strings.Repeat("A", 43) + "="}).signUp()
	}
}

func TestCheckCreatesNoKey(t *testing.T) {
	home := t.TempDir()
	becomeUser(t, home)
	succeed(t, Check(t.Context(), nodeConfig(t, t.TempDir(), values{"cluster-addr": "127.0.0.1:0"}), nil, io.Discard))
	if left, err := os.ReadDir(home); err != nil || len(left) > 0 {
		t.Errorf("the home has %v, %v", left, err)
	}
}
