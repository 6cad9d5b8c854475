package node

import (
	"context"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/klatch-chat/klatch/cluster"
	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/node/config"
	"github.com/klatch-chat/klatch/internal/node/control"
	"github.com/klatch-chat/klatch/internal/node/listen"
	"github.com/klatch-chat/klatch/internal/testenv/natstest"
	"github.com/klatch-chat/klatch/internal/testenv/rig"
	"github.com/klatch-chat/klatch/storage"
)

func TestRemedyOfDifferentSettings(t *testing.T) {
	rig.Simulate(t, func(t *testing.T) {
		a := examine(t, t.TempDir(), values{"cluster-addr": "127.0.0.1:0", "max-upload": "1MiB"}).signUp()
		flags := values{"join": a.members.Addr(), "max-upload": "1024KiB", "max-message": "100"}
		b := examine(t, t.TempDir(), flags)
		b.token = a.token
		a.begins("settings_differ", b.members.Addr()+" differs in --max-message")
		long := strings.Repeat("a", 200)
		if here, there := a.postStatus(long), b.postStatus(long); here != http.StatusCreated || there == here {
			t.Fatalf("a long post returns %d on one node, and %d on the other", here, there)
		}
		a.advises("settings_differ", "the same value on all nodes, and restart those that you change")
		delete(flags, "max-message")
		b = b.restart(flags)
		a.ends("settings_differ")
		if status := b.postStatus(long); status != http.StatusCreated {
			t.Errorf("a long post returns %d", status)
		}

		flags["registration"] = "closed"
		b.reconfigure(flags)
		a.begins("settings_differ", "differs in --registration")
		delete(flags, "registration")
		b.reconfigure(flags)
		a.ends("settings_differ")
		a.lacks("versions_differ")
		for name := range commonSettings(a.diagnosis.config) {
			if !slices.Contains(config.SettingNames(), name) {
				t.Errorf("%s is not a setting", name)
			}
		}
	})
}

// startOlderMember runs a member that states an older version. Its level is the present one, so the commands do not
// warn of it: TestWarningsDuringUpgrade in cli/e2e has a real release for that.
func startOlderMember(t *testing.T, data, join string) (stop func()) {
	store, err := storage.Open(data, storage.Options{Memory: 8 << 20})
	succeed(t, err)
	settings := cluster.Config{
		Store: store, Bind: "127.0.0.1:0", Join: []string{join}, Version: "v0.7.0", Format: store.Format, NewestFormat: storage.NewestFormat,
		Logger: silent,
	}
	succeed(t, useUserKey(&settings))
	old, err := cluster.New(settings)
	succeed(t, err)
	e, err := engine.Open(engine.Config{Store: store, Peers: old})
	succeed(t, err)
	tunnels := listen.On(old.Listener())
	tunnels.Start(listen.NewServer(http.NotFoundHandler(), nil, silent))
	succeed(t, old.Start(t.Context(), e))
	stop = sync.OnceFunc(func() {
		_ = within(goodbyeTimeout, old.Leave)
		tunnels.Stop(context.Background())
		old.Close()
		e.Close()
		store.Close()
	})
	t.Cleanup(stop)
	return stop
}

func TestRemedyOfDifferentVersions(t *testing.T) {
	rig.Simulate(t, func(t *testing.T) {
		a, data := examine(t, t.TempDir(), values{"cluster-addr": "127.0.0.1:0"}).signUp(), t.TempDir()
		stop := startOlderMember(t, data, a.members.Addr())
		a.begins("versions_differ", "runs v0.7.0")
		a.advises("versions_differ", "Finish the upgrade")
		stop()
		examine(t, data, values{"join": a.members.Addr()})
		a.ends("versions_differ")
	})
}

func TestRemedyOnNATS(t *testing.T) {
	brokers := natstest.Start(t, 1)
	flags := values{"nats": brokers.URL(), "files-bucket": emptyBucket(t)}
	a := examine(t, t.TempDir(), flags)
	a.notices("not_ready", false)
	a.signUp()
	flags["show-subjects"] = "on"
	a.hearsFrom(examine(t, t.TempDir(), flags))
	a.begins("settings_differ", "--show-subjects")

	brokers.Shutdown(0)
	a.notices("no_quorum", true)
	a.begins("no_quorum", "")
	a.wantPosts(http.StatusServiceUnavailable)
	a.advises("no_quorum", "`klatch cluster members` shows what each node waits for")
	await(t, "the cause in the list of members", func() bool {
		var members control.List[cluster.Member]
		succeed(t, control.NewClient(a.diagnosis.config.Data, time.Minute).Get("/cluster/members", &members))
		return strings.Contains(members.Items[0].Problem, "NATS")
	})
	a.advises("no_quorum", "NATS servers")
	brokers.Start(0)
	a.ends("no_quorum")
	await(t, "a post", func() bool { return a.postStatus("hello") == http.StatusCreated })
}
