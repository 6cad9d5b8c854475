package redisadapter

import (
	"encoding/json/jsontext"
	"maps"
	"net"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/klatch-chat/klatch/engine/socketio"
)

func socketIDs(sockets []socketio.SocketInfo) []any {
	ids := make([]any, len(sockets))
	for i, s := range sockets {
		ids[i] = s.ID
	}
	return ids
}

func allRooms(sockets []socketio.SocketInfo) []any {
	var rooms []string
	for _, s := range sockets {
		rooms = append(rooms, s.Rooms...)
	}
	slices.Sort(rooms)
	return list(slices.Compact(rooms))
}

func encodeSockets(sockets []socketio.SocketInfo) []any {
	encoded := make([]any, len(sockets))
	for i, s := range sockets {
		encoded[i] = object{{"id", s.ID}, {"handshake", encodeHandshake(s.Handshake)}, {"rooms", list(s.Rooms)}, {"data", orEmpty(s.Data)}}
	}
	return encoded
}

// orEmpty replaces missing JSON by {}, which socket.data and auth start as in JavaScript.
func orEmpty(text []byte) jsontext.Value {
	if len(text) == 0 {
		return jsontext.Value("{}")
	}
	return text
}

// encodeHandshake returns socket.handshake as Node.js has it.
func encodeHandshake(h *socketio.Handshake) object {
	headers := object{{"host", h.Host}}
	for _, name := range slices.Sorted(maps.Keys(h.Header)) {
		separator := ", "
		if name == "Cookie" {
			separator = "; "
		}
		headers = append(headers, member{strings.ToLower(name), strings.Join(h.Header[name], separator)})
	}
	query := object{}
	for _, name := range slices.Sorted(maps.Keys(h.Query)) {
		if values := h.Query[name]; len(values) == 1 {
			query = append(query, member{name, values[0]})
		} else {
			query = append(query, member{name, list(values)})
		}
	}
	address, _, err := net.SplitHostPort(h.Address)
	if err != nil {
		address = h.Address
	}
	return object{
		{"headers", headers}, {"time", h.Time.Format("Mon Jan 02 2006 15:04:05 GMT-0700 (MST)")}, {"address", address},
		{"xdomain", h.Header.Get("Origin") != ""}, {"secure", h.Secure}, {"issued", h.Time.UnixMilli()},
		{"url", h.URL}, {"query", query}, {"auth", orEmpty(h.Auth)},
	}
}

func decodeSockets(encoded []any) []socketio.SocketInfo {
	sockets := make([]socketio.SocketInfo, len(encoded))
	for i, value := range encoded {
		o, _ := value.(object)
		s := socketio.SocketInfo{ID: field[string](o, "id"), Handshake: decodeHandshake(field[object](o, "handshake"))}
		s.Rooms, _ = roomNames(o.get("rooms"))
		if data := appendJSON(nil, o.get("data")); string(data) != "{}" && string(data) != "null" {
			s.Data = data
		}
		sockets[i] = s
	}
	return sockets
}

func decodeHandshake(o object) *socketio.Handshake {
	h := &socketio.Handshake{
		Auth: appendJSON(nil, field[object](o, "auth")), Query: url.Values{}, Header: http.Header{},
		Address: field[string](o, "address"), Time: time.UnixMilli(field[int64](o, "issued")),
		URL: field[string](o, "url"), Secure: field[bool](o, "secure"),
	}
	eachText(field[object](o, "query"), h.Query.Add)
	eachText(field[object](o, "headers"), h.Header.Add)
	h.Host = h.Header.Get("Host")
	h.Header.Del("Host")
	return h
}

// eachText calls f for each string in an object whose values are strings or lists of them.
func eachText(o object, f func(key, text string)) {
	for _, m := range o {
		values, ok := m.value.([]any)
		if !ok {
			values = []any{m.value}
		}
		for _, value := range values {
			if text, ok := value.(string); ok {
				f(m.key, text)
			}
		}
	}
}
