// Package socket serves WebSocket connections: it accepts them, reads messages, writes
// without ever waiting for a client, and closes them. Protocol packages give the messages
// their meaning. The protocol is RFC 6455, and RFC 7692 if configured; github.com/lxzan/gws
// parses all but the simplest frames.
//
// # Guarantees
//
//   - Send never blocks, whatever the peer does. Frames are sent completely and in order.
//   - The data that waits for a connection is bounded in bytes. Beyond the bound the connection
//     is evicted with close code 4008, and no other connection notices (I6). The same happens
//     if a write makes no progress for Config.WriteTimeout. Pings cost a peer that does not
//     read one pending pong.
//   - All receivers of a frame share its bytes, which never change.
//   - Handler.Message is called for one message at a time. Handler.Closed is called exactly
//     once, after the last message, however the connection ended. The descriptor is closed
//     then.
//   - A close takes at most Config.CloseTimeout, within a tick of the timer wheel, unless a
//     handler is still running.
//   - A peer that gives no sign of life is disconnected after interval and timeout. Only a
//     complete frame is a sign of life, and single bytes are not.
//   - A message, in one frame or several, must be complete within Config.FrameTimeout, within a
//     tick of the timer wheel, or its connection is aborted. Frames in between, such as pings,
//     do not extend that time.
//   - No message is larger than Config.ReadLimit, before or after decompression.
//   - If a handler panics, only its connection ends, with code 1011.
//   - On Linux, a TCP or Unix connection that is silent between two frames uses no goroutine,
//     no read buffer and no timer: it is parked. So is a TLS connection from a listener of
//     UnderTLS.
//   - A connection that always has more to read gives others their turn after 16 KiB.
//
// # Not guaranteed
//
//   - That a frame arrives: Send reports nothing. A protocol that needs to know uses
//     acknowledgements, or resumes from a cursor.
//   - That frames queued before an eviction are sent. They are dropped.
//   - A bound on what the kernel buffers for a socket.
//   - That a stalled client always sees code 4008. It does if it receives the close frame in
//     time; otherwise its connection is reset.
//   - That the heartbeat detects a TLS record that arrives slowly between two messages any
//     sooner: this package sees only the record's content.
//   - That compression hides its content. The size of a frame reveals something to attackers who
//     can observe the connection and also write part of the frame (CRIME). Two messages never
//     share a compression window, but the messages of a page of history share a frame.
//   - Parking in all cases: other TLS connections, pipes, other systems, a kernel that watches
//     no further descriptors, and a connection inside a frame need a goroutine each.
//
// # Data flow
//
// Reading: net/http receives the request, Accept checks and hijacks it, and gws answers. A
// goroutine reads from our net.Conn (type stream), which fills a pooled buffer when data is
// there. While that buffer begins with a simple frame, which is a complete, valid and
// uncompressed message, readSimple unmasks it in place and calls the Handler.
//
// At anything else, such as a control frame, a fragment, part of a frame, a violation or a
// read error, the goroutine runs gws's ReadLoop on the unread bytes, until the socket is
// empty. Connections that are never parked use only gws. The stream scans the frames just far
// enough to know where they end. gws checks and unmasks them and calls events, which calls
// the Handler.
//
// When the socket is empty, gws holds no data either. If that happens at the end of a
// frame, readSimple returns or a panic of ours leaves ReadLoop, Conn.parked is set, and the
// goroutine serves another connection. The Server's epoll set reports each arrival of data
// once. Conn.wake clears parked and makes a worker read again. The poller calls it. So does the
// reader if a report came since its last read, and Conn.abort, because epoll does not report
// closed descriptors.
// Inside a frame the goroutine waits. The set identifies a connection by a number that is
// never reused, so that a reused descriptor cannot be mistaken for the previous one.
//
// Writing: Send puts the frame into the connection's outbox. If the outbox was empty, the
// connection joins the flush queue. Flushers take connections from it, and write what has
// gathered for each by then with one non-blocking write. So a message in an idle room is sent
// at once, and the frames of a busy room share a write. One flusher is woken for every 64
// connections that wait: on up to half of the processors while frames share writes, otherwise
// on all. While 64 still wait, a flusher lets readers and the committer run after each 64.
// Connections that have only frames of SendBulk wait in a second lane, behind the others.
//
// While the engine's committer publishes a batch it holds the queue (Server.Hold), so that an
// ack and the echo before it share a write. Afterwards it serves up to 64 connections itself,
// or 16 if further writes wait and there are several flushers. If a socket accepts no more data,
// a goroutine waits until it does, and the connection returns to the queue. Where writes can
// block, the flusher starts a goroutine for them, which ends when nothing waits.
//
// TLS: crypto/tls does all cryptography, on a net.Conn of ours (type transport) that never
// blocks. A flusher encrypts a batch into its own buffer and writes that. Only what the
// socket does not accept stays with the connection. A read of an empty socket returns a
// temporary error through crypto/tls, and the connection is parked. PaceHandshakes bounds
// how many handshakes compute at once.
//
// gws writes nothing to the descriptor. Its pings go through events, which answers them.
// The close frame that it writes of its own accord ends in stream.Write, which records the
// code; the frame is then sent through the outbox.
//
// Timeouts: one timer wheel checks a connection when its silence, its close or a message
// may have lasted too long. For protocols that have pings of their own it sends those once
// an interval (Conn.PingWith), and no WebSocket pings. Reading a frame only stores the
// wheel's tick. Only if the rest of a message is missing is a deadline set in the wheel.
// That works both for connections that are parked between two fragments and for those with
// a waiting goroutine; a read deadline on the descriptor would work for the latter only.
//
// # Compression
//
// With Config.Compression, permessage-deflate is negotiated with clients that offer it,
// without context takeover in either direction. So neither side keeps a window, an idle
// connection costs nothing more, and a compressed message has the same bytes for all
// receivers. Senders make it with DeflatedTextFrame, and share it like any frame. Where the
// engine's hub encodes notices under its lock it also compresses them there: once for each
// message and format, never for each receiver. This package checks the client's offers,
// because gws accepts every one, and gws answers them. An offer that cannot be accepted
// (server_max_window_bits, which needs a window of its own) results in a connection without
// compression.
//
// gws decompresses, with at most eight decompressors of about 370 KiB for each subprotocol,
// which are made for its first connection. It closes with 1011 if decompression fails, where
// this package sends 1009 for a message beyond the limit, and 1007 otherwise.
//
// The compressor is klauspost's stateless one. It holds no memory between two messages,
// whereas the others hold about 1 MB each. Its frames are up to a tenth larger for short
// messages, and 1 % larger from 1 KB on, in about the same time (BenchmarkDeflate).
//
// # Rejected alternatives
//
// Non-blocking writes in Send need no other goroutine, but then no two frames ever share a
// write: a stream to 1,000 connections was more than ten times slower than with flushers. A
// goroutine for each burst was about as fast as flushers, but a room of 100,000 would start
// 100,000 at once. One iovec for each frame, instead of copying small frames together, made
// no difference, and a write from one buffer uses the same code for TLS.
//
// Flushers that pause between their passes, so that more frames share a write, save processor
// time in a large room, but cost ten times the latency in small ones. Flushers on all
// processors starve everything else in a busy large room; flushers on half of them fall behind
// in small rooms, where waiting saves no writes. Sending a room's frames with one call of
// io_uring saves a tenth of the kernel's time, but needs a second write path, and container
// runtimes often forbid it. Kernel TLS needs a module and keys that crypto/tls does not export.
//
// A goroutine for each connection is used where parking is impossible. An idle connection
// then needs more than twice the memory of a parked one (BenchmarkIdle, with and without
// -unparked). A poller that blocks in epoll_wait, woken by an eventfd, uses a thread and
// occupies a processor until the runtime notices. Ours waits for the epoll set in the
// runtime's poller, and closing the set wakes it. runtime.Gosched alone does not give other
// connections their turn, because the runtime checks for data only when a processor is idle
// or after 10 ms. So busy readers and flushers check epoll themselves.
//
// gws's own WriteAsync has no bound. Its WriteClose holds a mutex during the write, so that
// it hangs on exactly those clients that it should evict.
package socket
