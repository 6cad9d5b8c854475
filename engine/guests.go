package engine

import "github.com/klatch-chat/klatch/internal/lifecycle"

// A guest is restricted as in app mode: only their own rooms, and the members of those, exist for them.
// They manage no room, whatever their role in it. Unlike in app mode they choose their display name, leave
// rooms, answer in every direct room that they are in, and see the names of a room's former authors.
//
// Released versions know no guests, and must not take one for a member. So a guest is stored as a
// disabled account with a RecordGuest, and counts as enabled while that record is the later of the two.
// Those versions refuse the account, and an ordinary AccountSet still disables it in this one.
//
// Rejected: a new store format, after which the first guest would rule out every downgrade. Tokens that
// older versions refuse: those would issue their own for the guest's password.

const (
	// RoleGuest is the User.Role of a guest.
	RoleGuest = "guest"
	// RecordGuest is the type of the record that makes its user a guest. Only GuestEvents writes it.
	RecordGuest = "user.guest"
)

var guestFlags = RecordType[bool]{Name: RecordGuest, Owner: lifecycle.User}

var (
	errGuest      = &Error{Code: CodeForbidden, Message: "guests cannot create or manage rooms"}
	errGuestGroup = &Error{Code: CodeForbidden, Message: "a guest can open a direct room with only one person"}
)

// GuestEvents returns the events that say whether an account is a guest, and whether it is disabled.
// Their order matters. They may precede the account's creation.
func GuestEvents(user, by ID, guest, disabled bool) []*Event {
	standing := &Event{Kind: KindAccountSet, User: user, Payload: &AccountSet{Disabled: new(guest || disabled), By: by}}
	record := &RecordSet{Type: RecordGuest}
	if guest {
		record.Value = "true"
	}
	if guest && disabled {
		return []*Event{OfUser(user).event(record), standing}
	}
	return []*Event{standing, OfUser(user).event(record)}
}

// IsGuest reports whether a user is a guest, or their account cannot be read.
func (e *Engine) IsGuest(user ID) bool {
	u, err := e.store.User(user)
	return u.Role == RoleGuest || IgnoreNotFound(err) != nil
}

// allowGuest refuses an action of a guest. It reads nothing for what all members of a room may do.
func (e *Engine) allowGuest(user ID, a action, role Role) error {
	if role != RoleNone && (a == ActPost || permissions[a].role == RoleMember) {
		return nil
	}
	switch u, err := e.store.User(user); {
	case u.Role != RoleGuest:
		return IgnoreNotFound(err)
	case role == RoleNone:
		return ErrNotFound
	}
	return errGuest
}

// userBroadcast is a notice for all sessions that names a user. Guests receive only their own.
type userBroadcast interface{ About() ID }

func (s *Session) hiddenFromGuest(d *delivery) bool {
	n, ok := d.notice.(userBroadcast)
	return ok && n.About() != s.identity.User
}

// roleChanged closes a session whose user has become a guest or a member. The next Ready has the role.
const roleChanged = "the account's role has changed; resume"
