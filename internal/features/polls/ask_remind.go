package polls

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/feature"
	"github.com/klatch-chat/klatch/internal/lifecycle"
)

// Each write of this record notifies those who still owe an answer. An urgent ask has its first with the post.
// A restored room has none, and so repeats nothing.
var reminders = engine.RecordType[reminder]{Name: "message.ask-reminder", Owner: lifecycle.Message, NoCopy: true}

const (
	repeatEvery  = 5 * time.Minute // also the least time before a reminder by hand
	maxRepeats   = 6
	maxReminders = 10

	tick       = 5 * time.Second
	sweepEvery = time.Minute

	remindedType = "ask_reminded"
)

type reminder struct {
	At      engine.Time `json:"at"`
	Repeats int         `json:"repeats,omitempty"` // by the scheduler
	ByHand  int         `json:"by_hand,omitempty"`
}

func (r reminder) wait(now time.Time) time.Duration { return r.At.Std().Add(repeatEvery).Sub(now) }

// AskReminded names an ask whose people are reminded.
type AskReminded struct {
	Type string      `json:"type"` // ask_reminded
	Room engine.ID   `json:"room"`
	ID   engine.ID   `json:"id"`
	At   engine.Time `json:"at"` // of the latest reminder
}

func remindedNotice(r engine.Record[reminder], found bool) *AskReminded {
	if !found {
		return nil
	}
	return &AskReminded{remindedType, r.Owner.Room, r.Owner.Message, r.Value.At}
}

// IsReminder reports whether a record notifies those who owe an answer to its message.
func IsReminder(p *engine.RecordSet) bool { return p.Type == reminders.Name && p.Value != "" }

var errManyReminders = &engine.Error{Code: engine.CodeConflict, Message: fmt.Sprintf("an ask has at most %d reminders", maxReminders)}

func remind(ctx context.Context, c *feature.Call, none feature.None) (feature.None, error) {
	state, err := readAsAsker(c)
	if err != nil {
		return none, err
	}
	if err := mayRemind(c, state); err != nil {
		return none, err
	}
	return none, c.Update(ctx, func(u *engine.Update) error {
		last, _, err := reminders.Get(u, c.OfMessage(), "")
		if err != nil {
			return err
		}
		now := u.Now()
		if wait := last.wait(now.Std()); wait > 0 {
			return &engine.Error{Code: engine.CodeConflict, Message: "they were notified less than five minutes ago", RetryAfter: wait}
		}
		if last.ByHand >= maxReminders {
			return errManyReminders
		}
		return reminders.Set(u, c.OfMessage(), "", reminder{At: now, Repeats: last.Repeats, ByHand: last.ByHand + 1})
	})
}

// mayRemind refuses an asker who could not post the ask now.
func mayRemind(c *feature.Call, state *AskState) error {
	e := c.Engine
	_, err := e.Authorize(c.Who, c.Room, engine.RightReply)
	if errors.Is(err, engine.ErrForbidden) {
		_, err = e.Authorize(c.Who, c.Room, engine.RightModerate)
	}
	if err != nil {
		return err
	}
	if !state.IsPending() {
		return errEnded
	}
	if state.IsUrgent() {
		if err := e.May(e.Store(), c.Who, engine.PermitSendUrgent); err != nil {
			return err
		}
	}
	return admitDisturbance(e, c.Who)
}

// startRepeating runs the scheduler on one node. It does not wait for a majority: a repeat too many does less harm
// than none.
func startRepeating(e *engine.Engine, _ feature.Settings) (func() error, error) {
	var swept, warned time.Time
	return feature.Periodically(e, "asks", tick, func(ctx context.Context, _ func() bool) {
		err := RepeatDue(ctx, e)
		if err == nil && time.Since(swept) >= sweepEvery {
			swept = time.Now()
			err = RemoveEnded(ctx, e)
		}
		if err != nil && ctx.Err() == nil && time.Since(warned) > time.Minute {
			warned = time.Now()
			e.Logger().Warn("could not repeat urgent messages; trying again", "err", err)
		}
	}), nil
}

// eachOpenAsk calls visit for every entry. One that fails does not keep the others from their turn.
func eachOpenAsk(e *engine.Engine, visit func(openAsk) error) error {
	index, err := openIndexes.Get(e, engine.ID{})
	if err != nil {
		return err
	}
	var first error
	for _, inRoom := range index.byRoom {
		for _, o := range inRoom {
			first = engine.FirstError(first, visit(o))
		}
	}
	return first
}

// RepeatDue repeats the urgent asks whose time has come.
func RepeatDue(ctx context.Context, e *engine.Engine) error {
	return eachOpenAsk(e, func(o openAsk) error {
		if !o.Urgent {
			return nil
		}
		return engine.IgnoreNotFound(o.repeatIfDue(ctx, e))
	})
}

func (o openAsk) repeatIfDue(ctx context.Context, e *engine.Engine) error {
	last, found, err := reminders.Get(e.Store(), o.of, "")
	if err != nil || !found || last.Repeats >= maxRepeats || last.wait(e.Now()) > 0 {
		return err
	}
	_, state, err := o.load(e)
	if err != nil || state == nil || !state.IsPending() {
		return err
	}
	if o.Author != engine.SystemUserID && e.Refuses(&engine.Identity{User: o.Author}) {
		return nil
	}
	room, err := e.Store().Room(o.of.Room)
	if err != nil || room.Archived { // nobody could answer
		return err
	}
	_, err = e.Update(ctx, func(u *engine.Update) error {
		present, _, err := reminders.Get(u, o.of, "")
		if err != nil || present != last {
			return err
		}
		return reminders.Set(u, o.of, "", reminder{At: u.Now(), Repeats: last.Repeats + 1, ByHand: last.ByHand})
	})
	return err
}

// RemoveEnded removes the entries of asks that are decided, expired or deleted.
func RemoveEnded(ctx context.Context, e *engine.Engine) error {
	return eachOpenAsk(e, func(o openAsk) error {
		ended, err := o.hasEnded(e)
		if err != nil || !ended {
			return err
		}
		_, err = e.Update(ctx, func(u *engine.Update) error {
			return openAsks.Remove(u, engine.OfServer, openKey(o.of, o.version))
		})
		return err
	})
}

// hasEnded reports whether an entry will never be needed. That of another text stays until the ask expires,
// because the edit that brings the text may be on its way.
func (o openAsk) hasEnded(e *engine.Engine) (bool, error) {
	t, found, err := askTerms.Get(e.Store(), o.of, "")
	if err != nil {
		return false, err
	}
	if !found { // the message is gone, unless the rest of its commit is on its way
		return e.Now().Sub(o.of.Message.Time().Std()) > time.Hour, nil
	}
	if !e.Now().Before(t.EndsAt.Std()) {
		return true, nil
	}
	_, state, err := o.load(e)
	if err != nil || state == nil {
		return false, err
	}
	return !state.IsPending(), nil
}
