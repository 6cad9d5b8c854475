package operations

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"regexp"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"
)

const (
	// MinPeople is the smallest company that has enough people for the rows.
	MinPeople = 50
	// MaxRepeats keeps the rows within the limits of a user and a room.
	MaxRepeats = 5
	// untimedFiles is how many files an untimed run calls at a time. Their nodes mostly wait.
	untimedFiles = 5
)

// Config is one run.
type Config struct {
	Binary   string   // of the nodes and the commands
	Commands []string // the names of all that it has, such as "admin user add"
	Stores   string   // a directory that keeps seeded stores for later runs, or ""

	People, Messages int // of the usual store
	Factor           int // of the large one
	Seed             uint64

	Only     *regexp.Regexp // selects rows by their form and title, such as "REST listRooms, public"
	Repeats  int            // calls of each row, after the first
	Untimed  bool           // only count, in the usual store
	Expected CountTable     // of an untimed run, or nil

	Log      io.Writer // of the nodes
	Progress func(text string)
}

// pause shortens a wait that only serves the timings.
func (c *Config) pause(d time.Duration) time.Duration {
	if c.Untimed {
		return callPause
	}
	return d
}

type run struct {
	config   Config
	catalog  *catalog
	services *services
	dir      string // has all temporary files
}

// Run measures the rows. Those that fail are in the report, and are no error of the run.
func Run(ctx context.Context, c Config) (_ *Report, err error) {
	r := &run{config: c}
	r.catalog, err = loadCatalog(c.Commands)
	if err != nil {
		return nil, err
	}
	files := r.selectRows()
	if len(files) == 0 {
		return nil, fmt.Errorf("no row matches %q", c.Only)
	}
	r.dir, err = os.MkdirTemp("", "klatch-bench-")
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(r.dir)) }()
	r.config.Stores = cmp.Or(c.Stores, r.dir)
	r.services, err = startServices()
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, r.services.close()) }()
	stores, err := r.prepareStores(ctx)
	if err != nil {
		return nil, err
	}
	results, err := r.runFiles(ctx, stores, files)
	if err != nil {
		return nil, err
	}
	report := newReport(c)
	for _, result := range results {
		report.add(result)
	}
	report.sort()
	return report, nil
}

// selectRows returns the rows of each file that has any.
func (r *run) selectRows() (files [][]*block) {
	var file string
	for _, row := range r.catalog.rows {
		if !r.config.Only.MatchString(row.key()) {
			continue
		}
		if row.file != file {
			file = row.file
			files = append(files, nil)
		}
		files[len(files)-1] = append(files[len(files)-1], row)
	}
	return files
}

func (r *run) prepareStores(ctx context.Context) ([]*store, error) {
	usual, err := r.prepareStore(ctx, 1)
	if err != nil {
		return nil, err
	}
	if r.config.Untimed {
		return []*store{usual}, nil
	}
	large, err := r.prepareStore(ctx, r.config.Factor)
	if err != nil {
		return nil, err
	}
	return []*store{usual, large}, nil
}

// runFiles runs one file at a time, unless the run is untimed.
func (r *run) runFiles(ctx context.Context, stores []*store, files [][]*block) ([]Result, error) {
	g, ctx := errgroup.WithContext(ctx)
	g.SetLimit(1)
	if r.config.Untimed {
		g.SetLimit(untimedFiles)
	}
	results := make([][]Result, len(files))
	for i, rows := range files {
		g.Go(func() (err error) {
			results[i], err = r.runFile(ctx, stores, rows)
			return err
		})
		r.config.Progress(fmt.Sprintf("%s: %d rows", rows[0].file, len(rows)))
	}
	if err := g.Wait(); err != nil {
		return nil, err
	}
	return slices.Concat(results...), nil
}

func (r *run) runFile(ctx context.Context, stores []*store, rows []*block) ([]Result, error) {
	var nodes []*node
	for _, s := range stores {
		n, err := r.startNode(ctx, s, r.catalog.meetingURLs[rows[0].file])
		if err != nil {
			return nil, err
		}
		defer func() { _ = n.remove() }() // it may have ended, and Run removes what is left
		nodes = append(nodes, n)
	}
	var results []Result
	for _, row := range rows {
		result := Result{Form: string(row.call.form), Name: row.title(), Unbounded: row.unbounded, Strict: row.strict, Skipped: row.skip}
		var err error
		switch {
		case row.skip != "":
		case r.config.Expected != nil:
			result.Counts, err = nodes[0].checkCounts(ctx, row)
		case r.config.Untimed:
			var s sample
			s, err = nodes[0].measureCosts(ctx, row)
			result.Counts = s.counts
		default:
			err = result.measure(ctx, nodes[0], nodes[1], row)
		}
		if ctx.Err() != nil {
			return nil, ctx.Err()
		}
		if err != nil {
			result.Error = err.Error()
		}
		results = append(results, result)
	}
	return results, nil
}

// measure sets the timing and the counts of a row in both stores.
func (r *Result) measure(ctx context.Context, usual, large *node, row *block) error {
	a, err := usual.measureCosts(ctx, row)
	if err != nil {
		return fmt.Errorf("in the usual store: %w", err)
	}
	b, err := large.measureCosts(ctx, row)
	if err != nil {
		return fmt.Errorf("in the large store: %w", err)
	}
	var wait time.Duration
	if !row.offline && !row.call.isStart() {
		wait, err = large.measureWait(ctx, row, b)
		if err != nil {
			return fmt.Errorf("beside the bystander: %w", err)
		}
	}
	r.Timing = newTiming(a, b, wait)
	r.Counts = a.counts
	r.LargeCounts = b.counts
	return nil
}
