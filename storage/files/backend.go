package files

import (
	"context"
	"io"
	"time"

	"github.com/klatch-chat/klatch/engine"
)

// Backend keeps complete files under the SHA-256 of their content: a directory of this node, or a
// bucket that all nodes share. Its methods may be called from any goroutine, and may block until
// ctx ends.
type Backend interface {
	// Open opens a content for reading. The error matches engine.ErrNotFound if it is not there.
	Open(ctx context.Context, h engine.FileHash) (io.ReadSeekCloser, error)

	// Stat describes a content. The error matches engine.ErrNotFound if it is not there.
	Stat(ctx context.Context, h engine.FileHash) (Info, error)

	// Place stores the file at path, whose content and size the caller has checked. When it returns
	// without an error the content is durable, and the file at path is gone. A content that is there
	// already is replaced: it may be damaged, and its age counts from now.
	Place(ctx context.Context, h engine.FileHash, path string) error

	// Remove removes a content that was placed before a time. It keeps one that has been placed again
	// since, and reports whether it removed any.
	Remove(ctx context.Context, h engine.FileHash, before time.Time) (bool, error)

	// Walk calls fn for each content, in order of the hash. With fs.SkipAll it ends early.
	Walk(ctx context.Context, fn func(engine.FileHash, Info) error) error

	// Where says where a content is, for people who look for it.
	Where(h engine.FileHash) string
}

// Info describes a content.
type Info struct {
	Size   int64
	Placed time.Time // for the last time
}
