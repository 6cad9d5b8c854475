// Package search finds messages by their words, and by the names of their files. It divides texts into words, has the format of the
// index, and merges what the index finds in several rooms. Package storage keeps the index up to
// date, and reads the messages.
//
// Its names may change in any release.
//
// # Guarantees
//
// The index only finds candidates. Each is read, and matched by its present text, author and files.
// So an edited message is found by its new words and a deleted one not at all, as soon as the edit
// or deletion is committed, and a wrong or old entry of the index cannot show anything.
//
// Whatever Query.Match accepts, the index finds: a message's terms satisfy the conditions of each
// query that it matches. The index applies an exclusion only where a term proves it. Tests compare searches with a scan of all messages.
//
// A search reads the messages of the rooms that it is given, and scans their postings. Its results,
// the ends of its pages and the steps that it takes are the same whether or not another room has the
// word. Rooms do share segments and buckets. So a cursor may have the time of another room's message,
// and the time of a search depends on the size of a bucket: on how much people write that begins
// with the same letter and two similar ones.
//
// A search costs a bounded amount, in the index and in messages. Then it returns what it has, and the
// place to continue from. To get anywhere it must look into each segment that spans the time of its
// cursor: one as a rule, more after edits of old messages and after events that arrived late.
//
// # Data flow
//
// The committer only leaves its newest posts for the indexer, which spares it the disk. The indexer
// of package storage follows the log, never ahead of the sync, and adds each post and edit to a Tail
// in memory. Events that arrive late, and a snapshot or store without an index, are no
// special cases: they are log that has not been read. The indexer sleeps until some hundred events
// wait, or somebody searches; a search waits until the index has reached the store's position.
//
// A full Tail is written to one table, a Segment, together with the position that it covers, and
// Pebble ingests it: whole or not at all, and without a large batch in the way of posts. The keys of
// segments follow each other, so a new table overlaps no other segment. Eight such segments become
// one in the background, once. What was only in memory is read from the log again after a restart.
// The keys are in the node's own range, so each node has an index of its own: after a restore or a
// rebuild it makes a new one. The store's check compares the documents with the log.
//
// Results are the newest first. So a search begins with the tail, and looks into a segment only when
// one of its messages could come next: for frequent words that is seldom.
//
// segment.go has the format, and postings.go that of terms and documents. Documents are numbered
// by room, so the rooms of a search are a few ranges, and it skips what lies between. An edit is
// another document with the stamp of its message. text.go divides a text, query.go and inflect.go
// say what a search means, and plan.go what it asks of the index.
//
// # Limits
//
//   - The first 256 KiB of a message are searched.
//   - An index keeps the words of deleted, expired and replaced text until the store's next erasure.
//   - Only one language in Latin letters is inflected besides English: the one who searches names it.
//   - Accents of Cyrillic letters do not count either: й and и are the same.
//
// # Rejected alternatives
//
//   - Bleve. Its merges take memory that nobody can bound: see its open issue 1604, where merging
//     55,000 documents exhausts it. Its indexes are several times as large as the text (issues 1186
//     and 1251; Mattermost reports 10 GB for 321 MB, in its issue 16051). And a second store needs a
//     backup, a check, and an answer to what a crash leaves between the two.
//   - Stems in the index. It would have to guess the language of each message, keep the words too for
//     phrases and beginnings, and run a stemmer for each word that is posted.
//   - All stemmers for each word of a query: German takes "corner" for a form of "corn".
//   - Keys for terms in the committer's batches: a post would write some 15 keys, not two.
//   - An index for each room. Nothing of a search would depend on other rooms, but one in 200 rooms
//     looks up each word 200 times, which takes ten times as long.
//   - A list of documents for each term. A search for a beginning then visits the words of all rooms,
//     without a bound, and its time reveals them letter by letter.
//   - Bloom filters to pass over segments without a word: the time would tell whether anybody
//     writes it.
//   - Positions of words in the index, for phrases and marks: twice its size, and the text has
//     them.
//   - Terms for pairs of words, to find phrases: the index grows by two thirds. A filter of 64 bits
//     for the pairs of a message is small, but long messages fill it, and those have most words.
//   - Groups of messages as documents. The index would be smaller, but for two frequent words most
//     groups would have both, and no message.
package search
