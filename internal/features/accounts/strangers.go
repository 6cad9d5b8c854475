package accounts

import (
	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/features/invites"
)

// byStranger reports whether nobody has chosen the person who registers. invite is zero without one.
func (r *Registering) byStranger(invite engine.Claims) bool {
	if invite.ID.IsZero() {
		return r.Stranger
	}
	return invite.Public && !invite.Admin && !invites.ForGuest(invite)
}

// admitStranger is the last check of a stranger's registration. It reports whether the account is a newcomer.
func (r *Registering) admitStranger(e *engine.Engine, in engine.Reader) (newcomer bool, err error) {
	wait, err := e.NewcomerWait(in)
	if err != nil {
		return false, err
	}
	if r.AdmitStranger != nil {
		if err := r.AdmitStranger(); err != nil {
			return false, err
		}
	}
	return wait > 0, nil
}
