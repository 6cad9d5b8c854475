package polls

import (
	"fmt"
	"slices"
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/feature"
	"github.com/klatch-chat/klatch/internal/lib/ratelimit"
)

const (
	// MaxPaged is the most people whom an urgent ask may name.
	MaxPaged = 20
	maxAsked = engine.MaxCrowd
	// peoplePerChunk is how many IDs fit into a record.
	peoplePerChunk = 140
)

var (
	errNobodyAsked  = feature.Invalid("body", "asks_nobody", "the message mentions nobody who can answer: mention other members of the room")
	errTooManyPaged = feature.Invalid("body", "pages_too_many", fmt.Sprintf("an urgent message may mention at most %d people", MaxPaged))
	errTooManyAsked = feature.Invalid("body", "asks_too_many", fmt.Sprintf("a message may ask at most %d people", maxAsked))

	// A client would show the poll, and a vote in it would be an answer.
	errPollAndAsk   = invalidAsk("a poll cannot be an ask")
	errAnsweredText = &engine.Error{Code: engine.CodeConflict, Message: "this text has had answers that an edit has voided: word it differently, or post a new message"}
	errFixedAsk     = feature.Invalid("data", "malformed", "data.klatch.ask is fixed when a message is posted: keep it as it is, or post a new message")
	errEditOfAsk    = &engine.Error{Code: engine.CodeConflict, Message: "an ask has no options to edit: edit its message, which voids the answers"}
	errClosedAsk    = &engine.Error{Code: engine.CodeConflict, Message: "the ask is closed, so its text cannot change"}
)

// askRecorder implements engine.MessageRecorder.
type askRecorder struct{}

// PreparePost applies the rules for a new ask.
func (askRecorder) PreparePost(e *engine.Engine, author *engine.Identity, room engine.ID, p *engine.Posted) (engine.PostRecords, error) {
	text := askIn(p.Data)
	if text == "" {
		return nil, nil
	}
	options, err := parseAsk(text)
	if err != nil {
		return nil, err
	}
	if isPoll(engine.Message{Body: p.Body, Data: []byte(p.Data)}) {
		return nil, errPollAndAsk
	}
	if p.Stream {
		return nil, invalidAsk("a streamed message cannot be an ask")
	}
	if err := e.RequireLevel(engine.LevelV09); err != nil {
		return nil, err
	}
	people, err := peopleAsked(e, author.User, room, p.Mentions, p.Everyone)
	if err != nil {
		return nil, err
	}
	if err := admitAsk(e, author, options, len(people)); err != nil {
		return nil, err
	}
	return func(b *engine.Batch, post *engine.Event) error { return storeAsk(b, post, options, people) }, nil
}

// WouldAsk returns the people whom an ask with a body would name, in order.
func WouldAsk(e *engine.Engine, author *engine.Identity, room engine.ID, body string) ([]engine.ID, error) {
	mentioned, everyone, err := e.Mentions(author, room, body)
	if err != nil {
		return nil, err
	}
	return peopleAsked(e, author.User, room, mentioned, everyone)
}

// peopleAsked returns those of the mentioned users who can answer, in order. A direct room needs no mention.
func peopleAsked(e *engine.Engine, author, id engine.ID, mentioned []engine.ID, everyone bool) ([]engine.ID, error) {
	store := e.Store()
	room, err := store.Room(id)
	if err != nil {
		return nil, err
	}
	users := mentioned
	switch {
	case everyone && room.Members > 2*maxAsked: // before it reads them all
		return nil, errTooManyAsked
	case room.Direct && room.Members <= 2 && (everyone || len(mentioned) == 0):
		users, err = store.EverMembers(id, engine.MaxDirect) // the post reopens a room that the partner has closed
	case everyone || room.Direct && len(mentioned) == 0:
		users, err = engine.AllMemberIDs(store, id)
	}
	if err != nil {
		return nil, err
	}

	var people []engine.ID
	for _, user := range slices.Compact(slices.SortedFunc(slices.Values(users), engine.ID.Compare)) {
		able, err := canAnswer(e, user, id)
		if err != nil {
			return nil, err
		}
		if able && user != author {
			people = append(people, user)
		}
	}
	return people, nil
}

// canAnswer reports whether a user is a person with access to a room.
func canAnswer(e *engine.Engine, user, room engine.ID) (bool, error) {
	u, err := e.Store().User(user)
	if err != nil || u.Bot {
		return false, engine.IgnoreNotFound(err)
	}
	standing, err := e.Store().Standing(user)
	if err != nil || standing.Deleted || standing.Disabled && !standing.Suspended { // a sign-on ends a suspension
		return false, err
	}
	role, err := e.ActingRole(room, user)
	return role != engine.RoleNone, err
}

// admitAsk applies the permissions and limits to an ask of so many people.
func admitAsk(e *engine.Engine, author *engine.Identity, o AskOptions, people int) error {
	if o.Urgent && author.User != engine.SystemUserID {
		if err := e.May(e.Store(), author, engine.PermitSendUrgent); err != nil {
			return err
		}
	}
	switch {
	case people == 0:
		return errNobodyAsked
	case people > maxAsked:
		return errTooManyAsked
	case people > MaxPaged && o.Urgent:
		return errTooManyPaged
	}
	if err := admitOpenAsk(e, author.User, people); err != nil {
		return err
	}
	if err := e.ChargeUserList(author, people); err != nil {
		return err
	}
	if o.Urgent {
		return admitDisturbance(e, author)
	}
	return nil
}

// disturbances limits a person's urgent asks and reminders on this node. Each is a notification of its own.
type disturbances struct{ *ratelimit.Limiter[engine.ID] }

var disturbanceRate = ratelimit.Rate{PerSecond: 1. / 60, Burst: 20}

func admitDisturbance(e *engine.Engine, who *engine.Identity) error {
	if who.Operator {
		return nil
	}
	trusted, err := e.Trusted(who, engine.RoleNone)
	if err != nil || trusted {
		return err
	}
	slot := engine.Slot[disturbances](e)
	if slot.Load() == nil {
		slot.CompareAndSwap(nil, &disturbances{ratelimit.NewLimiter[engine.ID](disturbanceRate, e.Now)})
	}
	if wait, ok := slot.Load().Allow(who.User); !ok { // not CodeRateLimited: a client's other posts would wait behind it
		return &engine.Error{Code: engine.CodeConflict, Message: "you have sent many urgent messages and reminders: wait a minute", RetryAfter: wait}
	}
	return nil
}

// storeAsk appends the records of a new ask.
func storeAsk(b *engine.Batch, post *engine.Event, o AskOptions, people []engine.ID) error {
	of := engine.RecordOwner{Room: post.Room, Message: post.ID()}
	at := post.Stamp.Time()
	t := terms{Kind: o.Kind, Need: o.Need, Urgent: o.Urgent, Asked: len(people)}
	t.EndsAt = engine.Time(at.Std().Add(time.Duration(o.Seconds) * time.Second).UnixMilli())

	number := 0
	for chunk := range slices.Chunk(people, peoplePerChunk) {
		if err := askedLists.SetIn(b, of, fmt.Sprintf("%04d", number), chunk); err != nil {
			return err
		}
		number++
	}
	version := AskVersion(post.Payload.(*engine.Posted).Body)
	if err := openAsks.SetIn(b, engine.OfServer, openKey(of, version), t.entry(post.User)); err != nil {
		return err
	}
	if err := askTerms.SetIn(b, of, "", t); err != nil {
		return err
	}
	if !t.Urgent {
		return nil
	}
	return reminders.SetIn(b, of, "", reminder{At: at})
}

// RecordEdit opens an ask for answers to its new text.
func (askRecorder) RecordEdit(b *engine.Batch, before engine.Message, body string) error {
	t, isAsk, err := termsOf(b.Tx, before)
	if err != nil || !isAsk || body == before.Body {
		return err
	}
	of := ownerOf(before)
	if err := openAsks.SetIn(b, engine.OfServer, openKey(of, AskVersion(body)), t.entry(before.User)); err != nil {
		return err
	}
	return openAsks.RemoveIn(b, engine.OfServer, openKey(of, AskVersion(before.Body)))
}

// checkAskEdit keeps the terms of an ask, and the text of a closed one. No edit makes a message an ask.
func checkAskEdit(e *engine.Engine, state engine.Reader, before, after engine.Message) error {
	was, now := askIn(string(before.Data)), askIn(string(after.Data))
	if was == "" && now == "" {
		return nil
	}
	wasOptions, wasInvalid := parseAsk(was)
	nowOptions, nowInvalid := parseAsk(now)
	if wasOptions != nowOptions || (wasInvalid == nil) != (nowInvalid == nil) {
		return errFixedAsk
	}
	t, isAsk, err := termsOf(state, before)
	if err != nil || !isAsk {
		return err
	}
	if isPoll(after) {
		return errPollAndAsk
	}
	if before.Body == after.Body {
		return nil
	}
	v, err := answersFor(e, ownerOf(before), t.ballot(after.Body))
	switch {
	case err != nil:
		return err
	case v.closed:
		return errClosedAsk
	case v.count(question, nil) > 0: // they would count again, in place of later ones
		return errAnsweredText
	}
	return nil
}

func isPoll(m engine.Message) bool {
	_, err := ballotOf(m)
	return err == nil
}
