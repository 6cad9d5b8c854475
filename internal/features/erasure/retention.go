package erasure

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/feature"
)

// Retention is how long the server keeps messages.
type Retention struct {
	Keep    int64 `json:"keep_s" schema:"minimum=0"` // 0: forever
	Enabled bool  `json:"enabled"`                   // an administrator has enabled retention
	// StoreFormat is 2, or 1 until the store has switched.
	StoreFormat int `json:"store_format,omitempty"`
	// BlockedBy lists the members for which the switch to format 2 waits. Retention cannot be enabled until then.
	BlockedBy []ErasureNode `json:"blocked_by"`
	// Paused says why this node would expire nothing at present.
	Paused string `json:"paused,omitempty"`
	// Delay is how much later messages expire, at most, because no node was running or a clock has
	// jumped. Confirming a retention again ends its delay.
	Delay int64           `json:"delay_s" schema:"minimum=0"`
	Rooms []RetentionRoom `json:"rooms"` // in order of id
}

// RetentionRoom is a room that has its own retention, or is on hold.
type RetentionRoom struct {
	Room    engine.ID `json:"room"`
	Name    string    `json:"name"` // empty for a direct or deleted room
	Deleted bool      `json:"deleted,omitempty"`
	Keep    *int64    `json:"keep_s" schema:"minimum=0"` // null: as the server; 0: forever
	Hold    *Hold     `json:"hold,omitempty"`
}

// own returns the retention of a room that differs from the server, or nil.
func (s setting) own(ofServer policy) *int64 {
	if s == (setting{}) {
		return nil
	}
	return new(s.inForce(ofServer).Keep)
}

func getRetention(_ context.Context, c *feature.Call, _ feature.None) (Retention, error) {
	s, from := serviceOf(c.Engine), c.Engine.Store()
	ofServer, err1 := serverPolicy(from)
	settings, err2 := roomSettings(from)
	held, err3 := HeldRooms(from)
	now, err4 := s.clock.read(from, c.Engine.Newest()+1)
	if err := cmp.Or(err1, err2, err3, err4); err != nil {
		return Retention{}, err
	}
	r := Retention{Keep: ofServer.Keep, Enabled: s.enabled(), StoreFormat: from.Format(), BlockedBy: s.blockers(), Rooms: []RetentionRoom{}}
	rooms, delay, inUse := map[engine.ID]RetentionRoom{}, now.delay(ofServer), ofServer.Keep != 0
	for id, own := range settings {
		room, err := from.Room(id)
		if errors.Is(err, engine.ErrNotFound) || own == (setting{}) {
			continue
		} else if err != nil {
			return r, err
		}
		p := own.inForce(ofServer)
		rooms[id] = RetentionRoom{Room: id, Name: room.Name, Keep: &p.Keep}
		delay, inUse = max(delay, now.delay(p)), inUse || p.Keep != 0
	}
	for _, h := range held {
		rooms[h.Room] = RetentionRoom{h.Room, h.Name, h.Deleted, rooms[h.Room].Keep, &h.Hold}
	}
	r.Rooms = slices.AppendSeq(r.Rooms, maps.Values(rooms))
	slices.SortFunc(r.Rooms, func(a, b RetentionRoom) int { return a.Room.Compare(b.Room) })
	if r.Delay = int64(delay / time.Second); inUse && !r.Enabled {
		r.Paused = "retention is not enabled: run klatch admin retention enable"
	} else if inUse {
		r.Paused = s.obstacle()
	}
	return r, nil
}

// RoomRetention is how long a room keeps messages. In all its times 0 means forever.
type RoomRetention struct {
	Keep   int64  `json:"keep_s" schema:"minimum=0"` // in force
	Own    *int64 `json:"own_s" schema:"minimum=0"`  // null: as the server
	Server int64  `json:"server_s" schema:"minimum=0"`
	// Max is the most that the room's owners may choose: the server's time, or the one that an
	// administrator has set for the room.
	Max int64 `json:"max_s" schema:"minimum=0"`
	// Enabled is false until an administrator has first used retention. Owners cannot set one before.
	Enabled bool  `json:"enabled"`
	Hold    *Hold `json:"hold,omitempty"` // only for administrators
}

// authorize checks that the caller has a right in the room, and reports whether they administer the
// server. Below /admin that suffices, also for archived and direct rooms.
func authorize(c *feature.Call, right engine.Right) (admin bool, err error) {
	if c.Admin {
		_, err = c.Engine.Store().Room(c.Room)
		return true, err
	}
	_, err = c.Engine.Authorize(c.Who, c.Room, right)
	return c.Engine.Administers(c.Who) == nil, err
}

func getRoomRetention(_ context.Context, c *feature.Call, _ feature.None) (r RoomRetention, err error) {
	admin, err := authorize(c, engine.RightRead)
	if err != nil {
		return r, err
	}
	from := c.Engine.Store()
	ofServer, err1 := serverPolicy(from)
	own, err2 := roomSetting(from, c.Room)
	r = RoomRetention{
		Keep: own.inForce(ofServer).Keep, Own: own.own(ofServer), Server: ofServer.Keep, Max: own.limit(ofServer).Keep,
		Enabled: serviceOf(c.Engine).enabled(),
	}
	if admin {
		r.Hold, err = holdOf(from, c.Room)
	}
	return r, cmp.Or(err, err1, err2)
}
