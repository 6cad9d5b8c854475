package bucket

import (
	"bytes"
	"context"
	"crypto/md5"
	"crypto/sha256"
	"encoding/base64"
	"encoding/hex"
	"fmt"
	"io"
	"time"

	"github.com/minio/minio-go/v7"
)

const (
	// partSize is the most that a failure makes an upload send again. S3 requires at least 5 MiB, and at
	// most maxParts.
	partSize = 8 << 20
	maxParts = 10_000

	abortTimeout = time.Second
	hashMetadata = "Sha256"
)

// part is the body of one request.
type part struct {
	*io.SectionReader
	md5    string // for Content-MD5, which Object Lock requires. Not all servers know x-amz-checksum-*.
	sha256 string // for the signature
}

// body returns a new reader: the transport may still be reading that of a failed attempt.
func (p part) body() io.Reader { return io.NewSectionReader(p, 0, p.Size()) }

// split cuts a content into at least one part, and returns the SHA-256 of the whole.
func split(from io.ReaderAt, size int64) (parts []part, sum []byte, err error) {
	whole, step := sha256.New(), max(partSize, size/maxParts+1)
	for at := int64(0); at == 0 || at < size; at += step {
		section, m, s := io.NewSectionReader(from, at, min(step, size-at)), md5.New(), sha256.New()
		if _, err := io.CopyN(io.MultiWriter(whole, m, s), section, section.Size()); err != nil {
			return nil, nil, err
		}
		parts = append(parts, part{section, base64.StdEncoding.EncodeToString(m.Sum(nil)), hex.EncodeToString(s.Sum(nil))})
	}
	return parts, whole.Sum(nil), nil
}

func (b *Bucket) put(ctx context.Context, key string, content []byte) error {
	return b.upload(ctx, key, bytes.NewReader(content), int64(len(content)), nil)
}

// upload stores an object. Unless want is nil, the content must have this SHA-256.
func (b *Bucket) upload(ctx context.Context, key string, from io.ReaderAt, size int64, want []byte) error {
	parts, sum, err := split(from, size)
	switch {
	case err != nil:
		return fmt.Errorf("read the content of %s: %w", key, err)
	case want != nil && !bytes.Equal(sum, want):
		return fmt.Errorf("the content of %s has changed on this node's disk: check the disk", key)
	case len(parts) > 1:
		return b.uploadParts(ctx, key, parts, hex.EncodeToString(sum))
	}
	return b.do(ctx, func(ctx context.Context) error {
		_, err := b.client.PutObject(ctx, b.name, key, parts[0].body(), size, parts[0].md5, parts[0].sha256, minio.PutObjectOptions{DisableContentSha256: true})
		return err
	})
}

func (b *Bucket) uploadParts(ctx context.Context, key string, parts []part, sum string) (err error) {
	var id string
	if err := b.do(ctx, func(ctx context.Context) (err error) {
		id, err = b.client.NewMultipartUpload(ctx, b.name, key, minio.PutObjectOptions{UserMetadata: map[string]string{hashMetadata: sum}})
		return err
	}); err != nil {
		return err
	}
	defer func() {
		if err != nil {
			ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), abortTimeout)
			defer cancel()
			_ = b.client.AbortMultipartUpload(ctx, b.name, key, id) // otherwise a lifecycle rule removes the parts
		}
	}()
	stored := make([]minio.CompletePart, len(parts))
	for i, p := range parts {
		if err := b.do(ctx, func(ctx context.Context) error {
			o, err := b.client.PutObjectPart(ctx, b.name, key, id, i+1, p.body(), p.Size(), minio.PutObjectPartOptions{Md5Base64: p.md5, Sha256Hex: p.sha256, DisableContentSha256: true})
			stored[i] = minio.CompletePart{PartNumber: i + 1, ETag: o.ETag}
			return err
		}); err != nil {
			return err
		}
	}
	err = b.do(ctx, func(ctx context.Context) error {
		_, err := b.client.CompleteMultipartUpload(ctx, b.name, key, id, stored, minio.PutObjectOptions{})
		return err
	})
	if response(err).Code == "NoSuchUpload" { // an attempt whose response was lost may have completed it
		if o, err := b.head(ctx, key); err == nil && o.UserMetadata[hashMetadata] == sum {
			return nil
		}
	}
	return err
}
