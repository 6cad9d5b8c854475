// Package twofactor adds a second step to sign-ins: a passkey (WebAuthn), a code of an authenticator app
// (RFC 6238), or a recovery code.
//
// # Ways to a session
//
// A password, a password link, a registration with or without an invitation, and the identity provider
// all end in accounts.NewSession. For a user who has or needs a factor, that returns a ticket, which no
// route or socket accepts. This package exchanges the ticket for a session when the user proves a factor
// or, if they have none, adds one. Only then does a password link set its password.
// A change of the password renews a session, so it needs fresh proof.
// Sockets and signed URLs only use sessions, and nothing refreshes one. Tokens of bots and of another
// backend have no second step.
//
// The first factor ends all other tokens and links of its user. Their password hash and later links get a
// form that earlier releases refuse.
//
// A session that is older than the requirement continues, but without the role of administrator or moderator
// until its user adds a factor: see accounts.WithholdsAdmin.
//
// # Guarantees
//
// A code or a passkey's response is accepted at most once, and the limits on guesses are those of the
// whole cluster, also for simultaneous requests (attempts.go). A node that reaches fewer than half of the
// members refuses the step. Factors are secret records.
//
// # Not guaranteed
//
// Each side of a partition that can reach half of the members decides alone. A node that has not received
// a user's first factor does not ask for it, as it would accept their previous password. An earlier release
// skips the step after the identity provider, and after a password or link that it has made itself.
//
// # Rejected alternatives
//
// A limited session in place of the ticket: every protocol would need the check. A passkey without the
// first step: it would let people in whom the provider no longer admits. Signature counters, which
// go-webauthn asks for: synced passkeys have none, and each challenge is spent once, so they would only hint
// at a cloned hardware key. Its thief can send a higher count, and the refusal would then hit the owner.
package twofactor
