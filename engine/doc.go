// Package engine is the chat itself: users, rooms, messages and sessions, and the path that
// each message takes through a node. Open starts an Engine on a Store. Packages api and realtime
// serve it, and the packages in internal/features build on it.
//
// Its names may change in any release. To embed a chat in a program, use package klatch.
//
// # Files
//
// Each name stands for the files that start with it.
//
//   - Starting, stopping and observing an engine: engine, tuning, registration, drain, health, stats, slot.
//   - The values that all parts share: types, event, id, clock, position, errors, validate.
//   - The contracts with the disk and the cluster: store, peers, level, unreached.
//   - Writing events to the log: commit, writer, import, expiry, holds.
//   - Sending events to live sessions: hub, notice.
//   - Opening a session, and sending what it missed: session, resume, cursor.
//   - Posting and changing messages: messages_post, messages_nonce, messages_hook, messages_system,
//     messages_records, messages_edit, messages_reactions, stream.
//   - Reading history: messages_read, messages_cached, messages_page, messages_outline.
//   - What belongs to a message: threads, mentions, tally, files, app_data.
//   - What a user has read, and what concerns them: markers, concern.
//   - Rooms and people: rooms, users, names, subjects, presence, signals.
//   - Tokens and accounts: auth, first_account, suspension.
//   - Who may do what on the server: policy, policy_check, mentions_limit.
//   - Rights and moderation: permissions, ranks, accounts_create, newcomers, rules, settings, admin, app_mode, guests, outsiders, bans, blocks, audit.
//   - Limiting, delaying and caching requests: rate, read_turns, wait_caught_up, cache.
//   - What features build on: records, consumer, majority.
//
// # Data flow
//
// A protocol package (realtime, api) decodes a request and calls a method of this package.
// The method checks the caller's rights and the input, then hands a write to the committer:
// one goroutine that is the only writer of the node. The committer takes all waiting
// writes. Each write checks the state that it will change, and adds events, which get the
// next seq and time. The Store receives the events as one batch with one sync (group
// commit; commit.go).
//
// Only when the batch is durable does this node send its own events to the peers, and does
// the hub publish all events in commit order: it encodes each notice once for each wire
// format, and puts the bytes on the queue of every session concerned (hub_send.go). The writers get their
// answers last, so that an acknowledgement leaves together with its own echo. With peers, a
// writer is answered when the write concern holds for the batch, and learns the level that
// was reached (Receipt). An event from another node enters at the committer as its origin
// stamped it, and takes the same path (commit_apply.go).
//
// Read markers that nobody waits for are sent at once, and stored later (markers.go).
//
// Work that follows the log, once for the whole cluster, is a Consumer (consumer.go).
//
// A node that catches up while nobody is connected makes no notices. A node that installs a
// snapshot does so between two batches, and its sessions resume.
//
// # Other nodes
//
// The engine knows the cluster only as Peers; a node without one works alone. What a node
// lacks may still be on its way. So a request waits, up to WaitLimit, for the key of a
// token, its user or the events of a cursor while the peers expect them. Each node reports
// the presence of the users on its own sessions; a user's status is the most present one on
// any node (presence.go, presence_remote.go, presence_count.go).
//
// # Administration
//
// Administrators and the operator manage accounts, rooms, invites and bans through events,
// like everything else; features write them with Engine.Manage. The store is asked with every
// token whether its account is disabled or deleted. Bans are kept in memory and are updated
// before the hub publishes their events. So each node refuses a banned user from the moment
// it has the event, and closes their live sessions with CloseReplaced.
//
// # Guarantees
//
//   - I1: an answered write has been synced, here and wherever its receipt says; after an
//     error it may have taken effect or not. I2: a node's log is contiguous for each origin,
//     and holds each event once. I4: an event that was written after seeing another sorts
//     after it (hybrid clock). I7: if a user repeats a post with its nonce within a day, the
//     answer is the first message.
//   - I5: a session that connects with a cursor of any node receives every event of its rooms
//     since then, at least once, with no gap before the live events; or it receives Reset.
//     Events that the client had and this node lacks come again when they arrive, with the
//     same IDs (resume.go).
//   - I8: WaitFor holds a request back until the node has applied a position.
//   - I6: nothing in this package waits for the reader of a session. Queues are bounded in
//     bytes: the committer's (beyond it: ErrUnavailable), a connection's (Conn) and the hub's
//     ring of recent events. A user of a peer costs one entry of a map.
//
// # Not guaranteed
//
// The order of two writes whose writers had not seen each other's. Live notices of a room
// between a user's joining on another node and that event's arrival: the room's history has
// them. Delivery of typing, presence and signals, which are never stored. That an
// unanswered write did not happen: repeat it with its nonce.
//
// # Rejected alternatives
//
// With a lock for each room, rooms could commit in parallel. But a sync costs a thousand
// times as much as the work of a write. A single writer that fills each sync with all
// waiting writes is faster, and its order needs no proof.
//
// # Locks
//
// Take hub.mu before markers.mu and bans.mu, and these before a Conn's own lock. Never hold
// committer.mu, presence.mu or logIndex.mu together with another lock. No lock is held during
// a disk read, a sync or an operation on a socket.
//
// # Tokens
//
// Tokens are PASETO v4.public, which has no algorithm to choose. Each node publishes its public key as an
// event.
package engine
