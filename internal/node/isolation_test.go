package node

import (
	"cmp"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/klatch-chat/klatch/internal/testenv/rig"
)

// trioMember is a node of a cluster of three, with the default write concern.
type trioMember struct {
	*examined
	flags values
	wire  *clusterWire // nil: peers connect directly
}

// openTrio returns the nodes in order of their IDs, so the others dial the links of the last.
func openTrio(t *testing.T, prepare func(*trioMember)) []*trioMember {
	var all []*trioMember
	for i := range 3 {
		m := &trioMember{flags: values{"cluster-addr": unusedAddress(t), "rate-limit": "off", "registration": "open"}}
		prepare(m)
		if i == 0 {
			m.examined = examine(t, t.TempDir(), m.flags).signUp()
		} else {
			m.flags["join"] = all[0].members.Addr()
			m.examined = examine(t, t.TempDir(), m.flags)
			m.token = all[0].token
		}
		all = append(all, m)
	}
	for _, m := range all {
		m.awaitLinks(2)
	}
	slices.SortFunc(all, func(a, b *trioMember) int { return cmp.Compare(a.members.Node(), b.members.Node()) })
	return all
}

func (m *trioMember) awaitLinks(n int) {
	m.t.Helper()
	await(m.t, "links", func() bool { return len(m.members.gossip.Linked()) == n && m.members.Ready() })
}

func (x *examined) awaitReadyz(want int) {
	x.t.Helper()
	await(x.t, fmt.Sprint("/readyz returns ", want), func() bool {
		return x.caller(x.t).Get("/readyz").StatusCode == want
	})
}

// status sends a request with a token, and with the header of a load balancer if retry is set.
func (m *trioMember) status(method, path, token, retry string) int {
	m.t.Helper()
	return m.caller(m.t).As(token).With("Klatch-Retry", retry).Fetch(method, path, nil).StatusCode
}

func (m *trioMember) refusesPost(nonce string) {
	m.t.Helper()
	status, text := m.call("POST", "/rooms/tea/messages", object{"body": nonce, "nonce": nonce})
	if status != http.StatusServiceUnavailable || !strings.Contains(text, "klatch cluster serve-alone") {
		m.t.Fatalf("a post that no peer has returns %d %s", status, text)
	}
}

func (m *trioMember) count(body string) int {
	m.t.Helper()
	_, text := m.call("GET", "/rooms/tea/messages", nil)
	return strings.Count(text, `"body":"`+body+`"`)
}

func TestI1CutOffNodeRefusesAndDiverts(t *testing.T) {
	rig.Simulate(t, func(t *testing.T) {
		all := openTrio(t, func(m *trioMember) {
			m.wire = newClusterWire(t, m.flags["cluster-addr"])
			m.flags["cluster-advertise"] = m.wire.address
		})
		other, cut := all[0], all[2]
		defer dialRaw(t, cut.node, cut.token).Conn.Close()
		await(t, "a session", func() bool { return cut.diagnosis.engine.Stats().Sessions == 1 })
		cut.wire.cut.Store(true)
		cut.refusesPost("stored")
		if cut.count("stored") != 1 {
			t.Fatal("the test needs a post that is stored and refused")
		}
		cut.refusesPost("stored") // its repetition is no truer

		cut.awaitReadyz(http.StatusServiceUnavailable)
		cut.refusesPost("not begun")
		await(t, "the end of the session", func() bool { return cut.diagnosis.engine.Stats().Sessions == 0 })
		for _, path := range []string{"/api/v1/me", "/api/v1/ws"} {
			if got := cut.status("GET", path, cut.token, "421"); got != http.StatusMisdirectedRequest {
				t.Errorf("%s from a load balancer returns %d", path, got)
			}
		}
		cut.must("GET", "/me", nil)

		// The client repeats its post on another node.
		other.must("POST", "/rooms/tea/messages", object{"body": "stored", "nonce": "stored"})
		cut.wire.cut.Store(false)
		for _, m := range all {
			m.awaitLinks(2)
		}
		cut.reaches(other.examined, "healed")
		other.reaches(cut.examined, "healed too")
		for _, m := range all {
			if m.count("stored") != 1 || m.count("not begun") != 0 {
				t.Errorf("a node shows the repeated post %d times, and the refused one %d times", m.count("stored"), m.count("not begun"))
			}
		}
	})
}

func TestLoneSurvivor(t *testing.T) {
	rig.Simulate(t, func(t *testing.T) {
		all := openTrio(t, func(*trioMember) {})
		last := all[0]
		tokens := map[string]string{}
		for _, name := range []string{"banned", "disabled", "revoked", "leaver", "removed"} {
			account, _ := register(t, last.node, name, "")
			tokens[name] = account.Token
		}
		last.must("PUT", "/rooms/tea/members/removed", object{"role": "member"})
		for _, m := range all[1:] {
			succeed(t, m.stop())
		}
		last = &trioMember{examined: last.restart(last.flags)} // it now has only the members' ports to judge by
		last.begins("no_quorum", "klatch cluster serve-alone")
		last.lacks("not_ready")
		last.refusesPost("refused")
		last.must("GET", "/rooms/tea/messages", nil)
		if got := last.signInStatus("banned"); got != http.StatusOK {
			t.Errorf("a sign-in returns %d", got)
		}

		last.must("POST", "/admin/bans", object{"user": "banned"})
		last.must("PATCH", "/admin/users/disabled", object{"disabled": true})
		last.must("DELETE", "/admin/users/revoked/sessions", nil)
		last.must("DELETE", "/rooms/tea/members/removed", nil)
		last.caller(t).As(tokens["leaver"]).Do("POST", "/logout", nil).Want(http.StatusNoContent)
		for name, token := range tokens {
			if admitted := last.status("GET", "/api/v1/me", token, "421") == http.StatusOK; admitted != (name == "removed") {
				t.Errorf("%s is admitted: %t", name, admitted)
			}
		}
		if status, _ := last.call("PATCH", "/admin/users/disabled", object{"disabled": false}); status != http.StatusServiceUnavailable {
			t.Errorf("enabling an account returns %d", status)
		}

		last.advises("no_quorum", "klatch cluster serve-alone")
		succeed(t, last.clusterRequest("serve-alone", object{}))
		if got := last.durabilityOf("alone"); got != "local" {
			t.Errorf("after serve-alone a post is %q", got)
		}
		last.ends("no_quorum")

		last.examined = last.restart(all[0].flags)
		last.refusesPost("after a restart")
		last.removes(all[1].examined)
		if got := last.durabilityOf("one of two"); got != "local" {
			t.Errorf("with two members a post is %q", got)
		}
	})
}

func TestRollingRestartRefusesNothing(t *testing.T) {
	rig.Simulate(t, func(t *testing.T) {
		all := openTrio(t, func(*trioMember) {})
		for i, restarted := range all {
			writer := all[(i+1)%3]
			stop, stopped := make(chan struct{}), make(chan struct{})
			go func() {
				defer close(stopped)
				for n := 0; !isClosed(stop); n++ {
					if got := writer.durabilityOf(fmt.Sprint("post ", n)); got != "one" {
						t.Errorf("a post during the restart of node %d is %q", i, got)
					}
					time.Sleep(100 * time.Millisecond) // fake time
				}
			}()
			succeed(t, restarted.stop())
			time.Sleep(2 * refusalTime)
			restarted.examined = restarted.startAgain(restarted.flags)
			restarted.awaitReadyz(http.StatusOK)
			close(stop)
			<-stopped
			if got := restarted.durabilityOf("back"); got != "one" {
				t.Errorf("the first post on node %d is %q", i, got)
			}
		}
	})
}

// refusalTime is how long a write waits for a peer.
const refusalTime = 5 * time.Second
