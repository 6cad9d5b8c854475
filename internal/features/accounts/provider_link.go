package accounts

import (
	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/lifecycle"
)

// ProviderAdmin flags a user whom the provider made an administrator, and may demote.
var ProviderAdmin = engine.RecordType[bool]{Name: "provider.admin", Owner: lifecycle.User, Personal: true}

// ProviderLinks belong to users. Package providers writes them, and deleting an account reduces its link to a hash.
var ProviderLinks = engine.RecordType[ProviderLink](engine.IdentityLinks)

// ProviderLink is the identity at a provider that opens an account. In a response both fields are
// empty if the account has no link. An account from before an upgrade gets one at its next sign-in.
type ProviderLink struct {
	Issuer  string `json:"issuer" schema:"maxLength=255"`  // the provider's iss
	Subject string `json:"subject" schema:"maxLength=255"` // the person's sub
}

// FirstAccountOf returns the ID of the account that the first sign-in of an identity creates.
func FirstAccountOf(issuer, subject string) engine.ID {
	return engine.DerivedID("user of "+issuer, subject)
}

// erased returns what remains of a link when its account is deleted.
func (l ProviderLink) erased() ProviderLink {
	return ProviderLink{l.Issuer, "~" + FirstAccountOf(l.Issuer, l.Subject).String()}
}

// Matches reports whether a stored link is that of an identity.
func Matches(l ProviderLink, identity ProviderLink) bool {
	return l == identity || l == identity.erased()
}

// eraseLink is called in the write that deletes an account.
func eraseLink(b *engine.Batch, user engine.ID) error {
	link, _, err := ProviderLinks.GetOf(b.Tx, user, "")
	if err != nil || link.Subject == "" {
		return err
	}
	return ProviderLinks.SetIn(b, engine.OfUser(user), "", link.erased())
}
