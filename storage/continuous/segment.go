package continuous

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strconv"
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/lib/parts"
)

func segmentsDir(generation string) string { return dataDir + generation + "/segments/" }

func segmentName(generation string, n int) string {
	return fmt.Sprintf("%s%08d", segmentsDir(generation), n)
}

// segment is a line of JSON, and then a part with events.
type segment struct {
	point
	// Whole marks a restore point: the store had exactly Position. Other segments end in the middle of a
	// backlog, and may hold posts that erasure has blanked because of a later event.
	Whole  bool `json:"whole,omitempty"`
	events []byte
}

func (s *segment) encode() ([]byte, error) {
	header, err := json.Marshal(s)
	return append(append(header, '\n'), s.events...), err
}

func parseSegment(content []byte) (*segment, error) {
	header, events, _ := bytes.Cut(content, []byte("\n"))
	s := &segment{events: events}
	return s, json.Unmarshal(header, s)
}

// each calls take for each event.
func (s *segment) each(take func(*engine.Event) error) error {
	return parts.Each(s.events, func(item []byte) error {
		e, err := engine.ParseEvent(item)
		if err != nil {
			return err
		}
		return take(e)
	})
}

// writtenBefore reports whether some events are dated before a time, and all in the minute before it.
// Older stamps prove nothing: an import writes those.
func (s *segment) writtenBefore(t time.Time) (some, all bool) {
	all = true
	_ = s.each(func(e *engine.Event) error { // continues has parsed them
		before := e.Stamp < engine.StampAt(t)
		some, all = some || before, all && before && e.Stamp >= engine.StampAt(t.Add(-time.Minute))
		return nil
	})
	return some, some && all
}

// continues returns an error unless the events lead from a position to the segment's.
func (s *segment) continues(from engine.Position) error {
	last := map[engine.Origin]uint64{}
	err := s.each(func(e *engine.Event) error {
		if want := max(last[e.Origin], from.Seq(e.Origin)) + 1; e.Seq != want {
			return fmt.Errorf("it lacks event %d of %s", want, e.Origin)
		}
		last[e.Origin] = e.Seq
		return nil
	})
	for origin, seq := range last {
		from = from.With(origin, seq)
	}
	if err == nil && !from.Equal(s.Position) {
		err = errors.New("its events do not reach its position")
	}
	return err
}

func (r *Repository) getSegment(ctx context.Context, generation string, n int) (*segment, error) {
	name := segmentName(generation, n)
	content, err := r.get(ctx, name)
	if err != nil {
		return nil, err
	}
	s, err := parseSegment(content)
	if err != nil {
		return nil, &DamageError{name, err}
	}
	return s, nil
}

// lastSegment returns the highest number that is listed, or that the index knows.
func (r *Repository) lastSegment(ctx context.Context, g *generation) (int, error) {
	names, err := r.objects.List(ctx, segmentsDir(g.name))
	last := g.end.Segment
	for name := range names {
		if n, err := strconv.Atoi(name); err == nil {
			last = max(last, n)
		}
	}
	return last, err
}

var errReached = errors.New("the selected time is reached")

// readSegments checks the segments of a generation, and passes them to take until that returns errReached.
func (r *Repository) readSegments(ctx context.Context, g *generation, ahead int, take func(*segment) error) error {
	last, err := r.lastSegment(ctx, g)
	if err != nil {
		return err
	}
	have := g.Start.Position
	err = parts.Read(ctx, last, ahead, func(ctx context.Context, i int) (*segment, error) {
		return r.getSegment(ctx, g.name, i+1)
	}, func(s *segment) error {
		if err := s.continues(have); err != nil {
			return &DamageError{segmentName(g.name, s.Segment), err}
		}
		have = s.Position
		return take(s)
	})
	if errors.Is(err, errReached) {
		return nil
	}
	return err
}

// readSnapshot passes the chunks of a generation's snapshot to take.
func (r *Repository) readSnapshot(ctx context.Context, g *generation, take func(chunk []byte) error) error {
	return parts.Read(ctx, g.Parts, 1, func(ctx context.Context, i int) ([]byte, error) {
		return r.get(ctx, partName(g.name, i))
	}, func(part []byte) error { return parts.Each(part, take) })
}
