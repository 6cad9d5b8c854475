// Package importer brings the history of another chat into a serving node.
//
// # Guarantees
//
//   - Every record of the export is counted once: as imported, as already there, or as skipped with a
//     reason and its place.
//   - Running an import again, on any node, adds only what is missing. That is also how it resumes, and
//     how a later export is added. What people have deleted, left or unpinned since does not come back.
//   - A message is stored together with its files, reactions and pin, or not at all.
//   - A person becomes an existing account only if the operator says so, never by name. Private history
//     goes only into a private room, and no import adds members to a private room that it has not created.
//     The exceptions are an app's own subjects and keys (server_subjects.go, server_keys.go).
//   - Messages keep their millisecond. They arrive as read, and cause no push or webhook (engine/import.go).
//   - Memory grows with people and rooms, not with messages, except in an undo, in package discord, and
//     with those that earlier imports have stored in the rooms of an app's tables.
//
// # Data flow
//
//	command: export -> format's reader -> Export (export.go), which sorts on disk (spool.go) -> Run (run.go)
//	                                        | plan, batches, files, finish (protocol.go)
//	node:    Server (server.go) -> server_people.go, rooms (server_plan.go), server_messages.go -> Apply
//
// The ID of a message is its time, and the stamps of an origin must rise. So each run writes two new
// origins: one for accounts, rooms and members, dated now so that they take nobody's name, and one for
// the messages of all rooms in order of time.
//
// The store is the only state. Accounts and rooms have IDs derived from their keys in the export, and
// records name those that went into existing ones. A message has a nonce derived from its key, and is
// found by room and millisecond. A row of an app's tables is also found under another time (server_retimed.go).
//
// A node may fail with messages that no other has yet, and return after another has imported them again. The
// nonce then hides one copy of each, and with it whatever refers to that copy. So a later run has a lower
// origin, which keeps the copies that people have seen. If the failed run had got further, its last replies
// belong to hidden roots: the next run replaces them.
//
// # Undo
//
// An undo (undo.go, server_undo.go) reads the export too, and finds its records as an import does. So it needs no
// journal, covers all runs of any version, and continues when it is repeated on any node. It deletes
//
//   - a message, unless it was edited here or has a reply that stays;
//   - a room that an import has created, unless a message stays in it;
//   - an account that an import has created, unless somebody has claimed it or something that stays needs it.
//
// The accounts and mappings of the people of other imported exports stay (server_exports.go).
// It changes nothing in a room on hold. Before each commit it catches up with the cluster and looks again.
//
// Its events are ordinary deletions, which every version applies and erases, in the log of an import. That is how
// the next import tells them from those of people. Deletion is final, so that import gives a message a numbered
// nonce, and an account or room the next of a chain of IDs. It also repairs the rooms that the undo had to leave
// (server_repair.go).
//
// # Rejected alternatives
//
// An event that withdraws a whole origin: released versions would keep showing it, and no root of a thread could stay.
//
// A journal of converted events to resume from: it would not survive the node, and a later export would
// need a map of IDs anyway. Reading the export in the node: that may not see the operator's files, and a
// huge record would cost a serving process its memory.
package importer
