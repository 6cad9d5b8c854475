package backup

import (
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/klatch-chat/klatch/storage"
)

// Archive is a backup that is read once, from beginning to end. It belongs to one goroutine.
type Archive interface {
	// next returns the next file, valid until the next call; io.EOF after the
	// last. After a *DamageError either the next file follows, or io.EOF.
	next() (name string, content []byte, err error)
}

func sortedNames[V any](m map[string]V) []string { return slices.Sorted(maps.Keys(m)) }

// reading reads an archive, verifies it, and passes on its content.
type reading struct {
	file     func(name string, content []byte) error // nil: files are only verified
	chunk    func(chunk []byte) error                // nil: chunks are only verified
	progress func(bytes int64)

	shared map[string]File // parts of files that are not in the archive, because the target has them

	seen      map[string]File
	contents  wholeFiles
	bytes     int64
	damage    DamageError
	chunks    *storage.Inspection
	malformed error  // the first malformed chunk: reported if the checksum of its file is correct
	where     string // the file of that chunk
	manifest  []byte
}

// Verify reads a whole backup. If it is damaged, the error is a *DamageError. One that was made
// without some files is not damaged: Summary.Lacks lists them.
func Verify(ctx context.Context, a Archive, progress func(bytes int64)) (Summary, error) {
	return (&reading{progress: progress}).run(ctx, a)
}

// Copy writes a backup to a target, and verifies it at the same time.
func Copy(ctx context.Context, a Archive, to Target, progress func(bytes int64)) (Summary, error) {
	r := &reading{file: to.File, progress: progress}
	if d, ok := to.(*Directory); ok && d.earlier != nil {
		r.shared = d.earlier.parts
	}
	sum, err := r.run(ctx, a)
	if err == nil {
		err = to.File(manifestName, r.manifest)
	}
	if err != nil {
		to.Discard()
		return Summary{}, err
	}
	return sum, nil
}

func (r *reading) run(ctx context.Context, a Archive) (Summary, error) {
	r.seen, r.chunks, r.contents = map[string]File{}, storage.NewInspection(), newWholeFiles()
	for {
		if err := ctx.Err(); err != nil {
			return Summary{}, err
		}
		name, content, err := a.next()
		switch {
		case errors.Is(err, io.EOF):
			return r.end()
		case r.damage.addAll(err):
			r.seen[name] = File{Name: name, Size: -1} // it has been reported
		case err != nil:
			return Summary{}, err
		default:
			if err := r.take(name, content); err != nil {
				return Summary{}, err
			}
		}
	}
}

func (r *reading) take(name string, content []byte) error {
	if name == manifestName {
		r.manifest = slices.Clone(content)
		return nil
	}
	switch _, twice := r.seen[name]; {
	case twice:
		r.damage.add(name, "appears twice")
		return nil
	case !proper(name):
		r.damage.add(name, "does not belong to a backup")
		return nil
	}
	r.seen[name] = File{name, int64(len(content)), sumOf(content)}
	if strings.HasPrefix(name, filesDir+"/") {
		r.contents.add(r.seen[name], content)
	}
	if err := r.split(name, content); err != nil {
		return err
	}
	if r.bytes += int64(len(content)); r.progress != nil {
		r.progress(r.bytes)
	}
	if r.file == nil {
		return nil
	}
	return r.file(name, content)
}

// properName matches the names of files in a backup. An archive with other names, whoever made it,
// cannot write outside the target.
var properName = regexp.MustCompile(`^(store/[0-9]{8}\.pieces|config/[a-z][a-z.-]{0,63}|files/[0-9a-f]{64}\.[0-9]{8})$`)

func proper(name string) bool { return properName.MatchString(name) }

// split reads the chunks of a file, up to the first malformed one.
func (r *reading) split(name string, content []byte) error {
	if !strings.HasPrefix(name, storeDir+"/") {
		return nil
	}
	var sink error
	err := splitChunks(content, func(chunk []byte) error {
		if r.malformed != nil {
			return r.malformed
		}
		if err := r.chunks.Write(chunk); err != nil {
			return err
		}
		if r.chunk != nil {
			sink = r.chunk(chunk)
		}
		return sink
	})
	switch {
	case sink != nil:
		return sink
	case errors.Is(err, ErrOther):
		return fmt.Errorf("%s: %w", name, err)
	case err != nil && r.malformed == nil:
		r.malformed, r.where = err, name
	}
	return nil
}

// end compares the files with the manifest.
func (r *reading) end() (Summary, error) {
	if r.manifest == nil {
		r.damage.add(manifestName, "is missing: the backup was not finished, or is truncated")
		return Summary{}, &r.damage
	}
	m, sum, err := parseManifest(r.manifest)
	if errors.Is(err, ErrOther) {
		return Summary{}, err
	}
	if err != nil {
		r.damage.add(manifestName, "%v", err)
		return Summary{}, &r.damage
	}
	r.compare(&m)
	return r.summary(m, sum), r.damage.orNil()
}

func (r *reading) compare(m *Manifest) {
	for _, want := range m.Files {
		got, ok := r.seen[want.Name]
		if !ok {
			got, ok = r.shared[want.Name]
		}
		switch {
		case !ok:
			r.damage.add(want.Name, "is missing")
		case got.Size < 0:
		case got.Size != want.Size:
			r.damage.add(want.Name, "has %d bytes, not %d", got.Size, want.Size)
		case got.SHA256 != want.SHA256:
			r.damage.add(want.Name, "has changed: its SHA-256 is not the manifest's")
		}
		delete(r.seen, want.Name)
	}
	for _, name := range sortedNames(r.seen) {
		if r.seen[name].Size >= 0 {
			r.damage.add(name, "is not in the manifest: it does not belong to the backup")
		}
	}
	if len(r.damage.Problems) > 0 {
		return
	}
	if r.malformed != nil {
		r.damage.add(r.where, "was written incorrectly: %v", r.malformed)
	} else if err := r.chunks.Close(); err != nil {
		r.damage.add(storeDir, "was written incorrectly: %v", err)
	} else if !r.chunks.Position().Equal(m.Position) {
		r.damage.add(storeDir, "is not at the manifest's position")
	}
}
