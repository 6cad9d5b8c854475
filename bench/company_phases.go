package bench

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"math"
	"slices"
	"time"

	"github.com/klatch-chat/klatch/bench/company"
	"github.com/klatch-chat/klatch/engine"
)

const (
	totalsDelay   = time.Second      // after the turns that limits.md states, totals must be right
	warmUpTime    = 35 * time.Second // a node stores a read marker after 30 s
	prepareWindow = 64               // tasks at once between phases
)

func (r *companyRun) playPhases() error {
	var steps []func() error
	add := func(phase string, more ...func() error) {
		if r.plays(phase) {
			steps = append(steps, more...)
		}
	}
	react := func() error { return r.respond(company.React, r.texts.Text(0), 15*time.Second) }
	vote := func() error { return r.respond(company.Vote, company.PollBody, 30*time.Second) }
	if !r.plays(company.Rush) && !r.plays(company.Table) {
		steps = append(steps, func() error { return r.prepare(r.pages[:r.size], loadFresh) })
	}
	add(company.Rush, func() error { return r.rush(company.Rush, time.Minute) })
	add(company.WarmUp, r.warmUp)
	add(company.Steady, func() error { return r.play(company.Steady, r.scaled(20*time.Second), nil) })
	add(company.Costs, r.costs)
	add(company.Restart, func() error { return r.restart(company.Restart) })
	add(company.Crash, func() error { return r.restart(company.Crash) })
	add(company.AllHands, r.gather, react, vote)
	add(company.Ask, func() error { return r.respond(company.Vote, company.AskBody, 30*time.Second) })
	add(company.Raid, r.disperse, r.playRaid)
	add(company.Crawl, r.disperse, r.playCrawl)
	add(company.Erasure, r.disperse, r.erase)
	add(company.Table, r.openHall, func() error { return r.play("quiet", r.scaled(10*time.Second), nil) }, r.statuses, react, vote)
	if r.Calls > 0 {
		steps = append(slices.Insert(steps, 0, r.startCalls), r.checkCalls)
	}
	for _, step := range steps {
		if err := cmp.Or(step(), r.ctx.Err()); err != nil {
			return err
		}
	}
	return nil
}

func (r *companyRun) plays(phase string) bool { return slices.Contains(r.Phases, phase) }

func (r *companyRun) scaled(d time.Duration) time.Duration {
	return time.Duration(float64(d) * r.Length)
}

// choose returns a random share of the company, less in a shortened run, and the others.
func (r *companyRun) choose(share float64) (chosen, others []*webPage) {
	all := slices.Clone(r.pages[:r.size])
	r.rng.Shuffle(len(all), func(i, j int) { all[i], all[j] = all[j], all[i] })
	n := int(math.Ceil(float64(r.size) * share * r.Length))
	return all[:n], all[n:]
}

func loadFresh(p *webPage, at int64) { p.load(at, false) }

// prepare has pages act as fast as the node responds, without measuring.
func (r *companyRun) prepare(pages []*webPage, do func(*webPage, int64)) error {
	for _, p := range pages {
		if !r.until(func() bool { return r.running.Load() < prepareWindow }) {
			break
		}
		r.running.Add(1)
		p.shard.do(func() { do(p, r.since()); r.running.Add(-1) })
	}
	if !r.until(r.idle) {
		var failure string
		r.eachShard(func(s *shard) { failure = cmp.Or(failure, s.firstFailure) })
		return fmt.Errorf("prepare a phase: %w; first failure: %s", company.ErrOverloaded, cmp.Or(failure, "none"))
	}
	if len(pages) == 0 {
		return nil
	}
	return r.settle()
}

// settle waits for the markers and the presence that follow actions.
func (r *companyRun) settle() error {
	return wait(r.ctx, min(time.Second, time.Duration(r.size)*time.Millisecond), func(float64) {})
}

// warmUp plays the mix without measuring. Its problems count for the next phase.
func (r *companyRun) warmUp() error {
	r.Progress(company.WarmUp)
	r.dispatch(r.mixFor(r.warmUpTime), nil)
	return nil
}

func (r *companyRun) idle() bool { return r.running.Load() == 0 }

func (r *companyRun) rush(name string, d time.Duration) error {
	late, early := r.choose(1)
	if err := r.prepare(early, loadFresh); err != nil {
		return err
	}
	d, half := r.scaled(d), len(late)/2
	cached := r.spread(late[:half], d, func(p *webPage, at int64) { p.load(at, true) })
	return r.play(name, d, append(cached, r.spread(late[half:], d, loadFresh)...))
}

func (r *companyRun) openHall() error {
	for _, p := range r.pages {
		p.open = p.hall()
	}
	if err := r.prepare(r.pages[r.size:], loadFresh); err != nil {
		return err
	}
	return r.rush("open", 20*time.Second)
}

func (r *companyRun) gather() error {
	r.meeting.Store(true)
	enter := func(p *webPage, at int64) { p.onceLive(at, func(at int64) { p.show(p.hall(), at) }) }
	late, early := r.choose(1)
	if err := r.prepare(early, enter); err != nil {
		return err
	}
	d := r.scaled(30 * time.Second)
	return r.play("gather", d, r.spread(late, d, enter))
}

// disperse ends a meeting, if there is one.
func (r *companyRun) disperse() error {
	if !r.meeting.Swap(false) {
		return nil
	}
	return r.prepare(r.pages[:r.size], func(p *webPage, at int64) {
		p.onceLive(at, func(at int64) { p.show(p.smallRoom(), at) })
	})
}

// inHall returns an action on a message of the hall.
func inHall(action company.Action, id string) func(*webPage, int64) {
	return func(p *webPage, at int64) {
		p.onceLive(at, func(at int64) { p.begin(&task{action: action, at: at, room: p.hall(), id: id}) })
	}
}

func (r *companyRun) statuses() error {
	actors, _ := r.choose(0.1)
	d := r.scaled(10 * time.Second)
	return r.play("status", d, r.spread(actors, d, inHall(company.Status, "")))
}

// respond posts to everybody, has half of them react or vote, and checks every page's totals.
func (r *companyRun) respond(action company.Action, text string, d time.Duration) error {
	err := r.prepare(r.pages[:1], func(p *webPage, at int64) {
		p.onceLive(at, func(at int64) {
			r.subject.Store(p.publish(&task{action: company.Post, at: at, room: p.hall(), text: text}))
		})
	})
	if err != nil {
		return err
	}
	r.until(func() bool { return r.undelivered() == 0 })
	r.eachShard(func(s *shard) {
		for _, p := range s.pages {
			p.totals = totals{}
		}
	})
	actors, _ := r.choose(0.5)
	name := string(action)
	if r.isAsking() {
		name = company.Ask
		actors = slices.DeleteFunc(slices.Clone(actors), func(p *webPage) bool { return p == r.pages[0] }) // the asker
	}
	d = r.scaled(d)
	events := append(r.background(d), r.spread(actors, d, inHall(action, r.subject.Load().ID()))...)
	turns := (r.size + engine.FoldsPerSecond - 1) / engine.FoldsPerSecond
	delay := totalsDelay + time.Duration(turns)*time.Second
	if action == company.Vote && r.refetchesPolls() {
		delay += longestPollPause
	}
	return r.measure(name, func(p *company.Phase) error {
		deadline := time.Now().Add(d + delay)
		err := r.pace(p.Name, d, events)
		r.until(func() bool {
			late, idle, wrong := time.Now().After(deadline), r.idle(), r.wrongTotals(action, actors)
			if p.Problems[company.WrongTotals] = wrong; late {
				p.Problems[company.LateTotals] = max(p.Problems[company.LateTotals], wrong)
			}
			return idle && wrong == 0 // when idle, every page is live
		})
		return err
	})
}

// restart restarts the first node. The mix continues until every page has been live again.
func (r *companyRun) restart(phase string) error {
	least := r.scaled(20 * time.Second)
	return r.measure(phase, func(p *company.Phase) error {
		if r.ended != nil && r.ended.add(r.ctx, r.nodes[0].Metrics) != nil {
			r.ended = nil
		}
		begun, started, result := r.since(), make(chan error, 1), make(chan error, 1)
		events := r.mix(company.MaxReturn + r.timeout)
		r.restarting.Store(true)
		go func() {
			err := r.nodes[0].restart(r.ctx, phase == company.Crash)
			started <- err
			if err != nil {
				result <- err
				return
			}
			result <- errors.Join(r.stalls.follow(r.opsAddresses()), r.profile(p.Name, least))
		}()
		stop, stopped := make(chan struct{}), make(chan struct{})
		go func() { defer close(stopped); r.dispatch(events, stop) }()
		elapsed := func() time.Duration { return time.Duration(r.since() - begun) }
		if <-started == nil {
			for !r.allBack(int64(r.nodes[0].stopped.Sub(r.start))) && elapsed() < company.MaxReturn+r.timeout && r.ctx.Err() == nil {
				time.Sleep(100 * time.Millisecond)
			}
			p.Back = elapsed().Seconds()
			r.restarting.Store(false)
			r.dispatch([]event{r.announcement(least / 10)}, nil)
			_ = wait(r.ctx, max(least/10, least-elapsed()), func(float64) {})
		}
		close(stop)
		<-stopped
		return <-result
	})
}

// allBack reports whether each page of the first node has become live on its new process.
func (r *companyRun) allBack(since int64) bool {
	back := true
	r.eachShard(func(s *shard) {
		back = back && !slices.ContainsFunc(s.pages, func(p *webPage) bool { return p.client.Index%r.Nodes == 0 && p.liveAt < since })
	})
	return back
}

// background schedules the load that every phase has.
func (r *companyRun) background(d time.Duration) []event {
	if r.plays(company.Table) {
		return r.probes(d)
	}
	return append(r.mix(d), r.announcement(max(d/2, d-3*time.Second)))
}

func (r *companyRun) play(name string, d time.Duration, events []event) error {
	events = append(events, r.background(d)...)
	return r.measure(name, func(*company.Phase) error { return r.pace(name, d, events) })
}

// pace plays a schedule, and profiles the node meanwhile.
func (r *companyRun) pace(name string, d time.Duration, events []event) error {
	profiled := make(chan error, 1)
	go func() { profiled <- r.profile(name, d) }()
	r.dispatch(events, nil)
	return <-profiled
}

// dispatch passes each event to its loop at its time, whatever became of earlier ones.
func (r *companyRun) dispatch(events []event, stop <-chan struct{}) {
	slices.SortStableFunc(events, func(a, b event) int { return cmp.Compare(a.offset, b.offset) })
	defer preciseTimers()()
	defer r.eachShard(func(*shard) {}) // until all have begun
	begun := r.since()
	for _, e := range events {
		at := begun + int64(e.offset)
		for r.since() < at {
			select {
			case <-stop:
				return
			case <-r.ctx.Done():
				return
			default:
				sleep(min(time.Duration(at-r.since()), 100*time.Millisecond))
			}
		}
		e.shard.do(func() { e.shard.observe(company.Lag, "", r.since()-at); e.do(at) })
	}
}

// measure plays a phase, waits for its responses and deliveries, and adds it to the report.
func (r *companyRun) measure(name string, play func(*company.Phase) error) error {
	r.Progress(name)
	before := r.counters()
	r.eachShard((*shard).resetCounts)
	p := company.Phase{Name: name, Problems: map[string]int{}}
	for _, n := range r.nodes {
		cpu, _ := n.usage()
		p.NodeCPU = append(p.NodeCPU, cpu)
	}
	begun, own := time.Now(), ownCPU()
	err := play(&p)
	if err == nil && !r.until(r.idle) {
		p.Problems[company.Failed] = int(r.running.Load())
		err = errors.Join(r.ctx.Err(), fmt.Errorf("%s: %w", name, company.ErrOverloaded))
	}
	r.until(func() bool {
		p.Problems[company.Lost] = r.undelivered()
		return p.Problems[company.Lost] == 0 || err != nil
	})
	r.forgetUndelivered()
	p.Seconds, p.GeneratorCPU = time.Since(begun).Seconds(), ownCPU()-own
	for i, n := range r.nodes {
		cpu, mib := n.usage()
		p.NodeCPU[i], p.PeakMiB = cpu-p.NodeCPU[i], append(p.PeakMiB, mib)
	}
	r.collect(&p)
	addCounters(&p, before, r.counters())
	maps.DeleteFunc(p.Problems, func(_ string, n int) bool { return n == 0 })
	r.report.Phases = append(r.report.Phases, p)
	return err
}
