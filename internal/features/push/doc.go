// Package push sends Web Push notifications (RFC 8030, 8291 and 8292). Package notify decides to whom,
// and package outbound guards the addresses.
//
// # Data flow
//
// The first request for the server's key stores it as a secret record, and registers the log consumer
// in the same write (keys.go). Until then this package costs nothing. A subscription is a secret record
// of its user (subscriptions.go). The consumer's owner turns each message into a job for each device of
// each candidate (sender.go). A job waits in memory for the rule's delay, and then for its push service
// (queue.go). Only then are the subscription, the rule and the text read, and the request made
// (delivery.go). A call that rings has no delay, and is sent even if it is read (call.go).
//
// # Guarantees
//
//   - The consumer's position does not pass a message while a job has it. So after a crash the next
//     owner sends it, perhaps a second time; equal tags make browsers show it once.
//   - Nothing is sent of a deleted message, to a user who has left the room, read the message or
//     blocked its author, or to a device that has signed out, was revoked, or that another user has
//     subscribed since.
//   - Every push shows a notification. None says "read elsewhere": Safari would end the subscription.
//   - A device has one job for each conversation, which sends its newest message and then pauses. So a
//     burst of messages is two notifications.
//   - A slow push service delays only its own devices, and a device has one request at a time. Messages
//     to many are paced, and delay neither a mention by name nor a message to few.
//   - The consumer never waits for the queue. A device with too many conversations gets one
//     notification for all further ones.
//
// # Not guaranteed
//
// Delivery through a service that fails for more than 15 minutes: the position would wait as long, and a
// crash would repeat all notifications since. The backlog in a backup or export. A message
// that reaches the owner long before the subscription or membership that a third node has stored.
//
// # Rejected alternatives
//
// Sending in the consumer's handler: one request at a time is ten messages a second, and one dead
// endpoint would stop all. A stored queue: it would write two events for each notification. One key that
// nodes agree on: two that lack contact would have to refuse. Each subscription names its key instead.
package push
