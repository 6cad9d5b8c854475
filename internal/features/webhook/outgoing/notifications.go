package outgoing

import (
	"context"
	"slices"
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/features/notify"
	"github.com/klatch-chat/klatch/internal/lib/retry"
)

// maxRecipients is the most recipients in one request. A message with more has several.
const maxRecipients = 500

type recipient struct {
	user
	Reason notify.Reason `json:"reason"`
}

// notDue is the time until an event's notification is due. It is returned once for an event.
type notDue time.Duration

func (notDue) Error() string { return "the notification is not due yet" }

// whenDue calls send, and again after the wait if it returns notDue.
func whenDue(ctx context.Context, send func() error) error {
	err := send()
	wait, early := err.(notDue)
	if !early {
		return err
	}
	if err := retry.Sleep(ctx, time.Duration(wait)); err != nil {
		return err
	}
	return send()
}

// notify sends notification.due for an event. Before the rule's delay or a postponement has passed it returns notDue.
func (d *delivery) notify(ctx context.Context, ev *engine.Event) error {
	if !slices.Contains(d.hook.Events, notificationDue) {
		return nil
	}
	if wait := time.Until(d.progress.until); wait > 0 {
		return notDue(wait)
	}
	news, audience, err := d.rule.Candidates(ev)
	if err != nil || len(audience.Users) == 0 {
		return err
	}
	if d.progress.recipients == nil {
		if wait := d.rule.Wait(news); wait > 0 && !d.progress.waited {
			d.progress.waited = true
			return notDue(wait)
		}
		d.progress.recipients, err = d.withoutPostponed(ctx, ev, news, audience.Users)
		if err != nil {
			return err
		}
	}
	for users := d.progress.recipients; len(users) > 0; users = d.progress.recipients {
		p, examined, err := d.notification(news, users)
		if err != nil || p == nil {
			return err
		}
		// Another attempt may have other recipients, and must then not count as a repeat.
		name := []byte(ev.ID().String())
		for _, r := range p.Data.Recipients {
			name = append(name, r.ID[:]...)
		}
		if err := d.deliver(ctx, engine.DerivedID("notification", string(name)), p); err != nil {
			return err
		}
		d.progress.recipients = users[examined:]
	}
	return nil
}

// withoutPostponed leaves those users to the postponer whose clients have postponed news, and returns the others.
func (d *delivery) withoutPostponed(ctx context.Context, ev *engine.Event, news notify.News, users []engine.ID) ([]engine.ID, error) {
	wait := min(time.Until(news.At.Std()), 0) + d.rule.Postponement()
	if wait <= 0 || d.postponer == nil || news.Urgent {
		return users, nil
	}
	others, postponed := []engine.ID{}, []engine.ID(nil)
	for _, user := range users {
		through, err := d.rule.PostponedThrough(user)
		if err != nil {
			return nil, err
		}
		if news.At <= through {
			postponed = append(postponed, user)
		} else {
			others = append(others, user)
		}
	}
	if postponed == nil || !d.postponer.postpone(ctx, ev, postponement{postponed, time.Now().Add(wait)}) {
		return users, nil
	}
	return others, nil
}

// notification returns the payload for the first recipients among some users, and how many users it has
// examined. It returns nil if there are none.
func (d *delivery) notification(news notify.News, users []engine.ID) (_ *payload, examined int, err error) {
	subject, err := d.rule.Load(news)
	if err != nil || subject == nil || !d.hook.covers(subject.InRoom) {
		return nil, 0, err
	}
	p := &payload{Type: notificationDue, Timestamp: news.At, Data: payloadData{Message: subject.Content, Reminder: news.Repeat}}
	for ; examined < len(users) && len(p.Data.Recipients) < maxRecipients; examined++ {
		reason, err := d.rule.Decide(subject, users[examined])
		var u *user
		if err == nil && reason != "" {
			u, err = userOf(d.engine, users[examined])
		}
		if err != nil {
			return nil, 0, err
		}
		if u != nil && !u.Bot { // bots read nothing, so everything would notify them
			u.Data = "" // that of maxRecipients would be megabytes
			p.Data.Recipients = append(p.Data.Recipients, recipient{*u, reason})
		}
	}
	if p.Data.Recipients == nil {
		return nil, 0, nil
	}
	details, err := d.engine.Details(engine.Message{Room: news.Room})
	if err == nil {
		p.Data.Room, err = roomOf(d.engine, details)
	}
	if err == nil {
		p.Data.Author, err = userOf(d.engine, subject.Content.User)
	}
	return p, examined, err
}
