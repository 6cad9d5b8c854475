package engine

import "slices"

// Some clients resume from the cursor of the last frame that they received, whichever it
// was. So each frame of an event carries a cursor that is correct at exactly this frame,
// even if the connection ends right after it (I5):
//
//   - A client has received a prefix of what was sent on its connection, without gaps: a
//     full queue ends the connection.
//   - The hub publishes entries in the order in which the node's position grows, and each
//     attached session has been sent everything before. So the last frame of an entry
//     carries the position after that entry, and not the one after its batch.
//   - An entry may have several deliveries, also to several rooms. All frames but those of
//     the last delivery carry the position before the entry. A session that is in only
//     some of the rooms then resumes too early, receives frames again, and loses nothing.
//     The same holds for all frames of an entry that could not be sent completely.
//   - A session that receives entries from the ring has had none of them (see
//     missedLocked), but everything before. So the frames of the other sessions are
//     correct for it too.
//   - A replay tracks what it has sent to its own session, and uses that position.
//
// Frames that are not events have no cursor: the client keeps the previous one.
//
// A watching session receives folds late (hub_fold.go), and no cursor may pass them. While it is live, the
// folds that it lacks therefore precede each frame with a cursor, in the same write. While it catches up,
// the folds must come last, so only checkpoints have cursors. Rejected: cursors only in checkpoints
// throughout, because each reconnect would repeat the messages of up to a heartbeat.

// unstampedWire hides the EncodeAt of a wire.
type unstampedWire struct{ Wire }

// suspendCursors takes the cursors off the events of a watching session, until it is live.
func (s *Session) suspendCursors() {
	if _, stamped := s.wire.(StampedWire); stamped && s.watch != nil {
		s.wire = unstampedWire{s.wire}
		s.wireIndex = s.engine.hub.wireIndex(s.wire)
	}
}

func (h *hub) restoreCursorsLocked(s *Session) {
	if w, ok := s.wire.(unstampedWire); ok {
		s.wire, s.wireIndex, s.foldsFirst = w.Wire, slices.Index(h.wires, w.Wire), true
	}
}

// place records in entries, which were committed one after the other after a position,
// which position each of them follows.
func place(entries []*entry, since Position) {
	for i, en := range entries {
		if i > 0 && entries[i-1].origin != en.origin {
			since = since.With(entries[i-1].origin, entries[i-1].seq)
			since.prove(entries[i-1].proof)
		}
		en.since = since
		for j := range en.deliveries {
			d := &en.deliveries[j]
			d.of, d.whole = en, j == len(en.deliveries)-1 && !en.broken
		}
	}
}

// reached returns the position after an entry (whole), or before it. Between since and the
// entry there are only events of the same origin, so since can be shared.
func (en *entry) reached(whole bool) Position {
	seq := en.seq
	if !whole {
		seq--
	}
	if seq <= en.since.Seq(en.origin) {
		return en.since
	}
	p := en.since.With(en.origin, seq)
	if whole {
		p.prove(en.proof)
	}
	return p
}

// encode returns the frame of a delivery.
func (d *delivery) encode(w Wire) []byte {
	if stamped, ok := w.(StampedWire); ok && d.of != nil {
		at := d.of.reached(d.whole)
		if !d.whole {
			at.prove(d.of.witness)
		}
		return stamped.EncodeAt(d.notice, at.Cursor())
	}
	return w.Encode(d.notice)
}

// tell sends the notices of one event of the log, and returns their size.
func (s *Session) tell(notices []any, before, after Position) (sent int) {
	for i, n := range notices {
		at := before
		if i == len(notices)-1 {
			at = after
		}
		f := s.encodeAt(n, at)
		s.conn.Send(f)
		sent += len(f)
	}
	return sent
}

func (s *Session) encodeAt(notice any, at Position) []byte {
	if stamped, ok := s.wire.(StampedWire); ok {
		return stamped.EncodeAt(notice, at.Cursor())
	}
	return s.wire.Encode(notice)
}
