package socketio

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"time"
)

// Adapter carries commands between the servers of a fleet. The Server executes each command
// on its own sockets first, so an Adapter delivers only to the others. Package redisadapter
// implements it. Its methods must be safe for concurrent use.
type Adapter interface {
	// Subscribe passes the commands of other servers for a namespace to handle, in the order
	// of each sender, until cancel is called. reply is nil unless the sender called Request.
	// reply must not block, and may be called later, from any goroutine.
	//
	// Subscribe and cancel must neither block nor call handle. handle may call any method of
	// the Adapter that does not block.
	Subscribe(namespace string, handle func(c *Command, reply func(Reply))) (cancel func())

	// Publish sends a command at most once. It must not block, and must not keep c. It returns
	// an error if it cannot encode c, but not if the other servers are unreachable.
	Publish(c *Command) error

	// Request sends a command, in order with those of Publish, and returns the number of other
	// servers that will reply. It passes their replies to reply until ctx ends. The caller has
	// subscribed to the command's namespace.
	Request(ctx context.Context, c *Command, reply func(Reply)) (servers int, err error)
}

// CommandKind says what a Command does.
type CommandKind int

// The kinds of commands, and what each server replies to a Request.
const (
	CommandEmit           CommandKind = iota + 1 // one Reply with Clients, and one with Ack for each client
	CommandJoin                                  // never a Request
	CommandLeave                                 // never a Request
	CommandDisconnect                            // never a Request
	CommandFetchSockets                          // one Reply with Sockets
	CommandServerSideEmit                        // one Reply with Ack, if a listener sends it
)

// Command is an operation that a server asks the others to execute.
type Command struct {
	Kind      CommandKind
	Namespace string

	// Rooms and Except select sockets, as in Broadcast. Without Rooms all are selected.
	Rooms, Except []string

	Event    Payload       // to emit: its name, then its arguments
	Volatile bool          // see Broadcast.Volatile
	Timeout  time.Duration // how long the sender of a Request waits; zero if unknown
	Targets  []string      // the rooms to join or leave
	Close    bool          // disconnect from all namespaces
}

// Reply is a part of a server's response to a Request.
type Reply struct {
	Ack     *Payload // the arguments of an acknowledgement
	Clients int      // how many acknowledgements the server expects
	Sockets []SocketInfo
}

// Payload is a JSON array with placeholders, and the attachments that they stand for.
type Payload struct {
	JSON        []byte
	Attachments [][]byte
}

// EventName returns the name of the event in p. It returns an error if clients would end
// their connection on receiving p.
func (p Payload) EventName(maxAttachments int) (string, error) {
	if len(p.Attachments) > maxAttachments {
		return "", fmt.Errorf("%w: %d", ErrTooManyAttachments, len(p.Attachments))
	}
	event := parsed{kind: TypeEvent, data: p.JSON}
	if err := event.check(len(p.JSON)); err != nil {
		return "", err
	}
	if len(p.Attachments) > 0 && checkPlaceholders(p.JSON, len(p.Attachments)) != nil {
		return "", errors.New("an object in the event looks like the placeholder of an attachment")
	}
	return eventName(firstElement(event.data))
}

func (p Payload) args() *Args { return &Args{raw: elements(p.JSON), attachments: p.Attachments} }

// SocketInfo describes a socket of any server. To act on it, select the room of its ID.
type SocketInfo struct {
	ID        string
	Rooms     []string
	Handshake *Handshake
	Data      json.RawMessage // Socket.Data as JSON; nil if there is none, or it cannot be encoded
}

func (s *Socket) info() SocketInfo {
	info := SocketInfo{ID: s.id, Rooms: s.Rooms(), Handshake: s.Handshake()}
	if data := s.Data(); data != nil {
		info.Data, _ = json.Marshal(data)
	}
	return info
}
