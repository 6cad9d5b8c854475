package push

import (
	"context"
	"log/slog"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/time/rate"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/feature"
	"github.com/klatch-chat/klatch/internal/features/notify"
	"github.com/klatch-chat/klatch/internal/lib/outbound"
	"github.com/klatch-chat/klatch/internal/lib/ratelimit"
	"github.com/klatch-chat/klatch/internal/lib/retry"
)

const (
	// lifetime is how long a notification is worth showing. Push services keep it that long.
	lifetime = 24 * time.Hour
	// bulkRate is how many notifications of messages to many are sent in a second. Posts need the processor
	// more: on two cores, twice this rate more than doubles their p99 (make check-load).
	bulkRate = 250
	// requestCost is what a job with a request costs, in jobs that turn out to have nothing to send.
	requestCost = 4
	bulkSize    = 100 // candidates from which a message counts as one to many
	// bulkSpacing separates the times at which the users of a message to many are due. Each job's timer
	// starts a goroutine, and thousands at once would delay posts. It is far shorter than the pace.
	bulkSpacing = 100 * time.Microsecond
	// readInterval lets the consumer read the posts of many commits at once. Nobody notices it in a call's ring.
	readInterval = 25 * time.Millisecond

	startRetry = 5 * time.Second
	// storeInterval is how often the backlog and the devices' statuses are stored, if they have changed.
	storeInterval = 30 * time.Second
)

// Config configures a Sender.
type Config struct {
	outbound.Config
	// Contact tells push services who runs the server: a mailto: or https: URL.
	Contact string
}

// Sender sends notifications while its node owns the consumer. Until somebody asks for the server's key
// it is one sleeping goroutine.
type Sender struct {
	engine   *engine.Engine
	rule     *notify.Rule
	config   Config
	client   *outbound.Client
	log      *slog.Logger
	queue    queue
	backlog  backlog
	statuses statuses
	pace     *rate.Limiter
	tests    *ratelimit.Limiter[engine.ID]
	tokens   tokens
	warnings *ratelimit.Limiter[string]

	cancel, cancelRequests context.CancelFunc
	running                sync.WaitGroup

	// badgeHosts ends the names of the services whose browsers need the badge in the payload. Safari runs no
	// service worker for a declarative message. Other browsers count in theirs, which costs the node nothing.
	badgeHosts string

	delivered, failed, refused, ended atomic.Uint64
	attempts                          feature.Attempts
}

func startService(e *engine.Engine, config Config) (stop func() error, err error) {
	rule, err := notify.RuleOf(e)
	if err != nil {
		return nil, err
	}
	return startSender(e, rule, config, e.Logger()).Close, nil
}

// startSender starts a sender. Close it before the engine.
func startSender(e *engine.Engine, rule *notify.Rule, config Config, log *slog.Logger) *Sender {
	ctx, cancel := context.WithCancel(context.Background())
	requests, cancelRequests := context.WithCancel(context.Background())
	config.AllowFlag = "--push-allow"
	s := &Sender{
		engine: e, rule: rule, badgeHosts: ".push.apple.com", config: config, client: outbound.New(config.Config), log: log,
		pace: rate.NewLimiter(bulkRate*requestCost, requestCost), cancel: cancel, cancelRequests: cancelRequests,
		warnings: ratelimit.NewLimiter[string](ratelimit.Rate{PerSecond: 1. / 60, Burst: 1}, time.Now),
		tests:    ratelimit.NewLimiter[engine.ID](testRate, time.Now),
		backlog:  backlog{elected: make(chan struct{}, 1), known: map[string]backlogPart{}},
		statuses: statuses{engine: e, pending: map[deviceID]pendingStatus{}},
	}
	s.queue = queue{ctx: requests, run: s.run, devices: map[deviceID]*device{}, services: map[string]*service{}}
	engine.Slot[Sender](e).Store(s)
	s.running.Go(func() { s.consume(ctx) })
	return s
}

// Close stores the backlog for the next owner of the consumer, and cancels the requests that still run.
func (s *Sender) Close() error {
	engine.Slot[Sender](s.engine).Store(nil)
	s.cancel()
	s.running.Wait()
	s.cancelRequests()
	s.queue.wait()
	s.client.Close()
	ctx, cancel := context.WithTimeout(context.Background(), releaseTimeout)
	defer cancel()
	if err := s.statuses.storeAll(ctx); err != nil {
		s.warnNotStored(err)
	}
	return nil
}

func (s *Sender) warnNotStored(err error) {
	if _, ok := s.warnings.Allow("store"); ok {
		s.log.Warn("could not read or store the state of Web Push", "err", err)
	}
}

// repeat runs a task after each interval, until ctx ends.
func (s *Sender) repeat(ctx context.Context, interval time.Duration, task func(context.Context) error) {
	for retry.Sleep(ctx, interval) == nil {
		if err := task(ctx); err != nil && ctx.Err() == nil {
			s.warnNotStored(err)
		}
	}
}

// maintain does the work beside the consumer, until ctx ends.
func (s *Sender) maintain(ctx context.Context) {
	s.running.Go(func() { s.repeat(ctx, storeInterval, s.statuses.storeDue) })
	s.running.Go(func() { s.repeat(ctx, storeInterval, s.storeBacklog) })
	s.running.Go(func() { s.repeat(ctx, s.sweepInterval(), s.warnDevices) })
	changed, stopWatch := backlogRecords.Watch(s.engine)
	defer stopWatch()
	for ctx.Err() == nil {
		if err := s.adoptBacklog(ctx); err != nil {
			s.warnNotStored(err)
		}
		select {
		case <-s.backlog.elected:
		case <-changed:
		case <-time.After(storeInterval): // an event may have been missing
		case <-ctx.Done():
		}
	}
}

// consume runs the consumer from when the server has a key, until ctx ends.
func (s *Sender) consume(ctx context.Context) {
	if s.client.Off() {
		return
	}
	changed, stopWatch := keys.Watch(s.engine)
	defer stopWatch()
	var pause time.Duration
	for {
		key, err := oldestKey(s.engine.Store())
		if key != "" {
			var stop func()
			stop, err = s.engine.Consume(engine.Consumer{
				Name: consumerName, Kinds: notify.Kinds, Interval: readInterval,
				Rooms:  func(room engine.ID) bool { return !room.IsZero() },
				Handle: s.handle, Unfinished: s.queue.unfinished, OnOwnership: s.setOwner,
			})
			if err == nil {
				s.maintain(ctx)
				stop()
				return
			}
		}
		var again <-chan time.Time
		if err != nil {
			s.log.Warn("could not start Web Push, and will retry", "err", err)
			pause = retry.Next(pause, startRetry, time.Minute)
			again = time.After(pause)
		}
		select {
		case <-changed:
		case <-again:
		case <-ctx.Done():
			return
		}
	}
}

// handle makes the jobs of an event.
func (s *Sender) handle(_ context.Context, ev *engine.Event) error {
	return s.eachDevice(ev, s.queue.add)
}

// eachDevice calls add for each device to which an event may be owed.
func (s *Sender) eachDevice(ev *engine.Event, add func(deviceID, message)) error {
	news, audience, err := s.rule.Candidates(ev)
	if err != nil || len(audience.Users) == 0 || time.Since(news.At.Std()) > lifetime {
		return err
	}
	now := time.Now()
	m := message{News: news, event: eventRef{ev.ID(), ev.Seq}, due: now.Add(max(0, s.rule.Wait(news)))}
	m.since = min(news.At, engine.Time(now.UnixMilli())) // its node's clock may be ahead
	if news.Call {
		m.due = now
		audience.Users = slices.DeleteFunc(audience.Users, func(user engine.ID) bool { return audience.Rank(user) != notify.Named })
	}
	due, spacing := m.due, time.Duration(0)
	for i, user := range audience.Users {
		if i%bulkSize == bulkSize-1 {
			time.Sleep(time.Millisecond) // leave the processor to posts
		}
		devices, err := s.engine.Store().Records(user, subscriptions.Name)
		if err != nil {
			return err
		}
		m.rank = audience.Rank(user)
		m.bulk = len(audience.Users) >= bulkSize && m.rank != notify.Named
		if m.due = due; m.bulk && len(devices) > 0 {
			m.due = due.Add(spacing)
			spacing += bulkSpacing
		}
		for _, d := range devices {
			add(deviceID{user, d.Key}, m)
		}
	}
	return nil
}

// Stats describes Web Push on this node.
type Stats struct {
	Delivered, Failed uint64 // requests
	Dropped           uint64 // notifications that were given up
	Ended             uint64 // subscriptions that a push service or a sign-out has ended
	Waiting           int    // jobs
}

// Stats returns the counters.
func (s *Sender) Stats() Stats {
	return Stats{s.delivered.Load(), s.failed.Load(), s.refused.Load() + s.queue.expired.Load(), s.ended.Load(), s.queue.size()}
}
