package node

import (
	"fmt"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/klatch-chat/klatch/engine/realtime"
	"github.com/klatch-chat/klatch/engine/socketio/redisadapter"
)

// relayRedis delivers the broadcasts in the Redis of --socketio-redis, if that is set, to the
// node's Socket.IO clients. The node only listens: it publishes nothing, and a fleet does not
// count it as a server. It starts and stays ready without Redis.
func (n *node) relayRedis(url string, clients *realtime.SocketIO, metrics prometheus.Registerer) error {
	if url == "" {
		return nil
	}
	adapter, err := redisadapter.New(redisadapter.Config{URL: url, Logger: n.log})
	if err != nil {
		return fmt.Errorf("--socketio-redis: %w", err)
	}
	adapter.Listen("/", clients.Relay)
	n.close = append(n.close, adapter.Close)
	metrics.MustRegister(&collector[redisadapter.Stats]{adapter.Stats, redisMetrics})
	return nil
}

var redisMetrics = []metric[redisadapter.Stats]{
	gauge("redis_connected", "1 while this node is subscribed to the Redis of --socketio-redis.",
		func(s redisadapter.Stats) float64 { return boolean(s.Connected) }),
	gauge("redis_replica", "1 while the Redis of --socketio-redis is a replica, which may not receive the workers' events.",
		func(s redisadapter.Stats) float64 { return boolean(s.Replica) }),
}
