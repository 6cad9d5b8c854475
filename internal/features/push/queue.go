package push

import (
	"cmp"
	"context"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/klatch-chat/klatch/internal/core"
	"github.com/klatch-chat/klatch/internal/features/notify"
)

const (
	// A device has up to maxDeviceJobs, or fewDeviceJobs while the queue has maxJobs, of about 500 bytes
	// each. Its further conversations share one job, apart from calls, which have a limit of their own.
	maxJobs       = 200_000
	maxDeviceJobs = 1000
	fewDeviceJobs = 4

	maxJobMessages = 20
	maxRequests    = 64 // to one push service at a time
	maxBulk        = 48 // of those, for messages to many

	// retryFor is how long a message stays in a job after it is due.
	retryFor = 15 * time.Minute
)

// deviceID names a subscription.
type deviceID struct {
	user core.ID
	key  string
}

// device has the jobs of a subscription. One runs at a time, so no user can occupy a service.
type device struct {
	deviceID
	jobs    map[core.ID]*job // by tag; zero: the shared one
	running bool
	parked  []*job // their turn came while another ran
}

// job is a conversation on a device. It is waiting for its timer, in a line, parked or running.
type job struct {
	*device
	tag      core.ID
	messages []message // oldest first
	inBulk   bool      // it is in that line
	replaced bool      // by a job in the other line

	backoff time.Duration // owned by whoever runs the job
}

// message is news for one user, with its place in the log.
type message struct {
	notify.News
	origin core.Origin
	seq    uint64
	due    time.Time
	rank   notify.Rank
	bulk   bool
}

// service has the jobs of one push service that are due: [0] those with a message to few, [1] the others.
type service struct {
	lines   [2][]*job
	running [2]int
}

// queue holds the jobs, and runs each when it is due and its service has room.
type queue struct {
	ctx context.Context
	// run sends at most one of a job's due messages. It returns whether they are done, and how long the
	// job must pause.
	run     func(ctx context.Context, j *job, due []message, bulk bool) (done bool, pause time.Duration)
	expired atomic.Uint64 // times that a job has lost messages to retryFor

	mu       sync.Mutex
	jobs     int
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
		d = &device{deviceID: to, jobs: map[core.ID]*job{}}
		q.devices[to] = d
	}
	if d.jobs[tag] == nil && !m.Call && (len(d.jobs) >= maxDeviceJobs || len(d.jobs) >= fewDeviceJobs && q.jobs >= maxJobs) {
		tag = core.ID{}
	}
	j := d.jobs[tag]
	if j == nil || j.inBulk && !m.bulk {
		old := j
		if j = (&job{device: d, tag: tag}); old != nil {
			j.messages, old.replaced = old.messages, true
		} else {
			q.jobs++
		}
		d.jobs[tag] = j
		q.schedule(j, time.Until(m.due))
	}
	j.add(m)
}

// add makes room by dropping the oldest message that is least likely to notify. The last one stays, and
// so does the first, which says when the job is due.
func (j *job) add(m message) {
	if slices.ContainsFunc(j.messages, func(had message) bool { return had.Message == m.Message && had.At == m.At }) {
		return
	}
	if len(j.messages) >= maxJobMessages {
		i := slices.Index(j.messages, slices.MinFunc(j.messages[1:], func(a, b message) int { return cmp.Compare(a.rank, b.rank) }))
		j.messages = slices.Delete(j.messages, i, i+1)
	}
	j.messages = append(j.messages, m)
}

func (q *queue) schedule(j *job, after time.Duration) {
	time.AfterFunc(after, func() {
		q.mu.Lock()
		defer q.mu.Unlock()
		q.advance(j)
	})
}

// advance ends a job without messages, lets it wait for its first one, or puts it in line.
func (q *queue) advance(j *job) {
	switch {
	case q.ctx.Err() != nil:
	case len(j.messages) == 0:
		q.jobs--
		if delete(j.jobs, j.tag); len(j.jobs) == 0 {
			delete(q.devices, j.deviceID)
		}
	case time.Now().Before(j.messages[0].due):
		q.schedule(j, time.Until(j.messages[0].due))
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
		case j.replaced:
		case j.running && j.messages[0].Call:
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
	if j.messages = slices.DeleteFunc(j.messages, func(m message) bool { return now.Sub(m.due) >= retryFor }); len(j.messages) < had {
		q.expired.Add(1)
	}
	due := slices.DeleteFunc(slices.Clone(j.messages), func(m message) bool { return m.due.After(now) })
	j.running = true
	q.mu.Unlock()
	done, pause := q.run(q.ctx, j, due, bulk)
	q.mu.Lock()
	if j.running = false; done {
		j.messages = slices.DeleteFunc(j.messages, func(m message) bool { return slices.Contains(due, m) })
	}
	q.schedule(j, pause)
	if len(j.parked) > 0 {
		next := j.parked[0]
		j.parked = j.parked[1:]
		q.advance(next)
	}
}

// unfinished implements core.Consumer.Unfinished.
func (q *queue) unfinished() map[core.Origin]uint64 {
	q.mu.Lock()
	defer q.mu.Unlock()
	first := map[core.Origin]uint64{}
	for _, d := range q.devices {
		for _, j := range d.jobs {
			for _, m := range j.messages {
				if seq, found := first[m.origin]; !found || m.seq < seq {
					first[m.origin] = m.seq
				}
			}
		}
	}
	return first
}

// wait returns when no job runs. The context must have ended. Jobs keep their messages.
func (q *queue) wait() {
	q.size() // whoever held the lock may have started a worker; nobody will from now on
	q.workers.Wait()
}
