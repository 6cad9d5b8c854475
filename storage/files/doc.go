// Package files stores what people upload, beside the store of messages.
//
//	content/ab/cdef...   a file, named by the SHA-256 of its content
//	uploads/ID           an upload that is not complete, as far as it has come
//	uploads/ID.json      what is known about an upload
//	unused/HASH          empty; its time says since when no message names the content
//	owned/HASH           empty; this node stored the content in the bucket, or saw a message name it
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
// a good copy replaces it, because it may be the only one.
//
// Content is removed when no message has named it for a day. That time survives restarts, and every
// start sweeps. In a bucket, the store removes only content that it owns, and only objects written
// before the content became unused.
//
// Uploads are refused before they are sent if the file is too large, if the user or the server has
// used up the quota, or if the disk is so full that messages may soon need the room.
//
// # Rejected alternatives
//
// Deriving the time of deletion from the log: a node that returns after a week, or a restored backup,
// would remove files at once, and uploads that were never posted have no event. One file that lists
// unused and owned content: it needs a format and a rewrite for each change, whereas losing an empty
// marker file only makes content stay longer.
package files
