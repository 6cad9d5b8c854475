package accounts

import (
	"fmt"
	"strings"

	"github.com/klatch-chat/klatch/engine"
)

// maxPasswordLen is the most bytes of a password.
const maxPasswordLen = 256

const minPasswordLen = 8

// nameAsTyped returns the normal username and the display name of a new account. Without a
// display name, people are shown as they typed their username.
func nameAsTyped(username, display string) (string, string) {
	typed := strings.TrimSpace(username)
	name := engine.NormalName(typed)
	if display == "" && typed != name {
		display = typed
	}
	return name, display
}

// checkDisplayName checks a name that people choose to be shown by; "" is none.
func checkDisplayName(s string) error {
	if s != "" && !engine.IsVisible(s) {
		return engine.InvalidField("display_name", "malformed", "display name must contain a visible character")
	}
	return engine.CheckText("display_name", s, 0, engine.MaxDisplayName)
}

// checkPassword returns why a text cannot be a new password, or nil.
func checkPassword(s string) error {
	switch {
	case len(s) < minPasswordLen:
		return engine.InvalidField("password", "too_short", fmt.Sprintf("a password needs at least %d characters", minPasswordLen))
	case len(s) > maxPasswordLen:
		return engine.InvalidField("password", "too_long", fmt.Sprintf("a password may have at most %d bytes", maxPasswordLen))
	}
	return nil
}
