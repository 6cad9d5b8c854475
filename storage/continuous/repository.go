package continuous

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"
	"sync/atomic"

	"filippo.io/age"
	"github.com/klauspost/compress/s2"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/lib/parts"
	"github.com/klatch-chat/klatch/storage/files"
	"github.com/klatch-chat/klatch/storage/files/bucket"
)

// An object is plainMagic, the SHA-256 of its name and content, and the content as one S2 block. With a
// key, all that is encrypted with age.
const (
	plainMagic = "klatch-backup/1\n"
	ageMagic   = "age-encryption.org/"
)

// Repository is the backups below one prefix of a bucket.
type Repository struct {
	objects  files.Objects
	key      *Key          // nil: no encryption
	uploaded atomic.Uint64 // bytes
}

// Open returns the repository at a URL, without a request. key is an identity of age, or empty.
// configure may change the transport, or be nil.
func Open(url, key string, configure func(*http.Transport)) (*Repository, error) {
	if strings.HasPrefix(url, "s3://") {
		return nil, errors.New("the URL must name the provider's server: write https://s3.REGION.amazonaws.com/BUCKET/PREFIX, or its like")
	}
	b, err := bucket.NewWithTransport(url, configure)
	if err != nil {
		return nil, err
	}
	r := &Repository{objects: b.Folder("backup")}
	if key != "" {
		r.key, err = ParseKey(key)
		if err != nil {
			return nil, err
		}
	}
	return r, nil
}

// DamageError says that an object is missing or wrong, as opposed to out of reach.
type DamageError struct {
	Object string
	Err    error
}

func (e *DamageError) Error() string {
	return fmt.Sprintf("the object backup/%s is unusable: %v", e.Object, e.Err)
}

func (e *DamageError) Unwrap() error { return e.Err }

func isDamage(err error) bool { return errors.As(err, new(*DamageError)) }

var (
	errMissing  = errors.New("it is missing")
	errChecksum = errors.New("its checksum is wrong")

	errNeedsKey = errors.New("the backup is encrypted: set --backup-key or KLATCH_BACKUP_KEY")
	errWrongKey = errors.New("the backup is encrypted with another key: set that one, or give the new key its own prefix in the bucket")
	errPlain    = errors.New("it is not encrypted, unlike the manifest of its generation")
)

func checksum(name string, content []byte) []byte {
	sum := sha256.New()
	sum.Write([]byte(name + "\n"))
	sum.Write(content)
	return sum.Sum(nil)
}

func (r *Repository) seal(name string, content []byte) ([]byte, error) {
	//lint:ignore SA1019 S2 is the stored format, which the last release must also read
	object := bytes.Join([][]byte{[]byte(plainMagic), checksum(name, content), s2.Encode(nil, content)}, nil)
	if r.key == nil {
		return object, nil
	}
	var encrypted bytes.Buffer
	w, err := age.Encrypt(&encrypted, r.key.recipient)
	if err != nil {
		return nil, err
	}
	_, err = w.Write(object)
	err = errors.Join(err, w.Close())
	return encrypted.Bytes(), err
}

func (r *Repository) unseal(name string, object []byte) ([]byte, error) {
	switch {
	case r.key == nil && bytes.HasPrefix(object, []byte(ageMagic)):
		return nil, errNeedsKey
	case r.key != nil && bytes.HasPrefix(object, []byte(plainMagic)):
		return nil, errPlain
	case r.key != nil:
		plain, err := age.Decrypt(bytes.NewReader(object), r.key.identity)
		if errors.As(err, new(*age.NoIdentityMatchError)) {
			return nil, errWrongKey
		}
		if err == nil {
			object, err = io.ReadAll(plain)
		}
		if err != nil {
			return nil, errChecksum
		}
	}
	rest, ok := bytes.CutPrefix(object, []byte(plainMagic))
	if !ok || len(rest) < sha256.Size {
		return nil, errors.New("it is not part of a backup, or of one by a later version")
	}
	sum, packed := rest[:sha256.Size], rest[sha256.Size:]
	if size, err := s2.DecodedLen(packed); err != nil || size > parts.MaxSize {
		return nil, errChecksum
	}
	content, err := s2.Decode(nil, packed)
	if err != nil || !bytes.Equal(sum, checksum(name, content)) {
		return nil, errChecksum
	}
	return content, nil
}

func (r *Repository) put(ctx context.Context, name string, content []byte) error {
	object, err := r.seal(name, content)
	if err != nil {
		return err
	}
	return r.putSealed(ctx, name, object)
}

func (r *Repository) putSealed(ctx context.Context, name string, object []byte) error {
	err := r.objects.Put(ctx, name, object)
	if err == nil {
		r.uploaded.Add(uint64(len(object)))
	}
	return explain(err)
}

// unreachableError rewords files.ErrUnreachable, which speaks of attachments.
type unreachableError struct{ error }

func (e unreachableError) Unwrap() error { return e.error }

func (e unreachableError) Error() string {
	return "cannot reach the backup's bucket: check the URL, and that the server runs" + strings.TrimPrefix(e.error.Error(), files.ErrUnreachable.Error())
}

func explain(err error) error {
	if errors.Is(err, files.ErrUnreachable) {
		return unreachableError{err}
	}
	return err
}

func (r *Repository) get(ctx context.Context, name string) ([]byte, error) {
	object, err := r.objects.Get(ctx, name)
	if errors.Is(err, engine.ErrNotFound) {
		return nil, &DamageError{name, errMissing}
	}
	if err != nil {
		return nil, explain(err)
	}
	content, err := r.unseal(name, object)
	if err != nil {
		return nil, &DamageError{name, err}
	}
	return content, nil
}

func (r *Repository) putJSON(ctx context.Context, name string, value any) error {
	content, err := json.Marshal(value)
	if err != nil {
		return err
	}
	return r.put(ctx, name, content)
}

func (r *Repository) getJSON(ctx context.Context, name string, value any) error {
	content, err := r.get(ctx, name)
	if err != nil {
		return err
	}
	if err := json.Unmarshal(content, value); err != nil {
		return &DamageError{name, err}
	}
	return nil
}
