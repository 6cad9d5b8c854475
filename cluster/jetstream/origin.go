package jetstream

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/binary"
	"errors"
	"fmt"
	"time"

	natsjs "github.com/nats-io/nats.go/jetstream"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/lib/retry"
)

// An origin stays in every position and snapshot, so nodes reuse origins. A node that stops releases its
// own, with the key that signs its tokens, and a node that starts claims both. Such a start adds no event.
//
// Only one process may ever write the next event of an origin:
//
//   - A node releases an origin after it has switched to another one, and the stream has all its events.
//     The origin is never saved in a data directory, so no restart or copy continues it.
//   - A release is an object in the bucket. Its name has the origin's last sequence number, and the number
//     of the stream's message with which the releasing node had claimed it.
//   - A claim is a message on the origin's subject, which the server accepts only if no other has followed
//     that one. The winner removes the release, and then repeats its claim, which fails if the first was
//     trimmed or lost meanwhile. So either the stream or the bucket stops every other node.
//
// After any failure a node takes a new origin, which is always safe.
//
// Rejected: taking the origin of a node that has crashed. It may only be paused, or return with its
// directory, and have events that the stream lacks. A new key for each start: it is an event, which every
// later node must load, and released versions know one key for each origin.

// claimTimeout is how long a start may spend on released origins.
const claimTimeout = 5 * time.Second

// release is an origin that a node may claim.
type release struct {
	origin engine.Origin
	seq    uint64 // of its last event
	claim  uint64 // the stream's message with its last claim; zero: it was never claimed
}

const releaseFormat = "%016x-%d-%d"

func (r release) String() string { return fmt.Sprintf(releaseFormat, uint64(r.origin), r.seq, r.claim) }

func parseRelease(name string) (r release, ok bool) {
	_, err := fmt.Sscanf(name, releaseFormat, (*uint64)(&r.origin), &r.seq, &r.claim)
	return r, err == nil && r.seq > 0 && r.String() == name
}

func newOrigin() (o engine.Origin) {
	for b := make([]byte, 8); o == 0 || o.Imported(); o = engine.Origin(binary.BigEndian.Uint64(b)) {
		rand.Read(b)
	}
	return o
}

// DefersKey tells the engine not to publish a key for its tokens when it opens: the node may inherit one.
func (n *Node) DefersKey() bool { return true }

// takeOrigin gives the node its origin and its key, once it has read the stream.
func (n *Node) takeOrigin(ctx context.Context) {
	informed := func() bool { return n.current && n.echoes >= 2 && cmp.Or(n.ahead, n.duplicateLocked()) == nil }
	if n.state().hasOrigin || n.wait(ctx, informed) != nil {
		return
	}
	if err := n.claimAny(ctx); err != nil && ctx.Err() == nil {
		n.log.Warn("could not reuse the origin of a stopped node: taking a new one", "err", err)
	}
	for ; ctx.Err() == nil; retry.Sleep(ctx, tick) {
		if n.ensureSigner(ctx) == nil { // the store reports a full disk
			n.update(func() { n.hasOrigin = true })
			n.wakeKeeper.send()
			return
		}
	}
}

// claimAny continues a released origin, if there is one.
func (n *Node) claimAny(ctx context.Context) error {
	if n.seal == nil {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, claimTimeout)
	defer cancel()
	names, err := n.cfg.Objects.List(ctx, n.seal.dir)
	if err != nil {
		return err
	}
	for name := range names { // in random order, so nodes that start together rarely meet
		r, ok := parseRelease(name)
		if !ok || n.store.Position().Seq(r.origin) != r.seq || n.inUse(r.origin) {
			continue
		}
		claim, signer, err := n.claim(ctx, r)
		if errors.Is(err, errClaimed) {
			continue
		}
		if err == nil { // it must not happen after a timeout
			err = n.engine.WriteAs(context.WithoutCancel(ctx), r.origin)
		}
		if err != nil {
			return err
		}
		n.engine.SignAs(signer)
		n.update(func() { n.writer, n.claimed = r.origin, claim })
		n.wakeStatus.send()
		break
	}
	return nil
}

func (n *Node) inUse(o engine.Origin) bool {
	n.mu.Lock()
	defer n.mu.Unlock()
	for _, p := range n.peers {
		if p.Writer == o && !p.Left {
			return true
		}
	}
	return false
}

var errClaimed = errors.New("another node has claimed the origin")

// claim makes this node the only writer of an origin. It returns the number of its claim, and the key.
func (n *Node) claim(ctx context.Context, r release) (claim uint64, signer engine.Signer, err error) {
	stream, subject, object := n.state().stream, subjectClaim+r.origin.String(), n.seal.dir+r.String()
	last, _, err := n.lastOf(ctx, stream, subject)
	if err != nil || last.Seq != 0 && last.Seq != r.claim {
		return 0, signer, cmp.Or(err, errClaimed)
	}
	if claim, err = n.publishAfter(ctx, subject, last.Seq); err != nil {
		return 0, signer, err
	}
	sealed, err := n.cfg.Objects.Get(ctx, object)
	if errors.Is(err, engine.ErrNotFound) {
		err = errClaimed
	}
	if err == nil {
		err = n.cfg.Objects.Remove(ctx, object)
	}
	if err != nil {
		return 0, signer, err
	}
	// A write, because a leader that has lost its majority still answers reads.
	if claim, err = n.publishAfter(ctx, subject, claim); err != nil {
		return 0, signer, err
	}
	if signer, err = n.seal.open(r, sealed); err == nil {
		_, err = n.store.NodeKey(signer.Origin) // a recovery may have lost it
	}
	return claim, signer, err
}

// publishAfter publishes a claim, if the last message of its subject is the expected one.
func (n *Node) publishAfter(ctx context.Context, subject string, last uint64) (uint64, error) {
	for {
		seq, err := n.publish(ctx, subject, nil, natsjs.WithExpectLastSequencePerSubject(last))
		switch errorCode(err) {
		case natsjs.JSErrCodeStreamWrongLastSequence:
			return 0, errClaimed
		case natsjs.JSErrCodeStreamWrongLastSequenceConstant: // one is in flight: see shipOnce
			retry.Sleep(ctx, time.Millisecond)
		default:
			return seq, err
		}
	}
}

// releaseOrigin leaves the node's origin to a later one. Whatever the engine still writes has a new origin.
func (n *Node) releaseOrigin(ctx context.Context) error {
	s := n.state()
	if n.seal == nil || !s.hasOrigin || n.Accepting() != nil || n.engine.Writer() != s.writer {
		return nil
	}
	if err := n.engine.WriteAs(ctx, newOrigin()); err != nil {
		return err
	}
	r := release{s.writer, n.store.Position().Seq(s.writer), s.claimed}
	if err := n.Flush(ctx); err != nil || r.seq == 0 {
		return err
	}
	return n.cfg.Objects.Put(ctx, n.seal.dir+r.String(), n.seal.close(r, n.engine.Signer()))
}
