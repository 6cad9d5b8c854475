package engine

import (
	"sync/atomic"
	"time"

	"github.com/klatch-chat/klatch/internal/lifecycle"
)

// A start with the nonce of another writer comes from a second replica, which must leave the message alone,
// or from a program that has restarted, which must complete it. So it takes the stream over only if the
// writer is gone: its connection has closed, its node has restarted or is silent, or the stream was interrupted.
//
// A writer that seemed gone may return, and two nodes may each accept a successor. A record therefore names
// the successor, and frames that name another writer are refused. Among writers that give no name, the first
// finish wins.

type takeover struct {
	Writer string `json:"writer"`
	At     Time   `json:"at"`
}

var takeovers = RecordType[takeover]{Name: "message.writer", Owner: lifecycle.Message}

// WriterConn stands for a connection that may write streams. The zero value is an open one.
type WriterConn struct{ closed atomic.Bool }

// Close lets other writers take over the streams that the connection holds.
func (c *WriterConn) Close() { c.closed.Store(true) }

// HoldStream notes the connection that has just started a stream, or appended to it.
func (e *Engine) HoldStream(id ID, c *WriterConn) {
	s := e.streams
	s.mu.Lock()
	defer s.mu.Unlock()
	if st := s.open[id]; st != nil {
		st.conn = c
	}
}

// CheckWriter refuses a writer whose unfinished stream another one has taken over. It admits the empty name.
func (e *Engine) CheckWriter(who *Identity, id ID, writer string) error {
	if writer == "" {
		return nil
	}
	var room, author ID
	if st := e.streams.find(id); st != nil {
		room, author = st.room, st.author
	} else if m, err := e.AnyMessage(id); err == nil && m.Stream == StreamInterrupted { // the write reports an error
		room, author = m.Room, m.User
	}
	if author != who.User {
		return nil
	}
	last, found, err := takeovers.Get(e.store, RecordOwner{Room: room, Message: id}, "")
	if found && last.Writer != writer {
		return errOtherWriter
	}
	return err
}

// admitWriter decides about a start that repeats m, which the writer first has started.
func (s *streams) admitWriter(b *Batch, m *Message, first, writer string) error {
	owner, now := RecordOwner{Room: m.Room, Message: m.ID}, s.engine.now()
	last, found, err := takeovers.Get(b.Tx, owner, "")
	if !found {
		last.Writer = first
	}
	if err != nil || last.Writer == writer {
		return err
	}
	// The successor of an interrupted stream cannot append, so only the time says that it is gone too.
	interrupted := m.Stream == StreamInterrupted && now.Sub(last.At.Std()) >= streamTimeout
	if !m.Deleted && (interrupted || m.Stream == StreamOpen && s.claim(m.ID, now)) {
		return takeovers.SetIn(b, owner, "", takeover{writer, Time(now.UnixMilli())})
	}
	return errOtherWriter
}

// claim reports whether the writer of an open stream is gone. This node is then the writer's.
func (s *streams) claim(id ID, now time.Time) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	st := s.open[id]
	if st == nil || !s.writerGoneLocked(st, now) {
		return false
	}
	st.local, st.claimed, st.conn, st.abandoned = true, true, nil, false
	st.touchLocked(now)
	return true
}

func (s *streams) writerGoneLocked(st *stream, now time.Time) bool {
	if st.conn != nil || st.local {
		return st.disconnectedLocked()
	}
	return st.abandoned || s.engine.cfg.Peers == nil || now.Sub(st.heard) >= askEvery
}

func (st *stream) disconnectedLocked() bool { return st.conn != nil && st.conn.closed.Load() }
