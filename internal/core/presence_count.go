package core

import "time"

// These bound one run; the next run continues.
const (
	countTime = 20 * time.Millisecond
	countStep = 64 // users that are checked between two looks at the clock
)

// Among thousands of members somebody connects every second, so their count would be a write each second to
// everybody who has the room open. On a node with delayCrowd sessions, those with Watch.SlowCounts
// receive it only once in so many runs.
const slowCountRuns = 10

// onlineCounter counts the online users of large rooms: users with a session on this node, and
// users of peers who are members. It must look up the latter one by one, so a count may
// take several runs. Only the goroutine of presence uses it.
type onlineCounter struct {
	presence *presence

	queue  []ID // rooms to count again, oldest first
	queued map[ID]struct{}

	slow map[ID]*PresenceNotice // by room: the counts that wait for tellSlow
	runs int

	// The current count; room is zero if there is none.
	room   ID
	here   map[ID]struct{}
	others []ID // users of peers who have not been checked yet
	online int
}

func (c *onlineCounter) add(room ID) {
	c.presence.crowds[room] = struct{}{}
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
		e.hub.tellFolded(n.Type, &delivery{room: c.room, notice: n}, countedRooms(false))
		c.slow[c.room] = n
		c.end()
	}
}

// tellSlow follows each run.
func (c *onlineCounter) tellSlow() {
	h := c.presence.engine.hub
	c.runs++
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.count >= delayCrowd && c.runs%slowCountRuns != 0 {
		return
	}
	for room, n := range c.slow {
		for s := range h.memberWatchers[room] {
			if s.watch.SlowCounts {
				h.foldLocked(&fold{subject: foldSubject{kind: "slow count"}, delivery: delivery{room: room, notice: n}, only: countedRooms(true)})
				break
			}
		}
	}
	clear(c.slow)
}

// countedRooms selects the rooms whose counts a session receives at one of the two paces.
func countedRooms(slow bool) func(*Watch) []ID {
	return func(w *Watch) []ID {
		if w.SlowCounts != slow {
			return nil
		}
		return w.Members
	}
}

func (c *onlineCounter) end() { c.room, c.here, c.others = ID{}, nil, nil }
