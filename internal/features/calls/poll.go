package calls

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/feature"
)

const (
	tick         = 500 * time.Millisecond // hurried rooms are polled at each
	ticksPerPoll = 4
	hurryFor     = 3 * time.Second
	maxFailures  = 3 // polls in a row, after which nobody counts as present
	election     = "calls"
)

// presence is what a node knows of a room in LiveKit.
type presence struct {
	participants []participant // in order of admission
	sid          string        // of the room, which LiveKit keeps for a while after all have left
	used         bool          // media has worked in the room with this SID; after a crash, a failed resume creates an empty one
	unread       bool          // the last poll could not read the participants
	sightings
}

// participant is a connection to a call.
type participant struct {
	participantInfo
	ticket
	allowed level // by this node's state
	agreed  level // the last level on which this node and LiveKit have agreed; excluded: none
}

func (p *participant) user() engine.ID { return p.Session.User }

// has reports whether a user is connected or connecting, and may stay.
func (p presence) has(user engine.ID) bool {
	return slices.ContainsFunc(p.participants, func(p participant) bool { return p.user() == user && p.allowed != excluded })
}

// active returns the participants whose media works, and who may stay.
func (p presence) active() (users []engine.ID) {
	for i := range p.participants {
		if p := &p.participants[i]; p.State == "ACTIVE" && p.allowed != excluded {
			users = append(users, p.user())
		}
	}
	return users
}

// present returns the result of the last poll.
func (s *service) present() map[engine.ID]presence {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.rooms
}

// hurry polls a room more often, because it is about to change.
func (s *service) hurry(room engine.ID) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if !room.IsZero() {
		s.hurried[room] = time.Now().Add(hurryFor)
	}
}

func (s *service) hurriedRooms() []engine.ID {
	s.mu.Lock()
	defer s.mu.Unlock()
	maps.DeleteFunc(s.hurried, func(_ engine.ID, until time.Time) bool { return time.Now().After(until) })
	return slices.Collect(maps.Keys(s.hurried))
}

func (s *service) run(ticks <-chan time.Time) {
	defer feature.Elected(s.engine, election, false)
	opened, stopOpened := openCalls.Watch(s.engine)
	defer stopOpened()
	decided, stopDecided := decisions.Watch(s.engine)
	defer stopDecided()
	var polledAt, warnedAt time.Time
	for {
		var err error
		select {
		case <-s.ctx.Done():
			return
		case <-opened:
			err = s.publish()
		case <-decided:
			err = s.publish()
		case <-ticks:
			if hurried := s.hurriedRooms(); time.Since(polledAt) > ticksPerPoll*tick-tick/2 {
				polledAt = time.Now()
				err = s.pollAll()
			} else if len(hurried) > 0 && s.failures == 0 {
				err = s.pollRooms(maps.Clone(s.rooms), hurried)
			}
		}
		if err != nil && s.ctx.Err() == nil && time.Since(warnedAt) > time.Minute {
			warnedAt = time.Now()
			s.engine.Logger().Warn("could not update calls; run klatch admin calls check", "err", err)
		}
	}
}

// pollAll polls every room of this installation that LiveKit has.
func (s *service) pollAll() error {
	prefix, err1 := s.prefix()
	rooms, err2 := s.livekit.listRooms(s.ctx)
	err, now := cmp.Or(err1, err2), s.engine.Now()
	s.polls.Note(now, err2)
	if err != nil {
		s.failures++
	} else if s.failures > 0 {
		s.failures, s.backAt = 0, now
	}
	next := map[engine.ID]presence{}
	for room, p := range s.rooms {
		if err != nil && s.failures < maxFailures {
			next[room] = p
		} else if err != nil || min(now.Sub(p.activeAt), now.Sub(s.backAt)) < 4*rejoinGrace {
			next[room] = presence{sightings: p.sightings}
		}
	}
	var listed []engine.ID
	for _, info := range rooms {
		if rest, ours := strings.CutPrefix(info.Name, prefix); ours && prefix != "" {
			if room, err := engine.ParseID(rest); err == nil {
				p := s.rooms[room]
				p.sid, p.used = info.SID, p.used && (p.sid == info.SID || p.sid == "") // a hurried poll reads no SID
				p.unread = true
				next[room], listed = p, append(listed, room)
			}
		}
	}
	return cmp.Or(err, s.pollRooms(next, listed), s.closeOverdue())
}

// pollRooms reads the participants of some rooms into next, which then becomes the present state. A room that
// cannot be read keeps its participants, and delays no other.
func (s *service) pollRooms(next map[engine.ID]presence, rooms []engine.ID) error {
	prefix, err := s.prefix()
	if err != nil {
		return err
	}
	var mu sync.Mutex
	var requests errgroup.Group
	requests.SetLimit(maxRequests)
	ctx, cancel := s.step()
	defer cancel()
	var read []engine.ID
	for _, room := range rooms {
		requests.Go(func() error {
			list, err := s.livekit.listParticipants(ctx, prefix+room.String())
			if err == nil {
				mu.Lock()
				defer mu.Unlock()
				p := next[room]
				p.participants, p.unread = s.participantsOf(room, list), false
				p.used = p.used || slices.ContainsFunc(list, func(p participantInfo) bool { return p.State == "ACTIVE" })
				next[room], read = p, append(read, room)
			}
			return err
		})
	}
	err = cmp.Or(requests.Wait(), s.enforce(prefix, next, read))
	for _, room := range read {
		p := next[room]
		p.note(s.engine.Now())
		next[room] = p
	}
	s.mu.Lock()
	s.rooms = next
	s.mu.Unlock()
	// The state comes first: in a large room it then reaches everybody with the line.
	return cmp.Or(err, s.publish(), s.record())
}

// step returns the context of one step of a poll. It bounds the step however many requests time out.
func (s *service) step() (context.Context, context.CancelFunc) {
	return context.WithTimeout(s.ctx, 2*apiTimeout)
}

// participantsOf opens the tickets of new participants, and keeps what is known of the others.
func (s *service) participantsOf(room engine.ID, list []participantInfo) []participant {
	known, all := s.rooms[room].participants, make([]participant, len(list))
	for i, info := range list {
		if at := slices.IndexFunc(known, func(p participant) bool { return p.SID == info.SID }); at >= 0 {
			all[i] = known[at]
		} else {
			all[i].ticket = s.tickets.open(&info, room)
		}
		all[i].participantInfo = info
	}
	slices.SortFunc(all, byAdmission)
	return all
}

func byAdmission(a, b participant) int {
	return cmp.Or(cmp.Compare(a.At, b.At), strings.Compare(a.SID, b.SID))
}
