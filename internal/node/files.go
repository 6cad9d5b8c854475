package node

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"path/filepath"
	"time"

	"github.com/klatch-chat/klatch/cluster"
	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/node/config"
	"github.com/klatch-chat/klatch/storage"
	"github.com/klatch-chat/klatch/storage/files"
	"github.com/klatch-chat/klatch/storage/files/bucket"
)

func (n *node) openFiles(ctx context.Context, c config.Config, store *storage.Store) (*files.Store, error) {
	o := files.Options{
		MaxUpload: c.MaxUpload, UserQuota: c.UserQuota, Quota: c.FilesQuota, UnpostedQuota: c.UnpostedQuota,
		Origin: store.Origin(), Used: store.FileBytes, Named: store.NamedFiles, Held: store.HeldFiles,
		Now: config.Clock, Disk: config.Disk, Logger: n.log, Ready: func() bool { return true }, PostedSince: store.UploadsPostedSince,
		Deleted: func(user engine.ID) (bool, error) {
			standing, err := store.Standing(user)
			if errors.Is(err, engine.ErrNotFound) { // its event is on its way
				err = nil
			}
			return standing.Deleted, err
		},
	}
	if c.Clustered() {
		o.Ready, o.Settled = n.caughtUp, n.connected
	}
	dir, self := filepath.Join(c.Data, files.Dir), store.Origin().String()
	if c.FilesBucket != "" {
		b, err := openBucket(ctx, c, self, n.log)
		if err != nil {
			return nil, err
		}
		n.users = &bucketUsers{b, self, store.Position, n.log}
		run := b.NewRun(dir, self)
		o.Shared, o.Settled = b, func(ctx context.Context) error {
			return cmp.Or(run.Unique(ctx, time.Now().Add(-copyAbsence)), n.awaitPeers(ctx, store), n.settled(ctx))
		}
		o.Claims = b.Folder("shared")
		if n.bucket = b; c.Stateless() {
			state := boundFolder{streamFolder(b, c.NATS.Stream), n}
			o.Claims, o.Flush, o.Spared = state, n.flushStream, n.spared
			o.State, o.Settled, n.users.self = state, n.streamSettled, streamUser(c.NATS.Stream)
		}
	}
	if !c.Stateless() { // see openStream
		if err := noteBucket(dir, c.FilesBucket, n.log); err != nil {
			return nil, err
		}
	}
	s, err := files.Open(dir, o)
	// The engine writes a node's first event later, so a crash cannot skip this. A node that serves
	// alone keeps the mark, in case it joins a cluster after a trial run.
	if err == nil && o.Shared == nil && store.Position().Seq(store.Origin()) == 0 {
		if err := s.RequireFilling(); err != nil {
			return nil, errors.Join(fmt.Errorf("record that this node is new: %w", err), s.Close())
		}
	}
	return s, err
}

// How long a start waits for the server of the bucket, and when it begins to say so.
const (
	bucketTimeout = 10 * time.Second
	bucketNotice  = time.Second
)

// openBucket returns the bucket for files. A wrong setting is an error. A server that does not
// answer is none: messages need no files, and it may come back.
func openBucket(ctx context.Context, c config.Config, self string, log *slog.Logger) (*bucket.Bucket, error) {
	b, err := bucket.NewWithTransport(c.FilesBucket, proxyOf(c).Configure)
	if err == nil {
		err = tryBucket(ctx, b, self, !c.Stateless(), log)
	}
	if errors.Is(err, files.ErrUnreachable) {
		log.Error("the S3 bucket does not respond: uploads and downloads fail until it does", "err", err)
		err = nil
	}
	if err != nil {
		return nil, fmt.Errorf("--files-bucket: %w", err)
	}
	return b, nil
}

func tryBucket(ctx context.Context, b *bucket.Bucket, self string, announce bool, log *slog.Logger) error {
	ctx, cancel := context.WithTimeout(ctx, bucketTimeout)
	defer cancel()
	notice := time.AfterFunc(bucketNotice, func() {
		log.Warn("waiting for the S3 bucket: the node starts when it responds, or after the timeout", "timeout", bucketTimeout)
	})
	defer notice.Stop()
	if err := b.Check(ctx); err != nil || !announce {
		return err
	}
	return b.Announce(ctx, self)
}

// noteBucket notes where the files are, and warns if that has been forgotten.
func noteBucket(dir, url string, log *slog.Logger) error {
	before, err := bucket.Noted(dir)
	if url != "" {
		if before != "" && before != url {
			log.Warn("--files-bucket has changed: people cannot open earlier files unless the new bucket has them", "before", before)
		}
		return bucket.Note(dir, url)
	}
	if before != "" {
		log.Warn("earlier files are in a bucket, and --files-bucket is not set: people cannot open them", "bucket", before)
	}
	return err
}

// copyAbsence is how long one of two copies of a data directory may be stopped, and still find its files.
const copyAbsence = 7 * 24 * time.Hour

// settled returns an error if another node uses the bucket, and this one may lack its messages.
func (n *node) settled(ctx context.Context) (absent error) {
	members := map[string]bool{}
	if m := n.joined.Load(); m != nil && m.hasJoined() {
		for _, other := range m.Members()[1:] {
			if members[other.Node] = true; other.State != cluster.StateAlive || other.Ahead > 0 {
				absent = fmt.Errorf("the member %s may have messages that this node lacks", other.Node)
			}
		}
	}
	return cmp.Or(n.users.settled(ctx, time.Now(), members), absent)
}

// awaitPeers waits until the store has the events that every linked peer has now.
func (n *node) awaitPeers(ctx context.Context, store *storage.Store) error {
	m := n.joined.Load()
	if m == nil || !m.hasJoined() {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, bucketTimeout)
	defer cancel()
	latest, _ := m.gossip.Latest(ctx)
	poll := time.NewTicker(10 * time.Millisecond)
	defer poll.Stop()
	for ; ctx.Err() == nil; <-poll.C {
		if store.Position().Covers(latest) {
			return nil
		}
	}
	return errors.New("other nodes may have messages that this one lacks")
}

// caughtUp reports whether the node knows the messages of its cluster.
func (n *node) caughtUp() bool {
	m := n.joined.Load()
	return m != nil && m.hasJoined() && m.CaughtUp()
}

// connected returns an error if this node may hold copies for messages that only others have received.
// Of two members, each has every message whose receipt counted its copy.
func (n *node) connected(context.Context) error {
	if m := n.joined.Load(); !n.caughtUp() || len(m.gossip.Live()) == 0 && len(m.gossip.Absent()) > 1 {
		return errors.New("this node is cut off from its cluster, or has not caught up")
	}
	return nil
}
