// Package outgoing sends events to HTTP receivers, and lets one receiver check posts before they are
// stored (before_post.go). Requests follow https://www.standardwebhooks.com. Package outbound guards
// the addresses.
//
// # Data flow
//
// A webhook is a secret record of the server, and an ordered log consumer. One write creates both
// (operations.go). Every node watches the records, and offers to run each consumer (sender.go). The
// owner builds each payload from the present state (payload.go) and posts it (delivery.go). It stores
// the results in a second record, which any node can read (status.go). The log is the only queue.
//
// # Guarantees
//
//   - Each selected event after the webhook's creation is delivered at least once, with the same ID,
//     in the order of core.Consumer.Ordered.
//   - The exceptions are events whose message or room has been deleted since, and skipped events. An
//     event is skipped only after three responses with 413 or 422, or by command. Its ID is stored first.
//   - No payload has the text of a deleted message. No response body is stored or logged, because it
//     may quote the payload.
//   - Webhooks share no goroutine and no position, and delay no write.
//   - Administrators cannot read private rooms, so they cannot send them anywhere either.
//
// # Not guaranteed
//
// More than one request at a time. That an event was acknowledged: one that the owner has sent may
// still be lost with the only disk that had it. Delivery of the backlog in a backup or export.
//
// # Rejected alternatives
//
// A queue for each room: the position would have to list every room that is behind. Skipping after any
// 4xx: receivers respond so to a wrong secret too, and would lose everything. Disabling a webhook
// that keeps failing: an attempt a minute costs nothing, and needs nobody to notice.
package outgoing
