// Package realtime is klatch's own protocol, version 1, over WebSocket in JSON and CBOR,
// and over Socket.IO. protocol.go describes the protocol; for other languages,
// docs/asyncapi.yaml does, and a test checks it against this package.
//
// Its names may change in any release.
//
// # Data flow
//
// The socket calls Message for one frame of a connection at a time. The connection's wire
// decodes the frame, which counts against the user's rate. The frame's command runs, and
// answers with one ack or one error. A post is handed to the engine, and the committer
// answers it, so that many posts of a connection can share a sync. Every other write waits
// for its own. In the other direction this package does nothing: the engine encodes a
// notice once for each wire, and queues the bytes on the connections.
//
// For a client of Socket.IO, package socketio calls Packet for each event. The event is
// decoded into the same kind of frame, and runs the same commands. Only the link differs:
// the form of answers, and how a connection ends. Notices are encoded once for all clients
// of Socket.IO, whatever their transport.
//
// # Connection state recovery
//
// The client libraries of Socket.IO store two strings, and send them with CONNECT when they
// reconnect: the pid from the answer to their first CONNECT, and as offset the last
// argument of the last event, if that is a string. Our offset is a cursor, so every event
// of the log carries the cursor after it (engine.StampedWire). Our pid is a token that the
// node has signed. It names the user of the session, and is valid on every node. If it
// belongs to the same user, and the node can resume from the offset, the answer to CONNECT
// contains the same pid. From that the library concludes that it has recovered, and the
// session continues. Otherwise the answer contains a new pid, and if there was an offset,
// reset follows ready. Reset also follows if recovery fails after it was promised, because
// too much happened while the session waited for its turn.
//
// The offset is not signed; no cursor is. It is a position, which the node checks, and
// grants no rights: the token decides what a session receives. A client that invents an
// offset only receives too much or too little of what it may see.
//
// # Guarantees
//
//   - Nothing is read or changed before a token has been verified (I9). The session cookie
//     counts only if CheckOrigin accepts the page.
//   - Acks of posts are sent in the order of the posts. An error may overtake them.
//   - Invalid input is answered with an error frame. It stores nothing, and the connection
//     stays open; only a violation of the protocol's order ends it.
//   - A connection uses bounded memory: one frame that is being read, postsAtOnce posts that
//     are being committed, and the socket's outbox (I6). Responses and ready also count against
//     a limit for their user, and one for the node (inflight.go).
//   - A client of Socket.IO that must not return is disconnected, because its token was
//     revoked or has expired. In all other cases only its transport ends, and it reconnects.
//   - An event over Socket.IO may be as large as a frame over WebSocket, although a packet may
//     be larger: a signal of a megabyte would exceed the queues of other clients in the room.
//   - Each client receives a cursor at least every CheckpointEvery, silent or busy.
//
// # Not guaranteed
//
// Fields that a frame's type does not have are ignored, so that older servers accept newer
// clients. But a field of the protocol must have its type in every frame. JSON names match
// in upper and lower case, and the last of duplicate names counts, as in encoding/json.
// CBOR is exact, and refuses both.
//
// # Rejected alternatives
//
// Catching up within Message would need no goroutine. But a connection that is not read
// sees neither pong nor close, so that a long replay would look like a dead peer. Therefore
// each hello has a goroutine until its session is live.
package realtime
