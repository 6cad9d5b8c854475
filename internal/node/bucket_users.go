package node

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"time"

	"github.com/klatch-chat/klatch/cluster"
	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/storage/files"
	"github.com/klatch-chat/klatch/storage/files/bucket"
)

// A user of a bucket's prefix is a node, or all nodes of a stream. Each announces itself with every sweep,
// and nobody removes files while another user may have messages that name them. A user stops counting
// when it leaves or moves to NATS, when the operator says that it is gone, or after absence.
//
// A stream also has snapshots. If they have events of this store, they may have text that it erases, so that
// stream counts until it is retired. But the stream may be production and this node a copy. So only the
// operator retires it, or a later stream beside which it has never run, after absence.
const (
	// absence is how long a user may be away, and still find its files. An erasure has two days after its order.
	absence = 48 * time.Hour
	// announceMargin allows for different clocks, and for slow sweeps.
	announceMargin = 10 * time.Minute

	streamUserPrefix = "stream-"
)

func streamUser(stream string) string { return streamUserPrefix + stream }

func streamNames(b *bucket.Bucket) *bucket.Folder { return b.Folder("stream-names") }

// bucketUsers is a node's view of the other users.
type bucketUsers struct {
	bucket *bucket.Bucket
	self   string
	have   func() engine.Position
	log    *slog.Logger
}

// settled announces this user. It returns an error if another one counts, other than the given members.
func (u *bucketUsers) settled(ctx context.Context, now time.Time, members map[string]bool) error {
	if err := u.bucket.Announce(ctx, u.self); err != nil {
		return err
	}
	streams, err := u.relatedStreams(ctx, now)
	if err != nil {
		return err
	}
	if len(streams) > 0 {
		return streams[0].obstacle()
	}
	users, err := u.bucket.Nodes(ctx, now.Add(-absence))
	for _, user := range users {
		if user != u.self && !members[user] {
			return fmt.Errorf("%s may have messages that this node lacks: it used the bucket within two days. If it will not return, run klatch cluster leave --node %[1]s", user)
		}
	}
	return err
}

// relatedStream is another stream whose snapshots have events of this node's store.
type relatedStream struct {
	name       string
	superseded bool // it has not run since this node's stream was founded, and that is absence ago
}

func (s relatedStream) obstacle() error {
	return &engine.Error{Code: engine.CodeUnavailable, Message: fmt.Sprintf(
		"the bucket has this chat's snapshots from another stream. If that will never run again, delete them with klatch cluster leave --node %s", streamUser(s.name))}
}

func (u *bucketUsers) relatedStreams(ctx context.Context, now time.Time) (streams []relatedStream, err error) {
	founded, err := streamNames(u.bucket).List(ctx, "")
	own, onNATS := strings.CutPrefix(u.self, streamUserPrefix)
	for name := range founded {
		if streamUser(name) == u.self {
			continue
		}
		use, err := inspectStream(ctx, u.bucket, name)
		if err != nil {
			return nil, err
		}
		if u.have().Within(use.History).Equal(engine.Position{}) {
			continue
		}
		since := founded[own].Add(announceMargin)
		stopped := onNATS && !founded[name].After(founded[own]) && use.Renewed.Before(since) && use.announced.Before(since)
		streams = append(streams, relatedStream{name, stopped && now.Sub(founded[own]) > absence})
	}
	return streams, err
}

// eraseStreams returns nil when no snapshot of another stream has events of this node's store.
func (u *bucketUsers) eraseStreams(ctx context.Context, now time.Time, uploads *files.Store) error {
	streams, err := u.relatedStreams(ctx, now)
	for _, s := range streams {
		if !s.superseded {
			err = s.obstacle()
		} else if err := u.retire(ctx, s.name, uploads); err != nil {
			return err
		}
	}
	return err
}

// retire removes all objects of a stream. This installation inherits its files.
func (u *bucketUsers) retire(ctx context.Context, stream string, uploads *files.Store) error {
	folder := streamFolder(u.bucket, stream)
	if err := uploads.Inherit(ctx, folder); err != nil {
		return err
	}
	// The text goes before the manifests, by which the next attempt finds the stream.
	for _, dir := range []string{"parts/", "uploads/", ""} {
		names, err := folder.List(ctx, dir)
		if err != nil {
			return err
		}
		for name := range names {
			if err := folder.Remove(ctx, dir+name); err != nil {
				return err
			}
		}
	}
	if err := u.withdraw(ctx, streamUser(stream)); err != nil {
		return err
	}
	u.log.Info("removed the snapshots of an earlier stream", "stream", stream)
	return streamNames(u.bucket).Remove(ctx, stream)
}

func (u *bucketUsers) withdraw(ctx context.Context, user string) error {
	return u.bucket.Announcements().Remove(ctx, user)
}

// withdrawMoved withdraws a node that has moved to NATS, unless it is a copy whose original has run since.
func withdrawMoved(ctx context.Context, b *bucket.Bucket, dir, node string) error {
	if announced, err := b.Announcements().List(ctx, node); err != nil || len(announced) == 0 {
		return err
	}
	if err := b.NewRun(dir, node).Unique(ctx, time.Now().Add(-absence)); err != nil {
		return err
	}
	return b.Announcements().Remove(ctx, node)
}

// forget ends the use of a user that the operator says is gone. It reports whether the bucket knew that one.
func (u *bucketUsers) forget(ctx context.Context, user string, uploads *files.Store) (known bool, err error) {
	if user == u.self {
		return true, fmt.Errorf("%s is in use by this node", user)
	}
	stream, isStream := strings.CutPrefix(user, streamUserPrefix)
	limited, cancel := context.WithTimeout(ctx, bucketTimeout)
	defer cancel()
	announced, err := u.bucket.Announcements().List(limited, "")
	if _, known = announced[user]; err != nil || !isStream && !known {
		return false, err
	}
	if !isStream {
		return true, u.withdraw(ctx, user)
	}
	founded, err := streamNames(u.bucket).List(ctx, "")
	if _, exists := founded[stream]; err != nil || !exists && !known {
		return false, err
	}
	switch use, err := inspectStream(ctx, u.bucket, stream); {
	case err != nil:
		return true, err
	case use.Running:
		return true, fmt.Errorf("the stream %s is in use: stop all its nodes, and wait a minute", stream)
	case use.unbound():
		return true, fmt.Errorf("the stream %s may be in use by an earlier release: stop all its nodes, and wait 70 minutes", stream)
	}
	return true, u.retire(ctx, stream, uploads)
}

// forget removes a dead member from the cluster and from the bucket's users, or a user that is no member.
func (n *node) forget(ctx context.Context, user string) error {
	refusal := errNoCluster
	if m := n.members; m != nil {
		if user == m.Node() {
			return errors.New("that is this node: to make it leave, omit --node")
		}
		refusal = m.Forget(user)
		if refusal != nil && slices.ContainsFunc(m.Members(), func(o cluster.Member) bool { return o.Node == user }) {
			return refusal
		}
		if m.stream != nil && (!n.caughtUp() || n.bound(ctx) != nil) {
			return errors.New("this node cannot use its stream or its bucket now: see klatch cluster members")
		}
	}
	if n.users == nil {
		return refusal
	}
	switch known, err := n.users.forget(ctx, user, n.control.uploads); {
	case refusal == nil: // an outage of the bucket must not fail this; the announcement expires
		return nil
	case known || err != nil:
		return err
	case strings.HasPrefix(user, streamUserPrefix):
		return errors.New("the bucket has no such stream")
	}
	return refusal
}

// leaveBucket withdraws a node that has left its gossip cluster permanently. Its sweeps must have ended.
func (n *node) leaveBucket() error {
	if m := n.members; n.users != nil && m != nil && m.gossip != nil && m.hasResigned() && m.outcome == nil {
		_ = within(goodbyeTimeout, func(ctx context.Context) error { return n.users.withdraw(ctx, n.users.self) }) // or it expires
	}
	return nil
}
