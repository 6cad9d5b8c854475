package seed

import (
	"context"
	"slices"
	"time"

	"github.com/klatch-chat/klatch/bench/company"
	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/features/rooms"
)

// A young and an old company use the same rooms, with the same members and the same kinds of messages, so
// only their past differs. Rooms that nobody opens follow that of the outsiders while the history is
// written, and are then left out of the roster.
const (
	oldAge       = 3 * 365 * 24 * time.Hour
	privateEvery = 3 // of the rooms
	unreadEach   = 2 // rooms of a person that nobody reads
	partnersEach = 6 // direct rooms that a person uses
	veteranEvery = 10
	veteranRooms = 400 // direct ones, in an old company
	// veteranReplies is the percentage of replies that are reserved for veterans. With 5,000 messages for each
	// person, it puts each veteran into 3,000 threads.
	veteranReplies = 40
	conversation   = 20 // messages in a row to one room
	dormantPosts   = 4  // of a direct room that is no longer used
)

// span is a range of Roster.Rooms.
type span struct{ from, to int }

// aged is the state of a company that has an age.
type aged struct {
	small, large, direct, unread span
	played                       int   // rooms that stay in the roster
	threads                      []int // by person: how many they have written in
	pairs                        map[[2]int]bool
}

func (s *seeder) planAgedRooms() {
	plan := func(add func()) span {
		from := len(s.Rooms)
		add()
		return span{from, len(s.Rooms)}
	}
	s.small, s.threads, s.pairs = span{1, len(s.Rooms)}, make([]int, len(s.People)), map[[2]int]bool{}
	s.large = plan(func() {
		for _, percent := range []int{30, 30, 40, 60} {
			s.Rooms = append(s.Rooms, company.Room{Members: s.rng.Perm(s.size)[:s.size*percent/100]})
		}
	})
	s.direct = plan(func() {
		for person := range s.size {
			s.planDirect(person, partnersEach/2, 1)
		}
	})
	s.planOutsiders()
	s.unread = plan(func() { s.divide(unreadEach) })
	for veteran := 0; s.age == company.Old && veteran < s.size; veteran += veteranEvery {
		s.planDirect(veteran, veteranRooms/2, 1)
		s.planDirect(veteran, veteranRooms/2, -1)
	}
}

// planDirect gives a person direct rooms with the next n people in one direction, beyond the range of blocks.
func (s *seeder) planDirect(person, n, direction int) {
	for distance := blocksEach + 1; distance <= min(blocksEach+n, s.size/2); distance++ {
		other := (person + direction*distance + s.size) % s.size
		if pair := [2]int{min(person, other), max(person, other)}; !s.pairs[pair] {
			s.pairs[pair] = true
			s.Rooms = append(s.Rooms, company.Room{Members: pair[:], Direct: true})
		}
	}
}

func (s *seeder) addDirect(b *engine.Batch, i int) error {
	r := &s.Rooms[i]
	users := []engine.ID{s.users[r.Members[0]].User, s.users[r.Members[1]].User}
	slices.SortFunc(users, engine.ID.Compare)
	id, _ := rooms.DirectRoomID(users)
	s.rooms[i].id, r.ID = id, id.String()
	return b.Append(&engine.Event{Kind: engine.KindRoomCreated, Room: id, User: users[0], Payload: &engine.RoomCreated{Private: true, Direct: true,
		Members: []engine.MemberRole{{User: users[0], Role: engine.RoleMember}, {User: users[1], Role: engine.RoleMember}}}})
}

func (s *seeder) isUnread(room int) bool { return s.unread.from <= room && room < s.unread.to }

func (s *seeder) oneOf(rooms span) int { return rooms.from + s.rng.IntN(rooms.to-rooms.from) }

// busyRoom chooses a room that people read.
func (s *seeder) busyRoom() int {
	switch {
	case s.age == "":
		return s.rng.IntN(s.played - 1)
	case s.percent(0.5):
		return company.Hall
	case s.percent(4):
		return s.oneOf(s.large)
	case s.percent(20):
		return s.oneOf(s.direct)
	}
	return s.oneOf(s.small)
}

// addAgedHistory gives each room its first messages, and then adds conversations while the clock runs to the present.
func (s *seeder) addAgedHistory(ctx context.Context) error {
	err := s.bulk(ctx, len(s.Rooms)*dormantPosts, func(b *batch, i int) error {
		room := i / dormantPosts
		err := s.agedPost(b, room)
		s.Rooms[room].Older = []string{s.Rooms[room].Last}
		return err
	})
	if err != nil {
		return err
	}
	defer func() { s.ago = 0 }()
	total, begun, room := s.messages-s.night()/postEvery-len(s.Rooms)*dormantPosts, s.ago, 0
	return s.bulk(ctx, total, func(b *batch, i int) error {
		if i%conversation == 0 {
			s.ago = begun / time.Duration(total) * time.Duration(total-i)
			if room = s.busyRoom(); s.percent(5) {
				room = s.oneOf(s.unread)
			}
			s.sampleOlder(room)
		}
		return s.agedPost(b, room)
	})
}

// sampleOlder keeps a uniform sample of the ends of a room's conversations.
func (s *seeder) sampleOlder(room int) {
	r := &s.Rooms[room]
	if s.rooms[room].conversations++; len(r.Older) < samples {
		r.Older = append(r.Older, r.Last)
	} else if i := s.rng.IntN(s.rooms[room].conversations + 1); i < samples {
		r.Older[i] = r.Last
	}
}

// agedPost adds a message, and sometimes an event that leaves work for an erasure.
func (s *seeder) agedPost(b *batch, room int) error {
	r := &s.rooms[room]
	if s.isUnread(room) { // like a feed of alerts, it has no threads
		p := &engine.Posted{Body: s.texts.Text(room)}
		if s.percent(1) {
			s.mention(p, room)
		}
		return b.append(&engine.Event{Kind: engine.KindPosted, Room: r.id, User: s.users[s.member(room)].User, Payload: p})
	}
	switch err := s.post(b, room); {
	case err != nil:
		return err
	case s.percent(10):
		return s.read(b, room, s.member(room)) // addMarkers supersedes it
	case r.last == r.root && s.percent(10):
		return b.append(&engine.Event{Kind: engine.KindEdited, Room: r.id, User: s.users[r.writers[0]].User, Payload: &engine.Edited{Message: r.root, Body: s.texts.Text(room)}})
	}
	return nil
}

// author chooses the author of a room's newest message. A reserved reply goes to the veteran with the fewest threads.
func (s *seeder) author(room int, reply bool) int {
	r, person := &s.rooms[room], s.member(room)
	switch {
	case s.age == "":
		return person
	case r.last == r.root:
		r.writers = r.writers[:0]
	case !reply:
		return person
	case s.percent(veteranReplies):
		found := false
		for _, m := range s.Rooms[room].Members {
			if m%veteranEvery == 0 && !slices.Contains(r.writers, m) && (!found || s.threads[m] < s.threads[person]) {
				person, found = m, true
			}
		}
	}
	if !slices.Contains(r.writers, person) {
		if r.writers = append(r.writers, person); reply {
			s.threads[person]++
		}
	}
	return person
}

// finishRoster leaves out the rooms that nobody opens.
func (s *seeder) finishRoster() {
	s.Age, s.Rooms = s.age, s.Rooms[:s.played]
	for veteran := 0; s.age != "" && veteran < s.size; veteran += veteranEvery {
		if veteran == 0 || s.threads[veteran] < s.VeteranThreads {
			s.VeteranThreads = s.threads[veteran]
		}
	}
}
