package bench

import (
	"bytes"
	"io"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/klatch-chat/klatch/bench/company"
	"github.com/klatch-chat/klatch/bench/company/seed"
	"github.com/klatch-chat/klatch/internal/testenv"
)

func tinyCompany(t *testing.T, age company.Age, people int, phases ...string) *companyRun {
	t.Helper()
	store, roster, err := seed.Open(t.Context(), t.TempDir(), age, people, 500)
	if err != nil {
		t.Fatal(err)
	}
	calls := 0
	if people > largeRoom {
		calls = 3
	}
	r, err := openCompany(t.Context(), company.Config{Binary: testenv.Klatch(t), Store: store, Roster: roster, Nodes: 1, Calls: calls,
		Phases: phases, Length: 0.02, IdleHTTP: people, Log: io.Discard, Progress: func(string) {}})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := r.close(); err != nil {
			t.Error(err)
		}
	})
	return r
}

func TestCompany(t *testing.T) {
	for _, c := range []struct {
		people      int
		phases      []string
		want, class string
	}{
		{largeRoom + 10, company.Phases, "rush steady restart gather react vote", company.Everybody},
		{20, []string{company.Table}, "open quiet status react vote", company.Unrelated},
	} {
		t.Run(c.phases[0], func(t *testing.T) {
			t.Parallel()
			r := tinyCompany(t, "", c.people, c.phases...)
			if err := r.playPhases(); err != nil {
				t.Fatal(err)
			}
			var names []string
			for _, p := range r.report.Phases {
				if names = append(names, p.Name); p.Latency[c.class].Count == 0 {
					t.Errorf("%s has no %s", p.Name, c.class)
				}
			}
			if got := strings.Join(names, " "); got != c.want {
				t.Errorf("played %s, want %s", got, c.want)
			}
			var each []event // a short mix leaves out the rare actions
			for i, m := range companyMix {
				each = append(each, r.schedule(m.action, time.Duration(i)*time.Millisecond)...)
			}
			if err := r.play("each action", time.Millisecond, each); err != nil {
				t.Fatal(err)
			}
			for _, p := range r.report.Phases {
				if n := p.Problems; n[company.Failed]+n[company.Lost]+n[company.Duplicated]+n[company.WrongTotals] > 0 {
					t.Errorf("%s: %v %s", p.Name, n, p.FirstFailure)
				}
			}
		})
	}
}

func TestOldCompany(t *testing.T) {
	r := tinyCompany(t, company.Old, 20, company.Rush, company.WarmUp, company.Costs, company.Erasure)
	r.warmUpTime = time.Millisecond
	if err := r.playPhases(); err != nil {
		t.Fatal(err)
	}
	if r.report.Judge(time.Hour, time.Hour); len(r.report.Misses) > 0 || len(r.report.Phases) != 3 || len(r.report.Costs) != len(costActions) {
		t.Fatalf("%+v", r.report)
	}
	if p := r.report.Phases[1]; p.SentBytes == 0 || p.Caches["records"].Hits == 0 || p.Latency["acks: edit"].Count == 0 {
		t.Errorf("%+v", p)
	}
}

func TestCompanyRaid(t *testing.T) {
	testenv.Long(t, "hashes 40 passwords, at the rate of one address")
	r := tinyCompany(t, "", 20, company.Raid)
	if err := r.playPhases(); err != nil {
		t.Fatal(err)
	}
	r.report.Judge(time.Hour, 0)
	if len(r.report.Misses) > 0 || r.report.Phases[0].Frames["message_deleted"] < raiders*raiderPosts {
		t.Errorf("%+v", r.report)
	}
}

func TestCompanyCrawl(t *testing.T) {
	r := tinyCompany(t, "", 20, company.Crawl)
	if err := r.playPhases(); err != nil {
		t.Fatal(err)
	}
	r.report.Judge(time.Hour, 0)
	if len(r.report.Misses) > 0 || r.report.Phases[0].Crawled == 0 {
		t.Errorf("%+v", r.report)
	}
}

// TestCompanySkipsReplay has a page open after more than it wants replayed. Only a later loss counts.
func TestCompanySkipsReplay(t *testing.T) {
	r := tinyCompany(t, "", 10)
	r.cfg.Protocol = &faultyLink{}
	act := func(page int, do func(*webPage, int64)) {
		if err := r.prepare(r.pages[page:page+1], do); err != nil {
			t.Fatal(err)
		}
	}
	post := func(p *webPage, at int64) {
		p.publish(&task{action: company.Post, at: at, room: p.hall(), text: strings.Repeat("x", company.MaxReplay/2)})
	}
	act(0, loadFresh)
	act(0, post)
	act(0, post)
	act(4, func(p *webPage, at int64) { p.load(at, true) }) // it receives no message
	for lost := range 2 {
		if !r.until(func() bool { return r.undelivered() == lost }) {
			t.Errorf("%d messages are lost, want %d", r.undelivered(), lost)
		}
		act(0, post)
	}
	r.eachShard(func(s *shard) {
		if s.firstFailure != "" {
			t.Error(s.firstFailure)
		}
	})
}

// faultyLink loses or repeats some frames of single pages.
type faultyLink struct {
	webProtocol
	skipped atomic.Bool
}

func (f *faultyLink) Message(c *Client, data []byte) {
	is := func(kind string) bool { return bytes.HasPrefix(data, []byte(`{"type":"`+kind+`"`)) }
	switch {
	case c.Index == 4 && is("message"), c.Index == 5 && is("reaction"):
		return
	case c.Index == 6 && is("message"):
		f.webProtocol.Message(c, data)
	case c.Index == 7 && is("message") && !f.skipped.Swap(true):
		return
	}
	f.webProtocol.Message(c, data)
}

func TestCompanyDetectsFaults(t *testing.T) {
	r := tinyCompany(t, "", 10)
	r.cfg.Protocol = &faultyLink{}
	all := func(pages []*webPage, do func(*webPage, int64)) {
		if err := r.prepare(pages, do); err != nil {
			t.Fatal(err)
		}
	}
	everybody := r.pages[:r.size]
	all(everybody, func(p *webPage, at int64) { p.load(at, p.client.Index >= 7) })
	if r.undelivered() == 0 {
		t.Error("a gap in a replay went unnoticed")
	}
	r.forgetUndelivered()

	all(everybody[:1], func(p *webPage, at int64) {
		r.subject.Store(p.publish(&task{action: company.Post, at: at, room: p.hall(), text: "news"}))
	})
	all(everybody, inHall(company.React, r.subject.Load().ID()))
	// The first page blocks three of the ten, so it is right with seven.
	if !r.until(func() bool { return r.wrongTotals(company.React, everybody) == 1 }) {
		t.Errorf("%d pages have wrong totals, want 1", r.wrongTotals(company.React, everybody))
	}
	r.timeout = 0 // the reactions have followed the message, so there is nothing to wait for
	if err := r.measure("faults", func(*company.Phase) error { return nil }); err != nil {
		t.Fatal(err)
	}
	if r.report.Judge(time.Hour, 0); !slices.Equal(r.report.Misses, []string{"faults: 1 lost", "faults: 1 duplicated"}) {
		t.Errorf("misses: %q", r.report.Misses)
	}
}
