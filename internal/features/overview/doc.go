// Package overview counts a server's people and rooms, and its posts and active people on each of the last 90 days.
//
// # Guarantees
//
//   - A day's posts are the messages that people wrote on it and that still exist: not those of bots or the server,
//     nor deleted or expired ones, nor those of deleted rooms. Its active people are their authors. Days end at
//     midnight UTC.
//   - So the figures follow from the store alone. They cover imported history and stores of earlier releases, and
//     nodes with the same events agree.
//   - Nothing is stored or replicated, posts pay nothing, and nothing runs until somebody asks.
//   - Only numbers remain of a count of days. It holds at most about maxAuthors authors at a time, and with more
//     accounts reads the posts in several passes.
//   - A response says when its figures were counted, and whether a count is still running.
//
// # Data flow
//
// A request starts a count at a low priority, and waits a moment for it (counter.go). The first one scans the accounts,
// the rooms (totals.go), and 90 days of each room's messages (days.go). A later one reads the heads of the log's
// new events, and counts again only what these have changed (figures.go): usually today. A slow count is followed
// by a rest, during which requests get its result.
//
// # Rejected alternatives
//
// Counters in the committer: every post would pay, active people would need a stored list, and existing stores a
// build. Records of finished days: imports, deletions and late events from other nodes change the past. Keeping the
// result on the disk: it would need rules for restores and rebuilds, to save one count after a start. Reading as
// activity: a read marker keeps only its last position. The reader's time zone: each would need its own count.
package overview
