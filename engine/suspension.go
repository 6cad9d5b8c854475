package engine

import "github.com/klatch-chat/klatch/internal/lifecycle"

// An account is suspended while its identity provider does not confirm it; package providers decides that. The
// store reports it as disabled, so no feature has to know the difference.
//
// A suspension is a record, and not the flag that administrators set: a sign-on ends it, and must never undo
// what an administrator does on another node meanwhile. v0.5.0 writes the same record at a refusal, and refuses
// the password while it exists. That release keeps it when it unlinks the account, so it counts only with a link.

// Suspensions flags the suspended accounts.
var Suspensions = RecordType[bool]{Name: "provider.refused", Owner: lifecycle.User, Personal: true}

// IdentityLinks has the identities that open accounts. Package providers writes them.
var IdentityLinks = RecordType[identityLink]{Name: "provider.link", Owner: lifecycle.User, Personal: true}

type identityLink struct {
	Issuer  string `json:"issuer"` // empty: the account was unlinked
	Subject string `json:"subject"`
}
