// Package redisadapter connects a socketio.Server to a fleet through Redis, in the wire
// format of @socket.io/redis-adapter 8 and @socket.io/redis-emitter 5. The other servers may
// be written in Go or JavaScript, so a fleet can move one server at a time.
//
//	adapter, err := redisadapter.New(redisadapter.Config{URL: "redis://localhost:6379"})
//	...
//	defer adapter.Close()
//	srv, err := socketio.New(socketio.Config{Adapter: adapter})
//
// protocol.go describes the format on one page.
//
// # Guarantees
//
//   - Nothing that a Server does for its own clients waits for Redis. Publish only queues.
//   - A message is published at most once, and in the order of the calls. It is dropped if it
//     has waited for Config.Timeout, or would exceed Config.QueueBytes.
//   - The adapter reconnects by itself. While it cannot, requests fail at once.
//   - If its Redis becomes a replica, the adapter reports that within Config.Timeout, in the log
//     and in [Adapter.Stats]. It reconnects once the address leads to a primary.
//   - A malformed message is dropped, and affects no other.
//   - Neither errors nor the log contain the password.
//
// # Not guaranteed
//
//   - Delivery. Redis stores nothing for a subscriber that is disconnected, and disconnects
//     one that falls behind.
//   - Protection from others who can publish: they control all sockets of the fleet.
//   - Requests on Redis Cluster, where the subscribers of all nodes would have to be counted.
//     Broadcasts work through any node. The sharded adapter and the Streams adapter are other
//     protocols.
//
// # Values
//
// A client receives the same from any server: a Date as its ISO string, undefined as null or
// not at all, a Buffer as an attachment. JavaScript has two rooms 42 and "42". Here they are
// one, "42", which selects both on other servers. A remote Join adds sockets to "42".
//
// # Data flow
//
// One goroutine owns the link to Redis. It updates the subscriptions, waits
// until Redis has confirmed them, and then publishes what is queued in one pipeline. So a
// request never overtakes the subscription for its replies. A second goroutine reads the
// subscriptions and runs the handlers, and a third watches the role. Any failure ends the link,
// and a new one starts.
//
// # Rejected alternatives
//
// The reconnection of go-redis hides outages from the caller, and its retries can publish a
// message twice. One pattern for all namespaces would be simpler, but each server would
// receive the traffic of all tenants.
//
// # Moving a fleet
//
// docs/build/socketio.md has the steps, and the calls in Node.js and in Go.
//
// Differences from Node.js:
//
//   - In OnDisconnecting, Rooms() names the socket's rooms, but broadcasts and FetchSockets no longer
//     include the socket.
//   - s.Use also guards OnAny.
//   - A volatile event is dropped when more than 16 KiB would wait for the client.
//   - A dynamic namespace is removed with its last socket, as with cleanupEmptyChildNamespaces. Its rule
//     sees only the name: check auth in a middleware.
//
// Not supported:
//
//   - The sharded Redis adapter (createShardedAdapter), the Redis Streams adapter, and adapters for other
//     databases. socketio.Adapter is the interface for your own.
//   - A custom parser of the adapter or the server, and JSON in place of MessagePack.
//   - On Redis Cluster, acknowledged broadcasts, fetchSockets and serverSideEmitWithAck. For Sentinel or
//     client certificates, set Config.NewClient; klatch serve takes only a URL.
//   - connectionStateRecovery for your own handlers; the Redis adapter lacks it in Node.js too.
//   - onAnyOutgoing, compress, the event new_namespace, the adapter's room events such as join-room, and
//     to(room) on a parent namespace: loop over Children().
//   - WebTransport, the Admin UI, and serving the client's script.
package redisadapter
