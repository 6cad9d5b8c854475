package accounts

import (
	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/lifecycle"
)

// SelfService says who may change what of their own account. Package selfservice writes it. Each setting is a
// record, so that two administrators can change different ones at once.
var SelfService = engine.RecordType[string]{Name: "server.self-service", Owner: lifecycle.Server}

// RuleChooseName is the key of the rule on display names.
const RuleChooseName = "choose_name"

// ErrRule refuses what a rule of SelfService does not allow.
var ErrRule = &engine.Error{Code: engine.CodeForbidden, Message: "this server does not let you do this yourself: ask an administrator"}

// CheckRule returns ErrRule if a rule excludes a user. A value of a newer release excludes everybody.
func CheckRule(from engine.Reader, user engine.ID, rule string) error {
	who, _, err := SelfService.Get(from, engine.OfServer, rule)
	if err != nil || who == "" || who == "everyone" {
		return err
	}
	u, err1 := from.User(user)
	_, linked, err2 := ProviderLinks.GetOf(from, user, "") // also once, because people can unlink themselves
	if err := engine.FirstError(err1, err2); err != nil || u.Role != engine.RoleGuest && (who == "members" || who == "local" && !linked) {
		return err
	}
	return ErrRule
}
