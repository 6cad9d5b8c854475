package bucket

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"
)

// A copy of a data directory has the same node ID and the same records as the original. To tell them
// apart, each process announces a random ID, PREFIX/runs/NODE/RUN, and withdraws the one that it finds
// in its directory. After a restart that leaves one run. If the original of a copy still runs, it
// announces itself again, and both see two.
const (
	runsDir = "runs/"
	runFile = "run" // in the directory of a store: its latest run
)

// Run is one process's use of a bucket. It is not safe for concurrent use.
type Run struct {
	b        *Bucket
	file     string
	name     string // NODE/RUN
	replaced bool   // the previous run of this directory is withdrawn
}

// NewRun returns a new run of the node whose store is in dir.
func (b *Bucket) NewRun(dir, node string) *Run {
	return &Run{b: b, file: filepath.Join(dir, runFile), name: node + "/" + rand.Text()}
}

// Unique announces the run. It returns an error if any node has announced two runs since a time.
func (r *Run) Unique(ctx context.Context, since time.Time) error {
	if !r.replaced {
		if err := r.replace(ctx); err != nil {
			return err
		}
		r.replaced = true
	}
	if err := r.b.put(ctx, r.b.prefix+runsDir+r.name, nil); err != nil {
		return err
	}
	runs, err := r.b.announced(ctx, runsDir, since)
	if err != nil {
		return err
	}
	var nodes []string
	for _, run := range runs {
		node, _, _ := strings.Cut(run, "/")
		if slices.Contains(nodes, node) {
			return fmt.Errorf("two copies of the data directory of node %s have used the bucket: give a copy its own bucket or prefix", node)
		}
		nodes = append(nodes, node)
	}
	return nil
}

// replace withdraws the previous run and then records this one, so a crash never leaves a run
// announced that the directory does not know.
func (r *Run) replace(ctx context.Context) error {
	previous, err := os.ReadFile(r.file)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	if len(previous) > 0 {
		if err := r.b.delete(ctx, r.b.prefix+runsDir+string(previous)); err != nil {
			return err
		}
	}
	return os.WriteFile(r.file, []byte(r.name), 0o600)
}
