package engine

import "strings"

// NoticeClass says when a watching session (hub_watch.go) receives a notice. Other sessions receive every
// notice at once, and so does the user who caused it.
type NoticeClass uint8

const (
	// Prompt notices arrive at once.
	Prompt NoticeClass = iota + 1
	// Passing notices arrive only while their subject is watched. A record with such a notice belongs to
	// the server, and its key is the ID of the user whom it is about.
	Passing
	// Folded notices arrive as the latest state of their subject in rooms of more than PresenceLimit members
	// (hub_fold.go), and at once in others. The subject of a record is its message and its type. If its key
	// begins with the ID of a user, that user has caused it.
	Folded
)

func (c NoticeClass) String() string { return [...]string{"", "prompt", "passing", "folded"}[c] }

// SubjectState returns the notice that carries the state of a subject to a user with some blocks, so that the
// client needs no request; nil if they receive none. It runs under the hub's lock, and must not read the store.
type SubjectState func(BlockSet) any

// Shared returns the SubjectState that is the same for everybody.
func Shared(notice any) SubjectState { return func(BlockSet) any { return notice } }

// ReactionTotal is the number of users who react to a message with an emoji. In rooms of more than 250
// members, watching sessions receive it in place of the reactions of other users.
type ReactionTotal struct {
	Type  string `json:"type"` // reaction_count
	Room  ID     `json:"room"`
	ID    ID     `json:"id"`
	Emoji string `json:"emoji" schema:"Emoji"`
	Count int    `json:"count" schema:"minimum=0"` // without users whom the receiver blocks
}

// actorOf returns the user who receives an event's notice at once, whatever its class; zero if there is none.
func actorOf(ev *Event) ID {
	if p, ok := ev.Payload.(*RecordSet); ok {
		return userOfKey(p.Key)
	}
	return ev.User
}

// userOfKey returns the ID with which a record's key begins; zero if there is none.
func userOfKey(key string) ID {
	first, _, _ := strings.Cut(key, "/")
	id, _ := ParseID(first)
	return id
}

// subjectOf returns what a reaction or a record changes.
func subjectOf(ev *Event) foldSubject {
	if p, ok := ev.Payload.(*RecordSet); ok {
		return foldSubject{message: p.Message, kind: p.Type}
	}
	p := ev.Payload.(*Reacted)
	return foldSubject{message: p.Message, emoji: p.Emoji}
}

// watched is what watching sessions receive in place of an event's only delivery.
type watched struct {
	class   NoticeClass // Passing or Folded
	actor   ID
	rooms   []ID // of a passing notice, until it is published: see smallRoomsOf
	pairs   []ID // likewise
	subject foldSubject
	state   SubjectState // nil in the ring, which must not keep tallies and profiles
	fold    uint64       // the number that it was published with
}

// watchedOf returns nil if an event's deliveries are prompt. With wasLarge, the room's size does not count.
func (e *Engine) watchedOf(ev *Event, ds []delivery, wasLarge bool) (_ *watched, err error) {
	if len(ds) != 1 || ev.Kind != KindReacted && ev.Kind != KindRecordSet {
		return nil, nil
	}
	declared := RecordNotice{Class: Folded}
	record, _ := ev.Payload.(*RecordSet)
	if record != nil {
		declared = e.recordNotice(record.Type)
	}
	if declared.Class != Passing && (declared.Class != Folded || !wasLarge && !e.large(ev.Room)) {
		return nil, nil
	}
	w := &watched{class: declared.Class, actor: actorOf(ev), subject: subjectOf(ev), state: Shared(ds[0].notice)}
	if record == nil {
		w.state, err = e.reactionState(ds[0].notice.(*ReactionNotice))
	} else if declared.State != nil {
		w.state, err = declared.State(e, RecordOwner{Room: ev.Room, Message: record.Message}, record.Key)
	}
	if err != nil {
		return nil, IgnoreNotFound(err)
	}
	return w, nil
}

func (e *Engine) reactionState(n *ReactionNotice) (SubjectState, error) {
	t, err := e.reactionTally(n.Room, n.ID)
	return func(blocked BlockSet) any {
		total := &ReactionTotal{"reaction_count", n.Room, n.ID, n.Emoji, n.Count}
		if len(blocked) > 0 && t != nil {
			total.Count = t.Count(n.Emoji, blocked)
		}
		return total
	}, err
}

// delivery returns the delivery of the state, to the audience of another one.
func (s SubjectState) delivery(like *delivery) delivery {
	return delivery{room: like.room, user: like.user, notice: s(nil), state: s, bulk: true}
}
