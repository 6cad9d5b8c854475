package node

import (
	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/engine/api"
	"github.com/klatch-chat/klatch/engine/realtime"
	"github.com/klatch-chat/klatch/engine/socket"
	"github.com/klatch-chat/klatch/internal/lib/histogram"
	"github.com/klatch-chat/klatch/internal/node/listen"
)

var engineMetrics = []metric[engine.Stats]{
	gauge("sessions", "Real-time sessions now.",
		func(s engine.Stats) float64 { return float64(s.Sessions) }),
	gauge("rooms_live", "Rooms that have a session now.",
		func(s engine.Stats) float64 { return float64(s.Rooms) }),
	gauge("commit_queue_bytes", "Bytes of writes that wait for the committer.",
		func(s engine.Stats) float64 { return float64(s.QueuedBytes) }),
	counter("posts", "Messages that users posted on this node; the sum over all nodes is the cluster's total.",
		func(s engine.Stats) float64 { return float64(s.Posts) }),
	counter("commit_batches", "Batches committed, with one sync each.",
		func(s engine.Stats) float64 { return float64(s.Batches) }),
	counter("commit_events", "Events committed, including those of other nodes.",
		func(s engine.Stats) float64 { return float64(s.Events) }),
	histogramMetric("commit_seconds", "Time to commit a batch of writes, including its sync.",
		func(s engine.Stats) histogram.Distribution { return s.Commits }),
	histogramMetric("commit_group_events", "Events that shared one sync.",
		func(s engine.Stats) histogram.Distribution { return s.Groups }),
	counter("commit_failed_writes", "Writes that failed because the store refused their batch.",
		func(s engine.Stats) float64 { return float64(s.FailedWrites) }),
	counter("deliveries", "Frames handed to sessions.",
		func(s engine.Stats) float64 { return float64(s.Deliveries) }),
	histogramMetric("delivery_seconds", "Time from the sync of a batch to the write of its frame on a WebSocket of klatch's own protocol. One delivery of each batch is measured.",
		func(s engine.Stats) histogram.Distribution { return s.DeliveryTime }),
	counter("resumed_sessions", "Sessions resumed from their cursor.",
		func(s engine.Stats) float64 { return float64(s.Resumed) }),
	counter("reset_sessions", "Sessions that were reset because their cursor was too old.",
		func(s engine.Stats) float64 { return float64(s.Resets) }),
	counter("replayed_events", "Events read from the log for resumed sessions.",
		func(s engine.Stats) float64 { return float64(s.ReplayedEvents) }),
	counter("conflicts", "Names that more than one user or room claimed.",
		func(s engine.Stats) float64 { return float64(s.Conflicts) }),
	counter("repeats_hidden", "Messages hidden because another node had accepted the same one.",
		func(s engine.Stats) float64 { return float64(s.Hidden) }),
	gauges("consumer_owner", "1 if this node runs a log consumer now, 0 if it stands by.",
		[]string{"consumer"}, perConsumer(func(c engine.ConsumerStats) float64 { return boolean(c.Owner) })),
	gauges("consumer_lag_events", "Events that a log consumer has not passed yet, on the node that runs it.",
		[]string{"consumer"}, perConsumer(func(c engine.ConsumerStats) float64 { return float64(c.Lag) })),
	counters("consumer_handled", "Events that a log consumer has handled on this node.",
		[]string{"consumer"}, perConsumer(func(c engine.ConsumerStats) float64 { return float64(c.Handled) })),
	counters("consumer_failures", "Failed attempts of a log consumer to handle an event; each is retried.",
		[]string{"consumer"}, perConsumer(func(c engine.ConsumerStats) float64 { return float64(c.Failures) })),
}

func perConsumer(value func(engine.ConsumerStats) float64) func(engine.Stats, series) {
	return func(s engine.Stats, each series) {
		for _, c := range s.Consumers {
			each(value(c), c.Name)
		}
	}
}

var socketMetrics = []metric[socket.Stats]{
	gauge("socket_connections", "WebSocket connections now.",
		func(s socket.Stats) float64 { return float64(s.Open) }),
	gauge("socket_parked", "Idle WebSocket connections that need no goroutine and no buffer.",
		func(s socket.Stats) float64 { return float64(s.Parked) }),
	gauge("socket_queue_bytes", "Bytes in all outboxes.",
		func(s socket.Stats) float64 { return float64(s.QueueBytes) }),
	counter("socket_accepted", "Connections accepted.",
		func(s socket.Stats) float64 { return float64(s.Accepted) }),
	counter("socket_refused", "Handshakes refused.",
		func(s socket.Stats) float64 { return float64(s.Refused) }),
	counters("socket_evictions", "Connections closed by the node because the outbox was full, a write made no progress (stalled), the client did not answer pings (silent), or a message did not end (unfinished).",
		[]string{"reason"}, func(s socket.Stats, each series) {
			each(float64(s.EvictedFull), "full")
			each(float64(s.EvictedStalled), "stalled")
			each(float64(s.EvictedSilent), "silent")
			each(float64(s.EvictedUnfinished), "unfinished")
		}),
	counter("socket_frames_in", "Frames received.",
		func(s socket.Stats) float64 { return float64(s.FramesIn) }),
	counter("socket_bytes_in", "Bytes received.",
		func(s socket.Stats) float64 { return float64(s.BytesIn) }),
	counter("socket_frames_out", "Frames sent.",
		func(s socket.Stats) float64 { return float64(s.FramesOut) }),
	counter("socket_bytes_out", "Bytes sent.",
		func(s socket.Stats) float64 { return float64(s.BytesOut) }),
	counter("socket_writes", "System calls that sent frames; frames out divided by writes is the number of frames in one call.",
		func(s socket.Stats) float64 { return float64(s.Writes) }),
}

var responseMetrics = []metric[api.Stats]{
	counter("http_cache_hits", "Responses to GET requests from a cache: whole, or built from cached messages.",
		func(s api.Stats) float64 { return float64(s.Hits) }),
	counter("http_cache_misses", "Responses read from the store and added to the cache.",
		func(s api.Stats) float64 { return float64(s.Misses) }),
	counter("http_cache_bypassed", "Responses read from the store without the cache.",
		func(s api.Stats) float64 { return float64(s.Bypassed) }),
	counter("http_cache_evicted", "Responses evicted to make room for others.",
		func(s api.Stats) float64 { return float64(s.Evicted) }),
	counter("http_cache_failures", "Failures of the cache itself; the responses came from the store.",
		func(s api.Stats) float64 { return float64(s.Failures) }),
	gauge("http_cache_bytes", "Approximate memory of the response cache.",
		func(s api.Stats) float64 { return float64(s.Bytes) }),
}

// limitMetrics count what rate limits have refused. All protocols share the limit of writes,
// which is the engine's.
var limitMetrics = []metric[limitStats]{
	counters("rate_limited", "Requests and frames refused by a rate limit: a user's writes, signals or reads, an address's sign-ins, or an address's requests without a valid token (strangers).",
		[]string{"limit"}, func(s limitStats, each series) {
			each(float64(s.engine.RateLimited), "writes")
			each(float64(s.engine.SignalsLimited), "signals")
			each(float64(s.api.ReadsLimited), "reads")
			each(float64(s.api.SignInsLimited), "sign-ins")
			each(float64(s.api.StrangersLimited), "strangers")
		}),
	counters("sign_ins", "Sign-ins with a password by outcome: done, refused for a wrong name or password (wrong), or failed for another reason. klatch_rate_limited_total counts those refused by the rate limit.",
		[]string{"outcome"}, func(s limitStats, each series) {
			each(float64(s.api.SignedIn), "done")
			each(float64(s.api.SignInsWrong), "wrong")
			each(float64(s.api.SignInsFailed), "failed")
		}),
}

// limitStats are the statistics that limitMetrics reads.
type limitStats struct {
	engine engine.Stats
	api    api.Stats
}

var admissionMetrics = []metric[refusedConnections]{
	counters("connections_refused", "Real-time connections refused because the node, the address or the user had reached its limit.",
		[]string{"bound"}, func(s refusedConnections, each series) {
			each(float64(s.node), "node")
			each(float64(s.address), "address")
			each(float64(s.user), "user")
		}),
}

var realtimeMetrics = []metric[realtime.Stats]{
	counters("frame_errors", "Real-time frames that got an error response, by its code.",
		[]string{"code"}, func(s realtime.Stats, each series) {
			for code, n := range s.Failed {
				each(float64(n), string(code))
			}
		}),
}

var socketIOMetrics = []metric[realtime.SocketIOStats]{
	gauges("socketio_sessions", "Socket.IO sessions; one that is changing its transport may count for both.",
		[]string{"transport"}, func(s realtime.SocketIOStats, each series) {
			each(float64(s.Polling), "polling")
			each(float64(s.WebSocket), "websocket")
		}),
}

var queueMetrics = []metric[listen.Stats]{
	gauge("http_waiting", "Connections now in the accept queue.",
		func(s listen.Stats) float64 { return float64(s.Queued) }),
	counter("http_turned_away", "Connections refused with 503 because the accept queue was full.",
		func(s listen.Stats) float64 { return float64(s.Rejected) }),
}

func boolean(b bool) float64 {
	if b {
		return 1
	}
	return 0
}
