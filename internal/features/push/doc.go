// Package push sends Web Push notifications (RFC 8030, 8291 and 8292). Package notify decides to whom,
// and package outbound guards the addresses.
//
// # Data flow
//
// The first request for the server's key stores it as a secret record, and registers the log consumer
// in the same write (keys.go). Until then this package costs nothing. A subscription is a secret record
// of its user (subscriptions.go), and ends with its sign-in (sign_in.go).
//
// The consumer's owner turns each message into a job for each device of each candidate (sender.go). A job
// waits in memory for the rule's delay, and then for its push service (queue.go). Only then is the rule
// asked. A postponed message waits again; for any other the text is read (delivery.go) and the request made
// (request.go, topic.go). A call that rings has no delay, and is sent even if it is read (call.go). So is
// an urgent ask. Each result becomes the device's status (status.go), which its user can list (devices.go).
//
// # Guarantees
//
//   - A message stays in its job until it is sent, is no longer owed, is refused or is a day old (I15).
//   - Until then the consumer's position does not pass it, or the stored backlog has it (backlog.go). So the
//     next owner sends it. After a crash that owner may repeat what was sent in the last minutes; equal tags
//     make browsers show it once.
//   - Nothing is sent of a deleted message, to a user who has left the room, seen the message or
//     blocked its author, or to a device that has signed out, was revoked, or that another user has
//     subscribed since.
//   - Every push shows a notification. None says "read elsewhere": Safari would end the subscription.
//   - A device has one job for each conversation, which sends its newest message and then pauses. So a
//     burst of messages is two notifications, and a postponed one is one.
//   - A slow push service delays only its own devices, and a device's jobs make one request at a time.
//     Messages to many are paced, and delay neither a mention by name nor a message to few.
//   - The consumer never waits for the queue. A device with too many conversations gets one
//     notification for all further ones.
//
// # Not guaranteed
//
// That a request without a response was not delivered: it is repeated. A message that reaches the owner long
// before the subscription or membership that a third node has stored.
//
// # Rejected alternatives
//
// Sending in the consumer's handler: one request at a time is ten messages a second, and one dead
// endpoint would stop all. Storing every job: it would write two events for each notification. One key that
// nodes agree on: two that lack contact would have to refuse. Each subscription names its key instead.
// A topic for each conversation: FCM would keep four of them, by chance.
package push
