package node

import (
	"context"
	"errors"
	"log/slog"
	"math"
	"net/http"
	"sync"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/engine/realtime"
	"github.com/klatch-chat/klatch/engine/socket"
	"github.com/klatch-chat/klatch/internal/node/config"
)

// realtimeServer serves klatch's own protocol and Socket.IO. Each has a socket.Server,
// because they differ in the size of messages and in which side sends pings.
type realtimeServer struct {
	sockets  *socket.Server
	native   *realtime.Handler
	calls    *socket.Server
	socketIO *realtime.SocketIO
}

// maxPayload is the size of messages that Socket.IO's clients expect any server to accept.
// Our own frames inside have the same limit as elsewhere.
const maxPayload = 1_000_000

// queueBytes holds the bursts of eight members at the default rate for a client on a slow link. The kernel
// buffers little (package listen), and events are shared by their receivers, so this costs less memory.
const queueBytes = 4 << 20

// openRealtime starts both protocols. forward sends requests of a Socket.IO session that
// another node owns to that node. If it is nil or the node is gone, the answer is "Session
// ID unknown", and the client opens a new session.
func openRealtime(c config.Config, e *engine.Engine, admission *admission, forward func(http.ResponseWriter, *http.Request, string) bool, log *slog.Logger) (*realtimeServer, error) {
	l := &realtimeServer{sockets: socket.NewServer(socketConfig(c, log)), calls: socket.NewServer(callConfig(c, log))}
	l.native = realtime.New(realtime.Config{
		Engine: e, Sockets: l.sockets, Logger: log,
		Admit:              admission.admit,
		MaxUserConnections: orNoLimit(c.MaxUserConnections),
		CheckpointEvery:    c.HeartbeatInterval,
	})
	var err error
	if l.socketIO, err = l.native.SocketIO(realtime.SocketIOConfig{Sockets: l.calls, Forward: forward}); err != nil {
		return nil, errors.Join(err, l.sockets.Close(context.Background()), l.calls.Close(context.Background()))
	}
	return l, nil
}

// close ends all connections. Both protocols close at the same time, until ctx ends.
func (l *realtimeServer) close(ctx context.Context) error {
	var native error
	var other sync.WaitGroup
	other.Go(func() { native = l.sockets.Close(ctx) })
	err := errors.Join(l.socketIO.Close(ctx), l.calls.Close(ctx))
	other.Wait()
	return errors.Join(native, err)
}

// websockets returns the number of hijacked connections. A Socket.IO session that stays on
// long-polling is not one of them: its connection belongs to http.Server.
func (l *realtimeServer) websockets() int { return l.sockets.Open() + l.calls.Open() }

// stats returns the sums of both protocols.
func (l *realtimeServer) stats() socket.Stats {
	a, b := l.sockets.Stats(), l.calls.Stats()
	return socket.Stats{
		Open: a.Open + b.Open, Parked: a.Parked + b.Parked, QueueBytes: a.QueueBytes + b.QueueBytes,
		Accepted: a.Accepted + b.Accepted, Refused: a.Refused + b.Refused,
		EvictedFull: a.EvictedFull + b.EvictedFull, EvictedStalled: a.EvictedStalled + b.EvictedStalled,
		EvictedSilent: a.EvictedSilent + b.EvictedSilent, EvictedUnfinished: a.EvictedUnfinished + b.EvictedUnfinished,
		FramesIn: a.FramesIn + b.FramesIn, BytesIn: a.BytesIn + b.BytesIn,
		FramesOut: a.FramesOut + b.FramesOut, BytesOut: a.BytesOut + b.BytesOut, Writes: a.Writes + b.Writes,
	}
}

func socketConfig(c config.Config, log *slog.Logger) socket.Config {
	return socket.Config{
		QueueBytes:        queueBytes,
		ReadLimit:         frameLimit(c.MaxMessage),
		HeartbeatInterval: c.HeartbeatInterval, HeartbeatTimeout: c.HeartbeatTimeout,
		Compression: c.Compression,
		Logger:      log,
	}
}

// callConfig is for Socket.IO. Its frames are never compressed, because long-polling uses
// the same bytes.
func callConfig(c config.Config, log *slog.Logger) socket.Config {
	config := socketConfig(c, log)
	config.ReadLimit, config.Compression = max(maxPayload, config.ReadLimit), false
	return config
}

// frameLimit returns the size of the largest frame: in JSON a byte of a message can take
// six (\u0001).
func frameLimit(maxMessage int) int { return 6*maxMessage + 8<<10 }

// orNoLimit translates 0, our value for no limit, for packages where 0 is a default.
func orNoLimit(n int) int {
	if n == 0 {
		return math.MaxInt
	}
	return n
}
