package engine

import (
	"fmt"
	"time"

	"github.com/klatch-chat/klatch/internal/lifecycle"
)

// A newcomer is an account that a stranger has created, until its wait has ended or a moderator trusts it.
// The wait starts at the first post, because accounts can be aged in advance.

// Probations holds the times of a newcomer. Each has its own key, so that a first post on one node cannot
// overwrite the trust that another has stored.
var Probations = RecordType[Time]{Name: "user.probation", Owner: lifecycle.User}

// The keys of Probations.
const (
	ProbationJoined    = "joined" // only accounts that have it are newcomers
	ProbationFirstPost = "first_post"
	ProbationTrusted   = "trusted"
)

// DefaultNewcomerWait is how long a newcomer waits after their first post.
const DefaultNewcomerWait = 24 * time.Hour

// Probation says whether a user is a newcomer now.
type Probation struct {
	Active bool
	Posted bool          // the wait has started
	Left   time.Duration // of the wait; all of it before the first post
}

// ProbationOf returns a user's probation. It does not look at their role: RankOf does.
func (e *Engine) ProbationOf(in Reader, user ID) (Probation, error) {
	if e.AppMode() {
		return Probation{}, nil
	}
	_, joined, err := Probations.GetOf(in, user, ProbationJoined)
	if err != nil || !joined {
		return Probation{}, err
	}
	_, trusted, err := Probations.GetOf(in, user, ProbationTrusted)
	if err != nil || trusted {
		return Probation{}, err
	}
	first, posted, err := Probations.GetOf(in, user, ProbationFirstPost)
	if err != nil {
		return Probation{}, err
	}
	left := DefaultNewcomerWait
	if posted {
		left = min(left, first.Std().Add(left).Sub(e.now()))
	}
	if left <= 0 {
		return Probation{}, nil
	}
	return Probation{Active: true, Posted: posted, Left: left}, nil
}

// Refusal returns the error for what a newcomer may not do yet, such as "create rooms".
func (p Probation) Refusal(what string) *Error {
	when := "in " + roughly(p.Left)
	if !p.Posted {
		when = roughly(p.Left) + " after your first post"
	}
	return &Error{
		Code: CodeForbidden, RetryAfter: p.Left, Fields: []FieldError{{"user", "newcomer"}},
		Message: fmt.Sprintf("new accounts cannot %s yet: you can %s, or once a moderator trusts you", what, when),
	}
}

// roughly rounds a wait up to minutes or, from two hours on, to hours.
func roughly(wait time.Duration) string {
	minutes := (wait + time.Minute - 1) / time.Minute
	switch {
	case minutes <= 1:
		return "a minute"
	case minutes < 120:
		return fmt.Sprintf("%d minutes", minutes)
	}
	return fmt.Sprintf("%d hours", (minutes+59)/60)
}
