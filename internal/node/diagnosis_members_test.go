package node

import (
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/features/accounts"
	"github.com/klatch-chat/klatch/internal/features/erasure"
	"github.com/klatch-chat/klatch/internal/node/config"
	"github.com/klatch-chat/klatch/internal/testenv/enginetest"
	"github.com/klatch-chat/klatch/storage"

	"github.com/klatch-chat/klatch/internal/node/control"
	"github.com/klatch-chat/klatch/internal/testenv/rig"
)

func (x *examined) showsText(body string) bool {
	x.t.Helper()
	status, text := x.call("GET", "/rooms/tea/messages", nil)
	return status == http.StatusOK && strings.Contains(text, body)
}

// erasureStatus returns what klatch admin erase --status shows, and whether every node is done.
func (x *examined) erasureStatus() (state erasure.Erasure, done bool) {
	x.t.Helper()
	_, text := x.call("GET", "/admin/erasure", nil)
	succeed(x.t, json.Unmarshal([]byte(text), &state))
	return state, len(state.Nodes) > 0 && !slices.ContainsFunc(state.Nodes, func(n erasure.ErasureNode) bool { return n.State != erasure.StateDone })
}

// erasesAfter waits until every member has carried out an order that is later than a time.
func (x *examined) erasesAfter(at time.Time) {
	x.t.Helper()
	await(x.t, "a scheduled erasure on all members", func() bool {
		state, done := x.erasureStatus()
		return done && state.OrderedAt.Std().After(at)
	})
}

// One of two nodes is lost, which stops all work that needs a majority. Each remedy ends that.
func TestRemediesForAMissingMember(t *testing.T) {
	const leave = "`klatch cluster leave --node ID`"
	stop := func(t *testing.T, p *memberPair) { succeed(t, p.a.stop()) }
	for name, c := range map[string]struct {
		lose, remedy         func(*testing.T, *memberPair)
		advice, adviceOfWork string
		durability           string
	}{
		"start":   {stop, func(_ *testing.T, p *memberPair) { p.a.startAgain(p.aFlags) }, "Start the member", "Start the missing members", "one"},
		"network": {func(_ *testing.T, p *memberPair) { p.cut(true) }, func(_ *testing.T, p *memberPair) { p.cut(false) }, "repair its network", "Otherwise", "one"},
		"leave":   {stop, func(_ *testing.T, p *memberPair) { p.b.removes(p.a) }, leave, leave, "local"},
	} {
		runInSimulation(t, name, func(t *testing.T) {
			p := openMemberPair(t, values{"erase-every": "10s"})
			b := p.b
			b.must("PUT", "/admin/retention", object{"keep_s": 60, "confirm": true})
			b.erasesAfter(time.Now())

			c.lose(t, p)
			b.notices("member_missing", true)
			lost := time.Now()
			if got := b.durabilityOf("short-lived"); got != "local" {
				t.Errorf("without the member, a post has the durability %q", got)
			}
			time.Sleep(6 * time.Minute)
			b.begins("member_missing", "1 of 2 members are no majority: node "+p.a.members.Node())
			b.begins("erasure_late", "")
			b.begins("retention_late", "")
			status, failed := runAdmin(t, "erase", "--status", "--data", b.diagnosis.config.Data)
			if !failed || strings.Contains(status, erasure.StateDone) || !strings.Contains(status, "more than half of the members") {
				t.Errorf("klatch admin erase --status prints:\n%s", status)
			}
			if !b.showsText("short-lived") {
				t.Fatal("one of two nodes has expired a message")
			}

			b.advises("member_missing", c.advice)
			b.advises("erasure_late", c.adviceOfWork)
			b.advises("retention_late", c.adviceOfWork)
			c.remedy(t, p)
			b.notices("member_missing", false)
			await(t, "the expiry of the message", func() bool { return !b.showsText("short-lived") })
			b.erasesAfter(lost)
			await(t, "the durability "+c.durability, func() bool { return b.durabilityOf("later") == c.durability })
			b.ends("member_missing")
			b.ends("erasure_late")
			b.ends("retention_late")
		})
	}
}

func TestRemediesForNoQuorum(t *testing.T) {
	for advice, remedy := range map[string]func(*memberPair){
		"Start the missing members":        func(p *memberPair) { p.a.startAgain(p.aFlags) },
		"`klatch cluster leave --node ID`": func(p *memberPair) { p.b.removes(p.a) },
	} {
		runInSimulation(t, advice, func(t *testing.T) {
			p := openMemberPair(t, values{"write-concern": "majority"})
			succeed(t, p.a.stop())
			p.b.notices("no_quorum", true)
			p.b.begins("no_quorum", "")
			if p.b.acceptsPost("refused") {
				t.Fatal("one of two nodes accepts a post")
			}
			p.b.advises("no_quorum", advice)
			remedy(p)
			p.b.ends("no_quorum")
			await(t, "a post", func() bool { return p.b.acceptsPost("accepted") })
		})
	}
}

// A node whose --join names only itself is a whole cluster.
func TestJoinNamesOnlyItself(t *testing.T) {
	rig.Simulate(t, func(t *testing.T) {
		address := unusedAddress(t)
		x := examine(t, t.TempDir(), values{"cluster-addr": address, "join": address, "erase-every": "1s"}).signUp()
		if format := x.diagnosis.store.Format(); format != 2 {
			t.Errorf("the new installation has format %d", format)
		}
		x.erasesAfter(time.Now().Add(-time.Minute))
		x.lacks("member_missing", "erasure_late")
		if x.diagnosis.engine.Alone() {
			t.Error("the only member counts as alone")
		}
	})
}

// A node with data that has never met the nodes of its --join may lack their holds, and may be newer than they are.
func TestNodeThatHasMetNobody(t *testing.T) {
	rig.Simulate(t, func(t *testing.T) {
		old := enginetest.New(t, t.TempDir(), storage.Options{}).Start(engine.Config{}) // writes format 1
		old.AddAdmin("ada")
		_, token, err := accounts.Login(t.Context(), old.Engine, "ada", "password-ada", "")
		succeed(t, err)
		old.Stop()
		flags := values{"cluster-addr": "127.0.0.1:0", "erase-every": "1s"}
		x := examine(t, old.Dir, values{"cluster-addr": "127.0.0.1:0", "erase-every": "1s", "join": unusedAddress(t)})
		x.token = token
		x.begins("member_missing", "no member responds at --join")
		if status, text := x.call("POST", "/admin/retention/enable", object{"confirm": true}); status != http.StatusConflict {
			t.Errorf("enabling retention: %d %s", status, text)
		}
		time.Sleep(6 * time.Minute)
		x.begins("erasure_late", "more than half")
		if state, _ := x.erasureStatus(); state.OrderedAt != 0 || !strings.Contains(state.Nodes[0].Error, "more than half") {
			t.Errorf("the erasure's status is %+v", state)
		}

		x.advises("member_missing", "restart this node without --join")
		restarted := time.Now()
		x = x.restart(flags)
		x.ends("member_missing")
		x.erasesAfter(restarted)
		x.must("POST", "/admin/retention/enable", object{"confirm": true})
	})
}

// startCopy copies the directory of a, and starts both.
func (p *memberPair) startCopy(t *testing.T) (clone *examined, flags values) {
	succeed(t, p.a.stop())
	data := t.TempDir()
	succeed(t, os.CopyFS(data, os.DirFS(p.a.diagnosis.config.Data)))
	p.a = p.a.startAgain(p.aFlags)
	p.a.notices("member_missing", false)
	flags = values{"cluster-addr": unusedAddress(t), "join": p.aFlags["join"], "rate-limit": "off"}
	clone = examine(t, data, flags)
	clone.token = p.a.token
	for _, x := range []*examined{p.a, clone} {
		x.notices("member_copied", true)
		x.begins("member_copied", "is at "+p.a.members.Addr()+", and a copy of it runs at "+clone.members.Addr())
	}
	await(t, "the copy refuses clients", func() bool { return clone.diagnosis.engine.Refusal() != nil })
	if clone.acceptsPost("lost") {
		t.Error("the copy accepts a post")
	}
	return clone, flags
}

// reaches waits until a post on this node shows on another.
func (x *examined) reaches(other *examined, body string) {
	x.t.Helper()
	await(x.t, "the post "+body, func() bool { return x.acceptsPost(body) })
	await(x.t, "the other node shows "+body, func() bool { return other.showsText(body) })
}

func TestRemedyStopsACopy(t *testing.T) {
	rig.Simulate(t, func(t *testing.T) {
		p := openMemberPair(t, nil)
		clone, flags := p.startCopy(t)
		p.a = p.a.restart(p.aFlags)
		p.a.reaches(p.b, "after a restart")
		if listed := p.b.members.Members()[1]; listed.Public != p.a.publicAddress() { // as klatch cluster lb prints it
			t.Errorf("the peer lists %+v", listed)
		}

		p.a.notices("member_copied", true)
		p.a.begins("member_copied", clone.members.Addr())
		p.a.advises("member_copied", "Stop the copy, and empty its data directory before it starts again")
		succeed(t, clone.stop())
		succeed(t, os.RemoveAll(clone.diagnosis.config.Data))
		clone = clone.startAgain(flags)
		p.a.advises("member_copied", "stays listed for about a minute")
		p.a.lacks("member_copied")
		p.a.ends("member_copied")
		clone.reaches(p.b, "from a third member")
	})
}

func TestCopyDoesNotBlameTheMembers(t *testing.T) {
	rig.Simulate(t, func(t *testing.T) {
		p := openMemberPair(t, values{"write-concern": "majority"})
		clone, _ := p.startCopy(t)
		clone.lacks("member_missing", "no_quorum", "not_ready")
		clone.begins("member_copied", "")
		for _, path := range []string{"forget", "leave", "serve-alone"} {
			err := clone.clusterRequest(path, control.ForgetRequest{Node: p.b.members.Node()})
			clone.wantText(path+" on the copy", fmt.Sprint(err), "run the command on the member")
		}
		if members := clone.members.Members(); len(members) != 2 {
			t.Errorf("the copy lists %+v", members)
		}
		succeed(t, p.a.members.copyError())
	})
}

func TestRemedyKeepsACopy(t *testing.T) {
	rig.Simulate(t, func(t *testing.T) {
		p := openMemberPair(t, nil)
		clone, flags := p.startCopy(t)
		p.a.reaches(p.b, "from the original")
		clone.advises("member_copied", "stop the other node permanently, and restart the copy")
		succeed(t, p.a.stop())
		clone = clone.restart(flags)
		clone.reaches(p.b, "from the copy")
		clone.ends("member_copied")
		p.b.lacks("member_copied", "member_missing")
		if !clone.showsText("from the original") {
			t.Error("the copy lacks what the original had written")
		}
	})
}

// signInStatus returns the status of a sign-in with the password that register gives.
func (x *examined) signInStatus(name string) int {
	return x.caller(x.t).Do("POST", "/login", object{"username": name, "password": "correct horse " + name}).StatusCode
}

// A node misses that an account was disabled, and boots alone with a clock that is behind.
func TestRemediesForANodeThatWaits(t *testing.T) {
	for _, c := range []struct {
		advice string
		remedy func(p *memberPair)
		signIn int
	}{
		{"start the members that it waits for", func(p *memberPair) { p.a.startAgain(p.aFlags) }, http.StatusForbidden},
		{"klatch cluster serve-alone", func(p *memberPair) { succeed(p.b.t, p.b.clusterRequest("serve-alone", object{})) }, http.StatusOK},
	} {
		runInSimulation(t, c.advice, func(t *testing.T) {
			p := openMemberPair(t, values{"registration": "open"})
			register(t, p.b.node, "eve", "")
			succeed(t, p.b.stop())
			p.a.must("PATCH", "/admin/users/eve", object{"disabled": true})
			succeed(t, p.a.stop())

			config.Clock = func() time.Time { return time.Now().Add(-30 * time.Minute) }
			defer func() { config.Clock = time.Now }()
			p.b = p.b.startAgain(p.bFlags)
			config.Clock = time.Now
			p.b.begins("not_ready", "clock is behind")
			if status := p.b.signInStatus("eve"); status != http.StatusServiceUnavailable {
				t.Fatalf("the sign-in of a disabled account returns %d", status)
			}

			p.b.advises("not_ready", c.advice)
			c.remedy(p)
			p.b.ends("not_ready")
			awaitStatus(t, p.b.public.URL()+"/readyz", http.StatusOK)
			if status := p.b.signInStatus("eve"); status != c.signIn {
				t.Errorf("then it returns %d, want %d", status, c.signIn)
			}
		})
	}
}

func TestRemedyForANodeThatCatchesUp(t *testing.T) {
	rig.Simulate(t, func(t *testing.T) {
		p := openMemberPair(t, nil)
		succeed(t, p.b.stop())
		for range 60 {
			p.a.must("POST", "/rooms/tea/messages", object{"body": strings.Repeat("long ", 700)})
		}
		p.a.must("POST", "/rooms/tea/messages", object{"body": "the last one"})
		for _, wire := range p.wires {
			wire.slow.Store(true)
		}
		b := p.b.startAgain(p.bFlags)
		b.begins("not_ready", "still receiving")
		awaitStatus(t, b.public.URL()+"/readyz", http.StatusServiceUnavailable)

		b.advises("not_ready", "Wait while it catches up")
		for range 15 * time.Minute / lookEvery {
			if b.finds("not_ready") != "" {
				b.step()
			}
		}
		b.ends("not_ready")
		awaitStatus(t, b.public.URL()+"/readyz", http.StatusOK)
		if !b.showsText("the last one") {
			t.Error("it is ready without the last message")
		}
	})
}
