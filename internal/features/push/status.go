package push

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/lib/retry"
	"github.com/klatch-chat/klatch/internal/lifecycle"
)

// The node that sends knows the exact status of a device. It stores the status when the result changes, when
// it stops, and otherwise once an hour: a record for each notification would double the log.

const (
	statusMaxAge = time.Hour
	// After a message to many, statuses are stored in small writes with pauses, so that posts do not wait.
	statusBatch = 20
	statusPause = 100 * time.Millisecond
	// closingBatch is the size of a write when the node stops.
	closingBatch = 500
)

// statusRecords belong to users, and have the keys of subscriptions.
var statusRecords = engine.RecordType[status]{Name: "push.status", Owner: lifecycle.User, Personal: true}

type status struct {
	Last    PushResult  `json:"last"`
	Waiting waiting     `json:"waiting"`
	Warned  engine.Time `json:"warned,omitzero"` // the end of the sign-in of which the device has been warned
}

// merge adds what another node knows.
func (s *status) merge(other status) {
	if other.Last.At >= s.Last.At {
		s.Last = other.Last
	}
	s.Waiting.merge(other.Waiting)
	s.Warned = max(s.Warned, other.Warned)
}

// statuses has the statuses that are not stored yet. It is safe for concurrent use.
type statuses struct {
	engine *engine.Engine

	mu      sync.Mutex
	pending map[deviceID]pendingStatus
}

type pendingStatus struct {
	status
	due engine.Time
}

func (c *statuses) read(of deviceID) (status, error) {
	c.mu.Lock()
	pending := c.pending[of] // first, because it is removed after it has been stored
	c.mu.Unlock()
	stored, _, err := statusRecords.Get(c.engine.Store(), ofUser(of.user), of.key)
	if err != nil {
		return status{}, err
	}
	stored.merge(pending.status)
	return stored, nil
}

// note changes a status that read has returned.
func (c *statuses) note(of deviceID, before, after status) {
	due := before.Last.At + engine.Time(statusMaxAge.Milliseconds())
	if after.Last.Result != before.Last.Result || after.Warned != before.Warned {
		due = 0
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	p, found := c.pending[of]
	if !found || due < p.due {
		p.due = due
	}
	p.merge(after)
	c.pending[of] = p
}

// storeDue stores the statuses whose time has come.
func (c *statuses) storeDue(ctx context.Context) error {
	for batch := range slices.Chunk(c.dueBy(time.Now()), statusBatch) {
		if err := c.store(ctx, batch); err != nil {
			return err
		}
		if retry.Sleep(ctx, statusPause) != nil {
			return ctx.Err()
		}
	}
	return nil
}

// storeAll stores all statuses at once.
func (c *statuses) storeAll(ctx context.Context) error {
	for batch := range slices.Chunk(c.dueBy(time.Now().Add(2*statusMaxAge)), closingBatch) {
		if err := c.store(ctx, batch); err != nil {
			return err
		}
	}
	return nil
}

func (c *statuses) dueBy(t time.Time) (list []deviceID) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for id, p := range c.pending {
		if !p.due.Std().After(t) {
			list = append(list, id)
		}
	}
	return list
}

func (c *statuses) store(ctx context.Context, batch []deviceID) error {
	values := make([]status, len(batch))
	c.mu.Lock()
	for i, id := range batch {
		values[i] = c.pending[id].status
	}
	c.mu.Unlock()
	_, err := c.engine.Update(ctx, func(u *engine.Update) error {
		for i, id := range batch {
			if err := storeStatus(u, id, values[i]); engine.IgnoreNotFound(err) != nil {
				return err
			}
		}
		return nil
	})
	if err != nil {
		return err
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	for i, id := range batch {
		if c.pending[id].status == values[i] {
			delete(c.pending, id)
		}
	}
	return nil
}

// storeStatus returns ErrNotFound if the subscription has been removed.
func storeStatus(u *engine.Update, of deviceID, value status) error {
	if _, err := u.Record(of.user, engine.ID{}, subscriptions.Name, of.key); err != nil {
		return err
	}
	stored, _, err := statusRecords.Get(u, ofUser(of.user), of.key)
	if err != nil {
		return err
	}
	stored.merge(value)
	return statusRecords.Set(u, ofUser(of.user), of.key, stored)
}

// removeStaleStatuses removes the statuses whose subscription an earlier release or a revocation has removed.
func removeStaleStatuses(u *engine.Update, owner engine.RecordOwner, subscribed []engine.Record[subscription]) error {
	list, err := statusRecords.List(u, owner)
	if err != nil {
		return err
	}
	for _, r := range list {
		if slices.ContainsFunc(subscribed, func(s engine.Record[subscription]) bool { return s.Key == r.Key }) {
			continue
		}
		if err := statusRecords.Remove(u, owner, r.Key); err != nil {
			return err
		}
	}
	return nil
}
