package engine

import (
	"context"
	"errors"
	"strings"
	"time"
)

// purgeStep is how many messages, and rooms without any, one step of a purge scans.
const purgeStep = 1000

// The pace of a purge. Each deletion sends a frame to each session of the room: clients of
// every version remove a message only on message_deleted, and a cursor may not cover an
// event that has not been sent. So the frames can be neither fewer nor later. Instead,
// commits are small, with time between them for the messages of other users.
const (
	purgeFrames = 10_000      // in one commit
	purgeRate   = 100_000     // frames a second
	purgeTime   = time.Second // after which a step ends; the next one continues
)

// PurgeFilter selects the messages to delete: those that match every field that is set.
type PurgeFilter struct {
	User, Room    ID
	After, Before Time // from After, inclusive, to Before, exclusive
}

// PurgeStep is the result of one step of a purge.
type PurgeStep struct {
	Scanned int     `json:"scanned" schema:"minimum=0"`
	Deleted int     `json:"deleted" schema:"minimum=0"` // in a dry run, the messages that would be deleted
	Next    *string `json:"next" schema:"minLength=1"`  // pass it as cursor to continue; nil at the end
}

// Purge deletes the messages that a filter selects, in bounded steps. cursor is that of the
// step before, or "" to begin. It scans by room and time, because there is no index of
// messages by user.
func (e *Engine) Purge(ctx context.Context, who *Identity, f PurgeFilter, cursor string, dry bool) (PurgeStep, Receipt, error) {
	if err := e.administers(who); err != nil {
		return PurgeStep{}, Receipt{}, err
	}
	p, err := e.newPurge(f, cursor)
	if err != nil {
		return PurgeStep{}, Receipt{}, err
	}
	if err := p.scan(); err != nil {
		return PurgeStep{}, Receipt{}, err
	}
	if dry || len(p.found) == 0 {
		receipt, err := e.settled(ctx)
		return p.step(), receipt, err
	}
	receipt, err := e.purge(ctx, who, p)
	if err != nil {
		return PurgeStep{}, Receipt{}, err
	}
	return p.step(), receipt, nil
}

// purge deletes the messages found. If it runs out of time, the step ends at the last
// deleted one.
func (e *Engine) purge(ctx context.Context, who *Identity, p *purge) (receipt Receipt, err error) {
	begun := time.Now()
	for done := 0; done < len(p.found); {
		if done > 0 && time.Since(begun) >= e.purgeTime {
			p.endAfter(done)
			break
		}
		n, frames := e.hub.purgeable(p.found[done:])
		some := p.found[done : done+n]
		receipt, err = e.manage(ctx, who, n*writeOverhead, func(b *batch) error {
			for _, m := range some {
				if err := b.append(&Event{Kind: KindDeleted, Room: m.Room, User: who.User, Payload: &Deleted{Message: m.Message}}); err != nil {
					return err
				}
			}
			return nil
		})
		if err != nil {
			return receipt, err
		}
		done += n
		select {
		case <-time.After(time.Duration(frames) * time.Second / purgeRate):
		case <-ctx.Done():
			return receipt, ctx.Err()
		}
	}
	return receipt, nil
}

// purgeable returns how many of some messages one commit may delete, at least one, and how
// many frames that takes on this node. Other nodes have about as many sessions.
func (h *hub) purgeable(found []foundMessage) (n, frames int) {
	h.mu.Lock()
	defer h.mu.Unlock()
	for _, m := range found {
		sessions := 0
		if r := h.rooms[m.Room]; r != nil {
			sessions = len(r.sessions)
		}
		if n > 0 && frames+sessions > purgeFrames {
			break
		}
		n++
		frames += sessions
	}
	return n, frames
}

// purge is the state of one step.
type purge struct {
	store   Store
	filter  PurgeFilter
	room    ID // the room that is being scanned; zero at the end
	after   ID // the last scanned message of that room
	looked  int
	scanned int
	found   []foundMessage
}

// foundMessage is a message to delete, and how many had been scanned up to it.
type foundMessage struct {
	MessageRef
	scanned int
}

// endAfter ends the step after some of the messages that it found.
func (p *purge) endAfter(found int) {
	p.found = p.found[:found]
	last := p.found[found-1]
	p.room, p.after, p.scanned = last.Room, last.Message, last.scanned
}

func (e *Engine) newPurge(f PurgeFilter, cursor string) (*purge, error) {
	if f == (PurgeFilter{}) {
		return nil, invalidField("user", "required", "specify a user, a room or a time")
	}
	if f.After < 0 || f.Before < 0 { // would act as no bound
		return nil, invalidField("before", "malformed", "no message can be that old")
	}
	if !f.Room.IsZero() {
		if _, err := e.store.Room(f.Room); err != nil {
			return nil, err
		}
	}
	p := &purge{store: e.store, filter: f}
	if cursor == "" {
		return p, p.next()
	}
	room, message, _ := strings.Cut(cursor, ".")
	var err1, err2 error
	p.room, err1 = ParseID(room)
	p.after, err2 = ParseID(message)
	if err1 != nil || err2 != nil || (!f.Room.IsZero() && f.Room != p.room) {
		return nil, invalidField("cursor", "malformed", "the cursor is not valid for this purge")
	}
	return p, nil
}

// next moves to the first message of the next room.
func (p *purge) next() error {
	before := p.room
	p.room = ID{}
	p.after = ID{len(ID{}) - 1: 1} // before every message; zero would mean the newest
	if p.filter.After > 0 {
		p.after = MakeID(StampAt(p.filter.After.Std()), 0)
	}
	if !p.filter.Room.IsZero() {
		if before.IsZero() {
			p.room = p.filter.Room
		}
		return nil
	}
	ids, err := p.store.Rooms(before, 1)
	if err == nil && len(ids) > 0 {
		p.room = ids[0]
	}
	return err
}

func (p *purge) scan() error {
	for !p.room.IsZero() && p.looked < purgeStep {
		done, err := p.page()
		if err == nil && done {
			p.looked++
			err = p.next()
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// page scans a page of the room. done means that the room has no more messages.
func (p *purge) page() (done bool, err error) {
	page, err := p.store.History(p.room, Range{After: p.after, Limit: min(MaxPage, purgeStep-p.looked)}, ID{})
	if errors.Is(err, ErrNotFound) {
		return true, nil // deleted in the meantime
	}
	if err != nil {
		return false, err
	}
	for i := range page.Items {
		m := &page.Items[i]
		if p.filter.Before > 0 && m.At >= p.filter.Before {
			return true, nil
		}
		p.after = m.ID
		p.looked++
		p.scanned++
		if !m.Deleted && (p.filter.User.IsZero() || p.filter.User == m.User) {
			p.found = append(p.found, foundMessage{MessageRef{p.room, m.ID}, p.scanned})
		}
	}
	return page.Next == nil, nil
}

func (p *purge) step() PurgeStep {
	s := PurgeStep{Scanned: p.scanned, Deleted: len(p.found)}
	if !p.room.IsZero() {
		next := p.room.String() + "." + p.after.String()
		s.Next = &next
	}
	return s
}
