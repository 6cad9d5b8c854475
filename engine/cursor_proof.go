package engine

import "slices"

// A node that works alone has nobody who could tell it that its data directory went back in
// time, restored from a snapshot of the disk. It writes on, and its next events get numbers
// that it has used before. A client whose cursor is from the lost time would then resume
// without what is new under these numbers. So the cursors of such a node carry the stamp of
// the last event that they cover: stamps rise with the numbers, so no other event has both.
// If the log has another stamp, the client is told Reset.
//
// In a cluster cursors need no proof: there a node takes a new origin instead (writer.go).
//
// In the text of a position a proof is one more entry. Its origin is the complement of the
// event's, and its number the stamp, which is greater than any sequence number. Programs
// that know no proofs take it for an origin that they have never heard of.

// proof names an event by its origin and stamp. The zero proof names none.
type proof struct {
	origin Origin
	stamp  Stamp
}

// minProof is less than every stamp since 1970, and more than any log is long.
const minProof = 1 << 48

// within returns marks with the proof among them, in order.
func (p proof) within(marks []mark) []mark {
	if p.stamp < minProof {
		return marks
	}
	i, taken := findMark(marks, ^p.origin)
	if taken {
		return marks
	}
	return slices.Insert(slices.Clone(marks), i, mark{^p.origin, uint64(p.stamp)})
}

// takeProof takes the proof out of marks that have been parsed.
func (p *Position) takeProof() {
	i := slices.IndexFunc(p.marks, func(m mark) bool { return m.seq >= minProof })
	if i < 0 {
		return
	}
	p.proof = proof{^p.marks[i].origin, Stamp(p.marks[i].seq)}
	p.marks = slices.Delete(p.marks, i, i+1)
}

// prove replaces the proof, unless there is no new one.
func (p *Position) prove(by proof) {
	if by != (proof{}) {
		p.proof = by
	}
}

// proofOf returns the proof that cursors carry from an event on.
func (e *Engine) proofOf(ev *Event) proof {
	if e.cfg.Peers != nil || ev.Origin != e.Writer() {
		return proof{}
	}
	return proof{ev.Origin, ev.Stamp}
}

// lastProof returns the proof of this node's last event in a position.
func (e *Engine) lastProof(p Position) proof {
	if e.cfg.Peers != nil {
		return proof{}
	}
	own := e.Writer()
	stamp, ok := e.stampAt(own, p.Seq(own))
	if !ok {
		return proof{}
	}
	return proof{own, stamp}
}

func (e *Engine) stampAt(o Origin, seq uint64) (stamp Stamp, ok bool) {
	if seq == 0 {
		return 0, false
	}
	for entry, err := range e.store.Events(o, seq-1, seq) {
		stamp, ok = entry.Stamp, err == nil
	}
	return stamp, ok
}

// proves reports whether the log has the event that a cursor names, or the cursor names none
// that this node could know. Mostly it is the last one that the cursor covers.
func (e *Engine) proves(from Position) bool {
	o, seq := from.proof.origin, from.Seq(from.proof.origin)
	if from.proof == (proof{}) || seq == 0 || seq > e.Position().Seq(o) {
		return true
	}
	low := uint64(0) // the event is after this one, and not after seq
	for try := seq; low < seq; try = low + (seq-low+1)/2 {
		stamp, ok := e.stampAt(o, try)
		switch {
		case !ok || stamp == from.proof.stamp:
			return true // a log that cannot be read fails the session elsewhere
		case stamp < from.proof.stamp:
			low = try
		default:
			seq = try - 1
		}
	}
	return low == from.Seq(o) && e.droppedAround(o, low, from.proof.stamp)
}

// droppedScan bounds the search for the end of a run of dropped events.
const droppedScan = 1024

// droppedAround reports whether an event has left the log, as most read markers do, and may have had a stamp.
// The caller knows that the events before it are older. So if the directory did go back in time, all new
// events that the cursor covers have been dropped, and its client misses nothing.
func (e *Engine) droppedAround(o Origin, seq uint64, stamp Stamp) bool {
	for entry, err := range e.store.Events(o, seq-1, min(seq+droppedScan, e.Position().Seq(o))) {
		if err != nil || entry.Kind != KindSkipped {
			return err == nil && entry.Stamp > stamp
		}
	}
	return true
}
