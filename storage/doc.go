// Package storage implements engine.Store on Pebble. One database on one disk holds the
// log of events and the views that are derived from it. Ristretto caches the records and
// newest pages that are read often.
//
// Its names may change in any release.
//
// # Files
//
// Each name stands for the files that start with it.
//
//   - Opening and closing a store: store, open, options, directory, errors, work, metrics.
//   - The format on disk: keys, codec, comparer, table_file.
//   - Writing events, and deriving views from them: tx, log, view, recent_uploads.
//   - Reading history: view_history, cache_newest, cache_page, cache_parts.
//   - Other queries and their caches: read, expiry_read, cache.
//   - Indexes: search, activity, thread, room_index, outsider_index, edit_index, reaction_index.
//   - Removing content from the disk: erase, holds, compact.
//   - Copying a store: snapshot, export, import.
//   - Full and failing disks: backpressure, ballast, guard, jobs, wal, manifest.
//   - Finding and repairing damage: damage, check, rebuild, dump.
//
// # Guarantees
//
// A batch that Commit has acknowledged has been synced, and survives a crash whole (I1).
// Of any other batch either everything is stored or nothing.
//
// The log has no gaps for any origin, and each event is applied once (I2). A store does not
// open if its log continues past its position, because a sequence number would be used twice.
//
// Views do not depend on the order in which events arrived. Every key outside the node's own
// range is a function of the set of events in the log, so two nodes of one version at one
// position hold the same bytes (I3), if neither has erased or both have erased all of the log. Dump
// shows them.
//
// A cached answer is never older than the last commit that has returned (I8). Callers that
// cache answers elsewhere can check them with Mark and Fresh (cache_tags.go).
//
// A snapshot holds only what is on stable storage, at one position. The receiving store
// rejects chunks that are cut off, changed, missing, out of order or from another version, a
// log with a gap, and messages that do not match the log. Installing a snapshot is atomic
// across a crash and loses none of the node's own events (snapshot_install.go). Sender and
// receiver need memory for a few chunks and the index of one table, whatever the size of the
// store.
//
// The process survives a failing disk. Commit returns an error that matches
// engine.ErrUnavailable, nothing of the batch counts, readers continue with what was
// acknowledged, and no batch begins until the store is opened again (guard.go). While the disk
// is nearly full, or tables cannot be written, no batch begins either; that ends by itself
// (backpressure.go).
//
// Damage that a serving store meets stays in Damage until it is repaired, also after a restart (damage.go).
// Only the writes that must read a damaged block fail (jobs.go).
//
// Check compares the whole store with its log, at one moment and while the store serves
// (check.go). Rebuild derives everything from the log again in one atomic step, and reports
// which events the log has lost (rebuild.go).
//
// # Erasure
//
// When Erase returns, no file of the store has what was deleted or replaced up to its order: texts,
// attachments' names, records, and the names and password hashes of deleted accounts. What a hold keeps is
// left alone (holds.go, holds_messages.go). Erasure changes nothing that a view shows, and at every moment, also after a crash, the
// views follow from the log as it then is.
//
// It scans the log, and blanks each obsolete text in the entry and in the view that holds it
// (erase.go, erase_events.go). Of the events before the last erasure, it examines only those that later ones
// concern (erase_changes.go). Then it reads the search segments concerned again (search_erase.go), and
// has Pebble rewrite the files in which something has changed (erase_disk.go). Peers compare positions and not
// contents, so each node erases for itself. One that catches up may get a blank post shortly before the edit
// that replaced it.
//
// In format 2 messages also expire (view_expiry.go), leaving copies for holds (holds_copies.go), and events that no view depends on leave the log
// (log_skip.go), above all superseded read markers (erase_markers.go).
//
// # Limits
//
//   - Readers may see a batch between Pebble's write and its sync. The feed publishes after
//     Commit, so it does not.
//   - Erasure leaves IDs, times, nonces, reactions, the keys of removed records, events of unknown
//     kinds, and the length of a stream that was interrupted. It removes files, and does not
//     overwrite the disk's blocks.
//   - An update of an account or room that arrives before its creation is stored, and takes
//     effect with the creation.
//   - While a snapshot is installed, readers may briefly see it without the node's own last
//     events. The position moves after that.
//   - The values in a snapshot are not validated: members of a cluster trust each other.
//   - A count of unread messages looks at the first 400 messages and, if some of them are deleted,
//     at the last 100. It returns what it has counted in those.
//   - Suffixes of names have 25 bits. If two later claims of one name get the same suffix, a
//     look-up finds the earlier one.
//   - Damage to the last record of a write-ahead log that was not closed looks like a write that a
//     crash cut short.
//   - Only the checksums of a message's blocks tell whether its body is the one that was written.
//   - A store that Pebble cannot open, because a whole file or both copies of its manifest are
//     lost, can only be restored, not checked or rebuilt.
//
// # Data flow
//
// The committer's Tx puts each event into the log and derives its views at once (tx.go). It
// reads registers through a small map over the disk. A post is two keys: the log's pointer, and
// the message in its room's time index. A nonce, a reply and each mention add one more.
//
// Every field that events can set is a register: it keeps the version, which is the event's ID,
// of its last writer. Counts and lists follow the registers' changes. An edit or deletion may
// arrive before its post; it then waits under the keys that it would have anyway.
//
// Events of kinds that only a later version knows stay in the log, with a note. That version
// derives their views when it first opens the store (view_unknown.go). It also repairs the views that
// an older version has left wrong after a downgrade (view_repair.go).
//
// The write-ahead log grows ahead of its records, so that a sync writes only data (wal_file.go).
// Flushes, compactions and the search index run at a low priority (package background).
//
// A snapshot for another node is every key but this node's own, in order, in chunks with a
// running checksum (snapshot.go, snapshot_chunk.go). The other node writes them to tables in a
// directory inside its data directory (snapshot_receiver.go, snapshot_tables.go). Pebble then
// ingests these tables, together with a deletion of everything that was there before, in one
// edit of its manifest. A peer of the same version also gets the indexes (snapshot_indexes.go).
//
// A page of history is one scan over adjacent keys (view_history.go): a message, its winning
// edit, its deletion and its counts of reactions lie side by side. keys.go has the table of
// keys. The newest page of a room is cached in encoded form, and readers add what has been
// posted or changed since (cache_newest.go). For these caches the committer only raises a version
// number for each tag that it changes, and names the changed messages (cache_changes.go).
//
// # Rejected alternatives
//
// For checking:
//   - Deriving posts again too, and comparing byte for byte as the check does with everything
//     else. That writes the store anew, and needs as much disk again.
//   - Looking up, for each entry, what it was derived from. That is a random read for each of
//     millions.
//   - Rules for each sort of register. They would be the derivations written twice, and a new
//     kind of event would pass unchecked until somebody thought of it.
//
// For rebuilding: keeping events behind a gap breaks I2. In a cluster, placeholders for the lost events
// would give nodes different events under one name, so only a single node writes them.
//
// For erasing:
//   - A key for each message, and erasing by losing it: every page would decrypt, and the keys
//     would need the same erasure.
//   - An index of obsolete events: every edit and read marker would pay for it, and stores of older
//     versions would need the scan anyway.
//   - Reading only what follows the last erasure: a new marker, record or sign-in makes older events
//     obsolete, and nothing leads to them.
//   - Cutting off the beginning of a log: accounts, memberships and keys are there.
//   - Never using a write-ahead log again: each sync of a new file also writes its size.
//
// For storing and reading:
//   - An index of views apart from the log, in SQL: two syncs a batch, or one that covers both
//     and no page as one scan.
//   - Message bytes in the log, and pointers in the time index: a read for each message of each
//     page.
//   - Pebble's indexed batch in place of the map: every post would pay for what few events read.
//   - Counts of reactions under a key for each emoji: the same scan, but looking up one message
//     inside a batch would need a merged iterator.
//   - Sending a checkpoint's files to a new node: less work, but the sender's own keys are in
//     them, and a receiver with events of its own could not merge them.
//   - Pebble's excise in place of range deletions: it takes the keys away from open snapshots
//     too, and readers fall back to those.
//   - Deleting from Ristretto at a commit: a late fill would undo it (cache.go).
//   - The committer adding to cached pages: it would encode what nobody may ask for, while
//     everybody waits.
//
// # Decisions
//
//   - The last writer wins, by event ID, and deletion is final. Of two claims of a name, the earlier wins.
//   - The search, thread and activity indexes are each node's own, and no backup has them. Search only finds candidates,
//     and matches their present text, so edits and deletions count at once.
//   - The search index also finds an author's messages. What it lacks is read from the log or the rooms, so
//     deletions and exports can rely on the result (read_author_messages.go).
//   - No index leads from a message's ID to its room. A binary search of the log finds the message, so posts
//     pay nothing.
//   - Blocks apply when data is read, so blocking changes no view.
package storage
