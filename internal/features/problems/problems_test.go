package problems_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/feature"
	"github.com/klatch-chat/klatch/internal/features/problems"
	"github.com/klatch-chat/klatch/internal/features/rooms"
	"github.com/klatch-chat/klatch/internal/testenv/enginetest"
)

// site has a subscribed administrator, and one kind of problem.
type site struct {
	*enginetest.Team
	t       *testing.T
	admin   *engine.Identity
	monitor *problems.Monitor
	now     time.Time
	detail  string
}

func openSite(t *testing.T) *site {
	s := &site{Team: enginetest.NewTeam(t, problems.Feature), t: t, now: time.Now()}
	s.admin = s.AddAdmin("olga")
	s.Do(enginetest.As(s.admin), "adminSubscribeToProblems", `{"subscribed":true}`)
	s.restart()
	return s
}

func (s *site) restart() {
	s.monitor = problems.NewMonitor(s.Engine, "here", []feature.Problem{{
		Name: "leak", Title: "It leaks", After: 30 * time.Second, Find: func(*engine.Engine, time.Time) string { return s.detail },
	}})
}

func (s *site) pass(d time.Duration, detail string) {
	s.t.Helper()
	for s.detail = detail; d > 0; d -= 5 * time.Second {
		s.now = s.now.Add(5 * time.Second)
		s.monitor.Check(s.now)
		s.Must(s.monitor.Announce(s.t.Context(), s.now, true))
	}
}

// wantMessages checks how many messages a user has, and a part of the last one.
func (s *site) wantMessages(who *engine.Identity, count int, part string) {
	s.t.Helper()
	var last engine.Message
	room, _ := s.Engine.Room(who, engine.DerivedID(rooms.Alerts, who.User.String()))
	if room.Last != nil {
		last, _ = s.Engine.AnyMessage(room.Last.ID)
	}
	if room.Unread != count || !strings.Contains(last.Body, part) {
		s.t.Fatalf("%d messages, the last %q; want %d with %q", room.Unread, last.Body, count, part)
	}
}

func TestOneMessageAtEachEnd(t *testing.T) {
	s := openSite(t)
	s.Do(enginetest.As(s.Ann), "adminSubscribeToProblems", `{"subscribed":true}`) // as if she had lost the role since
	s.pass(20*time.Second, "briefly")
	s.pass(time.Minute, "")
	s.wantMessages(s.admin, 0, "")
	s.pass(time.Hour, "a `b`\n\xff")
	s.wantMessages(s.admin, 1, "\n`a 'b' ?`\n")
	s.restart()
	s.pass(time.Hour, "still")
	s.wantMessages(s.admin, 1, "")
	s.restart()
	s.pass(2*time.Minute, "")
	s.wantMessages(s.admin, 2, "**Ended:** It leaks, on here")
	s.Do(enginetest.As(s.admin), "adminSubscribeToProblems", `{"subscribed":false}`)
	s.pass(time.Minute, "again")
	s.wantMessages(s.admin, 2, "")
	s.wantMessages(s.Ann, 0, "")
}

func TestNoFlapping(t *testing.T) {
	s := openSite(t)
	for range 100 {
		s.pass(40*time.Second, "above")
		s.pass(40*time.Second, "")
	}
	s.wantMessages(s.admin, 3, "**Problem:**")
	s.pass(time.Minute, "")
	s.wantMessages(s.admin, 4, "**Ended:**")
}

func TestMessagesAboutPeers(t *testing.T) {
	s := openSite(t)
	report := func(nodes int, name string, shared bool) {
		reports := map[string]*problems.Report{}
		for i := range nodes {
			p := problems.NodeProblem{Name: name, Title: name, Node: fmt.Sprintf("%016x", i), Host: strings.Repeat("h", 70), Shared: shared}
			reports[p.Node] = &problems.Report{Settled: true, Problems: []problems.NodeProblem{p}}
		}
		s.monitor.SetPeers(reports)
		s.pass(10*time.Second, "")
	}
	if report(100, "shared", true); len(s.monitor.List().Problems) != 1 {
		t.Errorf("a shared problem is listed as %+v", s.monitor.List())
	}
	report(100, strings.Repeat("x", 36), false)
	s.wantMessages(s.admin, 2, "xxx")
	for i := range 50 {
		report(1, fmt.Sprint("kind", i), false)
	}
	s.wantMessages(s.admin, 12, "")
	s.pass(30*time.Minute, "")
	s.wantMessages(s.admin, 13, "**Problem:** kind49")
	s.monitor.SetPeers(map[string]*problems.Report{strings.Repeat("0", 16): nil}) // silence is no recovery
	s.pass(time.Hour, "")
	s.wantMessages(s.admin, 13, "")
}
