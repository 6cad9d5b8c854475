// Package filesync brings the files that messages name to every node of a cluster.
//
// Its names may change in any release.
//
// Messages reach all nodes as events, within milliseconds. Their files are a million times
// larger, so they travel apart from them: each node fetches what it lacks.
//
// # Guarantees
//
//   - The write concern covers files. Before a message or avatar is committed, enough nodes confirm
//     that they have verified, synced copies (Secure). With fewer, the receipt names the lower level;
//     under the concern majority the write is refused.
//   - An upload is copied to the peers before its last request returns (Share). Posting it then costs
//     one round trip, on any node, also while the node that took it is away.
//   - Every node gets every file that a message names, if one live node has it: new ones at
//     once, and after a lost disk or an absence all that are missing. Nobody keeps a list of
//     who has what: the messages say what a node needs, its disk says what it has.
//   - A node that is new, or starts without files, is not ready until it has copied them (Status).
//   - A node that leaves for good first has its files confirmed by its peers (HandOver). Meanwhile
//     its own copies count for nothing, so two leaving nodes cannot rely on each other.
//   - A reader of a missing or damaged file waits while it comes from a live node. Readers share
//     one transfer. If this node cannot store the file, they read it from the other node.
//   - A file is stored only if its SHA-256 is the one that the message names. So a node whose
//     disk has damaged a file does not spread it, and the next node is asked.
//   - Copying in the background stays below a rate, one file at a time, and readers do not
//     wait for it.
//   - A file that no live node has is reported as such (engine.ErrNotFound), and fetched as
//     soon as a node with it returns.
//
// # Data flow
//
// Nodes speak HTTP through the cluster's tunnels:
//
//	GET    /files/HASH                  a range of a file on the node's own disk
//	POST   /files/copies                fetch and keep these files (copyRequest): 204, or 202 to ask again
//	GET    /files/uploads/UPLOAD/USER   the description of a complete upload
//	DELETE /files/uploads/UPLOAD/USER   its user has discarded it
//
//	reader                  -> Open         -> transfer -> tunnel ~~~ Handler -> the other node's disk
//	message, or all names   -> copier       -> transfer
//	Share, Secure, HandOver ~~~ serveCopies -> transfer
//
// # Rejected alternatives
//
// Files as events: the log would keep them permanently, and one photo delays all messages behind
// it. Pushing the bytes: a node that was away would still have to fetch, and two pushing nodes
// send twice. Forwarding an upload while it arrives: images and videos change when their metadata
// is removed at the end, so most bytes would travel twice. Waiting for copies after the commit: a
// lost disk would leave a visible message without its file. Remembering which peers confirmed an
// upload: they may have been replaced before it is posted. A ring that places each file on some
// nodes: it saves disks in clusters that are larger than klatch's, and a node could not continue alone.
package filesync
