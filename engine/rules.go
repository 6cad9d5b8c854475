package engine

import (
	"errors"
	"fmt"
	"time"

	"github.com/klatch-chat/klatch/internal/lifecycle"
)

// Rules narrow the table of permissions: announcement rooms, slow mode and bans from a room. They are
// records. Package moderation writes them; the engine enforces them, so that they hold for every protocol
// and for programs that embed it.
//
// The store reads a room's rules into Room, so a post to a room without rules reads nothing more.
//
// Slow mode stores the time of a member's last post as a record, in the post's commit. So the wait
// holds on other nodes, after a restart, and when the message is deleted. Two nodes that have not yet
// exchanged that record may each accept a post. A table in memory would give a member one post for
// each node, and a scan of the history would cost more in a busy room.

// The types of the records of moderation.
const (
	// RecordRoomRule holds a number for each rule of a room. Each has its own key, so that two nodes can
	// change different ones at once.
	RecordRoomRule = "room.rule"
	// RecordRoomBan holds any object, with the ID of the banned user as key.
	RecordRoomBan = "room.ban"
)

// The keys of RecordRoomRule.
const (
	RuleAny           = ""               // set with the first rule or ban, and never removed
	RuleAnnouncement  = "announcement"   // 1: on
	RuleThreadReplies = "thread_replies" // 1: on
	RuleSlowMode      = "slow_mode"      // seconds
)

// RoomBanRecord says who has banned a user from a room.
type RoomBanRecord struct {
	By ID   `json:"by,omitzero"`
	At Time `json:"at"`
}

var (
	RoomRules = RecordType[int]{Name: RecordRoomRule, Owner: lifecycle.Room}
	RoomBans  = RecordType[RoomBanRecord]{ // all are listed at once
		Name: RecordRoomBan, Owner: lifecycle.Room, Key: lifecycle.Key{lifecycle.WeakUser}, Limit: 1000,
		Refs: lifecycle.Refs{"by": lifecycle.WeakUser},
	}
	slowPosts = RecordType[Time]{Name: "user.slow-post", Owner: lifecycle.User, Key: lifecycle.Key{lifecycle.Room}, NoCopy: true}
	slowEdits = RecordType[editCount]{Name: "user.slow-edit", Owner: lifecycle.User, Key: lifecycle.Key{lifecycle.Room}, NoCopy: true}
)

var (
	errAnnouncement = &Error{Code: CodeForbidden, Message: "this is an announcement room: only its moderators may post"}
	ErrRoomBan      = &Error{Code: CodeForbidden, Message: "you are banned from this room"}
)

// allowByRules applies a room's rules and the server's policy to an action that the table permits.
func (e *Engine) allowByRules(who *Identity, a action, r Room, role Role) error {
	needsTrust := a == ActPost || (a == ActReply || a == ActEditOwn) && !r.ThreadReplies
	// A banned user is a member until evictBanned has run, if they joined on a node that lacked the ban.
	if r.Moderated && (a == ActJoin || role != RoleNone && a != ActLeave && (a != ActRead || r.Private)) {
		if err := RefuseBanned(e.store, r.ID, who.User, ErrRoomBan); err != nil {
			return err
		}
	}
	if err := e.allowByPolicy(who, a); err != nil {
		return err
	}
	if !needsTrust || !r.Announcement {
		return nil
	}
	trusted, err := e.Trusted(who, role)
	if err == nil && !trusted {
		err = errAnnouncement
	}
	return err
}

// evictBanned ends a membership that has met a ban from its room, when one of the two arrives from another
// node. Every node that notices does so, which is harmless.
func (e *Engine) evictBanned(c committed) {
	user := c.User
	switch p := c.Payload.(type) {
	case *MemberSet:
		if p.Role == RoleNone {
			return
		}
	case *RecordSet:
		if p.Type != RecordRoomBan {
			return
		}
		user, _ = ParseID(p.Key)
	default:
		return
	}
	room := c.Room
	both := func(from Reader) bool {
		if r, err := from.Room(room); err != nil || !r.Moderated {
			return false
		}
		role, _ := from.Role(room, user)
		return role != RoleNone && errors.Is(RefuseBanned(from, room, user, ErrRoomBan), ErrRoomBan)
	}
	if c.Origin == e.store.Origin() || !both(e.store) {
		return
	}
	// If this fails, allowByRules still refuses all that the user asks for.
	_ = e.submit(write{size: WriteOverhead, internal: true, done: func(Receipt, error) {}, prepare: func(b *Batch) error {
		if !both(b.Tx) {
			return nil
		}
		return b.SetRole(room, user, RoleNone, ID{})
	}})
}

// RefuseBanned returns refusal if a user is banned from a room.
func RefuseBanned(from Reader, room, user ID, refusal error) error {
	_, banned, err := RecordType[struct{}](RoomBans).GetOf(from, room, user.String())
	if banned {
		return refusal
	}
	return err
}

// Trusted reports whether a caller is exempt from the rules on posts. Bots are, because only
// administrators create them. A program that acts for an administrator is not.
func (e *Engine) Trusted(who *Identity, role Role) (bool, error) {
	if role >= RoleModerator || who.User == SystemUserID {
		return true, nil
	}
	u, err := e.store.User(who.User)
	return !who.scope.delegated() && e.trustedAccount(&u), err
}

// slowModeOf returns how long a user must wait between posts to a room.
func (e *Engine) slowModeOf(who *Identity, r Room, role Role) (time.Duration, error) {
	if r.SlowMode == 0 {
		return 0, nil
	}
	if trusted, err := e.Trusted(who, role); err != nil || trusted {
		return 0, err
	}
	return time.Duration(r.SlowMode) * time.Second, nil
}

// SlowWait returns how much of an interval is left since a user's last post to a room.
func (e *Engine) SlowWait(from Reader, room, user ID, interval time.Duration) (time.Duration, error) {
	last, found, err := slowPosts.GetOf(from, user, room.String())
	if err != nil || !found {
		return 0, err
	}
	return min(interval, max(0, last.Std().Add(interval).Sub(e.now()))), nil
}

// admitSlow refuses a post that comes too early. The code is not CodeRateLimited: clients would repeat
// the post by themselves, and their posts to other rooms would wait behind it for hours.
func (e *Engine) admitSlow(b *Batch, post *Event, interval time.Duration) error {
	wait, err := e.SlowWait(b.Tx, post.Room, post.User, interval)
	if err != nil || wait == 0 {
		return err
	}
	return slowError("post", wait)
}

func slowError(verb string, wait time.Duration) error {
	return &Error{
		Code: CodeConflict, RetryAfter: wait, Fields: []FieldError{{"room", "slow_mode"}},
		Message: fmt.Sprintf("this room is in slow mode: you can %s again in %s", verb, (wait + time.Second - 1).Truncate(time.Second)),
	}
}

// editsPerInterval is how many edits slow mode allows within its interval. Each post starts the count
// again, so its author can always fix a typo.
const editsPerInterval = 3

// editCount is the edits of a user in a room since a time.
type editCount struct {
	Since Time `json:"since"`
	Edits int  `json:"edits"`
	Post  Time `json:"post,omitzero"` // their value of slowPosts
}

// countEdit refuses an edit that slow mode does not allow, and otherwise records it.
func (e *Engine) countEdit(b *Batch, room ID, who *Identity) error {
	user := who.User
	r, err1 := b.Tx.Room(room)
	role, err2 := b.Tx.Role(room, user)
	interval, err3 := e.slowModeOf(who, r, role)
	if err := FirstError(err1, err2, err3); err != nil || interval == 0 {
		return err
	}
	count, _, err1 := slowEdits.GetOf(b.Tx, user, room.String())
	post, _, err2 := slowPosts.GetOf(b.Tx, user, room.String())
	if err := FirstError(err1, err2); err != nil {
		return err
	}
	wait := count.Since.Std().Add(interval).Sub(e.now())
	if wait <= 0 || post != count.Post {
		count = editCount{Since: Time(e.now().UnixMilli()), Post: post}
	}
	if count.Edits++; count.Edits > editsPerInterval {
		return slowError("edit", min(wait, interval))
	}
	return slowEdits.SetIn(b, OfUser(user), room.String(), count)
}

// admitEmoji refuses a member's reaction with a new emoji if they have too many on the message, so that
// they leave most of maxEmojis to others. m is as they see it.
func (e *Engine) admitEmoji(b *Batch, who *Identity, m Message) error {
	own := 0
	for _, r := range m.Reactions {
		if r.Me {
			own++
		}
	}
	if own < maxOwnEmojis {
		return nil
	}
	role, err1 := b.Tx.Role(m.Room, who.User)
	trusted, err2 := e.Trusted(who, role)
	if err := FirstError(err1, err2); err != nil || trusted {
		return err
	}
	return &Error{Code: CodeConflict, Message: fmt.Sprintf("you have %d reactions to this message: remove one first", own)}
}

// RemoveMember ends a user's membership of a room, if they have one, together with the update's records.
func (u *Update) RemoveMember(room, user, by ID) error {
	role, err := u.Role(room, user)
	if err == nil && role != RoleNone {
		u.events = append(u.events, &Event{Kind: KindMemberSet, Room: room, User: user, Payload: &MemberSet{By: by}})
	}
	return err
}
