package engine

import "context"

// Sessions see their own node's events before its peers have them. A stateless node may be destroyed in
// between, and then clients show messages that nobody has. They must be told to reset, but a cursor usually
// lags behind the frames. So on such nodes a checkpoint precedes the frames of each batch with own events.
// It covers only what was sent before, and its proof (cursor_proof.go) is a witness: the stamp of the
// batch's last own event. A node resumes from a cursor only if it has all its events, and the witnessed one.
//
// Rejected: a checkpoint after the frames, because the connection may end between them. Resetting all
// clients of a node that has crashed: most have seen nothing that was lost.

// volatile reports whether events that sessions have seen can vanish with their node.
func (e *Engine) volatile() bool {
	p, ok := e.cfg.Peers.(interface{ Volatile() bool })
	return ok && p.Volatile()
}

// witnessOf returns the witness of a batch, and notes it in the entries that need it.
func (e *Engine) witnessOf(events []committed, entries []*entry) (witness proof) {
	if !e.volatile() {
		return witness
	}
	for i, ev := range events {
		if ev.Origin == e.Writer() {
			witness = proof{ev.Origin, ev.Stamp}
			entries[i].witness = witness
		}
	}
	return witness
}

// beginBatchLocked makes checkpoints carry a witness, until the hub advances.
func (h *hub) beginBatchLocked(witness proof) {
	if h.batches++; witness != (proof{}) {
		h.witness, h.position.proof, h.checkpoints = witness, witness, [maxWires][]byte{}
	}
}

// witnessLocked sends the batch's checkpoint to the sessions that have not had it. Frames of a StampedWire
// have cursors of their own.
func (h *hub) witnessLocked(sessions []*Session, bulk bool) {
	for _, s := range sessions {
		if s.witnessed != h.batches {
			s.witnessed = h.batches
			if _, stamped := s.wire.(StampedWire); !stamped {
				h.checkpointLocked(s, bulk)
			}
		}
	}
}

// witnessCatchUpLocked does the same for a session that is about to be sent what it has missed.
func (h *hub) witnessCatchUpLocked(s *Session, from Position, resumed bool) {
	if _, stamped := s.wire.(StampedWire); !stamped && h.witness != (proof{}) && !from.Covers(h.position) {
		if from.proof.origin != h.witness.origin || from.proof.stamp < h.witness.stamp { // a replay's may be newer
			from.proof = h.witness
		}
		s.conn.Send(s.wire.Encode(&Checkpoint{Type: "checkpoint", Cursor: from.Cursor(), CatchingUp: resumed}))
	}
}

// witnessReplay precedes frames that were read from the store. They have the present state, so the replay's
// cursors must witness this node's newest event. It returns the bytes sent.
func (e *Engine) witnessReplay(s *Session, r *resumption) int {
	if !e.volatile() {
		return 0
	}
	own := e.Writer()
	seq := e.store.Position().Seq(own)
	if seq <= max(r.witnessed, r.from.Seq(own)) {
		return 0
	}
	if stamp, ok := e.stampAt(own, seq); ok { // a log that cannot be read fails the replay
		r.witnessed, r.from.proof = seq, proof{own, stamp}
	}
	if _, stamped := s.wire.(StampedWire); stamped {
		return 0
	}
	frame := s.wire.Encode(&Checkpoint{Type: "checkpoint", Cursor: r.from.Cursor(), CatchingUp: r.resumed})
	s.conn.Send(frame)
	return len(frame)
}

// awaitWitnessed reports whether this node has, or soon gets, every event that a cursor covers or witnesses.
func (e *Engine) awaitWitnessed(ctx context.Context, from Position) bool {
	ctx, cancel := context.WithTimeout(ctx, WaitLimit)
	defer cancel()
	for asked := false; ; {
		need := from
		if o := from.proof.origin; o != 0 {
			seq := e.Position().Seq(o)
			if stamp, _ := e.stampAt(o, seq); stamp < from.proof.stamp {
				need = need.With(o, max(seq+1, need.Seq(o)))
			}
		}
		lacking, expected := need.Beyond(e.Position()), true
		if lacking.IsZero() {
			return true
		}
		for origin := range lacking.All() {
			expected = expected && (origin == e.Writer() || e.expects(origin))
		}
		switch {
		case expected && e.WaitFor(ctx, lacking) == nil:
		case !expected && !asked: // its node is gone, and this one may just be behind
			asked = true
			e.CatchUp(ctx)
		default:
			return false
		}
	}
}
