package providers

import (
	"github.com/klatch-chat/klatch/engine"
)

var errNoExemption = &engine.Error{Code: engine.CodeForbidden, Message: "neither a public invitation nor a member's makes an exception"}

// admitStranger reports whether a new account is a newcomer: only a public invitation admits it, and no rule.
func (s *providedSignIn) admitStranger(in engine.Reader) (newcomer bool, err error) {
	if !s.invite.Public || !s.InviteOnly && !s.FollowsRegistration {
		return false, nil
	}
	paused, err := s.e.NewcomerPause(in)
	if err != nil {
		return false, err
	}
	if paused > 0 {
		return false, &NotAdmittedError{Reason: "a moderator has paused registrations"}
	}
	wait, err := s.e.NewcomerWait(in)
	return wait > 0, err
}
