package email

import (
	"cmp"

	"github.com/klatch-chat/klatch/engine"
)

// The values of Address.Source.
const (
	FromAdmin    = "admin" // also by an invitation or an import
	FromProvider = "provider"
)

// Adopt stores an address that a user has just proved by an invitation or a single sign-on. It replaces only
// an earlier one of the provider, and takes none from another account.
func Adopt(b *engine.Batch, user engine.ID, a Address) error {
	old, err := Of(b.Tx, user)
	switch {
	case err != nil || a.Address == "":
		return err
	case old.Address == a.Address:
		return Verify(b, user)
	case old.Address != "" && (old.Source != FromProvider || a.Source != FromProvider):
		return nil
	}
	a.Verified, a.Language = b.Stamp().Time(), cmp.Or(a.Language, old.Language)
	if err := Set(b, user, a); err != errTaken {
		return err
	}
	return Set(b, user, Address{}) // the provider may give the old address to somebody else
}
