package email

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/lib/retry"
)

const (
	maxWaiting  = 1024 // letters, each below a kilobyte; also jobs
	maxRequests = 16   // connections of MailFor

	requestWait = 8 * time.Second // less than commands wait for a response
	stopWait    = 2 * time.Second

	firstRetry   = 15 * time.Second // doubles
	longestRetry = 15 * time.Minute
	maxAttempts  = 100 // about a day
)

var errBusy = errors.New("too many mails wait for the mail server")

// delivery is a letter on its way.
type delivery struct {
	Letter
	to       Address
	refund   func()
	attempts int
	due      time.Time
}

// charge takes the next attempt from the letter's limit.
func (d *delivery) charge() (err error) {
	if d.refund = func() {}; d.Limit != nil {
		d.refund, err = d.Limit()
	}
	return err
}

// queue has the work that no request waits for.
type queue struct {
	ctx     context.Context
	cancel  func()
	running sync.WaitGroup
	jobs    chan func(context.Context) error
	ready   chan *delivery

	mu       sync.Mutex
	retries  []*delivery
	requests int           // connections of MailFor
	active   int           // jobs and attempts that are ready or running
	idle     chan struct{} // closed while active is zero
}

func (m *Mailer) startQueue() {
	m.ctx, m.cancel = context.WithCancel(context.Background())
	m.jobs, m.ready, m.idle = make(chan func(context.Context) error, maxWaiting), make(chan *delivery, maxWaiting), make(chan struct{})
	close(m.idle)
	serve(m, time.Tick(firstRetry/3), func(time.Time) { m.releaseRetries() })
	serve(m, m.jobs, func(job func(context.Context) error) {
		defer m.finish()
		m.Report(m.ctx, job(m.ctx))
	})
	for range cmp.Or(m.Connections, 2) {
		serve(m, m.ready, func(d *delivery) {
			defer m.finish()
			if d.Wanted != nil && !d.Wanted() {
				d.refund()
				return
			}
			m.retryAfter(d, m.attempt(d))
		})
	}
}

// serve handles the items of a channel until the mailer stops.
func serve[T any](m *Mailer, items <-chan T, handle func(T)) {
	m.running.Go(func() {
		for m.ctx.Err() == nil {
			select {
			case item := <-items:
				handle(item)
			case <-m.ctx.Done():
			}
		}
	})
}

func (m *Mailer) stopQueue() {
	select {
	case <-m.Flush():
	case <-time.After(stopWait):
	}
	m.mu.Lock()
	if m.active+len(m.retries) > 0 {
		defer m.Report(context.Background(), errors.New("the node stops while mail waits"))
	}
	m.cancel() // with the lock, so that MailFor starts nothing after it
	m.mu.Unlock()
	m.running.Wait()
}

// Flush starts the retries that are due. Its channel closes when only later retries are left.
func (m *Mailer) Flush() <-chan struct{} {
	m.releaseRetries()
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.idle
}

func (m *Mailer) beginLocked() {
	if m.active++; m.active == 1 {
		m.idle = make(chan struct{})
	}
}

func (m *Mailer) finish() {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.active--; m.active == 0 {
		close(m.idle)
	}
}

func (m *Mailer) drop(why error) {
	m.dropped.Add(1)
	m.Report(m.ctx, why)
}

// Later runs a job in the background, so that neither its result nor its duration shows in a response.
// The job sends with Queue. Later drops it if too many wait.
func (m *Mailer) Later(job func(context.Context) error) {
	m.mu.Lock()
	m.beginLocked()
	m.mu.Unlock()
	select {
	case m.jobs <- job:
	default:
		m.drop(errBusy)
		m.finish()
	}
}

// Queue sends a letter in the background, unless its limit is used up, and retries after temporary failures.
func (m *Mailer) Queue(to Address, l Letter) { m.enqueue(&delivery{Letter: l, to: to}) }

func (m *Mailer) enqueue(d *delivery) {
	if d.charge() != nil {
		return
	}
	m.mu.Lock()
	m.beginLocked()
	room := maxWaiting
	if d.Kind == Reset { // which anybody can request
		room /= 2
	}
	m.supersedeLocked(d)
	full := len(m.ready)+len(m.retries) >= room
	m.mu.Unlock()
	if !full {
		select {
		case m.ready <- d:
			return
		default:
		}
	}
	d.refund()
	m.drop(errBusy)
	m.finish()
}

// supersedeLocked lets a password reset replace one that waits for a retry. Failures do not count against
// the limit, so requests for one address could otherwise fill the queue.
func (m *Mailer) supersedeLocked(d *delivery) {
	if d.Kind == Reset {
		m.retries = slices.DeleteFunc(m.retries, func(old *delivery) bool { return old.Kind == Reset && old.to.Address == d.to.Address })
	}
}

func (m *Mailer) attempt(d *delivery) error {
	d.attempts++
	err := m.Mail(m.ctx, d.to, d.Letter)
	if m.Report(m.ctx, err); err != nil && !Permanent(err) {
		d.refund()
	}
	return err
}

// retryAfter schedules the next attempt, if the result of the last one calls for it.
func (m *Mailer) retryAfter(d *delivery, err error) {
	if err != nil && (Permanent(err) || !m.schedule(d)) && d.Failed != nil {
		d.Failed()
	}
}

// schedule reports whether a letter gets another attempt.
func (m *Mailer) schedule(d *delivery) bool {
	d.due = m.engine.Now().Add(retry.Nth(d.attempts-1, firstRetry, longestRetry))
	m.mu.Lock()
	defer m.mu.Unlock()
	if d.Wanted == nil || d.attempts >= maxAttempts || d.Expires != 0 && d.due.After(d.Expires.Std()) || len(m.retries) >= maxWaiting {
		m.dropped.Add(1)
		return false
	}
	m.supersedeLocked(d)
	m.retries = append(m.retries, d)
	return true
}

func (m *Mailer) releaseRetries() {
	var due, later []*delivery
	now := m.engine.Now()
	m.mu.Lock()
	for _, d := range m.retries {
		if d.due.After(now) {
			later = append(later, d)
		} else {
			due = append(due, d)
		}
	}
	m.retries = later
	m.beginLocked() // Flush must not miss what is in neither list
	m.mu.Unlock()
	defer m.finish()
	for _, d := range due {
		m.enqueue(d)
	}
}

// MailFor sends a letter for a request. After an error the letter has not been sent, and never will be;
// only administrators learn what the mail server said. If that server is slow, or the caller hangs up,
// MailFor returns nil, and the letter continues as with Queue.
func (m *Mailer) MailFor(ctx context.Context, who *engine.Identity, to Address, l Letter) error {
	d := &delivery{Letter: l, to: to}
	if err := d.charge(); err != nil {
		return err
	}
	waiting, cancel := context.WithTimeout(ctx, requestWait)
	defer cancel()
	result, err := m.startAttempt(waiting, d)
	if err != nil {
		d.refund()
		m.drop(err)
	} else {
		select {
		case err = <-result:
		case <-waiting.Done():
			m.engine.Logger().Info("an e-mail still waits for the mail server")
		}
	}
	if err == nil {
		return nil
	}
	// Not CodeUnavailable: clients and load balancers would take the node for unhealthy.
	refusal := &engine.Error{Code: engine.CodeConflict, Message: "the e-mail could not be sent"}
	if m.engine.Administers(who) == nil {
		refusal.Message += ": " + err.Error()
	}
	return refusal
}

// startAttempt bypasses the letters that wait. Either the caller receives the result, or the queue does.
func (m *Mailer) startAttempt(waiting context.Context, d *delivery) (<-chan error, error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.requests >= maxRequests || m.ctx.Err() != nil {
		return nil, errBusy
	}
	m.requests++
	m.beginLocked()
	result := make(chan error)
	m.running.Go(func() {
		defer m.finish()
		err := m.attempt(d)
		m.mu.Lock()
		m.requests--
		m.mu.Unlock()
		select {
		case result <- err:
		case <-waiting.Done():
			m.retryAfter(d, err)
		}
	})
	return result, nil
}
