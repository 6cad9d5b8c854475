package push

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/notify"
)

const (
	maxJobs        = 200_000 // about 500 bytes each; beyond that the consumer waits
	maxJobMessages = 20      // older ones are covered by the notification of a newer one
	maxRequests    = 64      // to one push service at a time
	maxBulk        = 48      // of those, for messages to many

	bulkSize = 100 // candidates from which a message counts as one to many
)

// jobKey names a conversation on a device.
type jobKey struct {
	user   engine.ID
	device string
	tag    engine.ID // the room, or the root of replies that only their thread shows
}

// job is waiting for its timer, in the line of its service, or running.
type job struct {
	jobKey
	messages []message // oldest first

	// Owned by whoever runs the job.
	failingSince time.Time
	backoff      time.Duration
}

// message is news, with its place in the log.
type message struct {
	notify.News
	origin engine.Origin
	seq    uint64
	due    time.Time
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
	run func(ctx context.Context, j *job, due []message, bulk bool) (done bool, pause time.Duration)

	mu       sync.Mutex
	jobs     map[jobKey]*job
	services map[string]*service
	workers  sync.WaitGroup
}

func (q *queue) size() int {
	q.mu.Lock()
	defer q.mu.Unlock()
	return len(q.jobs)
}

func (q *queue) add(key jobKey, m message) {
	q.mu.Lock()
	defer q.mu.Unlock()
	j := q.jobs[key]
	if j == nil {
		j = &job{jobKey: key}
		q.jobs[key] = j
		q.schedule(j, time.Until(m.due))
	}
	if !slices.ContainsFunc(j.messages, func(had message) bool { return had.News == m.News }) {
		if j.messages = append(j.messages, m); len(j.messages) > maxJobMessages {
			j.messages = slices.Delete(j.messages, 1, 2) // the first is due first, so the job cannot starve
		}
	}
}

func (q *queue) schedule(j *job, after time.Duration) {
	time.AfterFunc(after, func() {
		q.mu.Lock()
		defer q.mu.Unlock()
		q.advance(j)
	})
}

// advance ends a job whose timer has fired, lets it wait for its first message, or puts it in line.
func (q *queue) advance(j *job) {
	switch {
	case q.ctx.Err() != nil:
	case len(j.messages) == 0:
		delete(q.jobs, j.jobKey)
	case time.Now().Before(j.messages[0].due):
		q.schedule(j, time.Until(j.messages[0].due))
	default:
		name := serviceOf(j.device)
		s := q.services[name]
		if s == nil {
			s = &service{}
			q.services[name] = s
		}
		line, limit := 1, maxBulk
		if slices.ContainsFunc(j.messages, func(m message) bool { return !m.bulk }) {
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
		j, now := s.lines[line][0], time.Now()
		s.lines[line] = s.lines[line][1:]
		due := slices.DeleteFunc(slices.Clone(j.messages), func(m message) bool { return m.due.After(now) })
		q.mu.Unlock()
		done, pause := q.run(q.ctx, j, due, line == 1)
		q.mu.Lock()
		if done {
			j.messages = slices.DeleteFunc(j.messages, func(m message) bool { return slices.Contains(due, m) })
		}
		q.schedule(j, pause)
	}
	if s.running[line]--; s.running == [2]int{} {
		delete(q.services, name)
	}
}

// unfinished implements engine.Consumer.Unfinished.
func (q *queue) unfinished() map[engine.Origin]uint64 {
	q.mu.Lock()
	defer q.mu.Unlock()
	first := map[engine.Origin]uint64{}
	for _, j := range q.jobs {
		for _, m := range j.messages {
			if seq, found := first[m.origin]; !found || m.seq < seq {
				first[m.origin] = m.seq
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
