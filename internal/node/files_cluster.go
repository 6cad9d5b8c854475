package node

import (
	"context"
	"io"
	"log/slog"
	"time"

	"github.com/klatch-chat/klatch/cluster/filesync"
	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/node/config"
	"github.com/klatch-chat/klatch/storage"
	"github.com/klatch-chat/klatch/storage/files"
)

// syncedFiles are the files of a node in a cluster: uploads are copied to other nodes, and what is
// missing here comes from them. It implements api.Files.
type syncedFiles struct {
	*files.Store
	sync *filesync.Sync
}

var _ engine.ReplicatedUploads = (*filesync.Sync)(nil)

func syncFiles(c config.Config, store *storage.Store, own *files.Store, members *membership, log *slog.Logger) *syncedFiles {
	sync := filesync.New(filesync.Config{
		Store: own, Shared: c.FilesBucket != "", Peers: members.gossip, Named: store.NamedFiles, Held: store.HeldFiles, Logger: log,
		Node: store.Origin(), Replicas: own, Members: members.gossip,
	})
	members.files.Store(sync)
	return &syncedFiles{own, sync}
}

func (f *syncedFiles) attached(files []engine.StoredFile, from engine.Origin) {
	f.Posted(files)
	f.sync.Attached(files, from)
}

func (f *syncedFiles) Open(ctx context.Context, h engine.FileHash) (io.ReadSeekCloser, error) {
	return f.sync.Open(ctx, h)
}

func (f *syncedFiles) Save(user engine.ID, n engine.NewUpload, from io.Reader) (engine.Attachment, error) {
	file, err := f.Store.Save(user, n, from)
	if err != nil {
		return file, err
	}
	u, err := f.Upload(user, file.ID)
	f.share(user, u, err)
	return file, err
}

func (f *syncedFiles) Create(user engine.ID, n engine.NewUpload) (engine.Upload, error) {
	u, err := f.Store.Create(user, n)
	f.share(user, u, err) // an empty file is complete at once
	return u, err
}

func (f *syncedFiles) Append(user, id engine.ID, offset int64, from io.Reader) (engine.Upload, error) {
	u, err := f.Store.Append(user, id, offset, from)
	f.share(user, u, err)
	return u, err
}

// share copies an upload to other nodes if it is complete.
func (f *syncedFiles) share(user engine.ID, u engine.Upload, err error) {
	if err == nil && !u.Hash.IsZero() {
		f.sync.Share(user, u)
	}
}

func (f *syncedFiles) Discard(user, id engine.ID) error {
	err := f.Store.Discard(user, id)
	if err == nil {
		f.sync.Unshare(user, id)
	}
	return err
}

// restore stores a content from a backup under the write concern.
func (f *syncedFiles) restore(h engine.FileHash, size int64, from io.Reader) error {
	err := f.ReceiveAhead(h, size, from)
	if err == nil {
		_, err = f.sync.Secure([]engine.StoredFile{{Hash: h, Size: size}})
	}
	return err
}

// awaitFileCount gives a new node a moment to find that it lacks no files, so that it is ready when it
// prints its addresses.
func (n *node) awaitFileCount(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, 2*time.Second)
	defer cancel()
	poll := time.NewTicker(time.Millisecond)
	defer poll.Stop()
	for ; n.files != nil && n.caughtUp() && ctx.Err() == nil; <-poll.C {
		if missing, ready := n.files.sync.Status(); ready || missing > 0 {
			return
		}
	}
}
