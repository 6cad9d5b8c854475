package node

import (
	"log/slog"

	"github.com/klatch-chat/klatch/internal/node/config"
)

// reservedDescriptors are not available to clients: the store's files, REST and metrics
// need them. If there are fewer than four times as many, a quarter is reserved.
const reservedDescriptors = 2048

// ConnectionsFor returns how many clients a number of descriptors allows.
func ConnectionsFor(descriptors uint64) int {
	reserved := min(reservedDescriptors, descriptors/4)
	return int(min(descriptors-reserved, 1<<31-1))
}

// allFor returns the most connections in all: clients, connections in the accept queue, and
// those of REST.
func allFor(descriptors uint64) int {
	return ConnectionsFor(descriptors) + int(min(reservedDescriptors, descriptors/4))/2
}

// mostTunnels limits the memory of tunnels, which is about 60 KiB each on both nodes.
const mostTunnels = 4096

// tunnelsFor returns how many tunnels in each direction a number of descriptors allows.
func tunnelsFor(descriptors uint64) int {
	return min(mostTunnels, ConnectionsFor(descriptors)/16)
}

// clientDescriptors returns the descriptors that tunnels leave. An accepted tunnel takes
// one; a dialled one takes two, including its client's.
func clientDescriptors(c *config.Config, descriptors uint64) uint64 {
	if !c.Clustered() {
		return descriptors
	}
	return descriptors - 3*uint64(tunnelsFor(descriptors))
}

// holdTo lowers MaxConnections to what the descriptors allow. Without any left, the store
// could not open its files.
func holdTo(c *config.Config, descriptors uint64, log *slog.Logger) {
	most := ConnectionsFor(clientDescriptors(c, descriptors))
	if c.MaxConnections > most {
		log.Warn("the descriptor limit allows fewer connections than --max-connections asks for: raise it with ulimit -n, or LimitNOFILE= in a systemd unit",
			"max-connections", c.MaxConnections, "descriptors", descriptors, "connections", most)
	}
	if c.MaxConnections == 0 || c.MaxConnections > most {
		c.MaxConnections = most
	}
}
