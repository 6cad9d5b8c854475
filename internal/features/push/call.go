package push

import (
	"cmp"
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/features/calls"
	"github.com/klatch-chat/klatch/internal/features/notify"
)

// A direct call has a job of its own that waits for no reader. Its push lasts as long as the ring, and a
// second one follows only if the call is missed. No push ends the ringing, because that would have to show
// something: the service worker asks the server instead.

// decideCall is decide for a call's line. While it rings, neither reading nor activity silences it.
func (s *Sender) decideCall(subject *notify.Subject, user engine.ID) (c choice, err error) {
	c.Subject = subject
	switch c.ring, err = calls.RingOf(s.engine, &subject.Content, user); c.ring {
	case calls.Missed:
		c.reason, err = s.rule.Decide(subject, user)
	case calls.Ringing:
		concern, err1 := s.engine.ConcernOf(user, subject.InRoom, &subject.Content)
		may, err2 := notify.MayRing(s.engine, user, subject.Content.User, subject.InRoom)
		if err = cmp.Or(err1, err2); concern.Mentioned && may {
			c.reason = notify.Mention
		}
	}
	return c, err
}

// markCall makes a notification that of a call. Safari shows this body, and the page's service worker translates
// it. It has no text of a user, so there is nothing to hide.
func (n *notification) markCall(c choice) {
	body := calls.MissedBody
	if c.ring == calls.Ringing {
		body = c.Content.Body
		left := time.Until(c.Message.Time().Std().Add(calls.RingFor))
		n.lifetime = max(left, 0).Truncate(time.Second) + time.Second
	}
	n.Notification.Body, n.Notification.Data.Call = "📞 "+body, string(c.ring)
}
