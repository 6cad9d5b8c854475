package engine

import (
	"context"
	"errors"

	"github.com/klatch-chat/klatch/internal/lifecycle"
)

// Every account has a rank on one ladder, and each action names the least rank that may do it. A role in a
// room (Role) is separate from that.
//
// Moderators and administrators are the staff. In public rooms their rank stands in for a role (permissions.go).
// Moderators also handle all reports, read the audit log and ban accounts, but only those that MayActOn allows.
//
// A moderator of the server is stored as a member with a RecordModerator, which counts while it is later than
// the account's last change of role. So the last change wins, also if a released version has made it, and
// those versions take a moderator for a member.
//
// Rejected: custom roles, deny rules and ranks by group, which every access would have to resolve. Stored
// memberships for moderators, which would put each of them into every room.

// Rank is a step of the ladder. Its numbers are not stored.
type Rank uint8

// The ranks, weakest first.
const (
	RankGuest Rank = iota
	RankNewcomer
	RankMember
	RankModerator
	RankAdmin
)

var rankNames = [...]string{"guest", "newcomer", "member", "moderator", "admin"}

func (r Rank) String() string { return rankNames[r] }

const (
	// RoleServerModerator is the User.Role of a moderator of the server.
	RoleServerModerator = "moderator"
	// RecordModerator is the type of the record that makes its user a moderator. Only MakeModerator writes it.
	RecordModerator = "user.moderator"
)

var moderatorFlags = RecordType[bool]{Name: RecordModerator, Owner: lifecycle.User}

var (
	errAppModerators = &Error{Code: CodeConflict, Message: "app mode has no moderators of the server, because the backend decides who sees which room: give the user the role moderator in a room instead"}
	errStaffTarget   = &Error{Code: CodeForbidden, Message: "moderators cannot act on moderators or administrators: ask an administrator"}
	errBotTarget     = &Error{Code: CodeForbidden, Message: "moderators cannot ban a bot from the server, because that ends its tokens: ban it from the room, or ask an administrator"}
)

// Staff reports whether the user is a moderator or an administrator of the server.
func (u *User) Staff() bool { return u.Admin() || u.Role == RoleServerModerator }

// MayHaveModerators returns why the server cannot have moderators.
func (e *Engine) MayHaveModerators() error {
	if e.AppMode() {
		return errAppModerators
	}
	return nil
}

// MakeModerator gives an account that role, also in place of an administrator's. Any later UserUpdated with
// Admin ends it. Check MayHaveModerators before the write.
func (b *Batch) MakeModerator(user ID) error {
	return b.Pair(func() error { // so that another node's change of the role is before both events, or after both
		err := b.Append(&Event{Kind: KindUserUpdated, User: user, Payload: &UserUpdated{Admin: new(false)}})
		if err != nil {
			return err
		}
		return moderatorFlags.SetIn(b, OfUser(user), "", true)
	})
}

// grantedRank returns the rank that an account's role gives to staff, and RankMember for everybody else.
// It reads nothing. A moderator from before app mode was turned on is a member.
func (e *Engine) grantedRank(u *User) Rank {
	switch {
	case u.Admin():
		return RankAdmin
	case u.Role == RoleServerModerator && !e.AppMode():
		return RankModerator
	}
	return RankMember
}

// RankOf returns the rank with which a caller acts now. Staff count as members if they lack a required second
// factor, and so does a program that acts for them.
func (e *Engine) RankOf(in Reader, who *Identity) (Rank, error) {
	if who.Operator {
		return RankAdmin, nil
	}
	u, err := in.User(who.User)
	if err != nil {
		return RankGuest, err
	}
	if u.Role == RoleGuest {
		return RankGuest, nil
	}
	if u.Staff() {
		return e.staffRank(&u, who)
	}
	probation, err := e.ProbationOf(in, who.User)
	if err != nil {
		return RankGuest, err
	}
	if probation.Active {
		return RankNewcomer, nil
	}
	return RankMember, nil
}

func (e *Engine) staffRank(u *User, who *Identity) (Rank, error) {
	if who.scope.delegated() {
		return RankMember, nil
	}
	err := e.adminWithheld(u.ID, who)
	if errors.Is(err, ErrForbidden) {
		return RankMember, nil
	}
	if err != nil {
		return RankGuest, err
	}
	return e.grantedRank(u), nil
}

// Moderates is Administers, but also admits the moderators of the server. App mode has none.
func (e *Engine) Moderates(who *Identity) error { return e.ModeratesIn(e.store, who) }

// ModeratesIn is Moderates in the store or in a batch.
func (e *Engine) ModeratesIn(in Reader, who *Identity) error {
	return e.holdsRole(in, who, func(u *User) bool { return e.grantedRank(u) >= RankModerator })
}

// MayActOn checks that the caller may ban an account from the server, or lift that ban. Administrators pass.
// Moderators are refused for the staff, themselves included, and for bots.
func (e *Engine) MayActOn(in Reader, who *Identity, user ID) error {
	if e.AdministersIn(in, who) == nil {
		return nil
	}
	if err := e.ModeratesIn(in, who); err != nil {
		return err
	}
	target, err := in.User(user)
	if err != nil {
		return err
	}
	if target.Staff() {
		return errStaffTarget
	}
	if target.Bot || user == SystemUserID {
		return errBotTarget
	}
	return nil
}

// Moderate is Manage for a write that the moderators of the server may make too.
func (e *Engine) Moderate(ctx context.Context, who *Identity, size int, prepare func(*Batch) error) (Receipt, error) {
	return e.WriteSized(ctx, size, func(b *Batch) error {
		if err := e.ModeratesIn(b.Tx, who); err != nil {
			return err
		}
		return prepare(b)
	})
}
