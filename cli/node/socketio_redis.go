package node

import (
	"fmt"

	"github.com/klatch-chat/klatch/engine/realtime"
	"github.com/klatch-chat/klatch/engine/socketio/redisadapter"
)

// relayRedis delivers the broadcasts in the Redis of --socketio-redis, if that is set, to the
// node's Socket.IO clients. The node only listens: it publishes nothing, and a fleet does not
// count it as a server. It starts and stays ready without Redis.
func (n *node) relayRedis(url string, clients *realtime.SocketIO) error {
	if url == "" {
		return nil
	}
	adapter, err := redisadapter.New(redisadapter.Config{URL: url, Logger: n.log})
	if err != nil {
		return fmt.Errorf("--socketio-redis: %w", err)
	}
	adapter.Listen("/", clients.Relay)
	n.close = append(n.close, adapter.Close)
	return nil
}
