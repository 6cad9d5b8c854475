package accounts

import "github.com/klatch-chat/klatch/internal/core"

// providerOnly is in the Slot of an engine on which passwords sign nobody in. The way back in, as when the
// provider is down, is a password link that the operator prints. Sessions and the tokens of bots continue.
type providerOnly struct{}

var errProviderOnly = &core.Error{Code: core.CodeForbidden, Message: "this server allows only single sign-on: if that fails, its operator can run klatch admin user link"}

// RequireProvider makes an engine refuse passwords.
func RequireProvider(e *core.Engine) { core.Slot[providerOnly](e).Store(&providerOnly{}) }

// ProviderRequired reports whether it does.
func ProviderRequired(e *core.Engine) bool { return core.Slot[providerOnly](e).Load() != nil }

// checkLinkSource refuses a password link that an account has made, or that goes to an address.
func checkLinkSource(e *core.Engine, by core.ID, address string) error {
	if ProviderRequired(e) && (!by.IsZero() || address != "") {
		return errProviderOnly
	}
	return nil
}
