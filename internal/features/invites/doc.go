// Package invites creates invitations, and decides who may register.
//
// # Kinds
//
//   - An administrator's invitation admits up to 1,000 members or guests (guests.go), or one administrator. It
//     has a signed token and a short code (codes.go), and may be mailed (mail.go, recipients.go).
//   - A public one admits any number of newcomers, and need not expire (public.go).
//   - People whom the table of permissions lets invite have a few of their own, each for one member (own.go).
//
// # Guarantees
//
// An invitation works only while its creator may create one of its kind. Using one costs the same however many
// people have used it. The last two kinds have only a code, so a node admits nobody with one before it has
// received the invitation and knows its creator.
//
// # Rejected alternatives
//
// A kind of event for public invitations: released versions could not read the log. Revoking invitations when
// their creator loses a right: a change of the table would have to visit all of them, and would miss those that
// another node creates meanwhile.
package invites
