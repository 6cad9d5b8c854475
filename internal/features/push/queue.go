package push

import (
	"cmp"
	"context"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/features/notify"
	"github.com/klatch-chat/klatch/internal/lib/retry"
)

const (
	// A device has up to maxDeviceJobs, or fewDeviceJobs while the queue has maxJobs, of about 500 bytes
	// each. Its further conversations share one job, apart from calls and urgent asks, which have limits of their own.
	maxJobs       = 200_000
	maxDeviceJobs = 1000
	fewDeviceJobs = 4

	maxJobMessages = 20
	maxRequests    = 64 // to one push service at a time
	maxBulk        = 48 // of those, for messages to many

	maxBackoff    = 2 * time.Minute
	maxRetryAfter = 15 * time.Minute
	holdInterval  = 20 * time.Millisecond
)

// deviceID names a subscription.
type deviceID struct {
	user engine.ID
	key  string
}

// device has the jobs of a subscription. One runs at a time, so no user can occupy a service.
type device struct {
	deviceID
	jobs    map[engine.ID]*job // by tag; zero: the shared one
	running bool
	parked  []*job // their turn came while another ran

	backoff time.Duration
	retryAt time.Time // after a failure only calls and urgent asks are tried before this time
}

// job is a conversation on a device. It is waiting for its timer, in a line, parked or running.
type job struct {
	*device
	tag       engine.ID
	messages  []message // oldest first
	notBefore time.Time
	timer     *time.Timer // nil unless it is waiting
	inBulk    bool        // it is in that line
	discarded bool        // another job or node has its messages
}

// message is news for one user, with its place in the log.
type message struct {
	notify.News
	event     eventRef
	since     engine.Time // the oldest message that it stands for
	due       time.Time
	rank      notify.Rank
	bulk      bool
	postponed bool // it may be sent before it is due, with another message
	storage   storageState
}

// outcome is the result of running a job.
type outcome struct {
	owed  []message     // those of the attempt that need another, and when
	pause time.Duration // of the job
	reply reply         // zero without a request
}

// service has the jobs of one push service that are due: [0] those with a message to few, [1] the others.
type service struct {
	lines   [2][]*job
	running [2]int
}

// queue holds the jobs, and runs each when it is due and its service has room.
type queue struct {
	ctx context.Context
	// run sends at most one of a job's due or postponed messages.
	run     func(ctx context.Context, to deviceID, batch []message, bulk bool) outcome
	expired atomic.Uint64 // times that a job has lost messages to their lifetime

	mu       sync.Mutex
	jobs     int
	attempts int
	holds    int // while there are any, no attempt starts
	devices  map[deviceID]*device
	services map[string]*service
	workers  sync.WaitGroup
}

func (q *queue) size() int {
	q.mu.Lock()
	defer q.mu.Unlock()
	return q.jobs
}

func (q *queue) add(to deviceID, m message) {
	q.mu.Lock()
	defer q.mu.Unlock()
	d, tag := q.devices[to], tagOf(m.News)
	if d == nil {
		d = &device{deviceID: to, jobs: map[engine.ID]*job{}}
		q.devices[to] = d
	}
	if d.jobs[tag] == nil && !m.IsPrompt() && (len(d.jobs) >= maxDeviceJobs || len(d.jobs) >= fewDeviceJobs && q.jobs >= maxJobs) {
		tag = engine.ID{}
	}
	old := d.jobs[tag]
	if old != nil && (!old.inBulk || m.bulk) {
		wakes := old.next()
		old.add(m)
		if old.timer != nil && old.next().Before(wakes) && old.timer.Stop() {
			q.advance(old)
		}
		return
	}
	j := &job{device: d, tag: tag}
	if old == nil {
		q.jobs++
	} else { // it moves to the other line
		j.messages, j.notBefore = old.messages, m.due
		old.discarded = true
	}
	d.jobs[tag] = j
	j.add(m)
	q.advance(j)
}

// add makes room by dropping the oldest message that is least likely to notify. The last one stays, and
// so does the first, which says when the job is due.
func (j *job) add(m message) {
	if i := slices.IndexFunc(j.messages, m.is); i >= 0 {
		j.messages[i].storage = max(j.messages[i].storage, m.storage)
		return
	}
	j.messages = append(j.messages, m)
	if len(j.messages) <= maxJobMessages {
		return
	}
	dropped := slices.MinFunc(j.messages[1:maxJobMessages], func(a, b message) int { return cmp.Compare(a.rank, b.rank) })
	i := slices.IndexFunc(j.messages, dropped.is)
	j.messages = slices.Delete(j.messages, i, i+1)
	heir := &j.messages[i]
	heir.since = min(heir.since, dropped.since) // or a flood would postpone the conversation indefinitely
	if heir.postponed && dropped.due.Before(heir.due) {
		heir.due = dropped.due
	}
}

func (m message) is(other message) bool { return m.event == other.event }

// next returns when the job may run or, without messages, end.
func (j *job) next() time.Time {
	if len(j.messages) == 0 {
		return j.notBefore
	}
	at := j.messages[0].due
	for i := range j.messages {
		if due := j.messages[i].due; due.Before(at) {
			at = due
		}
	}
	if at.Before(j.notBefore) {
		at = j.notBefore
	}
	if at.Before(j.retryAt) && !j.messages[0].IsPrompt() {
		at = j.retryAt
	}
	return at
}

func (q *queue) schedule(j *job, after time.Duration) {
	j.timer = time.AfterFunc(after, func() {
		q.mu.Lock()
		defer q.mu.Unlock()
		q.advance(j)
	})
}

// advance lets a job wait, ends it if it has no messages, or puts it in line.
func (q *queue) advance(j *job) {
	j.timer = nil
	switch wait := time.Until(j.next()); {
	case q.ctx.Err() != nil || j.discarded:
	case wait > 0:
		q.schedule(j, wait)
	case len(j.messages) == 0:
		q.jobs--
		if delete(j.jobs, j.tag); len(j.jobs) == 0 {
			delete(q.devices, j.deviceID)
		}
	default:
		name := serviceOf(j.key)
		s := q.services[name]
		if s == nil {
			s = &service{}
			q.services[name] = s
		}
		line, limit := 1, maxBulk
		if j.inBulk = !slices.ContainsFunc(j.messages, func(m message) bool { return !m.bulk }); !j.inBulk {
			line, limit = 0, maxRequests-s.running[1]
		}
		if s.lines[line] = append(s.lines[line], j); s.running[line] < limit {
			s.running[line]++
			q.workers.Go(func() { q.work(name, s, line) })
		}
	}
}

// work runs the jobs of a line until it is empty.
func (q *queue) work(name string, s *service, line int) {
	q.mu.Lock()
	defer q.mu.Unlock()
	for len(s.lines[line]) > 0 && q.ctx.Err() == nil {
		j := s.lines[line][0]
		s.lines[line], j.inBulk = s.lines[line][1:], false
		switch {
		case j.discarded:
		case q.holds > 0:
			q.schedule(j, time.Second)
		case time.Now().Before(j.next()): // another job of its device has failed
			q.advance(j)
		case j.running && j.messages[0].IsPrompt():
			j.parked = slices.Insert(j.parked, 0, j)
		case j.running:
			j.parked = append(j.parked, j)
		default:
			q.attempt(j, line == 1)
		}
	}
	if s.running[line]--; s.running == [2]int{} {
		delete(q.services, name)
	}
}

// attempt runs a job without the lock, and then gives the turn to the next job of its device.
func (q *queue) attempt(j *job, bulk bool) {
	now, had := time.Now(), len(j.messages)
	j.messages = slices.DeleteFunc(j.messages, func(m message) bool { return now.Sub(m.At.Std()) >= lifetime })
	if len(j.messages) < had {
		q.expired.Add(1)
	}
	batch := slices.DeleteFunc(slices.Clone(j.messages), func(m message) bool { return m.due.After(now) && !m.postponed })
	j.running = true
	q.attempts++
	q.mu.Unlock()
	result := q.run(q.ctx, j.deviceID, batch, bulk)
	q.mu.Lock()
	j.running = false
	q.attempts--
	j.settle(batch, result)
	q.advance(j)
	if len(j.parked) > 0 {
		next := j.parked[0]
		j.parked = j.parked[1:]
		q.advance(next)
	}
}

// settle applies the outcome of an attempt. The job may have gained and lost messages meanwhile.
func (j *job) settle(batch []message, result outcome) {
	j.messages = slices.DeleteFunc(j.messages, func(m message) bool {
		return slices.ContainsFunc(batch, m.is) && !slices.ContainsFunc(result.owed, m.is)
	})
	for _, owed := range result.owed {
		if i := slices.IndexFunc(j.messages, owed.is); i >= 0 {
			j.messages[i].due, j.messages[i].postponed = owed.due, owed.postponed
		}
	}
	j.notBefore = time.Now().Add(result.pause)
	switch {
	case result.reply.Result == accepted:
		j.backoff, j.retryAt = 0, time.Time{}
	case result.reply.temporary:
		j.backoff = retry.Next(j.backoff, time.Second, maxBackoff)
		j.retryAt = time.Now().Add(min(max(j.backoff, result.reply.retryAfter), maxRetryAfter))
		j.notBefore = j.retryAt
	}
}

// hold lets no attempt start until resume, and waits for the running ones up to a timeout.
func (q *queue) hold(timeout time.Duration) (resume func()) {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.holds++
	for end := time.Now().Add(timeout); q.attempts > 0 && time.Now().Before(end); {
		q.mu.Unlock()
		time.Sleep(holdInterval)
		q.mu.Lock()
	}
	return func() {
		q.mu.Lock()
		defer q.mu.Unlock()
		q.holds--
	}
}

// clear discards all jobs.
func (q *queue) clear() {
	q.mu.Lock()
	defer q.mu.Unlock()
	for _, d := range q.devices {
		for _, j := range d.jobs {
			j.discarded = true
		}
	}
	clear(q.devices)
	q.jobs = 0
}

// wait returns when no job runs. The context must have ended. Jobs keep their messages.
func (q *queue) wait() {
	q.size() // whoever held the lock may have started a worker; nobody will from now on
	q.workers.Wait()
}
