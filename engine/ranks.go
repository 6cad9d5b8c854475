package engine

import (
	"context"
	"errors"

	"github.com/klatch-chat/klatch/internal/lifecycle"
)

// Every account has a rank on one ladder, and each action names the least rank that may do it. A role in a
// room (Role) is separate from that.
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

// Staff reports whether the user is a moderator or an administrator of the server.
func (u *User) Staff() bool { return u.Admin() || u.Role == RoleServerModerator }

// MakeModerator gives an account that role, also in place of an administrator's. Any later UserUpdated with
// Admin ends it.
func (b *Batch) MakeModerator(user ID) error {
	err := b.Append(&Event{Kind: KindUserUpdated, User: user, Payload: &UserUpdated{Admin: new(false)}})
	if err != nil {
		return err
	}
	return moderatorFlags.SetIn(b, OfUser(user), "", true)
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
	if u.Admin() {
		return RankAdmin, nil
	}
	if e.AppMode() {
		return RankMember, nil
	}
	return RankModerator, nil
}

// Moderates is Administers, but also admits the moderators of the server. App mode has none.
func (e *Engine) Moderates(who *Identity) error { return e.ModeratesIn(e.store, who) }

// ModeratesIn is Moderates in the store or in a batch.
func (e *Engine) ModeratesIn(in Reader, who *Identity) error {
	if e.AppMode() {
		return e.AdministersIn(in, who)
	}
	return e.holdsRole(in, who, (*User).Staff)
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
