package engineio

import (
	"net/http"
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/engine/socket"
)

// serveUpgrade accepts a WebSocket for a polling session. The session continues to poll
// until the client has probed the WebSocket and says that it moves there.
func (s *Session) serveUpgrade(w http.ResponseWriter, r *http.Request) {
	sockets := s.server.config.Sockets
	l := &link{session: s}
	if !s.beginProbe(l) {
		// Accepted and closed, as the reference does: a browser tells its page nothing of a refusal.
		if c, err := sockets.Accept(w, r, s.server.acceptance(unwanted{})); err == nil {
			c.Close(engine.CloseNormal, "the session already has a WebSocket")
		}
		return
	}
	timer := time.AfterFunc(s.server.config.UpgradeTimeout, func() { s.probeFailed(l) })
	c, err := sockets.Accept(w, r, s.server.acceptance(l))
	if err != nil {
		timer.Stop()
		s.probeFailed(l)
		return
	}
	s.bindProbe(l, c)
}

// beginProbe makes l the only WebSocket to which the session may upgrade.
func (s *Session) beginProbe(l *link) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.stage != alive || s.direct || s.ws.Load() != nil || s.probing != nil {
		return false
	}
	s.probing = l
	return true
}

// bindProbe records the connection of l, which may have been dropped in the meantime.
func (s *Session) bindProbe(l *link, c *socket.Conn) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if l.conn = c; l.dropped {
		c.Close(engine.CloseNormal, "")
	}
}

// probe handles what arrives on a WebSocket before the session has moved there.
func (l *link) probe(c *socket.Conn, p packet, err error) {
	s := l.session
	switch {
	case err != nil || p.binary:
		s.probeFailed(l)
		c.Close(engine.CloseProtocolError, "")
	case p.kind == typePing && string(p.data) == probe:
		if s.answerProbe(l) {
			c.Send(probeFrame)
		}
	case p.kind == typeUpgrade:
		l.live = s.moveTo(l, c)
	default:
		s.probeFailed(l)
		c.Close(engine.CloseProtocolError, "")
	}
}

// answerProbe answers the waiting poll, so that the client can stop polling.
func (s *Session) answerProbe(l *link) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.probing != l {
		return false
	}
	s.probed = true
	s.wakeLocked()
	return true
}

// moveTo makes c the session's transport. A session that is leaving ends there.
func (s *Session) moveTo(l *link, c *socket.Conn) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.probing != l {
		return false
	}
	s.probing, s.probed = nil, false
	s.beat.stopLocked()
	s.releasePollLocked()
	s.moveLocked(c)
	if s.stage == leaving {
		s.endLocked(s.reason, s.closeWith)
	}
	return true
}

// probeFailed gives up a WebSocket, unless the session has moved there.
func (s *Session) probeFailed(l *link) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.probing == l {
		s.dropProbeLocked()
	}
}

func (s *Session) dropProbeLocked() {
	l := s.probing
	if l == nil {
		return
	}
	s.probing, s.probed = nil, false
	if l.dropped = true; l.conn != nil {
		l.conn.Close(engine.CloseNormal, "")
	}
}

// unwanted is the handler of a WebSocket that nobody needs.
type unwanted struct{}

func (unwanted) Message(*socket.Conn, bool, []byte)           {}
func (unwanted) Beat(*socket.Conn)                            {}
func (unwanted) Closed(*socket.Conn, engine.CloseCode, error) {}
