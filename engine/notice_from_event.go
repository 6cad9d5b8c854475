package engine

import (
	"errors"
	"math"
	"slices"
	"strings"

	"github.com/klatch-chat/klatch/internal/text/eventline"
)

// PresenceLimit is the largest size of a room in which joins, leaves, presence, typing and
// read markers name users. Larger rooms receive counts once a second, so that n members
// never cause n squared notices.
const PresenceLimit = 250

const entryOverhead = 200 // bytes that an entry of the ring counts besides its event's data

// entry converts a committed event into what sessions receive. The notice of a new message
// comes from the event itself. All others describe the present state in the store, because
// an event of another node may have lost to an earlier one.
func (e *Engine) entry(c committed) *entry {
	en := &entry{origin: c.Origin, seq: c.Seq, proof: e.proofOf(c.Event), size: len(c.Data) + entryOverhead, room: c.Room}
	if p, ok := c.Payload.(*RecordSet); ok && p.Type == RecordGuest { // also of an import
		en.revoke = &revocation{user: c.User, all: roleChanged}
	}
	if isBackfill(c.Event) {
		en.broken = endsImport(c.Event)
		return en
	}
	var err error
	switch p := c.Payload.(type) {
	case *Posted:
		if !c.effects.Amended {
			en.toRoom(&MessageNotice{Type: "message", Message: e.shownMessage(c.Event, p)})
			en.deliveries, err = e.withThread(en.deliveries, c.Room, p.ReplyTo)
		} else { // an edit, a deletion, a reaction or the first post of its nonce was stored before it
			en.deliveries, err = e.past(c.Event)
			c.effects.Hidden, c.effects.Shown = nil, nil // already included
		}
	case *RoomDeleted:
		en.ended = true
		en.deliveries, err = e.past(c.Event)
	case *MemberSet:
		en.deliveries, err = e.past(c.Event)
		if err == nil {
			err = en.move(e.store, c.User)
		}
		if len(en.deliveries) > 0 && en.deliveries[0].room.IsZero() { // to the user alone
			e.presence.resized(c.Room)
		}
	case *Read:
		if c.effects.Entered {
			e.presence.entered(c.Room, c.User)
		}
		en.deliveries, err = e.past(c.Event) // a newer marker may have been stored before it
	case *RoomCreated, *RoomArchived:
		en.deliveries, err = e.past(c.Event)
		if err == nil && len(en.deliveries) > 0 && opensRoom(p) {
			err = en.enterAll(e.store)
		}
	case *UserUpdated:
		if p.Password != nil {
			en.revoke = &revocation{user: c.User, before: c.ID(), issued: c.ID().Time()}
		}
		if p.DisplayName != nil || p.Username != nil || p.Admin != nil {
			e.presence.renamed(c.User)
		}
	case *AvatarSet:
		if c.Room.IsZero() {
			e.presence.renamed(c.User)
		} else {
			en.deliveries, err = e.past(c.Event)
		}
	case *AccountSet:
		err = e.entryOfAccount(en, c.User)
	case *UserBanned:
		e.presence.standingChanged(c.User)
		if ban, ok := e.bans.OfUser(c.User); ok {
			en.revoke = &revocation{user: c.User, all: ban.refusal("this account").Message}
		}
	case *Blocked:
		en.blocker = c.User
		en.blocks, err = e.BlocksOf(c.User)
		en.deliveries = en.blocks.notice(c.User, p.Target)
	case *NetBanned:
		en.banned = networkOf(p.Network)
	case *RecordSet:
		if p.Type == RecordModerator || p.Type == RecordGuest { // it may arrive from another node later than its UserUpdated
			e.presence.renamed(c.User)
		}
		if en.deliveries, err = e.past(c.Event); err == nil && p.Type == SessionEnds.Name {
			en.revoke = &revocation{user: c.User}
			en.revoke.issued, _, err = SessionEnds.GetOf(e.store, c.User, "")
		} else if err == nil && p.Type == SoleSessions.Name {
			en.revoke = &revocation{user: c.User}
			en.revoke.sole, _, err = SoleSessions.GetOf(e.store, c.User, "")
		}
	case *TokenRevoked:
		en.revoke = &revocation{user: c.User, token: p.Token}
	default:
		en.deliveries, err = e.past(c.Event)
	}
	if err == nil {
		err = e.presence.noteGuests(c.Event)
	}
	if err == nil {
		en.watched, err = e.watchedOf(c.Event, en.deliveries, false)
	}
	if w := en.watched; w != nil && w.class == Passing {
		w.rooms, w.pairs, err = e.smallRoomsOf(w.actor)
	}
	if err == nil && len(en.deliveries) > 0 {
		en.details, err = e.detailsOf(&en.deliveries[0])
	}
	if err == nil {
		err = e.addEffects(en, c.effects)
	}
	if err == nil {
		err = FirstError(e.addAuthors(en), e.addReactors(en.deliveries))
	}
	if err != nil {
		e.log.Error("could not send an event; the sessions of its room must resume", "origin", c.Origin, "seq", c.Seq, "err", err)
		en.broken = true
	}
	return en
}

// entryOfAccount ends the sessions of an account that is disabled or deleted.
func (e *Engine) entryOfAccount(en *entry, user ID) error {
	st, err := e.store.Standing(user)
	if errors.Is(err, ErrNotFound) {
		return nil
	}
	if st.Disabled || st.Deleted {
		en.revoke = &revocation{user: user, all: "the account is disabled"}
	}
	if st.Deleted {
		e.presence.renamed(user)
	} else {
		e.presence.standingChanged(user)
	}
	return err
}

func (en *entry) toRoom(notice any) {
	en.deliveries = append(en.deliveries, delivery{room: en.room, notice: notice})
}

// roomDeleted reports whether a room has been deleted. The store returns its messages and roles until they
// are erased. A room whose creation has not arrived yet is not deleted.
func roomDeleted(s Store, room ID) (bool, error) {
	if room.IsZero() {
		return false, nil
	}
	if _, err := s.Room(room); !errors.Is(err, ErrNotFound) {
		return false, err
	}
	return s.RoomExists(room)
}

// presentRole is Store.Role, but nobody has one in a deleted room.
func presentRole(s Store, room, user ID) (Role, error) {
	if deleted, err := roomDeleted(s, room); deleted || err != nil {
		return RoleNone, err
	}
	return s.Role(room, user)
}

// move sets whether a user joins or leaves, according to the role that won.
func (en *entry) move(s Store, user ID) error {
	role, err := presentRole(s, en.room, user)
	if role == RoleNone {
		en.left = []ID{user}
	} else {
		en.joined = []ID{user}
	}
	return err
}

// opensRoom reports whether an event may concern sessions that are not in its room yet (session_archived.go).
func opensRoom(payload any) bool {
	p, ok := payload.(*RoomArchived)
	return !ok || !p.Archived
}

// enterAll adds all present members. Some may have joined or left by events that arrived
// before the creation of the room.
func (en *entry) enterAll(s Store) error {
	members, err := AllMemberIDs(s, en.room)
	if err != nil {
		return err
	}
	en.joined = members
	en.size += len(members) * len(ID{})
	return nil
}

// AllMemberIDs lists all members of a room in order.
func AllMemberIDs(s Store, room ID) ([]ID, error) {
	const pageSize = MaxPage // the store caches a first page up to this size
	members, err := s.MemberIDs(room, ID{}, pageSize)
	if err != nil || len(members) < pageSize {
		return members, err
	}
	rest, err := s.MemberIDs(room, members[pageSize-1], math.MaxInt)
	if err != nil {
		return nil, err
	}
	return append(members, rest...), nil
}

// addEffects adds the notices for an event's effects on other messages and rooms.
func (e *Engine) addEffects(en *entry, f Effects) error {
	for _, ref := range f.Hidden {
		en.deliveries = append(en.deliveries, delivery{room: ref.Room, notice: duplicateNotice(ref)})
	}
	for _, ref := range f.Shown {
		m, err := e.store.Message(ref.Room, ref.Message, ID{})
		if errors.Is(err, ErrNotFound) {
			continue // it has expired in the same batch
		}
		if err != nil {
			return err
		}
		en.deliveries = append(en.deliveries, delivery{room: ref.Room, notice: &MessageNotice{Type: "message", Message: m}})
	}
	for _, id := range f.Renamed {
		r, err := e.store.Room(id)
		if errors.Is(err, ErrNotFound) {
			continue // a user; clients look names up
		}
		if err != nil {
			return err
		}
		en.deliveries = append(en.deliveries, delivery{room: id, notice: &RoomNotice{"room_updated", r}})
	}
	return nil
}

func duplicateNotice(ref MessageRef) *MessageDeleted {
	return &MessageDeleted{Type: "message_deleted", Room: ref.Room, ID: ref.Message, Duplicate: true}
}

// past returns what a session that missed an event receives: the present state of the
// event's subject, or nothing if that no longer exists.
func (e *Engine) past(ev *Event) ([]delivery, error) {
	if ev.Kind != KindRoomDeleted {
		if deleted, err := roomDeleted(e.store, ev.Room); deleted || err != nil {
			return nil, err
		}
	}
	notices, err := e.pastNotices(ev)
	if errors.Is(err, ErrNotFound) {
		return nil, nil
	}
	return notices, err
}

func (e *Engine) pastNotices(ev *Event) ([]delivery, error) {
	toRoom := func(notice any) []delivery { return []delivery{{room: ev.Room, notice: notice}} }
	switch p := ev.Payload.(type) {
	case *Posted:
		ds, err := e.pastPost(ev, p)
		if err != nil {
			return nil, err
		}
		return e.withThread(ds, ev.Room, p.ReplyTo)
	case *Edited:
		m, err := e.store.Message(ev.Room, p.Message, ID{})
		if err != nil || m.Deleted {
			return nil, err
		}
		return toRoom(&MessageEdited{"message_edited", m.Room, m.ID, m.User, m.Body, m.EditedAt, m.Mentions, m.Everyone, m.Stream, m.MentionCount, m.AllMentions, m.Subject}), nil
	case *Deleted:
		m, err := e.store.Message(ev.Room, p.Message, ID{})
		if err != nil {
			return nil, err // hidden, or not stored yet: the notice of its post will say so
		}
		n := &MessageDeleted{Type: "message_deleted", Room: ev.Room, ID: p.Message, User: ev.User, Subject: e.shownSubject(ev.User)}
		return e.withThread(toRoom(n), ev.Room, m.ReplyTo)
	case *Reacted:
		return e.pastReaction(ev, p)
	case *Read:
		return e.pastRead(ev)
	case *MemberSet:
		return e.pastMember(ev)
	case *Blocked:
		blocks, err := e.BlocksOf(ev.User)
		return blocks.notice(ev.User, p.Target), err
	case *RoomCreated:
		r, err := e.store.Room(ev.Room)
		return toRoom(&RoomNotice{"room_created", r}), err
	case *RoomUpdated, *RoomArchived, *RoomDetails, *AvatarSet:
		r, err := e.store.Room(ev.Room)
		return toRoom(&RoomNotice{"room_updated", r}), err
	case *Expired:
		if p.More || ev.Room.IsZero() {
			return nil, nil
		}
		return toRoom(&MessagesExpired{"messages_expired", ev.Room, p.Before}), nil
	case *RoomDeleted:
		return toRoom(&RoomDeletedNotice{"room_deleted", ev.Room, ev.Room}), nil
	case *RecordSet:
		if !p.Message.IsZero() && hasExpired(e.store, ev.Room, p.Message) { // a hold keeps such events in the log
			return nil, nil
		}
		switch p.Type {
		case RecordThreadFollow, RecordThreadRead:
			return e.pastThreadRecord(ev, p)
		case RecordSetting, RecordSelfService:
			return []delivery{{user: allUsers, notice: &ServerNotice{Type: "community_changed"}}}, nil
		case RecordEmoji:
			n := &ServerNotice{Type: "emoji_changed", Name: p.Key}
			version, found, err := EmojiVersions.Get(e.store, OfServer, p.Key)
			if found {
				n.URL = EmojiURL(p.Key, version)
			}
			return []delivery{{user: allUsers, notice: n}}, err
		case RecordRoomData, RecordRoomRule, RecordPublication:
			if p.Type == RecordRoomRule && p.Key == RuleAny {
				return nil, nil
			}
			r, err := e.store.Room(ev.Room)
			return toRoom(&RoomNotice{"room_updated", r}), err
		case RecordMessageData:
			m, err := e.store.Message(ev.Room, p.Message, ID{})
			if err != nil || m.Deleted {
				return nil, err
			}
			return toRoom(&MessageData{"message_data", m.Room, m.ID, AppData(m.Data)}), nil
		}
		return e.pastRecord(ev, p)
	}
	return nil, nil
}

func messageOf(ev *Event, p *Posted) Message {
	m := Message{
		ID: ev.ID(), Room: ev.Room, User: ev.User, Body: p.Body, At: ev.Stamp.Time(), Nonce: p.Nonce,
		ReplyTo: p.ReplyTo, Everyone: p.Everyone, Files: p.Attachments(ev.ID()),
		Data: p.AppData(), ThreadOnly: p.ThreadOnly, System: ev.User == SystemUserID, Event: eventline.Of(p.Body, p.Data),
	}
	SetMentions(&m, p.Mentions)
	if p.Stream {
		m.Stream = StreamOpen
	}
	return m
}

// pastPost returns a message in its present state. While the session was away, the post may
// have hidden or restored other messages of the room with its nonce, so the notices cover all
// of them.
func (e *Engine) pastPost(ev *Event, p *Posted) (ds []delivery, err error) {
	visible, hidden := []MessageRef{{ev.Room, ev.ID()}}, []MessageRef(nil)
	if p.Nonce != "" {
		if visible, hidden, err = e.store.Nonce(ev.User, p.Nonce); err != nil {
			return nil, err
		}
		visible, hidden = inRoom(visible, ev.Room), inRoom(hidden, ev.Room)
	}
	for _, ref := range visible {
		m, err := e.store.Message(ref.Room, ref.Message, ID{})
		if errors.Is(err, ErrNotFound) {
			continue
		}
		if err != nil {
			return nil, err
		}
		ds = append(ds, delivery{room: ref.Room, notice: &MessageNotice{Type: "message", Message: m}})
	}
	for _, ref := range hidden {
		ds = append(ds, delivery{room: ref.Room, notice: duplicateNotice(ref)})
	}
	return ds, nil
}

func (e *Engine) pastReaction(ev *Event, p *Reacted) ([]delivery, error) {
	m, err := e.store.Message(ev.Room, p.Message, ev.User)
	if err != nil || m.Deleted {
		return nil, err
	}
	n := &ReactionNotice{Type: "reaction", Room: ev.Room, ID: p.Message, User: ev.User, Emoji: p.Emoji, Remove: true, Subject: e.shownSubject(ev.User)}
	n.Remove = !slices.ContainsFunc(m.Reactions, func(r ReactionCount) bool { return r.Emoji == p.Emoji && r.Me })
	blocks, err := e.BlocksOf(ev.User)
	if err == nil && len(blocks) > 0 { // the room's count includes users whom this one blocks
		m, err = e.store.Message(ev.Room, p.Message, ID{})
	}
	for _, r := range m.Reactions {
		if r.Emoji == p.Emoji {
			n.Count = r.Count
		}
	}
	return []delivery{{room: ev.Room, notice: n, from: ev.User}}, err
}

func (e *Engine) pastRead(ev *Event) ([]delivery, error) {
	marker, err := e.store.Marker(ev.Room, ev.User)
	if err != nil {
		return nil, err
	}
	r, err := e.store.Room(ev.Room)
	if err != nil {
		return nil, err
	}
	n := ReadNotice{"read", ev.Room, ev.User, marker, e.shownSubject(ev.User)}
	return []delivery{markerDelivery(n, IsPersonal(r), r.Members > PresenceLimit)}, nil
}

// silentRecord reports whether a type of record is the server's or a message's, and past makes no notice of it.
// A group can write thousands and an ask many large ones, which every session that resumes would read.
func (e *Engine) silentRecord(typ string) bool {
	switch typ {
	case RecordSetting, RecordSelfService, RecordEmoji, RecordMessageData:
		return false
	}
	return (strings.HasPrefix(typ, "server.") || strings.HasPrefix(typ, "message.")) && e.recordNotice(typ).make == nil
}

// pastMember returns the notice that a user joined, left or changed role. Above
// PresenceLimit members only the user's own sessions receive it (see presence_members.go).
func (e *Engine) pastMember(ev *Event) ([]delivery, error) {
	d := delivery{room: ev.Room}
	if e.large(ev.Room) {
		d.room, d.user = ID{}, ev.User
	}
	role, err := e.store.Role(ev.Room, ev.User)
	if err != nil {
		return nil, err
	}
	if role == RoleNone {
		n := &MemberNotice{Type: "member_left", Room: ev.Room, User: ev.User, Subject: e.shownSubject(ev.User)}
		if p := ev.Payload.(*MemberSet); p.Role == RoleNone { // else a later event removed them
			n.By = p.By
		}
		d.notice = n
		return []delivery{d}, nil
	}
	u, err := e.store.User(ev.User)
	if err != nil {
		return nil, err
	}
	status, err := e.statusOnJoining(ev.Room, ev.User)
	if err != nil {
		return nil, err
	}
	d.notice = &MemberNotice{
		Type: "member_joined", Room: ev.Room, User: ev.User, Username: u.Username, DisplayName: u.DisplayName, Avatar: u.Avatar,
		Role: role, Status: status, Guest: u.Role == RoleGuest, Bot: u.Bot, Subject: u.Subject,
	}
	return []delivery{d}, nil
}
