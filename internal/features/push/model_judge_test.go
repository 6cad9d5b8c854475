package push

import (
	"net/http"
	"slices"
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/testenv/pushservice"
)

// promised is the time of guarantee I15.
const promised = 3 * time.Minute

// debt is a message that should notify a person.
type debt struct {
	engine.Message
	to           *person
	conversation engine.ID
	posted       time.Time
	seenAt       time.Time
	silenced     bool      // at some time since it was posted
	open         []*gadget // those that it is still owed to
	note         string    // for the tally
}

func (d *gadget) applyFailure(status int) {
	switch status {
	case 0:
		d.RespondWith(nil)
	case http.StatusForbidden:
		d.refusals = d.fail(status, "")
	default:
		d.fail(status, "")
	}
}

// isSilenced follows the manual: a muted room notifies only of followed threads.
func (d *debt) isSilenced(t time.Time) bool {
	return d.to.isQuiet(t) || d.to.muted[d.Room] && !d.ThreadOnly
}

func (w *world) excuseSilenced() {
	for _, d := range w.debts {
		d.silenced = d.silenced || d.isSilenced(time.Now())
	}
}

func (w *world) judge() {
	w.excuseSilenced()
	for _, p := range w.people {
		for _, device := range p.devices() {
			pushes := device.Received()
			for _, push := range pushes[device.taken:] {
				w.judgePush(p, device, push)
			}
			device.taken = len(pushes)
		}
	}
	for _, d := range w.debts {
		d.open = slices.DeleteFunc(d.open, func(device *gadget) bool { return w.isExcused(d, device) })
		late := time.Since(d.posted) > promised && time.Since(w.recovered) > promised && w.failure == 0
		if late && len(d.open) > 0 {
			w.fatalf("%s has missed %q%s of %s ago", d.to.name, d.Body, d.note, time.Since(d.posted))
		}
	}
	w.debts = slices.DeleteFunc(w.debts, func(d *debt) bool { return !d.seenAt.IsZero() && time.Since(d.seenAt) > time.Hour })
}

func (w *world) judgePush(to *person, device *gadget, push pushservice.Push) {
	n := push.Notification
	if n.Tag == "sign_in" {
		if device.warned && w.crashed.Before(device.shownAt[n.Tag]) || device.ends.Sub(push.At) > maxWarning {
			w.fatalf("%s is warned needlessly: the session ends at %s", to.name, device.ends)
		}
		device.warned, device.shownAt[n.Tag] = true, push.At
		w.tally["warned"]++
		return
	}
	i := slices.IndexFunc(w.debts, func(d *debt) bool { return d.to == to && d.ID.String() == n.Data.Message })
	if i < 0 {
		w.fatalf("%s is not owed %s", to.name, push.Payload)
	}
	if d := w.debts[i]; d.isSilenced(push.At) || !d.seenAt.IsZero() && d.seenAt.Before(push.At) || push.At.After(device.ends) {
		w.fatalf("%s is notified needlessly of %s", to.name, push.Payload)
	}
	if first, again := device.shownAt[n.Data.Message]; again && w.crashed.Before(first) {
		w.fatalf("%s is notified twice of %s", to.name, push.Payload)
	}
	device.shownAt[n.Data.Message] = push.At
	for _, d := range w.debts { // one push stands for its conversation
		if d.to == to && d.conversation.String() == n.Tag && push.At.Sub(d.posted) >= delay && slices.Contains(d.open, device) {
			d.open = slices.DeleteFunc(d.open, func(other *gadget) bool { return other == device })
			w.tally["pushed"+d.note]++
		}
	}
}

// isExcused reports whether a device needs no push, for one of the reasons that the manual states.
func (w *world) isExcused(d *debt, device *gadget) bool {
	var reason string
	switch {
	case !d.seenAt.IsZero():
		reason = "seen"
	case d.silenced:
		reason = "silenced"
	case time.Now().After(device.ends):
		reason = "signed out"
	case time.Since(d.posted) >= lifetime:
		reason = "a day old"
	case device.refusals != nil && slices.ContainsFunc(device.refusals(), d.posted.Before):
		reason = "refused"
	default:
		return false
	}
	w.tally[reason]++
	return true
}
