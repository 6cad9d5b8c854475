// Package bench puts a chat server under load through its public protocol and
// measures what its users would feel.
//
// Load is open loop: messages have an intended time, fixed by the rate alone,
// and latency counts from that time. A server that stalls is charged for every
// message that it made wait (no coordinated omission; Tene, "How NOT to Measure
// Latency", 2013). Latencies go into an HdrHistogram with three significant digits.
//
// Every delivery is checked: each message carries its sender and number, so that
// a receiver knows of each sender which number must come next (lost, doubled)
// and, by message id, whether its room's order held.
//
// Every page of Pages is checked too: before a request leaves, the generator
// notes the newest message of the room that was acknowledged to anybody, and a
// page without it or one newer is stale. Its requests have an intended time as
// posts do, and wait for one of a bounded number of kept-alive connections:
// that wait is the server's too, for connections are free while it keeps up.
//
// The generator is a separate process from the server and sees only the wire.
// When it falls behind its own schedule it says so (Result.Late): such a run
// measures the generator.
//
// # Messages and clients
//
// Bodies have 200 bytes of text from bench/corpus: generated words in five languages, with the frequencies
// of real ones. Each starts with its sender, number and time, such as 7, 42, 12 345 678., which the
// generator checks. These take about 20 bytes, and add at most 1,100 different words to the search index.
//
// Clients like the page have one room open. They send a typing notice two seconds before a post, and a read
// marker 300 ms after a message in the open room, at most one a second. Every two minutes each loads two
// pages of history, or one time in five searches and opens the first result. These requests share 16 HTTP
// connections. A node stores the markers of a session when it ends, so runs shorter than 30 seconds
// overstate the stored events.
//
// A node that the benchmark starts has no rate limits, and inherits GOMEMLIMIT. With TLS the generator
// verifies no certificates.
//
// # Overload
//
// Run a scenario above its highest rate, such as pairs@17200. An error with retry_after_ms is a refusal:
// the generator does not repeat the post, and counts it neither as lost nor as an error. It reports the
// refused posts, the time until their refusal and the mean hint. Rates and latencies are those of the
// accepted posts. This needs klatch's JSON protocol; in the others a refusal is an error.
//
// A server that refuses nothing builds a backlog. If that takes more than a second to arrive, the delivered
// rate counts only what arrived during the load. Counts of sent, late and refused posts may include the
// warm-up of one or two seconds. What has not arrived after ten seconds counts as lost.
package bench
