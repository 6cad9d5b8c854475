package engine

import (
	"errors"
	"slices"
)

// May returns nil if the policy gives a caller a permission, and otherwise an error with CodeForbidden that
// says why not. It reads the store or a batch. The operator has every permission. For a row that admits
// everybody, it costs one cached lookup.
func (e *Engine) May(in Reader, who *Identity, p Permission) error {
	row, err := rowOf(p)
	if err != nil {
		return err
	}
	least, err := e.leastRank(in, row)
	if err != nil {
		return err
	}
	if least == ForGuests || who.Operator {
		return nil
	}
	u, err := in.User(who.User)
	if err != nil {
		return err
	}
	if u.Bot && (p == PermitEditOwn || p == PermitDeleteOwn) { // streams need them
		return nil
	}
	rank, err := e.rankFor(in, who, &u, p)
	if err != nil {
		return err
	}
	if !least.Admits(rank) {
		return e.refusal(in, who, row, least, rank)
	}
	if least != ForLocal {
		return nil
	}
	_, linked, err := IdentityLinks.GetOf(in, who.User, "") // the record stays if they unlink the account
	if err != nil {
		return err
	}
	if linked {
		return refusedByRank("people with single sign-on cannot " + row.action + ": ask an administrator")
	}
	return nil
}

// rankFor is RankOf, with the exceptions of a permission.
func (e *Engine) rankFor(in Reader, who *Identity, u *User, p Permission) (Rank, error) {
	rank, err := e.RankOf(in, who)
	if err != nil || p != PermitNotifyMany && p != PermitSendUrgent {
		return rank, err
	}
	if u.Bot { // only administrators create bots
		return max(rank, RankModerator), nil
	}
	// A scheduled post and the end of a stream have no token, which RankOf would ask for a second factor.
	if rank >= RankModerator && e.adminWithheld(u.ID, nil) != nil {
		return RankMember, nil
	}
	return rank, nil
}

// refusal returns why a rank is not enough for a row.
func (e *Engine) refusal(in Reader, who *Identity, row *policyRow, least LeastRank, rank Rank) error {
	if rank == RankNewcomer && least.Admits(RankMember) {
		probation, err := e.ProbationOf(in, who.User)
		if err != nil {
			return err
		}
		return probation.Refusal(row.action)
	}
	if least == ForNobody {
		return refusedByRank("on this server people cannot " + row.action + ": ask an administrator")
	}
	switch e.raisedBy(row) {
	case raisedByAppMode:
		return errBackendOnly
	case raisedByAppDisable:
		return &Error{Code: CodeForbidden, Message: "this app has turned off " + row.appDisable}
	}
	switch least {
	case ForAdmins:
		return staffRefusal(e.AdministersIn(in, who), "only administrators may "+row.action+" on this server")
	case ForModerators:
		return staffRefusal(e.ModeratesIn(in, who), "only moderators of the server and administrators may "+row.action)
	}
	return refusedByRank("guests cannot " + row.action + ": ask an administrator")
}

// staffRefusal prefers the reason why a caller's role is withheld, such as a missing second factor, because
// that names its remedy.
func staffRefusal(withheld error, message string) error {
	if withheld != nil && withheld != ErrForbidden {
		return withheld
	}
	return refusedByRank(message)
}

func refusedByRank(message string) error {
	return &Error{Code: CodeForbidden, Message: message, Fields: []FieldError{{"user", "rank"}}}
}

// OnlyWaits reports whether an error of May refuses a newcomer what members may do.
func OnlyWaits(err error) bool {
	return err != nil && slices.Contains(AsError(err).Fields, FieldError{"user", "newcomer"})
}

// Has is May for callers that need no reason.
func (e *Engine) Has(in Reader, who *Identity, p Permission) (bool, error) {
	err := e.May(in, who, p)
	if errors.Is(err, ErrForbidden) {
		return false, nil
	}
	return err == nil, err
}

// allowByPolicy applies the policy to an action that the caller's role in a room permits.
func (e *Engine) allowByPolicy(who *Identity, a action) error {
	switch a {
	case ActEditOwn:
		return e.May(e.store, who, PermitEditOwn)
	case ActDeleteOwn:
		return e.May(e.store, who, PermitDeleteOwn)
	}
	return nil
}

// MayDeleteOwn applies the policy to a message of the caller. The right to delete the messages of others does not
// replace that permission: any member can create a room, and is then its owner.
func (e *Engine) MayDeleteOwn(who *Identity, m Message) error {
	if m.User != who.User {
		return nil
	}
	return e.May(e.store, who, PermitDeleteOwn)
}
