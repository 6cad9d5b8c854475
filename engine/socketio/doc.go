// Package socketio is a Socket.IO server: version 5 of the protocol, as clients
// from 3.x to 4.x speak it, and with AllowEIO3 version 4, for clients of 2.x. It
// knows nothing of chats; a Go program may use it as it would use the
// JavaScript server:
//
//	srv, err := socketio.New(socketio.Config{})
//	...
//	srv.OnConnection(func(s *socketio.Socket) {
//		s.On("message", func(e *socketio.Event) {
//			var room, body string
//			if err := e.Bind(&room, &body); err != nil {
//				return
//			}
//			s.To(room).Emit("message", body)
//			e.Ack("sent")
//		})
//	})
//	mux.Handle("/socket.io/", srv)
//
// packet.go describes the protocol on one page. Its source is
// https://socket.io/docs/v4/socket-io-protocol/, and where that is silent the
// reference server, socket.io 4.8.
//
// # Guarantees
//
//   - Emit and Broadcast never block. An event is encoded once, however many
//     receive it, and its frames are shared. A client that does not read is disconnected
//     as "too slow", and no other client notices (I6).
//   - A client gets what was emitted to its socket in that order, after the answer
//     to its CONNECT. An attachment follows its packet with nothing in between.
//   - The listeners of a connection run one after the other, in the order of its
//     events, and may wait, for acknowledgements of the same client too.
//     Those of OnDisconnecting and OnDisconnect come last, once. All have returned
//     when Server.Close has, unless its ctx ended first.
//   - A socket that a middleware refuses was never in its namespace: nothing is
//     sent to it, and its events reach no listener (I9).
//   - A malformed packet ends the connection with "parse error"; one that does
//     not fit the connection's state, such as an event for a namespace that was
//     not joined, with "forced server close". An acknowledgement that nobody waits
//     for is ignored.
//   - A listener's panic ends its connection and no other.
//   - Everything that a client can make grow is bounded: the bytes of a packet with
//     its attachments, their number, nesting, namespaces, rooms and
//     acknowledgements of a socket (Config), 256 events or MaxPayload bytes that
//     wait for listeners. Where these stay full for ListenTimeout the connection
//     ends with "server too slow"; until then its client has to wait.
//   - A connection that is in no namespace for ConnectTimeout ends.
//
// # Not guaranteed
//
//   - That an event arrives, unless it is acknowledged. Nothing is stored:
//     connection state recovery is for the protocols above, by Namespace.Raw.
//   - That a listener that never returns can be ended. It holds its connection.
//   - That a command reaches the other servers of a fleet: an Adapter delivers at most once.
//   - What a client of 2.x sees of an id's secrecy: its socket.id is the session's.
//
// # Data flow
//
// engineio gives a connection its messages, one after the other. The decoder
// makes packets of them, and connection finds the socket by the namespace. Its
// Receiver takes the packet on the same goroutine. That is all there is for a
// raw namespace: nothing is copied, and the Receiver says what frames to send.
//
// For the others the receiver is listeners. It copies the event and puts it into
// the connection's mailbox, which has a goroutine only while there is something to
// do. Middleware and OnConnection go the same way. Acknowledgements do not: they
// are handed over where they are read, so that a listener can wait for one.
//
// Out: arguments are encoded as encoding/json would, but for []byte, which
// becomes a placeholder and an attachment. The packet becomes WebSocket frames,
// text and attachments in one slice, and engineio sends that slice as it is or
// takes it apart for a poll.
//
// A socket ends once, whether the client, the program or the connection ends it first. If
// its Receiver is running then, Closed is called after it returns.
//
// # Several servers
//
// With Config.Adapter, a Broadcast executes on this server's sockets, and then hands a
// Command to the adapter. Commands of other servers arrive in Namespace.execute, on the
// adapter's goroutine, and never wait there. Package redisadapter joins a fleet of
// Node.js servers in this way. Without an adapter none of this runs.
//
// # Different from the reference
//
//   - An event that arrives after the server has disconnected its socket is
//     dropped, where the reference ends the whole connection.
//   - EVENT needs a payload and ACK an id and a payload, as the protocol says; the
//     reference takes them without.
//   - The connect timeout counts again when the last namespace was left.
//   - A client that polls gets the close packet with a poll of its own: it acts on
//     one before a DISCONNECT in the same answer, and would come back.
//   - Leave does not take a socket out of the room of its own id.
//   - OnDisconnecting runs after the socket has left its rooms; Rooms still names them.
//   - The middleware of Socket.Use also guards OnAny.
//   - A volatile event is dropped if its client is behind, not whenever a write is under way.
//   - Empty dynamic namespaces are always removed, as with cleanupEmptyChildNamespaces.
//   - There are no listeners for outgoing events. Package redisadapter lists what else is
//     missing.
//
// # Rejected alternatives
//
// Listeners on the reading goroutine need no copy and no mailbox, but one that
// waits for its client's acknowledgement would wait for itself, and one that
// waits for a database would keep pongs from being read. A goroutine for each event
// loses their order. A mailbox for each socket costs more than it gives: clients
// with several namespaces are few.
//
// Binary data as base64 in the JSON, as encoding/json has it, would be simpler; but
// clients in JavaScript expect attachments, and these are a quarter smaller.
package socketio
