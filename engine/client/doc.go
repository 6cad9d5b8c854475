// Package client is the Go client of klatch's public protocol: the WebSocket at /api/v1/ws
// in JSON or CBOR, and the few REST calls that are needed to connect. It uses only the
// public protocol, and nothing from inside the server.
//
// # Guarantees
//
//   - Once Dial has returned a client, it stays connected. After every end of its connection,
//     except with the close codes 4001, 4002 and 4009, it reconnects with exponential backoff,
//     full jitter and its last cursor.
//   - Events are delivered in order, one at a time, at least once. After a reconnect, those
//     since the last checkpoint come again. An event describes the state of its subject (a
//     message's ID and content, a reaction and its count), so applying it twice has the same
//     effect as applying it once. The client does not remove duplicates: a list of known IDs
//     would cost each connection memory, and would have to be limited anyway.
//   - Callbacks may make calls and wait for them, and may call Close. From then on up to 8 MiB of
//     events wait in a queue, and a reply may overtake the events before it. If the queue
//     overflows, the client reconnects once it is empty, and receives the rest again.
//   - If the server cannot resume, the client delivers the event "reset", even if the connection
//     breaks before the server's own reset arrives.
//   - A post without an ack is sent again after a reconnect, with its nonce, so that there is
//     only one message. Other calls fail with ErrDisconnected if the connection ends before
//     their answer. Calls that were not sent yet wait.
//   - A server that has gone silent is detected within the interval and timeout of the heartbeat.
//     A client that was itself paused for longer pings first, and waits for the response.
//
// # Cost
//
// A connected client uses one goroutine, one timer and Config.ReadBuffer bytes, so that a
// load generator can hold thousands of them. Events are decoded only on request. A client whose
// callbacks make calls uses a second goroutine while they run.
package client
