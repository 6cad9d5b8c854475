package engine

import (
	"time"
	"unicode/utf8"
)

const (
	announceEvery = time.Second
	askEvery      = 3 * announceEvery // while the writer's node is silent
	syncBytes     = 32 << 10          // of text in one StreamSync; the receiver asks for the rest
)

// StreamSync is what nodes relay to each other about an open stream. Any of them may be lost or
// repeated.
type StreamSync struct {
	ID        ID
	Offset    int
	Text      string // a part of the text, which begins at Offset
	Length    int    // of the text that the sender has
	Appended  bool   // the writer has just appended at the sender
	Want      bool   // nodes that have more than Length should send it
	Abandoned bool   // the writer's connection to the sender is closed
}

// relayText sends the peers a stream's text from an offset.
func (e *Engine) relayText(st *stream, text []byte, from int, appended bool) {
	if e.cfg.Peers == nil {
		return
	}
	to := min(len(text), from+syncBytes)
	for to < len(text) && !utf8.RuneStart(text[to]) {
		to--
	}
	e.relay(&StreamSync{ID: st.id, Offset: from, Text: string(text[from:to]), Length: len(text), Appended: appended})
}

// syncLocked returns what the peers are due to be sent, or nil. The writer's node announces its
// length, so that a peer notices a lost part although no other follows. If that node is gone, the
// others ask each other for the text.
func (st *stream) syncLocked(now time.Time) *StreamSync {
	st.lacking = st.lacking || !st.local && now.Sub(st.announced) >= askEvery
	news := st.local && (st.claimed || st.abandoned != st.disconnectedLocked())
	if !news && !st.lacking && (!st.local || now.Sub(st.announced) < announceEvery) {
		return nil
	}
	n := &StreamSync{ID: st.id, Length: len(st.text), Want: st.lacking}
	if st.local {
		st.abandoned = st.disconnectedLocked()
		n.Appended, n.Abandoned = st.claimed, st.abandoned
	}
	st.lacking, st.claimed, st.announced = false, false, now
	return n
}

// peerSync applies what a peer has relayed.
func (s *streams) peerSync(n *StreamSync) {
	s.mu.Lock()
	st := s.open[n.ID]
	if st == nil || n.Offset < 0 || n.Length < 0 { // its post has not arrived, or it has ended
		s.mu.Unlock()
		return
	}
	if n.Appended {
		st.local, st.conn = false, nil
		st.touchLocked(s.engine.now())
	}
	if !st.local && !n.Want {
		st.announced = s.engine.now()
		st.heard, st.abandoned = st.announced, n.Abandoned
	}
	fits := n.Offset+len(n.Text) <= s.engine.cfg.MaxMessage
	if agrees := fits && (n.Offset > len(st.text) || st.extendLocked(n.Offset, n.Text)); agrees && n.Length > len(st.text) {
		st.lacking = true
	}
	text := st.text
	s.mu.Unlock()
	if n.Want && n.Length < len(text) && utf8.RuneStart(text[n.Length]) {
		s.engine.relayText(st, text, n.Length, false)
	}
}
