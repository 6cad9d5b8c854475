package continuous

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/lib/parts"
)

const (
	indexDir = "index/"
	dataDir  = "data/"
	nameTime = "20060102T150405Z"

	// requestsAhead is how many small objects are transferred at once.
	requestsAhead = 16
)

func manifestName(generation string) string { return indexDir + generation + "/manifest" }
func latestName(generation string) string   { return indexDir + generation + "/latest" }
func partName(generation string, n int) string {
	return fmt.Sprintf("%s%s/parts/%08d", dataDir, generation, n)
}

// point is the state of the store after a segment, or after the snapshot if Segment is 0.
type point struct {
	Segment  int             `json:"segment"`
	At       time.Time       `json:"at"` // when Position was taken
	Position engine.Position `json:"position"`
	// Stamp is that of the writing node's last event, or zero. Two copies of its directory use the same
	// sequence numbers, but not the same stamps.
	Stamp engine.Stamp `json:"stamp,omitempty"`
}

type manifest struct {
	Start   point             `json:"start"`
	Parts   int               `json:"parts"`
	Version string            `json:"version"`
	Config  map[string][]byte `json:"config"`
	// Previous received segments while this snapshot was written.
	Previous string `json:"previous,omitempty"`
	// Follows has the generations that this one continues, each up to a segment.
	Follows map[string]int `json:"follows"`
}

// latest is the last restore point of a generation. Segments may follow it, but none before it may be missing.
type latest struct {
	point
	First time.Time `json:"first,omitzero"` // of the first restore point after the snapshot
}

// generation is what the index says about one.
type generation struct {
	name    string
	node    engine.Origin
	created time.Time
	manifest
	end       latest    // zero if it is unknown
	damage    error     // why it cannot be restored
	abandoned time.Time // when the operator ended its history; zero: never
	inferred  bool      // end is from the segments, because latest is missing
	// unencrypted is set if the repository has a key, and the generation was written without one.
	unencrypted bool
}

func parseName(name string) (g *generation, ok bool) {
	fields := strings.Split(name, "-")
	if len(fields) != 3 {
		return nil, false
	}
	created, err1 := time.Parse(nameTime, fields[0])
	node, err2 := engine.ParseOrigin(fields[1])
	return &generation{name: name, node: node, created: created}, err1 == nil && err2 == nil
}

// catalog returns all generations, the oldest first.
func (r *Repository) catalog(ctx context.Context) ([]*generation, error) {
	objects, err := r.objects.List(ctx, indexDir)
	if err != nil {
		return nil, explain(err)
	}
	byName := map[string]*generation{}
	for object := range objects {
		name, _, _ := strings.Cut(object, "/")
		if g, ok := parseName(name); ok {
			byName[name] = g
		}
	}
	all := slices.Collect(maps.Values(byName))
	readable := false
	err = parts.Read(ctx, len(all), requestsAhead, func(ctx context.Context, i int) (*generation, error) {
		g := all[i]
		err := r.readIndex(ctx, g)
		if written, listed := objects[g.name+"/abandoned"]; listed && err == nil {
			through := -1
			if err = r.of(g).getJSON(ctx, abandonedName(g.name), &through); isDamage(err) {
				err = nil
			}
			if through >= g.end.Segment {
				g.abandoned = written
			}
		}
		return g, err
	}, func(g *generation) error {
		readable = readable || !g.end.At.IsZero()
		return nil
	})
	if err == nil && !readable {
		err = keyError(all)
	}
	slices.SortFunc(all, func(a, b *generation) int { return cmp.Or(a.created.Compare(b.created), cmp.Compare(a.name, b.name)) })
	return all, err
}

// readIndex fills in a generation. Without its latest, it looks for the last readable restore point.
func (r *Repository) readIndex(ctx context.Context, g *generation) error {
	if err := r.getJSON(ctx, manifestName(g.name), &g.manifest); errors.Is(err, errPlain) {
		g.unencrypted = true
		return r.keyless().readIndex(ctx, g)
	} else if isDamage(err) {
		g.damage = err
	} else if err != nil {
		return err
	} else {
		g.created = g.Start.At
	}
	if err := r.getJSON(ctx, latestName(g.name), &g.end); !isDamage(err) {
		return err
	}
	if g.end = (latest{point: g.Start}); g.damage != nil {
		return nil
	}
	last, err := r.lastSegment(ctx, g)
	for ; err == nil && last > 0; last-- {
		var s *segment
		if s, err = r.getSegment(ctx, g.name, last); err == nil && s.Whole {
			g.end, g.inferred = latest{s.point, g.Start.At}, true
			break
		} else if isDamage(err) {
			g.end.First, err = g.Start.At, nil // a restore must meet the damage
		}
	}
	return err
}

// Selection chooses a restore point.
type Selection struct {
	At         time.Time // the last point up to this time; zero: the newest
	Generation string    // empty: the only history
	// AcceptLoss takes the last point before a damaged object, or an earlier generation.
	AcceptLoss bool
}

// ErrEmpty is returned for a prefix without a generation.
var ErrEmpty = errors.New("there is no backup at this URL: it must be the node's --backup-bucket, with the same prefix")

// choose returns the generation with the selected point, and the damage that it has accepted.
func (s Selection) choose(all []*generation) (chosen *generation, accepted []error, err error) {
	if len(all) == 0 {
		return nil, nil, ErrEmpty
	}
	left := all
	if s.Generation != "" {
		if left = slices.DeleteFunc(slices.Clone(all), func(g *generation) bool { return g.name != s.Generation }); len(left) == 0 {
			return nil, nil, fmt.Errorf("there is no generation %s. These exist:\n%s", s.Generation, describe(all))
		}
	}
	oldest := left[0].created
	if left = slices.DeleteFunc(slices.Clone(left), func(g *generation) bool { return !s.At.IsZero() && g.created.After(s.At) }); len(left) == 0 {
		return nil, nil, fmt.Errorf("the backup does not reach back to %s: it begins at %s. A time without a zone is in UTC", timeText(s.At), timeText(oldest.Add(time.Second)))
	}
	ends, accepted, err := s.ends(left)
	if err != nil {
		return nil, nil, err
	}
	if len(ends) > 1 {
		return nil, nil, fmt.Errorf("%w. Choose one with --generation, or end the others with klatch admin backup abandon:\n%s", ErrHistories, describe(ends))
	}
	chosen = ends[0]
	// Until its first segment, the previous generation is ahead of it.
	early := chosen.end.First.IsZero() || !s.At.IsZero() && s.At.Before(chosen.end.First)
	for _, g := range left {
		if early && g.name == chosen.Previous && g.end.Position.Behind(chosen.Start.Position) > 0 {
			if g.damage == nil {
				return g, accepted, nil
			}
			if accepted = append(accepted, g.damage); !s.AcceptLoss {
				return nil, nil, g.damage
			}
		}
	}
	return chosen, accepted, nil
}

// ends returns the last generation of each history, and at least one. Abandoned ones count only if there is no other.
func (s Selection) ends(all []*generation) (ends []*generation, accepted []error, err error) {
	for _, g := range all {
		switch {
		case slices.ContainsFunc(all, func(next *generation) bool { return next.follows(g) }):
		case g.damage == nil:
			ends = append(ends, g)
		case !s.AcceptLoss:
			return nil, nil, g.damage
		default:
			accepted = append(accepted, g.damage)
		}
	}
	if len(ends) == 0 {
		return nil, nil, errors.Join(append([]error{errors.New("no generation can be restored")}, accepted...)...)
	}
	if wanted := slices.DeleteFunc(slices.Clone(ends), func(g *generation) bool { return !g.abandoned.IsZero() }); len(wanted) > 0 {
		ends = wanted
	}
	return ends, accepted, nil
}

// follows reports whether g is usable, and continues all of another generation.
func (g *generation) follows(other *generation) bool {
	through, ok := g.Follows[other.name]
	// A node that was killed may have written segments that its latest, and so through, did not count.
	contained := other.inferred && other.end.At.Before(g.Start.At) && g.Start.Position.Covers(other.end.Position)
	return ok && g.damage == nil && (through >= other.end.Segment || contained)
}

// describe lists generations, the one with the latest write first.
func describe(list []*generation) string {
	var lines []string
	for i, g := range slices.SortedFunc(slices.Values(list), func(a, b *generation) int { return b.end.At.Compare(a.end.At) }) {
		state := "until " + timeText(g.end.At)
		if i == 0 {
			state += ", the most recent"
		}
		if g.damage != nil {
			state = "damaged"
		}
		lines = append(lines, fmt.Sprintf("   %s   %s", g.name, state))
	}
	return strings.Join(lines, "\n")
}

func timeText(t time.Time) string { return t.UTC().Format(time.RFC3339) }
