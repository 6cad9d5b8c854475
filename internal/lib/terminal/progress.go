package terminal

import (
	"fmt"
	"io"
	"sync"
	"time"
)

// Progress shows the progress of long work on standard error. On a terminal it is a line
// that changes, with a bar if the total is known; elsewhere it is a new line every few
// seconds. Short work shows nothing.
type Progress struct {
	w   io.Writer
	Bar *ProgressBar

	mu        sync.Mutex
	LastShown time.Time
}

const (
	LineInterval = 5 * time.Second
	BarInterval  = 100 * time.Millisecond
)

// Reached is the progress at one moment.
type Reached struct {
	What        string // description of the work
	Done, Total uint64 // Total is 0 if it is not known
	Unit        string
}

// NewProgress returns a Progress that writes to w.
func NewProgress(w io.Writer) *Progress {
	return &Progress{w: w, Bar: NewProgressBar(w), LastShown: time.Now()}
}

// Show may be called often and by any goroutine. It skips most updates.
func (p *Progress) Show(r Reached) {
	p.mu.Lock()
	defer p.mu.Unlock()
	every := LineInterval
	if p.Bar.Shown() {
		every = BarInterval
	}
	now := time.Now()
	if now.Sub(p.LastShown) < every {
		return
	}
	p.LastShown = now
	switch {
	case !p.Bar.Shown():
		fmt.Fprintln(p.w, r)
	case r.Total > 0:
		p.Bar.Draw(r.count(), r.share())
	default:
		p.Bar.DrawText(r.count())
	}
}

// End clears the line.
func (p *Progress) End() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.Bar.Clear()
}

func (r Reached) count() string { return fmt.Sprintf("%s: %d %s", r.What, r.Done, r.Unit) }

func (r Reached) share() float64 { return min(float64(r.Done)/float64(r.Total), 1) }

// String returns the whole line: the work, its count and its share.
func (r Reached) String() string {
	if r.Total == 0 {
		return r.count()
	}
	return fmt.Sprintf("%s: %d of %d %s, %.0f %%", r.What, r.Done, r.Total, r.Unit, 100*r.share())
}
