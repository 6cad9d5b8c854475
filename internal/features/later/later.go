package later

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/feature"
	"github.com/klatch-chat/klatch/internal/lib/lazyregexp"
	"github.com/klatch-chat/klatch/internal/lifecycle"
)

const (
	kindMessage  = "message"
	kindReminder = "reminder"

	maxAhead = 366 * 24 * time.Hour
	maxNote  = 200 // characters
)

// Feature is the feature.
var Feature = feature.Feature{
	Name: "later", Summary: "scheduled messages and reminders", PersonalData: personalData,
	Records: lifecycle.List(items, chunks, index), Start: start,
	Operations: []feature.Operation{{
		ID: "listLater", Access: feature.Account, Summary: "List your scheduled messages and reminders, soonest first",
		Method: "GET", Path: "/me/later", Paged: true, Params: []feature.Parameter{withReminded}, Handler: feature.Handle(list),
	}, {
		ID: "addLater", Access: feature.Account, Pace: engine.PacePrivate, Summary: "Schedule a message or a reminder. You may have 100",
		Method: "POST", Path: "/me/later", Creates: true, Confirms: true, Params: []feature.Parameter{keepReminder}, Errors: []engine.Code{engine.CodeNotFound, engine.CodeConflict}, Handler: feature.Handle(add),
		Example: `{"kind":"reminder","body":"water the plants","in_s":86400,"nonce":"1"}`,
	}, {
		ID: "changeLater", Access: feature.Account, Pace: engine.PacePrivate, Summary: "Change the time or text of a scheduled message or reminder, unless it is due",
		Method: "PATCH", Path: "/me/later/{item}", Confirms: true, Errors: feature.Conflict, Example: `{"in_s":86400}`, Handler: feature.Handle(change),
	}, {
		ID: "cancelLater", Access: feature.Account, Pace: engine.PaceFree, Summary: "Delete a scheduled message or reminder, unless it is due",
		Method: "DELETE", Path: "/me/later/{item}", Confirms: true, Errors: feature.Conflict, Handler: feature.Handle(cancel),
	}},
	Notices: []feature.Notice{feature.Notify(engine.Prompt, noticeType, "One of the user's scheduled messages or reminders was added, changed, deleted or sent", items,
		func(engine.Record[item], bool) *LaterChanged { return &LaterChanged{noticeType} })},
}

var (
	keepReminder = feature.Parameter{Name: "keep", Schema: "type=boolean,default=false", Description: "Keep a reminder for up to 30 days after it has fired, until you delete it or give it a new time"}
	withReminded = feature.Parameter{Name: "reminded", Schema: "type=boolean,default=false", Description: "Also list the kept reminders that have fired"}
)

const noticeType = "later_changed"

// LaterChanged says that the list of scheduled messages and reminders is outdated.
type LaterChanged struct {
	Type string `json:"type"` // later_changed
}

// LaterItem is a scheduled message or a reminder.
type LaterItem struct {
	ID         engine.ID   `json:"id"`
	Kind       string      `json:"kind" schema:"enum=message|reminder"`
	At         engine.Time `json:"at"`
	Body       string      `json:"body"`
	Room       engine.ID   `json:"room,omitzero"`
	Message    engine.ID   `json:"message,omitzero"`
	ThreadOnly bool        `json:"thread_only,omitempty"`
	Failure    string      `json:"failure,omitempty"`  // why it was not sent. A new time schedules it again
	Reminded   bool        `json:"reminded,omitempty"` // it has fired, and was kept. A new time snoozes it
}

func (it item) view() LaterItem {
	return LaterItem{it.ID, it.Kind, it.At, it.body, it.Room, it.Message, it.ThreadOnly, it.Failure, it.Reminded}
}

// LaterList is a page of scheduled messages and reminders.
type LaterList feature.List[LaterItem]

func itemsOf(e *engine.Engine, user engine.ID) ([]LaterItem, error) {
	stored, err1 := items.List(e.Store(), engine.OfUser(user))
	ids := make([]engine.ID, len(stored))
	for i, r := range stored {
		ids[i] = r.Value.ID
	}
	all, err2 := engine.Each(ids, func(id engine.ID) (LaterItem, error) {
		it, err := load(e.Store(), user, id)
		if err != nil { // a change may have replaced the text after the item was read
			it, err = load(e.Store(), user, id)
		}
		return it.view(), err
	})
	return all, cmp.Or(err1, err2)
}

func personalData(_ context.Context, e *engine.Engine, user engine.ID) (any, error) {
	return itemsOf(e, user)
}

func list(_ context.Context, c *feature.Call, _ feature.None) (LaterList, error) {
	all, err1 := itemsOf(c.Engine, c.Who.User)
	reminded, err2 := feature.BoolParam(c.Query, withReminded.Name)
	all = slices.DeleteFunc(all, func(it LaterItem) bool { return it.Reminded && !reminded })
	page, err3 := feature.Cut(c, all, func(it LaterItem) (engine.Time, engine.ID) { return math.MaxInt64 - it.At, it.ID })
	return feature.NewList(page, c.Next), cmp.Or(err1, err2, err3)
}

// LaterChange is what changes of a scheduled message or reminder.
type LaterChange struct {
	At   *engine.Time `json:"at,omitempty"`                      // at most a year ahead
	In   *int64       `json:"in_s,omitempty" schema:"minimum=0"` // in place of at: seconds from now
	Body *string      `json:"body,omitempty"`                    // the message, or a reminder's note of up to 200 characters
}

// NewLaterItem is a message or a reminder to schedule. It needs at or in_s.
type NewLaterItem struct {
	Kind string `json:"kind" schema:"enum=message|reminder"`
	LaterChange
	Room       string `json:"room,omitempty" schema:"Id"`    // required, except for a reminder that has only a note
	Message    string `json:"message,omitempty" schema:"Id"` // the one to reply to, or to be reminded of
	ThreadOnly bool   `json:"thread_only,omitempty"`
	Nonce      string `json:"nonce,omitempty" schema:"maxLength=64"`     // replaces the waiting item with this nonce, so a request can be repeated
	PageURL    string `json:"page_url,omitempty" schema:"maxLength=300"` // with which a reminder's link begins; default: the server's
}

var (
	validPage = lazyregexp.New(`^https?://[\w.:/%~\[\]-]{1,290}$`)
	errDue    = &engine.Error{Code: engine.CodeConflict, Message: "it is too late to change this: it is being sent"}
	errNoItem = &engine.Error{Code: engine.CodeNotFound, Message: "it is not scheduled: it may have been sent or deleted already"}
	errInApp  = &engine.Error{Code: engine.CodeConflict, Message: "in app mode there are no reminders"}
)

func add(ctx context.Context, c *feature.Call, in NewLaterItem) (LaterItem, error) {
	room, err1 := feature.IDField("room", in.Room)
	message, err2 := feature.IDField("message", in.Message)
	keep, err3 := feature.BoolParam(c.Query, keepReminder.Name)
	if err := cmp.Or(err1, err2, err3, engine.CheckText("nonce", in.Nonce, 0, 64)); err != nil {
		return LaterItem{}, err
	}
	it := item{Kind: in.Kind, Room: room, Message: message, ThreadOnly: in.ThreadOnly, Nonce: c.Engine.TokenID(), Keep: keep && in.Kind == kindReminder}
	if it.ID = it.Nonce; in.Nonce != "" {
		it.ID = engine.DerivedID("later of "+c.Who.User.String(), in.Nonce)
	}
	if in.Kind == kindReminder && !message.IsZero() {
		if in.PageURL == "" && c.Client != nil {
			in.PageURL = c.Client.PageURL().String() + "/"
		}
		if !validPage().MatchString(in.PageURL) {
			return LaterItem{}, feature.Invalid("page_url", "malformed", "page_url must be the page's address, such as https://chat.example.org/")
		}
		it.Link = fmt.Sprintf("%s#/room/%s/%s", in.PageURL, room, message)
	}
	if out, err := store(ctx, c, it, in.LaterChange, true); !errors.Is(err, engine.ErrRecordLimit) {
		return out, err
	}
	if err := c.Update(ctx, func(u *engine.Update) error { return removeOldestReminded(u, c.Who.User) }); err != nil {
		return LaterItem{}, err
	}
	return store(ctx, c, it, in.LaterChange, true)
}

func change(ctx context.Context, c *feature.Call, in LaterChange) (LaterItem, error) {
	current := c.Engine.CatchUpWithMajority(ctx)
	it, err := load(c.Engine.Store(), c.Who.User, c.Object)
	if errors.Is(err, engine.ErrNotFound) {
		return LaterItem{}, errNoItem
	}
	if err != nil {
		return LaterItem{}, err
	}
	return store(ctx, c, it, in, current)
}

// store applies a change to a new or stored item.
func store(ctx context.Context, c *feature.Call, it item, in LaterChange, current bool) (LaterItem, error) {
	if in.Body != nil {
		it.body = *in.Body
	}
	if err := cmp.Or(it.setTime(c.Engine, in), it.check(c.Engine, c.Who)); err != nil {
		return LaterItem{}, err
	}
	out, newVersion := it.view(), c.Engine.TokenID()
	var old item
	err := c.Update(ctx, func(u *engine.Update) (err error) {
		if old, err = changeable(u, c.Who.User, it.ID); err != nil && (err != errNoItem || !it.Version.IsZero()) {
			return err
		}
		it.Confirmed = u.Now()
		return it.save(u, c.Who.User, newVersion)
	})
	c.Unconfirmed = err == nil && old.mayStillFire(ctx, c, current)
	return out, err
}

// mayStillFire reports whether another node may send a message that the call has just replaced or removed.
// current says that this node had caught up before, and so knew when the message was due.
func (it *item) mayStillFire(ctx context.Context, c *feature.Call, current bool) bool {
	e := c.Engine
	if it.Kind != kindMessage || it.Failure != "" && current || e.Config().Peers == nil {
		return false
	}
	if !current || !e.ReachedMajority(ctx, c.Receipt) {
		return true
	}
	sent, err := it.posted(e, c.Who.User) // by a node whose clock is ahead
	return err != nil || !sent.Message.IsZero() || it.Due <= max(after(e, 0), e.Newest().Time())
}

func (it *item) setTime(e *engine.Engine, in LaterChange) error {
	switch now := after(e, 0); {
	case in.At != nil && in.In != nil:
		return feature.Invalid("in_s", "malformed", "set either at or in_s")
	case in.In != nil && (*in.In < 0 || *in.In > int64(maxAhead.Seconds())):
		return feature.Invalid("in_s", "malformed", "in_s must be a number of seconds, up to a year")
	case in.In != nil:
		it.At = now + engine.Time(*in.In*1000)
	case in.At != nil && (*in.At < now || *in.At > after(e, maxAhead)):
		return feature.Invalid("at", "malformed", "the time must be in the future, and at most a year ahead")
	case in.At != nil:
		it.At = *in.At
	case it.At == 0:
		return feature.Invalid("at", "required", "at or in_s is missing")
	default:
		return nil
	}
	it.Due, it.Failure, it.Reminded = it.At, "", false
	return nil
}

// check refuses an item that could not fire now.
func (it *item) check(e *engine.Engine, who *engine.Identity) (err error) {
	switch limit := e.Config().MaxMessage; {
	case it.Kind != kindMessage && it.Kind != kindReminder:
		return feature.Invalid("kind", "unknown", "kind must be message or reminder")
	case it.Room.IsZero() && (it.Kind == kindMessage || !it.Message.IsZero()):
		return feature.Invalid("room", "required", "room is missing")
	case !engine.IsVisible(it.body) && it.Link == "":
		return feature.Invalid("body", "required", "body is missing")
	case it.ThreadOnly && it.Message.IsZero():
		return feature.Invalid("message", "required", "thread_only needs message: the root of the thread")
	case len(it.body) > limit:
		return feature.Invalid("body", "too_long", fmt.Sprintf("a message may have at most %d bytes", limit))
	case it.Kind == kindReminder && e.AppMode():
		return errInApp
	case it.Keep && !it.Version.IsZero(): // it can be snoozed after its subject is gone
		return engine.CheckText("body", it.body, 0, maxNote)
	case it.Kind == kindReminder:
		return cmp.Or(engine.CheckText("body", it.body, 0, maxNote), it.checkSubject(e, who))
	}
	right := engine.RightPost
	if it.ThreadOnly {
		right = engine.RightReply
	}
	if _, err = e.Authorize(who, it.Room, right); err == nil && !it.Message.IsZero() {
		_, err = e.ThreadRoot(it.Room, it.Message, engine.ID{})
	}
	return err
}

// checkSubject returns nil if the user can read the message of a reminder, or it has none.
func (it *item) checkSubject(e *engine.Engine, who *engine.Identity) error {
	if it.Message.IsZero() {
		return nil
	}
	_, err := (&feature.Call{Engine: e, Who: who, Room: it.Room, Message: it.Message}).ReadMessage()
	return err
}

// changeable returns an item that no node is firing, without its text.
func changeable(u *engine.Update, user, id engine.ID) (item, error) {
	it, found, err := items.GetOf(u, user, id.String())
	if !found {
		return it, engine.FirstError(err, errNoItem)
	}
	if it.Due <= u.Now() {
		return it, errDue
	}
	return it, nil
}

func cancel(ctx context.Context, c *feature.Call, none feature.None) (feature.None, error) {
	current := c.Engine.CatchUpWithMajority(ctx)
	var old item
	err := c.Update(ctx, func(u *engine.Update) (err error) {
		if old, err = changeable(u, c.Who.User, c.Object); err != nil {
			return err
		}
		return old.remove(u, c.Who.User)
	})
	c.Unconfirmed = err == nil && old.mayStillFire(ctx, c, current)
	return none, err
}
