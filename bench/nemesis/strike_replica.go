package nemesis

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"github.com/nats-io/nats.go/jetstream"

	"github.com/klatch-chat/klatch/internal/lib/retry"
)

// damageReplica flips a bit in one broker's copy of the stream. It destroys all nodes first, so that
// only the other two replicas have the message. In the end the broker gets a new disk.
func (s *strikes) damageReplica(ctx context.Context, f Fault, leader, victim int) error {
	b := s.fleet.brokers
	acknowledged := s.lastWrites(ctx)
	err := errors.Join(s.destroy(), b.Wait(ctx))
	b.Process(victim).Stop(stopPatience) // a running broker has the block in its cache
	b.Kill(victim)
	err = errors.Join(err, flipMessage(b.Data(victim)), b.revive(ctx), b.elect(ctx, leader))
	// Each node first starts alone, or it could fetch from a peer. NATS chooses the replica that it reads.
	for _, n := range s.fleet.nodes {
		if err == nil {
			err = errors.Join(s.startEmpty(ctx, n, f, acknowledged), n.kill(), n.wipe())
		}
	}
	if err == nil {
		err = s.recreate(ctx, f, acknowledged)
	}
	retry.Sleep(ctx, f.For)
	b.Kill(victim)
	return errors.Join(err, os.RemoveAll(b.Data(victim)), b.revive(ctx))
}

// flipMessage flips a bit in a recent message with events, which is unlikely to be in a snapshot.
func flipMessage(data string) error {
	blocks, err := filepath.Glob(filepath.Join(data, "*", "streams", streamName, "msgs", "*.blk"))
	if err != nil {
		return err
	}
	slices.SortFunc(blocks, func(a, b string) int { return cmp.Or(len(b)-len(a), cmp.Compare(b, a)) }) // the highest number first
	for _, path := range blocks {
		block, err := os.ReadFile(path)
		if err != nil {
			return err
		}
		// The rest of a subject is its writer, in 16 digits. The last messages may be unacknowledged.
		const offset, fromEnd = 20, 5
		if messages := bytes.Split(block, []byte(".log.events."))[1:]; len(messages) > 0 {
			messages[max(0, len(messages)-fromEnd)][offset] ^= 1
			return os.WriteFile(path, block, 0o600)
		}
	}
	return fmt.Errorf("no block in %s has events", data)
}

// elect makes a broker the leader of the stream.
func (b *brokers) elect(ctx context.Context, broker int) error {
	return b.manage(ctx, func(js jetstream.JetStream) error {
		if leader, err := b.Leader(ctx, streamName); err != nil || leader == broker {
			return err
		}
		_, err := js.Conn().Request("$JS.API.STREAM.LEADER.STEPDOWN."+streamName, fmt.Appendf(nil, `{"placement":{"preferred":"nats%d"}}`, broker), requestLimit)
		return errors.Join(fmt.Errorf("broker %d does not become the leader", broker), err)
	})
}
