// Package files stores what people upload, beside the store of messages.
//
// Its names may change in any release.
//
//	content/ab/cdef...   a file, named by the SHA-256 of its content
//	uploads/ID           an upload that is not complete, as far as it has come
//	uploads/ID.json      what is known about an upload
//	unused/HASH          empty; its time says since when no message names the content
//	owned/HASH           empty; this node stored the content in the bucket, or saw a message name it
//	ledger/USER/...      empty; what a user has stored within a day
//	claims/HASH...       empty; the content waits for its event
//	damaged/HASH         empty; a message names the content, and it is missing or damaged
//	filling              empty; the node is new or began without content, and has not copied a cluster's
//
// # Guarantees
//
// A content has its name only when it is complete and on stable storage, so a message that names
// it never loses it in a crash. Each content is stored once, however many messages name it. An
// upload belongs to its user, continues where it stopped, also after a crash, and ends a day after
// it began.
//
// Open verifies a file on this node's disk against its hash, unless it did so within the last hour
// and the file has not changed since. A damaged file counts as missing. It stays on the disk until
// a good copy replaces it, because it may be the only one. Damage reports it until then (damage.go).
//
// Content is removed when no message has named it for a day. That time survives restarts, and every
// start sweeps. In a bucket, the store removes only content that it owns, and only objects written
// before the content became unused.
//
// Erase does not wait for that day. It keeps what is claimed: an upload that has not been posted, and
// any content that was stored for an event that this node has not seen (claims.go). With a bucket the
// claims are there too, so no node removes what another has just stored. A claim that misses its
// release, as in a crash, leaves its content to the sweep. Neither removes the content of Options.Held.
//
// An upload is refused if the file is too large, if it exceeds a quota, or if the disk is so full that
// messages may soon need the room: before it is sent if its size is known, and otherwise at that byte.
//
// # Quotas
//
// A quota limits the files in messages, so a deletion makes room at once. All nodes derive that figure
// from the log, and AdmitPost enforces it when a message is posted. Only posts that race, or a network
// partition, can exceed it.
//
// An upload that could not be posted is refused early. For that, a complete upload holds its share of
// the quotas until it is posted or discarded, but for ten minutes at most. Holds are a courtesy: they
// are in the memory of the node that took the upload, and losing one only moves a refusal to the post.
// Incomplete uploads hold nothing, so abandoned ones block nobody.
//
// Deleted and unposted content stays for a day, so two more limits bound the storage. They count bytes
// as they arrive, never declared sizes:
//
//   - A user may store four times their quota within a day, avatars included. With a server quota, at
//     most that or twice their own, whichever is more. The ledger records this volume on the disk, on
//     each node that adopts the upload, or in Options.State.
//   - Content and incomplete uploads together may take twice the server's quota. An upload must leave an
//     eighth of its user's volume free, so the user who fills the storage is refused before others are.
//     A node sees what others have added to a bucket at its hourly count.
//
// UnpostedQuota needs no other quota. It limits a user's uploads of a day that no message names, and is
// counted in the memory of the node that took them.
//
// When one of these is reached, paused uploads are removed, oldest first, but only if that makes enough room.
// They must have paused for ten minutes, or belong to another user who takes more than the server's quota.
//
// # Rejected alternatives
//
// Deriving the time of deletion from the log: a node that returns after a week, or a restored backup,
// would remove files at once, and uploads that were never posted have no event. One file that lists
// unused and owned content: it needs a format and a rewrite for each change, whereas losing an empty
// marker file only makes content stay longer.
//
// A minimum age for Erase, in place of claims: an upload may wait for hours, and a message may be
// deleted after seconds.
//
// Removing deleted content early to make room: a running backup, or a message on a node that is cut
// off, may still need it. Reserving an upload's declared size: a request without a body could take the
// whole quota. Uploads as events, for exact holds on all nodes: the log would keep every abandoned one.
// A fixed share of the storage for each user: replacing a file of the quota's size needs nearly all of it.
package files
