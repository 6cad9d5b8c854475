package node

import (
	"fmt"
	"net/http"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/klatch-chat/klatch/internal/testenv/rig"
)

// publishedPost is a message in the published room tea.
type publishedPost struct{ path, feed string }

const publishedText = "zzpublished"

func (x *examined) postPublicly() publishedPost {
	x.t.Helper()
	publication := x.must("PUT", "/admin/rooms/tea/publication", object{})
	m := x.must("POST", "/rooms/tea/messages", object{"body": publishedText})
	return publishedPost{path: "/rooms/tea/messages/" + m.text("id"), feed: "/" + publication.text("path") + "feed.atom"}
}

// readFeed returns the status of the room's feed, and whether it has the message.
func (x *examined) readFeed(p publishedPost) (status int, shows bool) {
	r := x.caller(x.t).Get(p.feed)
	return r.StatusCode, strings.Contains(r.Text(), publishedText)
}

func (x *examined) wantFeed(when string, p publishedPost, wantStatus int, wantShown bool) {
	x.t.Helper()
	if status, shows := x.readFeed(p); status != wantStatus || shows != wantShown {
		x.t.Fatalf("%s, the feed returns %d, and shows the message: %v", when, status, shows)
	}
}

func (x *examined) awaitFeed(p publishedPost, want int) {
	x.t.Helper()
	await(x.t, fmt.Sprint("the feed returns ", want), func() bool {
		status, _ := x.readFeed(p)
		return status == want
	})
}

func TestRemedyOfPausedPages(t *testing.T) {
	for _, commands := range [][2]string{{"backup", "restore"}, {"export", "import"}} {
		runInSimulation(t, commands[1], func(t *testing.T) {
			x := examine(t, t.TempDir(), nil).signUp()
			p := x.postPublicly()
			x.command("community", "set", "--language", "de")
			saved, data := filepath.Join(t.TempDir(), "saved.jsonl"), t.TempDir()
			if commands[0] == "export" {
				x.command("export", "--secrets", saved)
			} else {
				x.command("backup", saved)
			}
			x.must("DELETE", p.path, nil)
			x.lacks("pages_paused")
			succeed(t, x.stop())

			x.wantText("the command", adminSucceeds(t, data, commands[1], saved), "klatch admin room resume-pages")
			x = examineAs(x, data, nil)
			x.wantFeed("at the start", p, http.StatusServiceUnavailable, false)
			page := x.caller(t).Get("/public/").Text()
			x.wantText("the error page", page, `lang="de"`)
			x.begins("pages_paused", "backup")
			x = x.restart(nil)
			x.wantFeed("after a restart", p, http.StatusServiceUnavailable, false)
			x.wantText("publishing", x.command("room", "publish", "tea", "--yes"), "paused since a restore")

			x.begins("pages_paused", "backup")
			x.advises("pages_paused", "Repeat the deletions")
			x.must("DELETE", p.path, nil)
			x.command("room", "resume-pages", "--yes")
			x.ends("pages_paused")
			x.wantFeed("after the remedy", p, http.StatusOK, false)
		})
	}
}

func TestRestoreWithoutPublicationsPausesNothing(t *testing.T) {
	rig.Simulate(t, func(t *testing.T) {
		x := examine(t, t.TempDir(), nil).signUp()
		x = examineAs(x, x.backUpAndRestore(), nil)
		x.lacks("pages_paused")
		x.wantFeed("after publishing", x.postPublicly(), http.StatusOK, true)
	})
}

func TestPagesOfRestoredMembers(t *testing.T) {
	runInSimulation(t, "it joins its running cluster", func(t *testing.T) {
		pair := openMemberPair(t, nil)
		p := pair.a.postPublicly()
		data := pair.a.backUpAndRestore()
		pair.a.must("DELETE", p.path, nil)
		restored := examineAs(pair.a, data, values{"cluster-addr": unusedAddress(t), "join": pair.aFlags["cluster-advertise"]})
		restored.awaitFeed(p, http.StatusOK)
		restored.lacks("pages_paused")
		for _, x := range []*examined{pair.a, pair.b, restored} {
			x.wantFeed("after the node has joined", p, http.StatusOK, false)
		}
	})
	runInSimulation(t, "a new node joins it", func(t *testing.T) {
		x := examine(t, t.TempDir(), nil).signUp()
		p := x.postPublicly()
		restored := examineAs(x, x.backUpAndRestore(), values{"cluster-addr": unusedAddress(t)})
		restored.begins("pages_paused", "backup")
		joined := examineAs(x, t.TempDir(), values{"cluster-addr": unusedAddress(t), "join": restored.members.Addr()})
		joined.awaitReadyz(http.StatusOK)
		joined.wantFeed("before the remedy", p, http.StatusServiceUnavailable, false)
		joined.command("room", "resume-pages", "--yes")
		restored.wantFeed("after the remedy", p, http.StatusOK, true)
	})
}

func TestPagesInAClusterOfTwo(t *testing.T) {
	runInSimulation(t, "split", func(t *testing.T) {
		pair := openMemberPair(t, nil)
		p := pair.a.postPublicly()
		pair.b.wantFeed("before the cut", p, http.StatusOK, true)
		pair.cut(true)
		pair.a.must("DELETE", p.path, nil)
		pair.b.wantFeed("at the cut", p, http.StatusServiceUnavailable, false)
		pair.b.pass(time.Minute)
		pair.b.wantFeed("during the cut", p, http.StatusServiceUnavailable, false)
		pair.a.wantFeed("during the cut", p, http.StatusServiceUnavailable, false)

		succeed(t, pair.a.clusterRequest("serve-alone", object{}))
		pair.a.wantFeed("after serve-alone", p, http.StatusOK, false)
		pair.cut(false)
		pair.b.awaitFeed(p, http.StatusOK)
		pair.b.wantFeed("after the cut", p, http.StatusOK, false)
		pair.cut(true)
		pair.a.awaitFeed(p, http.StatusServiceUnavailable) // serve-alone has ended with the link
	})
	runInSimulation(t, "the peer has stopped", func(t *testing.T) {
		pair := openMemberPair(t, nil)
		p := pair.a.postPublicly()
		succeed(t, pair.b.stop()) // its wire still accepts connections
		pair.a.pass(time.Minute)
		pair.a.wantFeed("after the stop", p, http.StatusOK, true)
	})
}

func TestPagesInAClusterOfThree(t *testing.T) {
	runInSimulation(t, "one is cut off", func(t *testing.T) {
		r := openRaidedTrio(t)
		p := r.other.postPublicly()
		r.cut.wantFeed("before the cut", p, http.StatusOK, true)
		r.cut.wire.cut.Store(true)
		r.other.must("DELETE", p.path, nil)
		r.cut.wantFeed("during the cut", p, http.StatusServiceUnavailable, false)
		r.other.wantFeed("with a majority", p, http.StatusOK, false)

		succeed(t, r.cut.clusterRequest("serve-alone", object{}))
		r.cut.awaitFeed(p, http.StatusOK)
	})
	runInSimulation(t, "two refuse connections", func(t *testing.T) {
		all := openTrio(t, func(*trioMember) {})
		p := all[0].postPublicly()
		for _, m := range all[1:] {
			succeed(t, m.stop())
		}
		survivor := all[0].restart(all[0].flags) // it forgets that they have announced their stops
		survivor.awaitFeed(p, http.StatusOK)
	})
}
