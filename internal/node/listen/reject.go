package listen

import (
	"fmt"
	"math/rand/v2"
	"net"
	"time"
)

const (
	rejectTimeout = 500 * time.Millisecond // for a rejected client to read the response
	maxRejected   = 1024                   // connections that get this time
)

// rejectedConn is a connection that was answered 503 and is not closed yet.
type rejectedConn struct {
	conn  net.Conn
	until time.Time
}

// reject answers 503 in http.Server's place. It does not block: the response fits into
// the empty send buffer of a new socket.
func (q *queue) reject(conn net.Conn) {
	q.rejections.Add(1)
	if q.tls || !writeRejection(conn) {
		_ = conn.Close()
		return
	}
	select {
	case q.rejected <- rejectedConn{conn, time.Now().Add(rejectTimeout)}:
	default:
		closeRejected(conn)
	}
}

// writeRejection writes the response, and reports whether that worked. Retry-After is
// random, so that the clients of a crowd do not all return in the same second.
func writeRejection(conn net.Conn) bool {
	const body = `{"type":"about:blank","title":"Service Unavailable","status":503,"code":"unavailable","detail":"too many clients are connecting at once"}` + "\n"
	_ = conn.SetDeadline(time.Now().Add(rejectTimeout))
	_, err := fmt.Fprintf(conn, "HTTP/1.1 503 Service Unavailable\r\nContent-Type: application/problem+json\r\n"+
		"Cache-Control: no-store\r\nRetry-After: %d\r\nContent-Length: %d\r\nConnection: close\r\n\r\n%s",
		1+rand.N(5), len(body), body)
	if half, ok := conn.(interface{ CloseWrite() error }); ok && err == nil {
		err = half.CloseWrite()
	}
	return err == nil
}

// drainRejected closes each rejected connection after rejectTimeout. The client may
// still be sending its request: closing a socket with unread bytes resets the
// connection, and then the client's kernel may discard the response.
func (q *queue) drainRejected() {
	for c := range q.rejected {
		select {
		case <-time.After(time.Until(c.until)):
			closeRejected(c.conn)
		case <-q.done:
			_ = c.conn.Close()
		}
	}
}

// closeRejected reads what has arrived before it closes, which avoids a reset.
func closeRejected(conn net.Conn) {
	var unread [4 << 10]byte
	_ = conn.SetReadDeadline(time.Now().Add(time.Millisecond))
	_, _ = conn.Read(unread[:])
	_ = conn.Close()
}
