package core

import "time"

// These bound one run; the next run continues.
const (
	countTime = 20 * time.Millisecond
	countStep = 64 // users that are checked between two looks at the clock
)

// onlineCounter counts the online users of large rooms: users with a session on this node, and
// users of peers who are members. It must look up the latter one by one, so a count may
// take several runs. Only the goroutine of presence uses it.
type onlineCounter struct {
	presence *presence

	queue  []ID // rooms to count again, oldest first
	queued map[ID]struct{}

	// The current count; room is zero if there is none.
	room   ID
	here   map[ID]struct{}
	others []ID // users of peers who have not been checked yet
	online int
}

func (c *onlineCounter) add(room ID) {
	if _, ok := c.queued[room]; !ok {
		c.queued[room] = struct{}{}
		c.queue = append(c.queue, room)
	}
}

// run counts as many rooms as the time allows, and sends the counts. It makes some progress
// in any case.
func (c *onlineCounter) run() {
	start := time.Now()
	var others []ID // read once, because many rooms may change together
	for {
		if c.room.IsZero() {
			if len(c.queue) == 0 {
				return
			}
			if others == nil {
				others = c.presence.remoteUsers()
			}
			c.begin(others)
		}
		c.step()
		if time.Since(start) >= countTime {
			return
		}
	}
}

func (c *onlineCounter) begin(others []ID) {
	c.room, c.queue = c.queue[0], c.queue[1:]
	delete(c.queued, c.room)
	c.here, c.others = c.presence.engine.hub.usersIn(c.room), others
	c.online = len(c.here)
}

// step checks some more users, and sends the count after the last one.
func (c *onlineCounter) step() {
	e := c.presence.engine
	n := min(countStep, len(c.others))
	for _, user := range c.others[:n] {
		if _, ok := c.here[user]; ok {
			continue
		}
		role, err := e.store.Role(c.room, user)
		if err != nil {
			e.log.Error("could not count the online users of a room", "room", c.room, "err", err)
			c.end()
			return
		}
		if role != RoleNone {
			c.online++
		}
	}
	if c.others = c.others[n:]; len(c.others) == 0 {
		n := &PresenceNotice{Type: "presence", Room: c.room, Online: new(c.online)}
		e.hub.tellFolded(n.Type, &delivery{room: c.room, notice: n}, func(w *Watch) []ID { return w.Members })
		c.end()
	}
}

func (c *onlineCounter) end() { c.room, c.here, c.others = ID{}, nil, nil }
