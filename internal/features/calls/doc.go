// Package calls adds voice, camera and screen to rooms. A LiveKit server carries the media, and klatch
// decides who takes part. Without LiveKit the package can make links to another service (meeting.go).
//
// # Data flow
//
// A browser signals through the node, which checks its rights and signs a token that only LiveKit sees
// (proxy.go). The token has a sealed ticket that names the session (ticket.go). LiveKit keeps the ticket with
// the participant, so any node can check them later. Media goes to LiveKit directly, and outlives signalling.
//
// LiveKit knows who is present. Every node asks it every two seconds, and sooner after a change that the
// node has caused (poll.go). Each poll has three more steps:
//
//  1. Every node compares the participants with their rights (rights.go), and corrects LiveKit (enforce.go).
//  2. The elected node stores the start, the answers and the end of calls (history.go).
//  3. Every node sends the changes to its own sessions (state.go).
//
// # Guarantees
//
//   - Media stops one poll after a right or a session ends, while any node reaches LiveKit.
//   - LiveKit's own tokens admit nobody, while its port is private: the node forwards no credentials.
//   - A call has one line in history. The line and the record of the open call are written together, so any
//     node can end it. A restart of klatch or of LiveKit continues the call, with the moderators' decisions.
//   - Nobody stays alone in a direct call, and a reconnect never enters a later call (direct.go).
//   - Nobody is rung before the caller's media works. A caller cannot tell whether a device has rung.
//   - A change causes no request, and in a large room no write to everybody (engine.SetLiveState).
//
// # Not guaranteed
//
// Secrecy from LiveKit, which decrypts all media. The duration of a call that ended while no node ran. One
// line if both sides of a partition reach LiveKit. The limit on rings starts anew with each elected node.
//
// # Rejected alternatives
//
// Giving browsers tokens for LiveKit's port: it renews them and cannot revoke them. Its webhooks: they get
// lost or reordered (livekit#2399). Its Go SDK: 50 modules for four requests. MutePublishedTrack: users can
// undo it. An operation that starts a call: it could ring without a call, or call without a line.
package calls
