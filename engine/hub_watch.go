package engine

import (
	"fmt"
	"slices"
)

// A client may say what it has on screen. Its session is then a watching one, which receives notices by
// their class (notice_class.go). Watching only narrows what the session would receive otherwise. So it
// grants nothing, and the IDs need no check.
//
// Rejected: leaving out the stored events of rooms that are not watched, which makes cached history stale.

// Bounds of a Watch.
const (
	maxWatchedRooms = 8
	maxWatchedUsers = 200
)

// Watch is what a client has on screen.
type Watch struct {
	Rooms   []ID // their messages
	Members []ID // rooms with their lists of members
	Users   []ID // in order

	SlowCounts     bool // see slowCountRuns
	Details        bool // adds linked messages (notice_details.go) and new names (presence_names.go)
	WatchedSignals bool // leaves out the signals of other rooms than Rooms
}

// wantsSignals reports whether a session receives the signals of a room. w may be nil.
func (w *Watch) wantsSignals(room ID) bool {
	return w == nil || !w.WatchedSignals || slices.Contains(w.Rooms, room)
}

func (w *Watch) detailedRooms() []ID {
	if !w.Details {
		return nil
	}
	return w.Rooms
}

func (w *Watch) detailedLists() []ID {
	if !w.Details {
		return nil
	}
	return w.Members
}

// NewWatch checks the bounds, and takes over the lists.
func NewWatch(rooms, members, users []ID) (*Watch, error) {
	if len(rooms) > maxWatchedRooms || len(members) > maxWatchedRooms || len(users) > maxWatchedUsers {
		return nil, InvalidField("watch", "too_long", fmt.Sprintf(
			"watch may have %d rooms, the members of %[1]d rooms, and %d users: list only what is on screen", maxWatchedRooms, maxWatchedUsers))
	}
	slices.SortFunc(users, ID.Compare)
	return &Watch{Rooms: rooms, Members: members, Users: users}, nil
}

func (w *Watch) hasUser(id ID) bool { return BlockSet(w.Users).Has(id) }

// watchingConn is an optional interface of Conn.
type watchingConn interface {
	// FirstWatch returns what the client watches at the start; nil if it has not opted in. It is called
	// once, before Ready, and only if the session may watch.
	FirstWatch() *Watch
}

// SetWatch replaces what a live session watches.
func SetWatch(s *Session, w *Watch) error {
	h := s.engine.hub
	h.mu.Lock()
	defer h.mu.Unlock()
	old := s.watch
	if old == nil {
		return InvalidField("watch", "unknown", "this session does not watch: send watch in hello, or in the auth of Socket.IO, with a token that is not limited")
	}
	if s.attached {
		h.sendDelayedLocked(s)
		s.watch = w
		h.rewatchLocked(s, old, w)
		if h.watchesFoldsLocked(s) {
			h.sendFoldsLocked(s, true)
		}
	}
	return nil
}

// watchers finds the sessions that watch a user, or the members of a room.
type watchers map[ID]map[*Session]struct{}

func (x watchers) replace(s *Session, old, now []ID) {
	if slices.Equal(old, now) {
		return
	}
	for _, id := range old {
		if delete(x[id], s); len(x[id]) == 0 {
			delete(x, id)
		}
	}
	for _, id := range now {
		if x[id] == nil {
			x[id] = map[*Session]struct{}{}
		}
		x[id][s] = struct{}{}
	}
}

// rewatchLocked updates the indexes, and sends the counts of online members, which no request returns.
func (h *hub) rewatchLocked(s *Session, old, now *Watch) {
	h.userWatchers.replace(s, old.Users, now.Users)
	h.memberWatchers.replace(s, old.Members, now.Members)
	for _, id := range now.Members {
		isNew := !slices.Contains(old.Members, id) || old.SlowCounts != now.SlowCounts
		if r := h.rooms[id]; r != nil && r.online != nil && isNew && h.inLocked(s, id) {
			h.sendLocked(s, r.online)
		}
	}
}

// groupLocked returns the list that a live session is on.
func (h *hub) groupLocked(s *Session) *[]*Session {
	if s.watch == nil {
		return &h.plain
	}
	return &h.folds.slots[s.number%foldSlots]
}

// listLocked adds a session that has become live to the lists of this file.
func (h *hub) listLocked(s *Session) {
	group := h.groupLocked(s)
	s.place, *group = len(*group), append(*group, s)
	if s.watch != nil {
		h.rewatchLocked(s, &Watch{}, s.watch)
	}
}

func (h *hub) unlistLocked(s *Session) {
	group := h.groupLocked(s)
	(*group)[len(*group)-1].place = s.place
	*group = remove(*group, s.place)
	if s.watch != nil {
		h.rewatchLocked(s, s.watch, &Watch{})
	}
}

// publishWatchedLocked publishes an entry that is not prompt. It visits no watching session but those of
// the actor and of the actor's watchers.
func (h *hub) publishWatchedLocked(en *entry) {
	d, w := &en.deliveries[0], en.watched
	state := w.state.delivery(d)
	w.state = nil
	var own []*Session
	for _, s := range h.users[w.actor] {
		if s.watch != nil && (w.class == Passing || h.inLocked(s, d.room)) {
			own = append(own, s)
		}
	}
	if w.class == Folded {
		h.deliverLocked(en, own, d)
		h.deliverLocked(en, h.rooms[d.room].plain(), d)
		w.fold = h.foldLocked(&fold{subject: w.subject, delivery: state})
		return
	}
	var others []*Session
	h.mark++
	add := func(s *Session) {
		if s.mark != h.mark && s.identity.User != w.actor {
			s.mark, others = h.mark, append(others, s)
		}
	}
	for s := range h.userWatchers[w.actor] {
		add(s)
	}
	for _, room := range w.rooms {
		for s := range h.memberWatchers[room] {
			if h.inLocked(s, room) { // or the session would learn who is in any room
				add(s)
			}
		}
	}
	for _, id := range w.pairs {
		if r := h.rooms[id]; r != nil {
			for _, s := range r.sessions[:r.watching] {
				add(s)
			}
		}
	}
	w.rooms, w.pairs = nil, nil
	h.deliverLocked(en, own, &state)
	if len(others) > PresenceLimit { // needs no witness: clients read passing state again after a resume
		state.about, state.bulk = w.actor, true
		for _, s := range others {
			h.delayLocked(s, &state)
		}
	} else {
		for _, s := range others {
			h.sendDelayedLocked(s)
		}
		h.deliverLocked(en, others, &state)
	}
	h.deliverLocked(en, h.plain, d)
}

// listedRooms bounds what the committer reads for a passing notice.
const listedRooms = 1000

// smallRoomsOf returns the rooms of a user in which watching the members includes watching the user.
// pairs are the direct rooms of two, whose members need not watch: their sidebars show each other.
func (e *Engine) smallRoomsOf(user ID) (small, pairs []ID, _ error) {
	ms, err := e.store.RoomsOf(user, ID{}, listedRooms)
	for _, id := range e.hub.occupied(ms) {
		switch r, _ := e.store.Room(id); { // a room that cannot be read counts as small
		case r.Direct && r.Members == 2:
			pairs = append(pairs, id)
		case r.Members <= PresenceLimit:
			small = append(small, id)
		}
	}
	return small, pairs, err
}

// skips reports whether a session that has missed an event does without its notice.
func (s *Session) skips(w *watched) bool {
	return s.watch != nil && w != nil && w.actor != s.identity.User && (w.class == Folded || !s.watch.hasUser(w.actor))
}

// tellPresence sends a user's status once to each session of some rooms and users. In rooms that are not
// direct, a watching session receives it only if it watches their members or the user.
func (h *hub) tellPresence(rooms, direct, users []ID, n *PresenceNotice) {
	d := &delivery{notice: n, about: n.User, bulk: true}
	h.mu.Lock()
	defer h.mu.Unlock()
	h.mark++
	var later []*Session
	for _, id := range rooms {
		if r := h.rooms[id]; r != nil {
			r.mark = h.mark
			h.onceLocked(d, r.plain()...)
			for s := range h.memberWatchers[id] {
				if h.inLocked(s, id) {
					later = append(later, s)
				}
			}
		}
	}
	shares := func(s *Session) bool {
		return slices.ContainsFunc(s.rooms, func(r *room) bool { return r.mark == h.mark })
	}
	popular := len(h.userWatchers[n.User]) > PresenceLimit
	for s := range h.userWatchers[n.User] {
		switch {
		case !shares(s):
		case popular:
			later = append(later, s)
		default:
			h.onceLocked(d, s)
		}
	}
	for _, s := range h.users[n.User] {
		if shares(s) {
			h.onceLocked(d, s)
		}
	}
	h.tellOnceLocked(direct, users, d)
	d.user = ID{}
	for _, s := range later {
		if !popular && h.count < delayCrowd {
			h.onceLocked(d, s)
		} else if s.mark != h.mark {
			s.mark = h.mark
			h.delayLocked(s, d)
		}
	}
}

// hasCrowd reports whether the server has more than PresenceLimit accounts.
func (e *Engine) hasCrowd() bool {
	if !e.crowd.Load() {
		users, _ := e.store.Users(ID{}, PresenceLimit+1) // after an error, the client makes more requests
		e.crowd.CompareAndSwap(false, len(users) > PresenceLimit)
	}
	return e.crowd.Load()
}
