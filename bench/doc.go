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
// # Files
//
// Each name stands for the files that start with it.
//
//   - Setting up a run: config, run, server, certificate, fill, texts.
//   - The protocols of the servers: protocol, klatch, socketio, frame, tls.
//   - WebSocket clients and their event loops: client, fleet, loop, sleep.
//   - HTTP clients: caller, crew.
//   - Posting, and checking each delivery: load, mark, sequence, tally, refusals.
//   - The simulated company: company.
//   - Scenarios that read history: history, pages, reader, writer, newest.
//   - Scenarios of connections: idle, storm.
//   - Finding the highest rate: findmax, search, curve.
//   - Measuring CPU and memory: usage, meter, proc, sources.
//   - Output: result, table, report.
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
//
// # A company
//
// Simulated pages connect over TLS to a node with default settings, each from its own forwarded address.
// Everybody is in one room of all and in 20 rooms of 100. The store has 1,000,000 messages and 100 groups, and
// 2 % of the people block three others. TestTraffic in web keeps each action's requests in internal/tools/company
// equal to the real page's.
//
// Each second, 10,000 people make 240 room switches, 65 requests for older pages, 32 posts, 30 views of threads
// or activity, 5 reconnects, 4 reactions, 3 searches and an edit. They set ten statuses a minute. Each phase
// adds a post to everybody, and:
//
//   - rush: all open the page within 60 s: half without a cache, half 20,000 events behind
//   - steady: nothing more, for 20 s
//   - restart: the first node drains and starts again; its pages must be back within 45 s
//   - crash: the same after kill -9; only if --phases names it
//   - all-hands: all open the large room within 30 s, half react within 15 s, half vote within 30 s. Every
//     page's totals must be right 2 s later, or 10 s where it refetches polls
//   - warm-up, costs and erasure: see docs/develop/benchmarks.md, which also describes --age
//
// A page that has missed more than 16 KiB gets no replay, and reads its state again. The report counts that among
// the frames, as "ready without replay". A message is then lost if the page neither receives it nor finds it covered
// by its room's last message in ready. The restart is no upgrade, so no page downloads a new build.
//
// With --calls, 80 people are in a call of the large room, and four in each other call. They signal through
// the nodes to a fake LiveKit, without media. Each leaves for some seconds within five minutes, and connects
// again after a restart. In the end every page must show the right numbers. No call starts during a phase.
//
// A run also fails if a phase's p99 of acks, reads or deliveries exceeds 100 ms, a request fails, a message is
// lost or duplicated, or a node exceeds 1.5 GiB. A page acts and counts once its opening, replay and first reads
// are complete; until then its share of the mix is skipped. Openings have the bound of --max-opening. Posts
// to everybody have none; bin/compare --tls --servers uwebsockets everybody gives a reference for those posts.
//
// --length shortens each phase at the same rates, so fewer people take part. The report shows all-hands as
// gather, react and vote.
//
// --page plays the page of a release, for comparisons with its --binary. That of v0.4.0 reads by HTTP and
// receives every notice. --phases table replaces the
// mix: everybody has the large room open, and only the posts of two people in an unrelated room must keep the
// bound.
//
// The simulation differs from real use:
//   - It has no network delay, TLS resumption, scripts, uploads, link previews, push or live mentions.
//   - It has direct rooms only with --age, and sends the same requests for them as for other rooms.
//   - It omits requests that depend on the messages shown, such as the earlier page's for each poll, link and
//     quotation in history.
//   - Every page is visible, and every room switch loads history, as if nothing were cached. In the meeting,
//     pages load other rooms but keep watching the large one.
//   - Everybody has read their rooms and threads, except for the last 20,000 events.
//   - Pages send no pings, never abandon a slow opening, and always return to the same node.
//   - The generator shares the cores with the nodes, and its own delays count as latency: see generator lag.
package bench
