package accounts

import "github.com/klatch-chat/klatch/engine"

// providerOnly is in the Slot of an engine on which passwords sign nobody in. The way back in, as when the
// provider is down, is a password link that the operator prints. Sessions and the tokens of bots continue.
type providerOnly struct{}

var errProviderOnly = &engine.Error{Code: engine.CodeForbidden, Message: "this server allows only single sign-on: if that fails, its operator can run klatch admin user link"}

// RequireProvider makes an engine refuse passwords.
func RequireProvider(e *engine.Engine) { engine.Slot[providerOnly](e).Store(&providerOnly{}) }

// ProviderRequired reports whether it does.
func ProviderRequired(e *engine.Engine) bool { return engine.Slot[providerOnly](e).Load() != nil }

// checkLinkSource refuses a password link that an account has made, or that goes to an address.
func checkLinkSource(e *engine.Engine, by engine.ID, address string) error {
	if ProviderRequired(e) && (!by.IsZero() || address != "") {
		return errProviderOnly
	}
	return nil
}
