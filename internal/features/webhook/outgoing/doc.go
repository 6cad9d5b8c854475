// Package outgoing sends events to HTTP receivers, and lets one receiver check posts before they are
// stored (before_post.go). Requests follow https://www.standardwebhooks.com. Package outbound guards
// the addresses.
//
// # Data flow
//
// A webhook is a secret record of the server, and an ordered log consumer. One write creates both
// (operations.go). Every node watches the records, and offers to run each consumer (sender.go). The
// owner builds each payload from the present state (payload.go) and posts it (delivery.go). It stores
// the results in a second record, which any node can read (status.go).
//
// With a concurrency above 1, the consumer only sorts references to events into a queue for each room
// (dispatcher.go). Its stored position stays before the oldest of them, so the log remains the only
// durable queue. An event that keeps failing becomes a record (failed.go), and the position moves on. A
// notification that a client has postponed waits in a second dispatcher (postponed.go).
//
// # Guarantees
//
//   - Each selected event after the webhook's creation is delivered at least once, with the same ID,
//     in the order of engine.Consumer.Ordered: within its room, or among all with a concurrency of 1.
//   - The exceptions are events whose message or room has been deleted since, and events that are set
//     aside: after three responses with 413 or 422, by command, or when their room keeps failing while
//     others succeed. So an outage of the receiver sets nothing aside in rooms that worked before it.
//   - No payload has the text of a deleted message. No response body is stored or logged, because it
//     may quote the payload.
//   - Webhooks share no goroutine and no position, and delay no write.
//   - Administrators cannot read private rooms, so they cannot send them anywhere either.
//
// # Not guaranteed
//
// That an event was acknowledged: one that the owner has sent may still be lost with the only disk that
// had it. Delivery of the backlog in a backup or export. Few repeats: a consumer that starts again
// repeats all rooms from the oldest event that was waiting, and a former owner finishes its queues.
//
// # Rejected alternatives
//
// A stored position for each room: a write for each room and checkpoint. A fixed number of queues, by a
// hash of the room: a failing room would block its neighbours. Setting aside after any 4xx: receivers
// respond so to a wrong secret too. Disabling a webhook that keeps failing: retries cost little, and need
// nobody to notice.
package outgoing
