package backup

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/storage"
	"github.com/klatch-chat/klatch/storage/files"
)

// Store is the store to back up. Package storage describes the methods.
type Store interface {
	Origin() engine.Origin
	Position() engine.Position
	Snapshot() (engine.Snapshot, error)
	NamedFiles(fn func(engine.StoredFile) error) error
	HeldFiles(fn func(engine.StoredFile) error) error
}

// Source is the content of a new backup.
type Source struct {
	Store   Store
	Version string            // of klatch
	Config  map[string][]byte // small files, by their name
	Files   files.Backend     // the files that messages name; nil: none
	Have    []File            // parts of files that the target has already (Directory.Have)
	Now     func() time.Time

	// Fetch opens a content that Files lacks or has damaged, from another node. It may be nil.
	Fetch func(context.Context, engine.FileHash) (io.ReadSeekCloser, error)
	// KeepIncomplete finishes the backup also if Files cannot be reached.
	KeepIncomplete bool
}

// Summary describes a backup.
type Summary struct {
	Manifest
	SHA256 string // the manifest's checksum, which covers the whole backup

	lacks []storage.NeededFile
}

// ErrStore is returned if the store itself is damaged, because its backup would be refused.
var ErrStore = errors.New("the store is damaged: klatch admin check says where")

// Make makes a backup. After an error it removes what it has written, as far as the target can do
// that. If progress is not nil, it is called with the number of bytes written so far.
//
// A file that cannot be read is no error: the caller must look at Summary.Lacks.
func Make(ctx context.Context, src Source, to Target, progress func(bytes int64)) (Summary, error) {
	return newMaking(ctx, src, to, progress).make(src)
}

func newMaking(ctx context.Context, src Source, to Target, progress func(int64)) *making {
	return &making{ctx: ctx, to: to, progress: progress, pace: newPace(src.Store.Position), fileSize: fileSize, reads: storage.NewInspection()}
}

// making is one run of Make.
type making struct {
	ctx      context.Context
	to       Target
	progress func(int64)
	pace     *pace
	fileSize int
	manifest Manifest
	bytes    int64
	reads    *storage.Inspection // verifies the chunks as Verify will
}

func (m *making) make(src Source) (Summary, error) {
	sum, err := m.run(src)
	if err != nil {
		m.to.Discard()
		return Summary{}, fmt.Errorf("make the backup: %w", err)
	}
	return sum, nil
}

func (m *making) run(src Source) (Summary, error) {
	m.manifest = Manifest{Format: manifestFormat, Klatch: src.Version, Node: src.Store.Origin().String(), At: src.Now().UTC()}
	snap, err := src.Store.Snapshot()
	if err != nil {
		return Summary{}, err
	}
	release := sync.OnceFunc(func() { _ = snap.Close() })
	defer release()
	m.manifest.Position = snap.Position()
	m.manifest.Events = snap.Position().Behind(engine.Position{})
	for _, name := range sortedNames(src.Config) {
		if err := m.file(configDir+"/"+name, src.Config[name]); err != nil {
			return Summary{}, err
		}
	}
	if err := m.chunks(snap); err != nil {
		return Summary{}, err
	}
	release() // files may take hours, and a snapshot keeps old versions on the disk
	lacks, err := m.files(src)
	if err != nil {
		return Summary{}, err
	}
	slices.SortFunc(m.manifest.Files, func(a, b File) int { return strings.Compare(a.Name, b.Name) })
	b, sum, err := m.manifest.encode()
	if err != nil {
		return Summary{}, err
	}
	return Summary{m.manifest, sum, lacks}, m.to.File(manifestName, b)
}

// chunks writes the snapshot, one file at a time.
func (m *making) chunks(snap engine.Snapshot) error {
	var buf []byte
	for n := 1; ; n++ {
		var end bool
		for buf = buf[:0]; len(buf) < m.fileSize && !end; {
			start := time.Now()
			chunk, err := snap.Next()
			if end = errors.Is(err, io.EOF); err != nil && !end {
				return err
			}
			if !end {
				buf = appendChunk(buf, chunk)
				err = m.reads.Write(chunk)
			} else {
				err = m.reads.Close()
			}
			if err != nil {
				return fmt.Errorf("%w: %w", ErrStore, err)
			}
			if err := m.pace.after(m.ctx, time.Since(start)); err != nil {
				return err
			}
		}
		if len(buf) > 0 {
			if err := m.file(chunksName(n), buf); err != nil {
				return err
			}
		}
		if end {
			return nil
		}
	}
}

func (m *making) file(name string, content []byte) error {
	start := time.Now()
	f := File{name, int64(len(content)), sumOf(content)}
	if err := m.to.File(name, content); err != nil {
		return err
	}
	m.manifest.Files = append(m.manifest.Files, f)
	if m.bytes += f.Size; m.progress != nil {
		m.progress(m.bytes)
	}
	return m.pace.after(m.ctx, time.Since(start))
}

// Target receives a backup. It belongs to one goroutine.
type Target interface {
	// File writes a whole file. The manifest is the last one: when File has returned for it,
	// everything is in its place, and a directory is on stable storage.
	// The target must not use content after it returns.
	File(name string, content []byte) error
	// Discard removes what has been written, as far as possible.
	Discard()
}
