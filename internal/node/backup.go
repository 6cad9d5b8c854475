package node

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/engine/api"
	"github.com/klatch-chat/klatch/internal/features/community"
	"github.com/klatch-chat/klatch/internal/lib/version"
	"github.com/klatch-chat/klatch/internal/node/config"
	"github.com/klatch-chat/klatch/storage"
	"github.com/klatch-chat/klatch/storage/continuous"
	"github.com/klatch-chat/klatch/storage/files"
)

// checkedBackup is the local value with the URL at which this node has passed checkBackup.
const checkedBackup = "backup-bucket"

// openBackup returns the repository of the continuous backup; nil if that is off. It runs before the store
// opens: after the loss of its disk a node must leave the directory empty for the restore.
func openBackup(ctx context.Context, c config.Config) (*continuous.Repository, error) {
	if c.Backup.Bucket == "" {
		return nil, nil
	}
	r, err := openRepository(c)
	if err != nil {
		return nil, fmt.Errorf("--backup-bucket: %w", err)
	}
	if exists, err := storage.Exists(c.Data, config.Disk); err != nil || exists || len(c.Join) > 0 || c.Stateless() {
		return r, nil //nolint:nilerr // storage.Open explains it
	}
	switch err := checkRepository(ctx, r, engine.Position{}); {
	case errors.Is(err, continuous.ErrForeign):
		return nil, emptyBesideBackup(c)
	case err != nil:
		return nil, fmt.Errorf("--backup-bucket: %w", err)
	}
	return r, nil
}

func openRepository(c config.Config) (*continuous.Repository, error) {
	if c.Backup.KeyError != nil {
		return continuous.Refusing(fmt.Errorf("%w. Correct that, and restart the node", c.Backup.KeyError)), nil
	}
	return continuous.Open(c.Backup.Bucket, string(c.Backup.Key), proxyOf(c).Configure)
}

func emptyBesideBackup(c config.Config) error {
	return fmt.Errorf("%s is empty, but --backup-bucket has a backup. To get it back, run klatch admin restore %s --data %[1]s. For a new installation, use another prefix in the bucket", c.Data, c.Backup.Bucket)
}

// isNew reports whether a store has no event but its node's key.
func isNew(store *storage.Store) bool { return store.Position().Behind(engine.Position{}) <= 1 }

func checkRepository(ctx context.Context, r *continuous.Repository, have engine.Position) error {
	ctx, cancel := context.WithTimeout(ctx, bucketTimeout)
	defer cancel()
	return r.Check(ctx, have)
}

// checkBackup reports a wrong setting at the first start with a URL. Later the bucket never delays or
// prevents a start. An empty member starts beside a backup, because its peers may have the data; it gets
// cluster.Config.RestoreAdvice.
func checkBackup(ctx context.Context, c config.Config, r *continuous.Repository, store *storage.Store) (advice string, _ error) {
	if checked, _ := store.Local(checkedBackup); r == nil || string(checked) == c.Backup.Bucket {
		return "", nil
	}
	switch err := checkRepository(ctx, r, store.Position()); {
	case err == nil:
		_ = store.SetLocal(checkedBackup, []byte(c.Backup.Bucket)) // a node must start on a full disk, too
	case errors.Is(err, files.ErrUnreachable) && (c.Stateless() || !isNew(store)):
		// An outage must not stop a restored node, or a stateless one, each of whose starts is a first one.
	case c.Backup.KeyError != nil && c.Stateless(): // the problem backup_failing reports it
	case !errors.Is(err, continuous.ErrForeign):
		return "", fmt.Errorf("--backup-bucket: %w", err)
	case !c.Clustered(): // a new member has no history yet
		return "", fmt.Errorf("--backup-bucket: %w: give this one its own prefix, or restore that backup into an empty directory", err)
	case isNew(store):
		advice = fmt.Sprintf("stop this node, empty %s, run klatch admin restore %s --data %[1]s, and start it again. For a new installation, use another prefix in --backup-bucket", c.Data, c.Backup.Bucket)
	}
	return advice, nil
}

// startBackup starts the continuous backup, if there is one.
func (n *node) startBackup(c config.Config, r *continuous.Repository, e *engine.Engine, store *storage.Store) {
	if r == nil {
		return
	}
	var confirm func(context.Context, engine.Position) error
	if c.Stateless() {
		confirm = n.members.stream.AwaitStored
	}
	var peers func(context.Context) (engine.Position, error)
	if c.Clustered() {
		peers = n.members.acknowledged
	}
	n.backup = continuous.Start(r, continuous.Config{
		Store: store, Open: n.control.open, Every: c.Backup.Every, Keep: c.Backup.Keep,
		Version: version.Current().Version, Files: c.ContinuousBackupFiles(), Peers: peers, Now: n.control.now, Logger: n.log,
		Ready: func() bool { return !c.Clustered() || n.caughtUp() }, Confirm: confirm,
		Note: func(ctx context.Context) error {
			ctx, cancel := context.WithTimeout(ctx, bucketTimeout)
			defer cancel()
			_, err := community.NoteScheduledBackup(ctx, e)
			return err
		},
	})
	n.close = append(n.close, n.backup.Close)
}

// peersTimeout is how long the backup waits for the positions of the other nodes.
const peersTimeout = 20 * time.Second

// acknowledged implements continuous.Config.Peers.
func (m *membership) acknowledged(ctx context.Context) (engine.Position, error) {
	ctx, cancel := context.WithTimeout(ctx, peersTimeout)
	defer cancel()
	if m.stream != nil {
		p, ok := m.stream.Latest(ctx)
		if !ok {
			return p, errors.New("this node cannot read its NATS stream to the end: klatch cluster members says why")
		}
		return p, nil
	}
	before := m.Members()
	p, half := m.gossip.Latest(ctx)
	if half && m.Stats().Concern == engine.DurableMajority {
		return p, nil // the others cannot acknowledge a write by themselves
	}
	for _, o := range append(before, m.Members()...) {
		if !o.Reachable() { // one that stopped in order may have started again, behind a partition
			return p, fmt.Errorf("the member %s is out of reach, and may be accepting writes. Start or reconnect it or, if it is gone, run klatch cluster leave --node %[1]s", o.Node)
		}
	}
	if ctx.Err() != nil {
		return p, errors.New("a member does not report its writes in time: check the network, and klatch cluster members")
	}
	return p, nil
}

func backupStats(s *continuous.Service) *api.BackupStats {
	if s == nil {
		return nil
	}
	stats := s.Stats()
	b := &api.BackupStats{Current: engineTime(stats.Current), Verified: engineTime(stats.Verified), PendingFiles: stats.PendingFiles, MissingFiles: stats.MissingFiles}
	if stats.Problem != nil {
		b.Problem = stats.Problem.Error()
	}
	return b
}

func engineTime(t time.Time) engine.Time {
	if t.IsZero() {
		return 0
	}
	return engine.Time(t.UnixMilli())
}

var backupMetrics = []metric[continuous.Stats]{
	gauge("backup_lag_seconds", "With --backup-bucket: the age of the newest state that can be restored with all files and the writes of all nodes, or the uptime if there is none; 0 if the bucket has everything.",
		func(s continuous.Stats) float64 { return s.Lag.Seconds() }),
	gauge("backup_verified_timestamp_seconds", "When the newest generation was last read back, and its files were uploaded; 0 if not since the start.",
		func(s continuous.Stats) float64 { return float64(engineTime(s.Verified)) / 1000 }),
	gauge("backup_failing", "1 while the backup has a problem, which klatch admin stats names.",
		func(s continuous.Stats) float64 { return boolean(s.Problem != nil) }),
	gauge("backup_pending_files", "Files that the backup has yet to upload.", func(s continuous.Stats) float64 { return float64(s.PendingFiles) }),
	gauge("backup_missing_files", "Files that the backup lacks, because this node cannot read them.",
		func(s continuous.Stats) float64 { return float64(s.MissingFiles) }),
	counter("backup_uploaded_bytes", "Bytes that the continuous backup has uploaded.", func(s continuous.Stats) float64 { return float64(s.Uploaded) }),
	counter("backup_damaged_objects", "Times that the backup has found objects missing or damaged.", func(s continuous.Stats) float64 { return float64(s.Damage) }),
}
