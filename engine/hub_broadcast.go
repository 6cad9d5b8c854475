package engine

import (
	"errors"
	"fmt"
	"slices"
	"strings"
)

// Audience selects sessions for Broadcast. Each entry of To and Except is a room's key, with
// or without "key:"; the ID of a room or a user; "sub:" and a user's subject; or a room's name.
// Entries that stand for nothing are ignored.
//
// In To, a name counts only if an administrator or a token's claim gave it. Otherwise a user
// could create a room to receive what a backend sends under that name to others.
type Audience struct {
	To       []string   // if empty, all sessions
	Sessions []*Session // in addition to those of To
	Except   []string
}

// Broadcast calls send once with the connection of each live session of this node that a
// selects. A room selects its members. It stores nothing, and tells no other node. send runs
// under the lock that orders all deliveries: it must not block or call the engine.
//
// If an entry of To is refused, Broadcast serves the others and returns the reason.
func (e *Engine) Broadcast(a Audience, send func(Conn)) error {
	except, err := e.findTargets(a.Except, false)
	if err != nil {
		return err
	}
	to, err := e.findTargets(a.To, true)

	h := e.hub
	h.mu.Lock()
	defer h.mu.Unlock()
	h.mark++
	h.eachLocked(except, func(s *Session) { s.mark = h.mark })
	once := func(s *Session) {
		if s.attached && s.mark != h.mark {
			s.mark = h.mark
			send(s.conn)
		}
	}
	if len(a.To) == 0 {
		for _, sessions := range h.users {
			for _, s := range sessions {
				if !s.limited {
					once(s)
				}
			}
		}
	}
	for i, target := range to {
		h.eachLocked(to[i:i+1], func(s *Session) {
			if s.identity.scope.covers(target) { // an event for a user may be about any room
				once(s)
			}
		})
	}
	for _, s := range a.Sessions {
		once(s)
	}
	return err
}

// eachLocked calls f for the sessions of rooms and users.
func (h *hub) eachLocked(targets []ID, f func(*Session)) {
	for _, id := range targets {
		sessions := h.users[id]
		if r := h.rooms[id]; r != nil {
			sessions = r.sessions
		}
		for _, s := range sessions {
			f(s)
		}
	}
}

// findTargets returns the IDs of the rooms and users that entries of an Audience stand for.
func (e *Engine) findTargets(refs []string, trustedOnly bool) (all []ID, err error) {
	for _, ref := range refs {
		ids, failure := e.findTarget(ref, trustedOnly)
		all, err = append(all, ids...), errors.Join(err, failure)
	}
	return all, err
}

func (e *Engine) findTarget(ref string, trustedOnly bool) ([]ID, error) {
	if sub, ok := strings.CutPrefix(ref, subjectPrefix); ok {
		return []ID{UserOfSubject(sub)}, nil
	}
	k, err := e.RoomOfKey(e.store, strings.TrimPrefix(ref, KeyPrefix))
	if err != nil {
		return nil, err
	}
	if k.State == KeyInUse {
		return []ID{k.Id}, nil
	}
	if id, err := ParseID(ref); err == nil {
		return []ID{id}, nil
	}
	name := NormalName(ref)
	if CheckRoomName(name) != nil {
		return nil, nil
	}
	named, err := e.namesakes(e.store, name)
	if err != nil {
		return nil, err
	}
	var ids []ID
	for _, r := range named.present {
		counts := !trustedOnly || r.ID == DerivedID("room", name) // a claim created it
		if !counts {
			if _, counts, err = e.namer(r.ID, name); IgnoreNotFound(err) != nil {
				return nil, err
			}
		}
		if counts {
			ids = append(ids, r.ID)
		}
	}
	switch {
	case trustedOnly && len(ids) > 1:
		return nil, fmt.Errorf("several rooms are named %s: specify one by its key or ID", name)
	case len(ids) == 0 && len(named.present) > 0:
		return nil, fmt.Errorf("the room %s was not named by an administrator: specify it by its key or ID", name)
	}
	return ids, nil
}

// TargetSeparators are what apps put between a word and an id in the name of a Socket.IO room, as in user:2.
const TargetSeparators = ":-_/.#"

// AdviseOnTarget returns how to spell an entry of an Audience that stands for nothing; "" for any other entry.
func AdviseOnTarget(e *Engine, ref string) string {
	if ids, err := e.findTarget(ref, false); len(ids) > 0 || err != nil {
		return ""
	}
	word, id := "", ref
	if i := strings.IndexAny(ref, TargetSeparators); i >= 0 {
		word, id = strings.ToLower(ref[:i]), ref[i+1:]
	}
	// Users and rooms are often both numbered from 1, so the word decides if it can.
	ofUser, ofRoom := strings.HasPrefix(word, "user"), strings.HasPrefix(word, "room") || word == "key"
	var spellings []string
	for _, text := range slices.Compact([]string{id, ref}) {
		if _, err := e.store.User(UserOfSubject(text)); err == nil && !ofRoom {
			spellings = append(spellings, subjectPrefix+text+" for the user")
		}
		if k, err := e.RoomOfKey(e.store, text); err == nil && k.State == KeyInUse && !ofUser {
			spellings = append(spellings, KeyPrefix+text+" for the room")
		}
	}
	switch {
	case len(spellings) > 0:
		return "write " + strings.Join(spellings, ", or ")
	case ofUser:
		return fmt.Sprintf("write sub:%.100s, if that is the sub of the user's tokens", id)
	}
	return "create a room with this key or, for a user, write sub: and the sub of their tokens"
}

// IsAmbiguousTarget reports whether an entry of an Audience reaches a room by its key, although a user has it as subject.
func IsAmbiguousTarget(e *Engine, ref string) bool {
	if k, err := e.RoomOfKey(e.store, ref); err != nil || k.State != KeyInUse {
		return false
	}
	_, err := e.store.User(UserOfSubject(ref))
	return err == nil
}
