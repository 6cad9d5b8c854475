package engine

import "slices"

// TokenScope changes what a bot's token may do. The engine applies it to rights in rooms and to what
// sessions receive; feature.Access applies it to operations. nil is the scope of an ordinary token.
type TokenScope struct {
	ReadOnly bool `json:"read_only,omitempty"`
	Rooms    []ID `json:"rooms,omitempty"` // in order; empty: all
	Backend  bool `json:"backend,omitempty"`
	// Delegated is set for a program that acts for a person. It has their roles in rooms, but not that of administrator or moderator.
	Delegated bool `json:"-"`
}

// limitedUse precedes the use of a limited token. Releases that know no scopes refuse it for that.
const limitedUse = "limited-"

// ErrReadOnly refuses a write.
var ErrReadOnly = &Error{Code: CodeForbidden, Message: "this token is read-only"}

// ScopeOf returns the scope of the caller's token.
func ScopeOf(who *Identity) *TokenScope { return who.scope }

// HasRooms reports whether the token is limited to some rooms.
func (s *TokenScope) HasRooms() bool { return s != nil && len(s.Rooms) > 0 }

// Limited reports whether the token may do less than its account.
func (s *TokenScope) Limited() bool { return s.HasRooms() || s != nil && s.ReadOnly }

func (s *TokenScope) delegated() bool { return s != nil && s.Delegated }

// covers reports whether a room exists for the token.
func (s *TokenScope) covers(room ID) bool { return !s.HasRooms() || slices.Contains(s.Rooms, room) }

// GrantReads returns a copy of an identity that may read the private rooms for which allow returns nil.
func GrantReads(who *Identity, allow func(room ID) error) *Identity {
	reader := *who
	reader.reads = allow
	return &reader
}

// MembershipsOf is Store.RoomsOf within the scope of the caller's token.
func (e *Engine) MembershipsOf(who *Identity, after ID, limit int) ([]Membership, error) {
	if !who.scope.HasRooms() {
		return e.store.RoomsOf(who.User, after, limit)
	}
	list, err := e.membershipsIn(who.scope.Rooms, who.User)
	list = slices.DeleteFunc(list, func(m Membership) bool { return m.Room.Compare(after) <= 0 })
	return list[:min(len(list), limit)], err
}

// admits reports whether a session that is limited to rooms receives a delivery. What is addressed to
// its user may be about any room, so it passes only if its type is listed here.
func (s *TokenScope) admits(d *delivery) bool {
	switch n := d.notice.(type) {
	case *MemberNotice:
		return s.covers(n.Room)
	case *ReadNotice:
		return s.covers(n.Room)
	}
	return d.user.IsZero() && (d.room.IsZero() || s.covers(d.room))
}
