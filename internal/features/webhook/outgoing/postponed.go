package outgoing

import (
	"context"
	"time"

	"github.com/klatch-chat/klatch/engine"
)

// A recipient whose client has postponed a message gets notification.due later, in a request of its own. That
// must hold up no other event, so each webhook has a second dispatcher for those requests. The consumer's
// position waits for both.

// postponement has the recipients that an event's notification is still owed to.
type postponement struct {
	users []engine.ID // in order
	until time.Time
}

// maxPostponed bounds the recipients in a dispatcher, of 16 bytes each. Further ones are notified at once.
const maxPostponed = 500_000

// newPostponer returns the dispatcher of a webhook's postponed notifications.
func newPostponer(w *worker, hook webhook) *dispatcher {
	hook.Concurrency = max(1, hook.Concurrency)
	d := newDispatcher(w, hook)
	d.postponements = map[engine.ID]postponement{}
	return d
}

// postpone queues the notification of some users, and reports false if too many are waiting.
func (d *dispatcher) postpone(ctx context.Context, ev *engine.Event, p postponement) bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	if _, queued := d.postponements[ev.ID()]; queued {
		return true
	}
	if d.postponedUsers+len(p.users) > maxPostponed || !d.addLocked(ctx, ev) {
		return false
	}
	d.postponements[ev.ID()] = p
	d.postponedUsers += len(p.users)
	return true
}

// progressOf returns where the delivery of an event begins.
func (d *dispatcher) progressOf(event engine.ID) progress {
	d.mu.Lock()
	defer d.mu.Unlock()
	p, found := d.postponements[event]
	if !found {
		return progress{event: event}
	}
	return progress{event: event, sent: true, recipients: p.users, until: p.until}
}

func (d *dispatcher) forgetLocked(event engine.ID) {
	d.postponedUsers -= len(d.postponements[event].users)
	delete(d.postponements, event)
}

// unfinishedOf implements engine.Consumer.Unfinished. An event enters the postponer before it leaves the
// first dispatcher, so that must be asked first.
func unfinishedOf(dispatchers ...*dispatcher) func() map[engine.Origin]uint64 {
	return func() map[engine.Origin]uint64 {
		lowest := map[engine.Origin]uint64{}
		for _, d := range dispatchers {
			d.lowerToUnfinished(lowest)
		}
		return lowest
	}
}
