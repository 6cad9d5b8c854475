package invites

import (
	"errors"
	"fmt"
	"math"
	"strings"
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/lifecycle"
)

// A public invitation is stored as one for anyNumber of people. Released versions know no newcomers, and would
// admit full members with it. So it has no token, and its code is in a type of record that they do not read.
// They can still list and revoke it.

const (
	anyNumber     = math.MaxInt32
	maxOpenPublic = 100
)

// never is the expiry of a permanent invitation, as of a certificate (RFC 5280, section 4.1.2.5).
var never = time.Date(9999, time.December, 31, 23, 59, 59, 0, time.UTC)

var publicCodes = engine.RecordType[engine.ID]{Name: "server.public-invite-code", Owner: lifecycle.Server, Refs: lifecycle.Refs{"": lifecycle.Other}}

var errPublicInApp = &engine.Error{Code: engine.CodeConflict, Message: "app mode has no public invitations, because it has no newcomers"}

func (n *NewInvite) checkPublic() error {
	switch {
	case n.Admin:
		return engine.InvalidField("admin", "malformed", "a public invitation admits only newcomers, never administrators")
	case len(n.GuestRooms) > 0:
		return engine.InvalidField("guest_rooms", "malformed", "a public invitation admits only newcomers, not guests")
	case n.Uses != 0:
		return engine.InvalidField("uses", "malformed", "a public invitation is for any number of people: leave out uses")
	case n.Recipient != "":
		return engine.InvalidField("email", "malformed", "a public invitation has no recipient: publish its link, or mail an ordinary invitation")
	}
	return nil
}

// markPublic turns a stored invitation into the one that callers see.
func markPublic(i *engine.Invitation) {
	if i.Uses == anyNumber {
		i.Public = true
		i.Uses = 0
	}
}

// OpenPublic returns the public invitations that are neither revoked nor expired.
func OpenPublic(e *engine.Engine) ([]engine.Invitation, error) {
	codes, err := publicCodes.List(e.Store(), engine.OfServer)
	if err != nil {
		return nil, err
	}
	var open []engine.Invitation
	for _, code := range codes {
		i, err := e.Store().Invitation(code.Value)
		if engine.IgnoreNotFound(err) != nil {
			return nil, err
		}
		if isOpen(e, i) {
			markPublic(&i)
			open = append(open, i)
		}
	}
	return open, nil
}

// CodeIn returns the code of an invitation's link, or of the code alone; "" if the text is neither.
func CodeIn(text string) string {
	if _, after, isLink := strings.Cut(text, "invite="); isLink {
		text, _, _ = strings.Cut(after, "&")
	}
	match := inviteCode.FindStringSubmatch(strings.TrimSpace(text))
	if match == nil {
		return ""
	}
	return strings.ToLower(match[1])
}

// FindPublic returns the public invitation with a code, and adds what that depends on to marks. Its count of uses
// may be stale. For any other code, the error matches engine.ErrNotFound.
func FindPublic(e *engine.Engine, code string, marks *engine.Marks) (engine.Invitation, error) {
	marks.Add(e, publicCodes.Subject())
	id, found, err := publicCodes.Get(e.Store(), engine.OfServer, inviteCodeKey(code))
	if err != nil {
		return engine.Invitation{}, err
	}
	if !found {
		return engine.Invitation{}, engine.ErrNotFound
	}
	marks.Add(e, engine.About(engine.AboutToken, id, engine.ID{}))
	return e.Store().Invitation(id)
}

// Works reports whether an invitation from FindPublic is open, and its creator still an administrator.
func Works(e *engine.Engine, public engine.Invitation) (bool, error) {
	if !isOpen(e, public) {
		return false, nil
	}
	err := checkCreator(e, e.Store(), public)
	if errors.Is(err, errCreator) {
		return false, nil
	}
	return err == nil, err
}

func checkPublicLimit(e *engine.Engine) error {
	open, err := OpenPublic(e)
	if err != nil {
		return err
	}
	if len(open) >= maxOpenPublic {
		return &engine.Error{Code: engine.CodeConflict, Message: fmt.Sprintf("there are %d public invitations, which is the limit: revoke one first", maxOpenPublic)}
	}
	return nil
}

// ExemptsFromRules reports whether an invitation admits a person whom the identity provider's rules refuse. That
// takes an administrator's decision about that person. Otherwise somebody who has left the organisation could
// return with the link in a README, or with a colleague's.
func ExemptsFromRules(invite engine.Claims) bool { return !invite.Public && invite.By.IsZero() }
