package node

import (
	"io"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/features/rooms"
	"github.com/klatch-chat/klatch/internal/node/config"
)

// hearsFrom waits until a node has the present report of another.
func (x *examined) hearsFrom(other *examined) {
	x.t.Helper()
	await(x.t, "a report", func() bool {
		x.now = x.now.Add(1)
		x.diagnosis.peers.fetch(x.t.Context(), x.now)
		r := x.diagnosis.peers.reports[other.members.Node()]
		return r != nil && r.at.Equal(x.now)
	})
}

// A node with a full disk cannot write, so its peer lists and announces the problem.
func TestProblemsOfAPeer(t *testing.T) {
	a := examine(t, t.TempDir(), values{"cluster-addr": "127.0.0.1:0", "write-concern": "local", "rate-limit": "off"}).signUp()
	b := examine(t, t.TempDir(), values{"join": a.members.Addr(), "write-concern": "local", "rate-limit": "off"})
	b.notices("not_ready", false)
	a.lacks()
	b.lacks()
	a.must("PUT", "/admin/problems/subscription", object{"subscribed": true})
	alerts := "/rooms/" + engine.DerivedID(rooms.Alerts, a.must("GET", "/me", nil).text("id")).String() + "/messages"
	toldOnce := func(what string) {
		t.Helper()
		await(t, what, func() bool {
			a.step()
			b.step()
			_, text := a.call("GET", alerts, nil)
			return strings.Count(text, what+":** The store refuses writes, on "+b.hostName()) == 1
		})
	}

	b.disk.free.Store(1 << 20)
	b.notices("not_ready", true)
	b.begins("not_ready", "")
	a.hearsFrom(b)
	if p, _ := a.listed("writes_refused"); p.Node != b.members.Node() || a.diagnosis.monitor.Own().Has("writes_refused") {
		t.Errorf("the peer lists %+v", p)
	}
	toldOnce("Problem")
	awaitStatus(t, b.public.URL()+"/readyz", http.StatusServiceUnavailable)
	b.advises("not_ready", "fix its other problems")
	b.disk.free.Store(50 << 30)
	b.notices("not_ready", false)
	toldOnce("Ended")
	b.ends("not_ready")
	awaitStatus(t, b.public.URL()+"/readyz", http.StatusOK)
	toldOnce("Problem")
	toldOnce("Ended")
}

func TestProblemsOfMembers(t *testing.T) {
	a := examine(t, t.TempDir(), values{"cluster-addr": "127.0.0.1:0", "write-concern": "majority", "max-upload": "1MiB"})
	b := examine(t, t.TempDir(), values{"join": a.members.Addr(), "write-concern": "majority", "max-upload": "1024KiB", "registration": "closed"})
	a.hearsFrom(b)
	a.begins("settings_differ", b.members.Addr()+" differs in --registration")
	same := b.reload.config
	same.Registration = a.reload.config.Registration
	_, b.reload.logs = newLogger(io.Discard, same)
	succeed(t, b.reload.apply(same))
	a.lacks("settings_differ", "versions_differ")
	for name := range commonSettings(same) {
		if !slices.Contains(config.SettingNames(), name) {
			t.Errorf("%s is not a setting", name)
		}
	}

	succeed(t, b.stop())
	a.notices("member_missing", true)
	a.notices("no_quorum", true)
	a.begins("member_missing", "1 of 2 members are no majority: node "+b.members.Node())
	a.begins("no_quorum", "")
	if a.lacks(); !slices.Contains(a.diagnosis.monitor.List().Unchecked, b.members.Node()) {
		t.Error("the stopped node counts as checked")
	}
	await(t, "klatch cluster leave", func() bool { return a.forget(t.Context(), b.members.Node()) == nil })
	a.notices("member_missing", false)
	a.notices("no_quorum", false)
	a.lacks("member_missing", "no_quorum")
}
