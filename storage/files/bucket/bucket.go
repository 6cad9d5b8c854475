// Package bucket keeps the files of messages in a bucket of a server that speaks S3's protocol, for
// clusters with more files than each node's disk should hold.
//
// Its names may change in any release.
//
//	PREFIX/HASH/TIME   a content: its SHA-256 in hexadecimal, and when it was placed
//	PREFIX/latest/HASH a pointer: TIME and the size of the content's newest object
//
// # Guarantees
//
// A content is complete and stored by the server when Place returns. The server gets checksums, too, to
// compare them. Each time it is placed it becomes an object of its own, which then replaces the earlier
// ones. So a node that removes an old object never hits the one that another node places at that
// moment, for which the protocol has no other way that all servers know.
//
// Reading needs no listing, which costs ten times as much as a GET: it follows the pointer. Pointers are
// only hints. If one is missing or wrong, after a race or because an earlier version placed the content,
// the reader lists the objects and repairs it. Removal never trusts them. A fixed name for the content
// itself would save a request, but a late removal could then hit a new copy.
//
// Credentials come from the usual environment variables, a credentials file or a web identity token, and
// are renewed while the node runs. No cloud's metadata service is asked, and the region is not looked up.
//
// # Failures
//
// No operation has a deadline of its own. A request times out only when no byte moves, and is repeated
// after a temporary failure: for two seconds, or for five minutes in a context of internal/lib/retry.Long once
// the server has responded at all. Progress starts that time again. A download continues at its offset in
// the same version of the object, a listing after its last page, and a large upload with the part that failed.
// The library's own retries are off: they end at the response's header, and hide errors from the caller.
//
// # The library
//
// minio-go adds 2 MB to a small program, aws-sdk-go-v2 4.7 MB, and gocloud.dev/blob, which is made on
// the latter, 16 MB and twice as many modules. All three are maintained. minio-go is made for servers
// of any maker, and asks no other host unless it is told to. What gocloud.dev adds, stores that do not
// speak this protocol, is not needed: nearly all do.
package bucket

import (
	"cmp"
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"io/fs"
	"math/rand/v2"
	"net/http"
	"os"
	"strings"
	"time"

	"github.com/minio/minio-go/v7"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/storage/files"
)

// Bucket implements files.Backend.
type Bucket struct {
	address
	client    minio.Core
	transport *stallTransport
	keys      *keyring
	pointers  *pointers
}

var _ files.Backend = (*Bucket)(nil)

// New returns the bucket of a URL: https://SERVER/BUCKET[/PREFIX], or https://BUCKET.SERVER[/PREFIX].
// Unless the provider is well known, the second form ends with ?addressing_style=virtual. New asks the
// server nothing: Check does.
func New(text string) (*Bucket, error) { return NewWithTransport(text, nil) }

// NewWithTransport is New with a function that may change the transport before its first request, such as
// to set a proxy. It may be nil.
func NewWithTransport(text string, configure func(*http.Transport)) (*Bucket, error) {
	a, err := parse(text)
	if err != nil {
		return nil, err
	}
	return connect(a, configure)
}

// Where implements files.Backend.
func (b *Bucket) Where(h engine.FileHash) string {
	return strings.TrimRight(b.url, "/") + "/" + hex.EncodeToString(h[:])
}

func (b *Bucket) folder(h engine.FileHash) string { return b.prefix + hex.EncodeToString(h[:]) + "/" }

// objects returns all objects of a content, the newest last.
func (b *Bucket) objects(ctx context.Context, h engine.FileHash) (list []minio.ObjectInfo, err error) {
	for o, err := range b.list(ctx, b.folder(h)) {
		if err != nil {
			return nil, err
		}
		list = append(list, o)
	}
	return list, nil
}

func (b *Bucket) newest(ctx context.Context, h engine.FileHash) (minio.ObjectInfo, error) {
	list, err := b.objects(ctx, h)
	if err == nil && len(list) == 0 {
		err = engine.ErrNotFound
	}
	if err != nil {
		return minio.ObjectInfo{}, err
	}
	return list[len(list)-1], nil
}

// Stat implements files.Backend.
func (b *Bucket) Stat(ctx context.Context, h engine.FileHash) (files.Info, error) {
	o, err := b.newest(ctx, h)
	return files.Info{Size: o.Size, Placed: o.LastModified}, err
}

// Place implements files.Backend.
func (b *Bucket) Place(ctx context.Context, h engine.FileHash, path string) (err error) {
	f, err := os.Open(path)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, f.Close()) }()
	info, err := f.Stat()
	if err != nil {
		return err
	}
	name := fmt.Sprintf("%016x%08x", time.Now().UnixNano(), rand.Uint32())
	key := b.folder(h) + name
	if err := b.upload(ctx, key, f, info.Size(), h[:]); err != nil {
		return err
	}
	b.writePointer(ctx, h, pointer{name, info.Size()})
	if list, err := b.objects(ctx, h); err == nil { // otherwise both stay until the content goes
		_, _ = b.remove(ctx, list, func(o minio.ObjectInfo) bool { return o.Key < key })
	}
	return os.Remove(path)
}

// remove removes some objects, and returns how many, and the first error.
func (b *Bucket) remove(ctx context.Context, list []minio.ObjectInfo, which func(minio.ObjectInfo) bool) (n int, failed error) {
	for _, o := range list {
		if !which(o) {
			continue
		}
		err := b.delete(ctx, o.Key)
		if err == nil {
			n++
		}
		failed = cmp.Or(failed, err)
	}
	return n, failed
}

// Remove implements files.Backend.
func (b *Bucket) Remove(ctx context.Context, h engine.FileHash, before time.Time) (bool, error) {
	list, err := b.objects(ctx, h)
	if err != nil || len(list) == 0 || !list[len(list)-1].LastModified.Before(before) {
		return false, err
	}
	// The pointer goes first, so that a crash cannot leave it behind.
	if err := b.delete(ctx, b.pointerKey(h)); err != nil {
		return false, err
	}
	n, err := b.remove(ctx, list, func(o minio.ObjectInfo) bool { return o.LastModified.Before(before) })
	return n == len(list), err
}

// Walk implements files.Backend.
func (b *Bucket) Walk(ctx context.Context, fn func(engine.FileHash, files.Info) error) error {
	var last engine.FileHash
	var info files.Info
	some := false
	for o, err := range b.list(ctx, b.prefix) {
		if err != nil {
			return err
		}
		h, ok := hashOf(strings.TrimPrefix(o.Key, b.prefix))
		if !ok {
			continue // not ours
		}
		if some && h != last {
			if err := fn(last, info); err != nil {
				return skipped(err)
			}
		}
		some, last, info = true, h, files.Info{Size: o.Size, Placed: o.LastModified}
	}
	if some {
		return skipped(fn(last, info))
	}
	return ctx.Err()
}

func skipped(err error) error {
	if errors.Is(err, fs.SkipAll) {
		return nil
	}
	return err
}

func hashOf(key string) (h engine.FileHash, ok bool) {
	name, _, found := strings.Cut(key, "/")
	if !found || len(name) != hex.EncodedLen(len(h)) {
		return h, false
	}
	_, err := hex.Decode(h[:], []byte(name))
	return h, err == nil
}
