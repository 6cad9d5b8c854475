package redisadapter

import (
	"errors"
	"math"
	"strconv"
	"strings"
	"time"

	"github.com/klatch-chat/klatch/engine/socketio"
)

// The protocol, from lib/index.ts of @socket.io/redis-adapter 8.3. Each namespace has these
// channels:
//
//	KEY#NSP#                broadcasts; KEY#NSP#ROOM# for exactly one room
//	KEY-request#NSP#        requests; PUBSUB NUMSUB of it is the number of servers
//	KEY-response#NSP#       responses
//	KEY-response#NSP#UID#   responses of servers with publishOnSpecificResponseChannel
//
// A broadcast is MessagePack: [uid, packet, opts], where packet is {type: 2, data: [name,
// args...], nsp} and opts is {rooms, except, flags}. Requests have uid and type, and
// requestId if they expect responses, which repeat it. Both are JSON, unless marked with *
// for MessagePack.
//
//	type  request          responses of each server
//	0     rooms            {sockets: [id...]}
//	1                      {rooms}
//	2, 3  opts, rooms
//	4     opts, close
//	5     opts             {sockets: [{id, handshake, rooms, data}...]}
//	6     data             {type: 6, data}
//	7     packet, opts *   {type: 8, clientCount}, and {type: 9, packet} * for each client
//
// Older servers send 2, 3 and 4 with sid and room in place of opts and rooms. The server
// that has the socket responds with {}.
const (
	typeSocketIDs int64 = iota
	typeAllRooms
	typeJoin
	typeLeave
	typeDisconnect
	typeFetchSockets
	typeServerSideEmit
	typeBroadcastWithAck
	typeClientCount
	typeAck
)

// The types of Socket.IO packets in broadcasts. Only old emitters mark binary events.
const (
	packetEvent       int64 = 2
	packetBinaryEvent int64 = 5
)

// channels is the prefix of all channels.
type channels string

func (key channels) broadcast(namespace string) string { return string(key) + "#" + namespace + "#" }
func (key channels) request(namespace string) string {
	return string(key) + "-request#" + namespace + "#"
}
func (key channels) response(namespace string) string {
	return string(key) + "-response#" + namespace + "#"
}

var globEscaper = strings.NewReplacer(`\`, `\\`, `*`, `\*`, `?`, `\?`, `[`, `\[`)

// pattern matches the broadcasts of a namespace. Clients may have chosen its name.
func (key channels) pattern(namespace string) string {
	return globEscaper.Replace(key.broadcast(namespace)) + "*"
}

// message is something to publish.
type message struct {
	channel string
	payload []byte
}

// encodeCommand returns the message of a command. requestID is "" if it expects no responses.
func encodeCommand(key channels, uid, requestID string, c *socketio.Command) (m message, err error) {
	var args []any
	if c.Kind == socketio.CommandEmit || c.Kind == socketio.CommandServerSideEmit {
		if args, err = fromPayload(c.Event); err != nil {
			return m, err
		}
	}
	opts := object{{"rooms", withNumbers(c.Rooms)}, {"except", withNumbers(c.Except)}}
	request := object{{"uid", uid}}
	if requestID != "" {
		request = append(request, member{"requestId", requestID})
	}
	encode := appendJSON
	switch c.Kind {
	case socketio.CommandEmit:
		packet := object{{"type", packetEvent}, {"data", args}, {"nsp", c.Namespace}}
		opts = append(opts, member{"flags", flagsOf(c)})
		if requestID == "" {
			if m.channel = key.broadcast(c.Namespace); len(c.Rooms) == 1 {
				m.channel += c.Rooms[0] + "#"
			}
			m.payload = appendMsgpack(nil, []any{uid, packet, opts})
			return m, nil
		}
		request, encode = append(request, object{{"type", typeBroadcastWithAck}, {"packet", packet}, {"opts", opts}}...), appendMsgpack
	case socketio.CommandJoin:
		request = append(request, object{{"type", typeJoin}, {"opts", opts}, {"rooms", list(c.Targets)}}...)
	case socketio.CommandLeave:
		request = append(request, object{{"type", typeLeave}, {"opts", opts}, {"rooms", withNumbers(c.Targets)}}...)
	case socketio.CommandDisconnect:
		request = append(request, object{{"type", typeDisconnect}, {"opts", opts}, {"close", c.Close}}...)
	case socketio.CommandFetchSockets:
		request = append(request, object{{"type", typeFetchSockets}, {"opts", opts}}...)
	case socketio.CommandServerSideEmit:
		request = append(request, object{{"type", typeServerSideEmit}, {"data", args}}...)
	default:
		return m, errors.New("unknown kind of command")
	}
	return message{key.request(c.Namespace), encode(nil, request)}, nil
}

func flagsOf(c *socketio.Command) object {
	flags := object{}
	if c.Volatile {
		flags = append(flags, member{"volatile", true})
	}
	if c.Timeout > 0 {
		flags = append(flags, member{"timeout", c.Timeout.Milliseconds() + 1})
	}
	return flags
}

// decodeBroadcast returns the command in a broadcast.
func decodeBroadcast(payload []byte) (*socketio.Command, error) {
	value, err := decodeMsgpack(payload)
	if err != nil {
		return nil, err
	}
	parts, _ := value.([]any)
	if len(parts) != 3 {
		return nil, errors.New("a broadcast must have three parts")
	}
	return decodeEmit(parts[1], parts[2])
}

func decodeEmit(packetValue, opts any) (*socketio.Command, error) {
	packet, _ := packetValue.(object)
	args, ok := packet.get("data").([]any)
	if kind := field[int64](packet, "type"); !ok || kind != packetEvent && kind != packetBinaryEvent {
		return nil, errors.New("the packet is not an event")
	}
	c, err := decodeOpts(socketio.CommandEmit, opts)
	if err != nil {
		return nil, err
	}
	if c.Namespace = field[string](packet, "nsp"); c.Namespace == "" {
		c.Namespace = "/"
	}
	c.Event = toPayload(args)
	return c, nil
}

// decodeOpts returns a command with the selection and the flags of opts. It is strict,
// because a selection that is misread as empty selects everybody.
func decodeOpts(kind socketio.CommandKind, value any) (*socketio.Command, error) {
	opts, ok := value.(object)
	rooms, roomsOK := roomNames(opts.get("rooms"))
	except, exceptOK := roomNames(opts.get("except"))
	if !ok || !roomsOK || !exceptOK {
		return nil, errors.New("opts must be an object with lists of rooms")
	}
	flags := field[object](opts, "flags")
	milliseconds := float64(field[int64](flags, "timeout")) + field[float64](flags, "timeout")
	c := &socketio.Command{Kind: kind, Rooms: rooms, Except: except, Volatile: field[bool](flags, "volatile")}
	if milliseconds > 0 {
		c.Timeout = time.Duration(min(milliseconds, math.MaxInt32) * float64(time.Millisecond)) // the limit of setTimeout
	}
	return c, nil
}

// decodeObject decodes a request or a response, in either format.
func decodeObject(payload []byte) (object, error) {
	decode := decodeMsgpack
	if len(payload) > 0 && payload[0] == '{' {
		decode = decodeJSON
	}
	value, err := decode(payload)
	o, ok := value.(object)
	if err == nil && !ok {
		err = errors.New("the message is not an object")
	}
	return o, err
}

// decodeRequest returns the command in a request, without its namespace.
func decodeRequest(request object) (c *socketio.Command, err error) {
	kind, ok := request.get("type").(int64)
	opts, rooms := request.get("opts"), request.get("rooms")
	if sid, old := request.get("sid").(string); old && opts == nil {
		opts, rooms = object{{"rooms", []any{sid}}}, []any{request.get("room")}
	}
	switch {
	case !ok:
	case kind == typeSocketIDs || kind == typeAllRooms:
		return decodeOpts(socketio.CommandFetchSockets, object{{"rooms", rooms}})
	case kind == typeFetchSockets:
		return decodeOpts(socketio.CommandFetchSockets, opts)
	case kind == typeJoin || kind == typeLeave:
		if c, err = decodeOpts(socketio.CommandJoin, opts); err != nil {
			return nil, err
		}
		if c.Targets, _ = roomNames(rooms); kind == typeLeave {
			c.Kind = socketio.CommandLeave
		}
		return c, nil
	case kind == typeDisconnect:
		if c, err = decodeOpts(socketio.CommandDisconnect, opts); err == nil {
			c.Close = field[bool](request, "close")
		}
		return c, err
	case kind == typeServerSideEmit:
		args := field[[]any](request, "data")
		replace(args, reviveBuffer)
		return &socketio.Command{Kind: socketio.CommandServerSideEmit, Event: toPayload(args)}, nil
	case kind == typeBroadcastWithAck:
		return decodeEmit(request.get("packet"), opts)
	}
	return nil, errors.New("unknown type of request")
}

// encodeResponse returns the response to a request of a type.
func encodeResponse(kind int64, requestID string, r socketio.Reply) ([]byte, error) {
	response := object{{"requestId", requestID}}
	var args []any
	if r.Ack != nil {
		var err error
		if args, err = fromPayload(*r.Ack); err != nil {
			return nil, err
		}
	}
	withFirst := func(key string) object {
		if len(args) == 0 {
			return response
		}
		return append(response, member{key, args[0]})
	}
	switch {
	case kind == typeSocketIDs:
		response = append(response, member{"sockets", socketIDs(r.Sockets)})
	case kind == typeAllRooms:
		response = append(response, member{"rooms", allRooms(r.Sockets)})
	case kind == typeFetchSockets:
		response = append(response, member{"sockets", encodeSockets(r.Sockets)})
	case kind == typeServerSideEmit:
		response = append(withFirst("data"), member{"type", typeServerSideEmit})
	case kind == typeBroadcastWithAck && r.Ack == nil:
		response = append(response, object{{"type", typeClientCount}, {"clientCount", int64(r.Clients)}}...)
	case kind == typeBroadcastWithAck:
		return appendMsgpack(nil, append(withFirst("packet"), member{"type", typeAck})), nil
	}
	return appendJSON(nil, response), nil
}

// decodeResponse returns the reply in a response to one of our requests.
func decodeResponse(response object) socketio.Reply {
	key := "packet"
	switch field[int64](response, "type") {
	case typeClientCount:
		return socketio.Reply{Clients: int(field[int64](response, "clientCount"))}
	case typeServerSideEmit:
		key = "data"
		replace(response, reviveBuffer)
	case typeAck:
	default:
		return socketio.Reply{Sockets: decodeSockets(field[[]any](response, "sockets"))}
	}
	var args []any
	if first, ok := response.find(key); ok {
		args = append(args, first)
	}
	ack := toPayload(args)
	return socketio.Reply{Ack: &ack}
}

// noRoom stands for a room that is neither a string nor a number, as in to(undefined).
const noRoom = "\x00"

// roomNames converts a list of rooms, which may be missing.
func roomNames(value any) (names []string, ok bool) {
	rooms, ok := value.([]any)
	for _, room := range rooms {
		switch room := room.(type) {
		case string:
			names = append(names, room)
		case int64, uint64, float64:
			names = append(names, string(appendJSON(nil, room)))
		default:
			names = append(names, noRoom)
		}
	}
	return names, ok || value == nil
}

// withNumbers lists rooms, and adds the number for each name that JavaScript writes as one.
func withNumbers(names []string) []any {
	rooms := list(names)
	for _, name := range names {
		if f, err := strconv.ParseFloat(name, 64); err == nil && string(appendJSON(nil, f)) == name && name != "-0" {
			rooms = append(rooms, parseNumber(name))
		}
	}
	return rooms
}

func list(texts []string) []any {
	values := make([]any, len(texts))
	for i, text := range texts {
		values[i] = text
	}
	return values
}
