package push

import (
	"context"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/features/calls"
	"github.com/klatch-chat/klatch/internal/features/notify"
)

const (
	// pauseFactor times the rule's delay is how long a conversation is silent after a notification.
	pauseFactor = 4
	// bulkSpread is the time over which the postponed jobs of a message to many become due again.
	bulkSpread = time.Second
	// errorPause is how long a job waits after an error that is not its push service's.
	errorPause = 10 * time.Second
)

// run implements queue.run.
func (s *Sender) run(ctx context.Context, to deviceID, batch []message, bulk bool) outcome {
	if bulk && s.pace.Wait(ctx) != nil {
		return outcome{owed: batch}
	}
	result, err := s.settle(ctx, to, batch)
	if bulk && result.reply.Result != "" {
		s.pace.ReserveN(time.Now(), requestCost-1) // the next jobs wait for the request
	}
	if err == nil {
		return result
	}
	if ctx.Err() == nil {
		s.noteFailure(to, 0, err, true)
	}
	return outcome{owed: batch, pause: errorPause}
}

// settle applies the rule to some messages of a conversation. If one of them is owed and no longer postponed,
// it sends one notification for all.
func (s *Sender) settle(ctx context.Context, to deviceID, batch []message) (outcome, error) {
	owed, chosen, err := s.choose(to.user, batch)
	if err != nil || len(owed) == 0 {
		return outcome{}, err
	}
	if err := s.postpone(to.user, owed); err != nil {
		return outcome{}, err
	}
	if !slices.ContainsFunc(owed, func(m message) bool { return !m.postponed }) {
		return outcome{owed: owed}, nil
	}
	sub, found, err := s.liveSubscription(ctx, to)
	if err != nil || !found {
		return outcome{}, err
	}
	n, err := s.notificationOf(to.user, &sub, chosen)
	if err != nil {
		return outcome{}, err
	}
	reply, err := s.deliver(ctx, to, &sub, n)
	if err != nil {
		return outcome{}, err
	}
	if reply.temporary {
		return outcome{owed: owed, reply: reply}, nil
	}
	if reply.Result != accepted && reply.Result != gone {
		s.refused.Add(1)
	}
	if chosen.ring == calls.Ringing { // the call is still owed if it is missed
		owed[0].due = time.Now().Add(n.lifetime)
		return outcome{owed: owed, reply: reply}, nil
	}
	return outcome{pause: pauseFactor * s.rule.Delay(), reply: reply}, nil
}

// postpone moves the messages that a user's client has postponed to the end of their wait.
func (s *Sender) postpone(user engine.ID, owed []message) error {
	through, err := s.rule.PostponedThrough(user)
	if err != nil {
		return err
	}
	now := time.Now()
	for i := range owed {
		m := &owed[i]
		until := m.since.Std().Add(s.rule.Postponement())
		m.postponed = !m.IsPrompt() && m.At <= through && until.After(now)
		if !m.postponed {
			continue
		}
		m.due = until
		if m.bulk {
			m.due = until.Add(rand.N(bulkSpread))
		}
	}
	return nil
}

// choice is a message, and why it notifies a user.
type choice struct {
	*notify.Subject
	reason notify.Reason // "": it does not
	ring   calls.Ring    // of a call's line
}

func (c choice) isMention() bool { return c.reason == notify.Mention || c.reason == notify.Urgent }

// choose returns those of some messages that are owed to a user now, and the one to show: the newest
// mention, or else the newest.
func (s *Sender) choose(user engine.ID, batch []message) (owed []message, best choice, _ error) {
	for _, m := range slices.Backward(batch) {
		c, err := s.decide(m.News, user)
		if err != nil {
			return nil, choice{}, err
		}
		if c.reason == "" {
			continue
		}
		owed = append(owed, m)
		mention, had := c.isMention(), best.isMention()
		if best.reason == "" || mention && !had || mention == had && c.At > best.At {
			best = c
		}
	}
	return owed, best, nil
}

func (s *Sender) decide(news notify.News, user engine.ID) (choice, error) {
	subject, err := s.rule.Load(news)
	if err != nil || subject == nil {
		return choice{}, err
	}
	if news.Call {
		return s.decideCall(subject, user)
	}
	reason, err := s.rule.Decide(subject, user)
	return choice{Subject: subject, reason: reason}, err
}

// notificationOf returns the notification of a message for one of a user's devices.
func (s *Sender) notificationOf(user engine.ID, sub *subscription, c choice) (notification, error) {
	authors, err := s.engine.UsersIn(&engine.Identity{User: user}, c.Room, []engine.ID{c.Content.User})
	if err != nil {
		return notification{}, err
	}
	var author engine.User
	if len(authors) > 0 {
		author = authors[0]
	}
	n := notification{payload: newPayload(sub, c.Subject, author), lifetime: lifetime, topic: topicOf(c)}
	if c.Call {
		n.markCall(c)
	}
	if strings.HasSuffix(sub.service(), s.badgeHosts) {
		n.AppBadge, err = s.rule.Badge(user)
		if err != nil {
			return notification{}, err
		}
		n.Notification.AppBadge = n.AppBadge
	}
	return n, nil
}
