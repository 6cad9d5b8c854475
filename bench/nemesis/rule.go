package nemesis

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"time"
)

// Rule is what happens to all that one node sends to another. The zero Rule is
// an undisturbed network.
type Rule struct {
	Drop   bool          // nothing arrives
	Closed bool          // no new connection does, and no datagram: a firewall that allows the other direction
	Delay  time.Duration // of everything
	Jitter time.Duration // up to so much more
	Loss   float64       // the share of packets that vanish, 0 to 1
	Rate   int           // bytes a second; 0: no limit
}

// retransmission is what a loss costs where TCP is carried as a stream and no
// packet can be lost: the least time after which Linux sends again (RFC 6298 has 1 s).
const retransmission = 200 * time.Millisecond

func (r Rule) String() string {
	var words []string
	if r.Drop {
		words = append(words, "cut")
	}
	if r.Closed {
		words = append(words, "closed")
	}
	if r.Delay > 0 || r.Jitter > 0 {
		words = append(words, fmt.Sprintf("delay %s±%s", r.Delay, r.Jitter))
	}
	if r.Loss > 0 {
		words = append(words, fmt.Sprintf("loss %.0f%%", 100*r.Loss))
	}
	if r.Rate > 0 {
		words = append(words, fmt.Sprintf("%d kB/s", r.Rate/1000))
	}
	return strings.Join(words, " ")
}

// transmission returns how long some bytes occupy the link.
func (r Rule) transmission(bytes int) time.Duration {
	if r.Rate == 0 {
		return 0
	}
	return time.Duration(bytes) * time.Second / time.Duration(r.Rate)
}

// lost decides about one packet.
func (r Rule) lost() bool { return r.Drop || r.Loss > 0 && rand.Float64() < r.Loss }

// late is how much later than now a packet arrives.
func (r Rule) late() time.Duration {
	if r.Jitter <= 0 {
		return r.Delay
	}
	return r.Delay + rand.N(r.Jitter)
}
