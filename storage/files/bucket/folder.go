package bucket

import (
	"context"
	"math"
	"strings"
	"time"

	"github.com/klatch-chat/klatch/storage/files"
)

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
	return f.b.put(ctx, f.prefix+name, content)
}

// Get implements files.Objects.
func (f *Folder) Get(ctx context.Context, name string) ([]byte, error) {
	return f.b.get(ctx, f.prefix+name, math.MaxInt64)
}

// List implements files.Objects.
func (f *Folder) List(ctx context.Context, prefix string) (map[string]time.Time, error) {
	names := map[string]time.Time{}
	for o, err := range f.b.list(ctx, f.prefix+prefix) {
		if err != nil {
			return nil, err
		}
		names[strings.TrimPrefix(o.Key, f.prefix+prefix)] = o.LastModified
	}
	return names, nil
}

// Remove implements files.Objects. The error may match ErrDeleteRefused.
func (f *Folder) Remove(ctx context.Context, name string) error {
	return f.b.delete(ctx, f.prefix+name)
}
