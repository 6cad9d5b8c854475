package socketio

import (
	"cmp"
	"log/slog"
	"time"

	"github.com/klatch-chat/klatch/engine/socket"
	"github.com/klatch-chat/klatch/engine/socketio/engineio"
)

// Config configures a Server. The zero value works, and so does that of each field. Do not
// set the embedded field Accept, which belongs to the Server. Without Sockets the Server
// creates and closes its own, with the PingInterval, PingTimeout, MaxPayload and QueueBytes
// of this Config.
type Config struct {
	engineio.Config

	// Adapter connects the Server to the others of a fleet. The caller closes it after the
	// Server. Default: there are no others.
	Adapter Adapter

	RequestTimeout time.Duration // for replies to a broadcast, if its context has no deadline; default 5 s
	ConnectTimeout time.Duration // how long a client may take to connect to a namespace; default 45 s
	ListenTimeout  time.Duration // how long listeners may take to make room for another event; default 20 s
	MaxAttachments int           // of a packet; default 10, as in clients
	MaxDepth       int           // nested brackets in a packet's JSON; default 64
	MaxNamespaces  int           // of a connection, and how often it may be refused one; default 32
	MaxRooms       int           // of a socket; default 1,024
	MaxAcks        int           // for which a socket may wait; default 1,024
}

func (c Config) withDefaults() Config {
	c.PingInterval = cmp.Or(c.PingInterval, 25*time.Second)
	c.PingTimeout = cmp.Or(c.PingTimeout, 20*time.Second)
	c.MaxPayload = cmp.Or(c.MaxPayload, 1e6)
	c.Logger = cmp.Or(c.Logger, slog.Default())
	c.RequestTimeout = cmp.Or(c.RequestTimeout, 5*time.Second)
	c.ConnectTimeout = cmp.Or(c.ConnectTimeout, 45*time.Second)
	c.ListenTimeout = cmp.Or(c.ListenTimeout, 20*time.Second)
	c.MaxAttachments = cmp.Or(c.MaxAttachments, 10)
	c.MaxDepth = cmp.Or(c.MaxDepth, 64)
	c.MaxNamespaces = cmp.Or(c.MaxNamespaces, 32)
	c.MaxRooms = cmp.Or(c.MaxRooms, 1024)
	c.MaxAcks = cmp.Or(c.MaxAcks, 1024)
	return c
}

// sockets are those that the Server has to make.
func (c Config) sockets() *socket.Server {
	return socket.NewServer(socket.Config{
		ReadLimit:         c.MaxPayload,
		QueueBytes:        c.QueueBytes,
		HeartbeatInterval: c.PingInterval,
		HeartbeatTimeout:  c.PingTimeout,
		Now:               c.Now,
		Logger:            c.Logger,
	})
}
