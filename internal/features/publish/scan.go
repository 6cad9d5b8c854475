package publish

import (
	"math"
	"strconv"
	"time"

	"github.com/klatch-chat/klatch/engine"
)

const (
	pageMessages = 100
	pageBytes    = 256 << 10 // of text, after which a page ends
	// maxExamined bounds the messages that one page steps over, such as those of a raid.
	maxExamined   = 2000
	listedThreads = 20
	firstBatch    = 2 // messages; many scans need only one
)

// visitor receives the messages of a scan until it returns false.
type visitor func(m *engine.Message) (more bool, err error)

// forwards visits the stored messages from an ID on: those of the room, or the replies to a root unless that is zero.
func (v *view) forwards(root, from engine.ID, visit visitor) error {
	r := engine.Range{After: v.publication.From(), Limit: firstBatch}
	if from.Compare(r.After) > 0 {
		r.After = predecessor(from)
	}
	for {
		page, err := v.read(root, r)
		if err != nil {
			return err
		}
		for i := range page.Items {
			more, err := visit(&page.Items[i])
			if err != nil || !more {
				return err
			}
		}
		if page.Next == nil {
			v.valid.Marks = append(v.valid.Marks, v.newest)
			return nil
		}
		r.After = *page.Next
		r.Limit = nextBatch(r.Limit)
	}
}

// backwards visits about maxExamined of the room's stored messages before an ID, newest first. The zero ID is
// the room's end.
func (v *view) backwards(before engine.ID, visit visitor) error {
	if before.IsZero() {
		v.valid.Marks = append(v.valid.Marks, v.newest)
	}
	r := engine.Range{Before: before, Limit: firstBatch}
	for examined := 0; examined < maxExamined; r.Limit = nextBatch(r.Limit) {
		page, err := v.read(engine.ID{}, r)
		if err != nil {
			return err
		}
		for i := len(page.Items) - 1; i >= 0; i-- {
			if page.Items[i].ID.Compare(v.publication.From()) < 0 {
				return nil
			}
			more, err := visit(&page.Items[i])
			if err != nil || !more {
				return err
			}
		}
		if page.Prev == nil {
			return nil
		}
		r.Before = *page.Prev
		examined += len(page.Items)
	}
	return nil
}

func nextBatch(n int) int { return min(8*n, pageMessages) }

func (v *view) read(root engine.ID, r engine.Range) (engine.Page, error) {
	if root.IsZero() {
		return v.e.Store().History(v.room.ID, r, engine.ID{})
	}
	return v.e.Store().Replies(v.room.ID, root, r, engine.ID{})
}

// predecessor returns the greatest ID below one that is not zero.
func predecessor(id engine.ID) engine.ID {
	if id.Origin() > 0 {
		return engine.MakeID(id.Stamp(), id.Origin()-1)
	}
	return engine.MakeID(id.Stamp()-1, math.MaxUint64)
}

// excerpt is the messages of one page.
type excerpt struct {
	messages  []engine.Message
	next      engine.ID // where the following page starts; zero at the end
	nextShows bool      // otherwise the scan has given up there
}

// collect returns the first page of the messages that shows selects, from an ID on and while they are within.
func (v *view) collect(root, from engine.ID, within func(*engine.Message) bool, shows visitor) (excerpt, error) {
	var x excerpt
	examined, size := 0, 0
	err := v.forwards(root, from, func(m *engine.Message) (bool, error) {
		examined++
		if examined > maxExamined {
			x.next = m.ID
			return false, nil
		}
		shown, err := shows(m)
		if err != nil || !shown {
			return true, err
		}
		if len(x.messages) == pageMessages || size > pageBytes || !within(m) {
			x.next = m.ID
			x.nextShows = true
			return false, nil
		}
		x.messages = append(x.messages, *m)
		size += len(m.Body)
		return true, nil
	})
	if err != nil {
		return excerpt{}, err
	}
	return x, nil
}

// dayExcerpt returns a page of a day. Its next may be in a later day.
func (v *view) dayExcerpt(day time.Time, from engine.ID) (excerpt, error) {
	if from.IsZero() {
		from = firstID(day)
	}
	within := func(m *engine.Message) bool { return dayOf(m.ID).Equal(day) }
	return v.collect(engine.ID{}, from, within, v.showsOnDay)
}

// threadExcerpt returns a page of the replies to a message.
func (v *view) threadExcerpt(root, from engine.ID) (excerpt, error) {
	return v.collect(root, from, func(*engine.Message) bool { return true }, v.shows)
}

func firstID(t time.Time) engine.ID { return engine.MakeID(engine.StampAt(t), 0) }

func dayOf(id engine.ID) time.Time { return id.Time().Std().Truncate(24 * time.Hour) }

func newYear(year int) time.Time { return time.Date(year, time.January, 1, 0, 0, 0, 0, time.UTC) }

// firstDay returns the first day with a page from a time on; zero if there is none.
func (v *view) firstDay(from time.Time) (day time.Time, err error) {
	err = v.forwards(engine.ID{}, firstID(from), func(m *engine.Message) (bool, error) {
		shown, err := v.showsOnDay(m)
		if shown {
			day = dayOf(m.ID)
		}
		return !shown, err
	})
	return day, err
}

// previousDay returns the last day with a page before a day; zero if none is near.
func (v *view) previousDay(before time.Time) (day time.Time, err error) {
	if firstID(before).Compare(v.publication.From()) <= 0 {
		return time.Time{}, nil
	}
	err = v.backwards(firstID(before), func(m *engine.Message) (bool, error) {
		shown, err := v.showsOnDay(m)
		if shown {
			day = dayOf(m.ID)
		}
		return !shown, err
	})
	return day, err
}

// years returns the years that have pages, in order.
func (v *view) years() ([]int, error) {
	return shared(v, "years", func(v *view) (years []int, _ error) {
		for from := time.Unix(0, 0); ; {
			day, err := v.firstDay(from)
			if err != nil || day.IsZero() {
				return years, err
			}
			years = append(years, day.Year())
			from = newYear(day.Year() + 1)
		}
	})
}

// days returns the days of a year that have pages, in order. It seeks from each to the next.
func (v *view) days(year int) ([]time.Time, error) {
	return shared(v, "days "+strconv.Itoa(year), func(v *view) (days []time.Time, _ error) {
		for from := newYear(year); ; {
			day, err := v.firstDay(from)
			if err != nil || day.Year() != year {
				return days, err
			}
			days = append(days, day)
			from = day.AddDate(0, 0, 1)
		}
	})
}

// activeThread is a thread with a public root and a public reply.
type activeThread struct{ root, lastReply engine.ID }

// newestThreads returns the threads that were answered last, among the messages that one page may examine. It
// leaves out a thread whose root is not public: that has no title, and its replies are on the pages of their days.
func (v *view) newestThreads() ([]activeThread, error) {
	return shared(v, "newest threads", func(v *view) ([]activeThread, error) {
		var threads []activeThread
		seen := map[engine.ID]bool{}
		err := v.backwards(engine.ID{}, func(m *engine.Message) (bool, error) {
			if m.ReplyTo.IsZero() || seen[m.ReplyTo] {
				return true, nil
			}
			shown, err := v.shows(m)
			if err != nil || !shown {
				return true, err
			}
			seen[m.ReplyTo] = true
			rootShown, err := v.showsID(m.ReplyTo)
			if err != nil {
				return false, err
			}
			if rootShown {
				threads = append(threads, activeThread{root: m.ReplyTo, lastReply: m.ID})
			}
			return len(threads) < listedThreads, nil
		})
		if err != nil {
			return nil, err
		}
		return threads, nil
	})
}
