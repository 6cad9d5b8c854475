package bucket

import (
	"bytes"
	"context"
	"crypto/sha256"
	"errors"
	"io"
	"strings"
	"time"

	"github.com/minio/minio-go/v7"

	"github.com/klatch-chat/klatch/storage/files"
)

// objectTimeout limits the transfer of one object of a Folder. They have a few megabytes at most.
const objectTimeout = time.Minute

// Folder holds objects other than the contents of files. It implements files.Objects.
type Folder struct {
	b      *Bucket
	prefix string
}

var _ files.Objects = (*Folder)(nil)

// Folder returns the objects below PREFIX/NAME/.
func (b *Bucket) Folder(name string) *Folder { return &Folder{b, b.prefix + name + "/"} }

// Put implements files.Objects.
func (f *Folder) Put(ctx context.Context, name string, content []byte) error {
	ctx, cancel := context.WithTimeout(ctx, objectTimeout)
	defer cancel()
	return f.b.put(ctx, f.prefix+name, bytes.NewReader(content), int64(len(content)), sha256.Sum256(content))
}

// Get implements files.Objects.
func (f *Folder) Get(ctx context.Context, name string) ([]byte, error) {
	ctx, cancel := context.WithTimeout(ctx, objectTimeout)
	defer cancel()
	body, _, _, err := f.b.client.GetObject(ctx, f.b.name, f.prefix+name, minio.GetObjectOptions{})
	if err != nil {
		return nil, f.b.explain(err)
	}
	content, err := io.ReadAll(body)
	return content, f.b.explain(errors.Join(err, body.Close()))
}

// List implements files.Objects.
func (f *Folder) List(ctx context.Context, prefix string) (map[string]time.Time, error) {
	names := map[string]time.Time{}
	for o := range f.b.client.Client.ListObjectsIter(ctx, f.b.name, minio.ListObjectsOptions{Prefix: f.prefix + prefix, Recursive: true}) {
		if o.Err != nil {
			return nil, f.b.explain(o.Err)
		}
		names[strings.TrimPrefix(o.Key, f.prefix+prefix)] = o.LastModified
	}
	return names, f.b.explain(ctx.Err()) // the listing ends silently with its context
}

// Remove implements files.Objects.
func (f *Folder) Remove(ctx context.Context, name string) error {
	return f.b.explain(f.b.client.Client.RemoveObject(ctx, f.b.name, f.prefix+name, minio.RemoveObjectOptions{}))
}
