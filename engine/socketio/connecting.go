package socketio

import (
	"encoding/json"
	"net/url"
	"slices"
	"strings"

	"github.com/klatch-chat/klatch/engine"
)

// begin connects clients of Socket.IO v2, which do not send CONNECT.
func (c *connection) begin() {
	if c.old {
		c.connect("/", queryAuth(c.session.Request().Query))
	}
}

// connect creates a socket.
func (c *connection) connect(name string, auth json.RawMessage) {
	n := c.server.acquire(name)
	if n == nil {
		c.refuse(name, &Error{Message: "Invalid namespace"})
		return
	}
	s := newSocket(n, c, auth)
	if !c.add(s) {
		n.release()
		c.refuse(name, &Error{Message: "too many namespaces"})
		return
	}
	n.admit(s)
}

// cutQuery removes the query that a client of Socket.IO v2 sends as its auth.
func cutQuery(namespace []byte) (name, query []byte) {
	i := slices.Index(namespace, '?')
	if i < 0 {
		return namespace, nil
	}
	return namespace[:i], namespace[i+1:]
}

// authOf returns what a client sent as auth.
func (c *connection) authOf(p *parsed, query []byte) json.RawMessage {
	switch {
	case query != nil:
		values, _ := url.ParseQuery(string(query))
		return queryAuth(values)
	case len(p.data) > 0:
		return slices.Clone(p.data)
	default:
		return emptyAuth
	}
}

// refuse answers a CONNECT that was refused. A client that repeats it too often is
// disconnected: each CONNECT may cost a signature or a query of a database, and its sender
// nothing.
func (c *connection) refuse(namespace string, err *Error) {
	var says any = err
	if c.old {
		if says = err.Data; says == nil {
			says = err.Message
		}
	}
	encoded, failure := json.Marshal(says)
	if failure != nil {
		encoded, _ = json.Marshal(&Error{Message: err.Message})
	}
	c.session.Send(plainFrame(TypeConnectError, namespace, encoded))
	if c.refusals.Add(1) > int64(c.server.config.MaxNamespaces) {
		c.end(ReasonForcedClose, engine.CloseProtocolError, "refused too often")
	}
}

// accepts returns the answer to a CONNECT that was accepted.
func (c *connection) accepts(s *Socket, pid string) []byte {
	if c.old {
		return plainFrame(TypeConnect, s.namespace.name, nil)
	}
	encoded, _ := json.Marshal(struct {
		Sid string `json:"sid"`
		Pid string `json:"pid,omitempty"`
	}{s.id, pid})
	return plainFrame(TypeConnect, s.namespace.name, encoded)
}

func newSocket(n *Namespace, c *connection, auth json.RawMessage) *Socket {
	s := &Socket{namespace: n, conn: c, session: c.session, auth: auth, id: newID()}
	if c.old { // as these clients derive their own
		s.id = strings.TrimPrefix(n.name+"#", "/#") + c.session.ID()
	}
	return s
}
