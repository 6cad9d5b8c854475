package socketio

import (
	"encoding/json"
	"net/http"
	"net/url"
	"time"
)

// Handshake describes how a client connected.
type Handshake struct {
	Auth    json.RawMessage // the auth object that the client sent; "{}" if none
	Query   url.Values      // of the request that opened the session
	Header  http.Header     // of the same request; must not be changed
	Address string          // the peer of its HTTP connection, which may be a proxy
	Time    time.Time       // when
	Host    string          // of the request
	URL     string          // its path and query
	Secure  bool            // it arrived over TLS
}

// Handshake returns how the client connected.
func (s *Socket) Handshake() *Handshake {
	r := s.session.Request()
	return &Handshake{Auth: s.auth, Query: r.Query, Header: r.Header, Address: r.RemoteAddr, Time: r.Time, Host: r.Host, URL: r.URL, Secure: r.Secure}
}

// engineKeys are the keys of the query that belong to Engine.IO.
var engineKeys = []string{"EIO", "transport", "sid", "t", "j", "b64"}

// queryAuth returns the query as auth, for clients of Socket.IO v2, which have no auth.
func queryAuth(query url.Values) json.RawMessage {
	auth := make(map[string]string, len(query))
	for key, values := range query {
		if len(values) > 0 {
			auth[key] = values[0]
		}
	}
	for _, key := range engineKeys {
		delete(auth, key)
	}
	encoded, err := json.Marshal(auth)
	if err != nil {
		return emptyAuth
	}
	return encoded
}

var emptyAuth = json.RawMessage("{}")
