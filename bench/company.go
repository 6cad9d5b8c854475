package bench

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"runtime"
	"sync"
	"sync/atomic"
	"time"

	"github.com/HdrHistogram/hdrhistogram-go"

	"github.com/klatch-chat/klatch/bench/company"
	"github.com/klatch-chat/klatch/bench/corpus"
)

// companyRun is a run of klatch bench company. Each page belongs to a shard, whose loop owns its
// state. A further loop does the TLS handshakes, so that live pages do not wait for them.
type companyRun struct {
	// Static.
	company.Config
	*fleet
	ctx     context.Context
	cancel  func()
	nodes   []*companyNode
	dialer  *loop
	shards  []*shard
	pages   []*webPage // as Roster.People
	size    int        // without the outsiders
	timeout time.Duration
	calls   companyCalls
	stalls  *stallRecorder

	warmUpTime time.Duration

	posts      sync.Map // of *trackedPost, by number from 1
	posted     atomic.Int64
	subject    atomic.Pointer[trackedPost] // of the crowd's reactions or votes
	running    atomic.Int64                // tasks that a phase waits for
	idleHTTP   atomic.Int64
	meeting    atomic.Bool // every page stays in the hall
	restarting atomic.Bool
	requests   sync.WaitGroup // goroutines of HTTP

	// Owned by the goroutine that plays the phases.
	rng     *rand.Rand
	texts   *corpus.Corpus
	ended   counters // of the processes that a restart has ended; nil: unknown
	checked int64    // posts
	report  company.Report
}

// shard is a loop with its pages and counts. The loop owns it.
type shard struct {
	*loop
	stalls   *stallRecorder
	pages    []*webPage // without the outsiders
	lastPost *task      // the next to be edited

	latency            map[latencyKey]*hdrhistogram.Histogram
	frames             map[string]*int
	requests, problems map[string]int
	firstFailure       string
}

type latencyKey struct {
	class  string
	action company.Action // may be empty
}

// PlayCompany runs klatch bench company.
func PlayCompany(ctx context.Context, cfg company.Config) (company.Report, error) {
	r, err := openCompany(ctx, cfg)
	if err != nil {
		return company.Report{}, err
	}
	err = r.playPhases()
	err = errors.Join(err, r.close())
	return r.report, err
}

func openCompany(ctx context.Context, cfg company.Config) (_ *companyRun, err error) {
	r := &companyRun{Config: cfg, size: len(cfg.Roster.People) - company.Outsiders,
		timeout: answerPatience, warmUpTime: warmUpTime, ended: counters{}, rng: rand.New(rand.NewPCG(1, 2)), texts: corpus.New(company.CorpusSeed)}
	r.report = company.Report{People: r.size, Age: cfg.Roster.Age, VeteranThreads: cfg.Roster.VeteranThreads, Calls: cfg.Calls, Spare: cfg.Spare, Length: cfg.Length}
	r.ctx, r.cancel = context.WithCancel(ctx)
	r.fleet = &fleet{cfg: Config{Protocol: webProtocol{}}, start: time.Now(), onEnd: pageEnded}
	runtime.GOMAXPROCS(max(runtime.GOMAXPROCS(0), loopCount+4)) // see newFleet
	for range loopCount + 1 {
		l, err := newLoop(r.fleet)
		if err != nil {
			return nil, errors.Join(err, r.close())
		}
		r.loops = append(r.loops, l)
	}
	if r.Calls > 0 {
		if err := r.startLiveKit(); err != nil {
			return nil, errors.Join(err, r.close())
		}
	}
	if err := r.startNodes(); err != nil {
		return nil, errors.Join(err, r.close())
	}
	r.stalls, err = recordStalls(r.Stalls, r.opsAddresses())
	if err != nil {
		return nil, errors.Join(err, r.close())
	}
	r.dialer = r.loops[loopCount]
	for _, l := range r.loops[:loopCount] {
		r.shards = append(r.shards, &shard{loop: l, stalls: r.stalls, problems: map[string]int{}})
	}
	r.addPages()
	r.eachShard(func(s *shard) { s.urgent = map[*Client]struct{}{}; s.resetCounts() })
	return r, nil
}

func (r *companyRun) addPages() {
	for i, person := range r.Roster.People {
		p := &webPage{Person: person, run: r, shard: r.shards[i%len(r.shards)], calls: map[int64]*call{}, owedFrom: never}
		p.client = &Client{Index: i, State: p, fleet: r.fleet, fd: -1, base: r.nodes[i%r.Nodes].URL}
		r.pages, r.clients = append(r.pages, p), append(r.clients, p.client)
		if i < r.size {
			p.shard.pages = append(p.shard.pages, p)
		}
	}
	for i := range r.Roster.Rooms {
		room := &r.Roster.Rooms[i]
		for place, m := range room.Members {
			r.pages[m].rooms = append(r.pages[m].rooms, membership{Room: room, place: place, newest: room.Last})
		}
	}
	for _, p := range r.pages {
		p.open = &p.rooms[r.rng.IntN(len(p.rooms))]
	}
}

func (r *companyRun) close() (err error) {
	r.cancel()
	r.calls.close()
	r.each(func(*loop) {}) // from here on, no loop starts a request or calls another loop
	r.requests.Wait()
	for _, l := range r.loops {
		l.stop()
	}
	for _, p := range r.pages {
		p.shard.hangUp(p.client)
		for _, c := range p.idle {
			c.close()
		}
	}
	r.report.Stalls, err = r.stalls.close()
	for _, n := range r.nodes {
		err = errors.Join(err, n.remove())
	}
	return err
}

// on has a loop call f, unless the run is over.
func (r *companyRun) on(l *loop, f func()) {
	if r.ctx.Err() == nil {
		l.do(f)
	}
}

// eachShard calls f on the loops, one after the other.
func (r *companyRun) eachShard(f func(*shard)) {
	for _, s := range r.shards {
		done := make(chan struct{})
		s.do(func() { f(s); close(done) })
		<-done
	}
}

// until reports whether a condition came true before the timeout.
func (r *companyRun) until(done func() bool) bool {
	for begun := time.Now(); !done(); time.Sleep(time.Millisecond + time.Since(begun)/20) {
		if time.Since(begun) > r.timeout || r.ctx.Err() != nil {
			return false
		}
	}
	return true
}

// resetCounts keeps the problems: those between phases count for the next one.
func (s *shard) resetCounts() {
	s.latency, s.frames, s.requests = map[latencyKey]*hdrhistogram.Histogram{}, map[string]*int{}, map[string]int{}
}

func (s *shard) observe(class string, action company.Action, nanos int64) {
	key := latencyKey{class, action}
	h := s.latency[key]
	if h == nil {
		h = newHistogram()
		s.latency[key] = h
	}
	record(h, nanos)
	if class == company.Acks || class == company.Reads || class == company.Unrelated {
		s.stalls.note(time.Duration(nanos))
	}
}

func (s *shard) fail(format string, args ...any) {
	s.problems[company.Failed]++
	if s.firstFailure == "" {
		s.firstFailure = fmt.Sprintf(format, args...)
	}
}

// collect adds the counts of all shards to a phase.
func (r *companyRun) collect(p *company.Phase) {
	p.Latency, p.Frames, p.Requests = map[string]company.Latency{}, map[string]int{}, map[string]int{}
	sums := map[string]*hdrhistogram.Histogram{}
	merge := func(name string, h *hdrhistogram.Histogram) {
		if sums[name] == nil {
			sums[name] = newHistogram()
		}
		sums[name].Merge(h)
	}
	r.eachShard(func(s *shard) {
		for key, h := range s.latency {
			if merge(key.class, h); key.action != "" {
				merge(key.class+": "+string(key.action), h)
			}
		}
		for name, n := range s.frames {
			p.Frames[name] += *n
		}
		for name, n := range s.requests {
			p.Requests[name] += n
		}
		for name, n := range s.problems {
			p.Problems[name] += n
		}
		p.FirstFailure, s.firstFailure = cmp.Or(p.FirstFailure, s.firstFailure), ""
		clear(s.problems)
	})
	for name, h := range sums {
		p.Latency[name] = company.Latency{Count: h.TotalCount(), P50: milliseconds(h, 50), P99: milliseconds(h, 99), Max: float64(h.Max()) / 1000}
	}
}
