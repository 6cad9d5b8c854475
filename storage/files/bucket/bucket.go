// Package bucket keeps the files of messages in a bucket of a server that speaks S3's protocol, for
// clusters with more files than each node's disk should hold.
//
//	PREFIX/HASH/TIME   a content: its SHA-256 in hexadecimal, and when it was placed
//	PREFIX/latest/HASH a pointer: TIME and the size of the content's newest object
//
// # Guarantees
//
// A content is complete and stored by the server when Place returns. The server gets its hash, too, to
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
	"io"
	"io/fs"
	"math/rand/v2"
	"net/url"
	"os"
	"strings"
	"time"

	"github.com/minio/minio-go/v7"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/storage/files"
)

// Bucket implements files.Backend.
type Bucket struct {
	client   minio.Core
	keys     *keyring
	pointers *pointers
	url      string
	name     string
	prefix   string // empty, or with a slash at its end
}

var _ files.Backend = (*Bucket)(nil)

// New returns the bucket of a URL: https://SERVER/BUCKET or https://SERVER/BUCKET/PREFIX. It asks
// the server nothing: Check does.
func New(text string) (*Bucket, error) {
	u, name, prefix, err := parse(text)
	if err != nil {
		return nil, err
	}
	client, keys, err := connect(u)
	if err != nil {
		return nil, err
	}
	return &Bucket{client: minio.Core{Client: client}, keys: keys, pointers: new(pointers), url: text, name: name, prefix: prefix}, nil
}

// Parse returns an error if a URL does not name a bucket.
func Parse(text string) error {
	_, _, _, err := parse(text)
	return err
}

func parse(text string) (u *url.URL, name, prefix string, err error) {
	u, err = url.Parse(text)
	if err != nil {
		return nil, "", "", errors.New("not a URL such as https://s3.example.org/bucket") // err could hold a password
	}
	name, prefix, _ = strings.Cut(strings.Trim(u.Path, "/"), "/")
	switch {
	case u.User != nil:
		return nil, "", "", errors.New("leave the credentials out of the URL: set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY")
	case u.Scheme != "https" && u.Scheme != "http", u.Host == "", name == "", u.RawQuery != "", u.Fragment != "":
		return nil, "", "", errors.New("not a URL such as https://s3.example.org/bucket or https://s3.example.org/bucket/prefix")
	}
	if prefix != "" {
		prefix += "/"
	}
	return u, name, prefix, nil
}

// Where implements files.Backend.
func (b *Bucket) Where(h engine.FileHash) string {
	return strings.TrimRight(b.url, "/") + "/" + hex.EncodeToString(h[:])
}

func (b *Bucket) folder(h engine.FileHash) string { return b.prefix + hex.EncodeToString(h[:]) + "/" }

// objects returns all objects of a content, the newest last.
func (b *Bucket) objects(ctx context.Context, h engine.FileHash) (list []minio.ObjectInfo, err error) {
	ctx, cancel := context.WithTimeout(ctx, findTimeout)
	defer cancel()
	for o := range b.client.Client.ListObjectsIter(ctx, b.name, minio.ListObjectsOptions{Prefix: b.folder(h), Recursive: true}) {
		if o.Err != nil {
			return nil, b.explain(o.Err)
		}
		list = append(list, o)
	}
	return list, b.explain(ctx.Err()) // the listing ends silently with its context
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
	if err := b.put(ctx, key, f, info.Size(), h); err != nil {
		return err
	}
	b.writePointer(ctx, h, pointer{name, info.Size()})
	if list, err := b.objects(ctx, h); err == nil { // otherwise both stay until the content goes
		_, _ = b.remove(ctx, list, func(o minio.ObjectInfo) bool { return o.Key < key })
	}
	return os.Remove(path)
}

func (b *Bucket) put(ctx context.Context, key string, from io.Reader, size int64, h engine.FileHash) error {
	_, err := b.client.PutObject(ctx, b.name, key, from, size, "", hex.EncodeToString(h[:]), minio.PutObjectOptions{DisableContentSha256: true})
	return b.explain(err)
}

// remove removes some objects, and returns how many, and the first error.
func (b *Bucket) remove(ctx context.Context, list []minio.ObjectInfo, which func(minio.ObjectInfo) bool) (n int, failed error) {
	for _, o := range list {
		if !which(o) {
			continue
		}
		err := b.client.Client.RemoveObject(ctx, b.name, o.Key, minio.RemoveObjectOptions{})
		if err == nil {
			n++
		}
		failed = cmp.Or(failed, b.explain(err))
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
	if err := b.client.Client.RemoveObject(ctx, b.name, b.pointerKey(h), minio.RemoveObjectOptions{}); err != nil {
		return false, b.explain(err)
	}
	n, err := b.remove(ctx, list, func(o minio.ObjectInfo) bool { return o.LastModified.Before(before) })
	return n == len(list), err
}

// Walk implements files.Backend.
func (b *Bucket) Walk(ctx context.Context, fn func(engine.FileHash, files.Info) error) error {
	var last engine.FileHash
	var info files.Info
	some := false
	for o := range b.client.Client.ListObjectsIter(ctx, b.name, minio.ListObjectsOptions{Prefix: b.prefix, Recursive: true}) {
		if o.Err != nil {
			return b.explain(o.Err)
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
