package rooms

import (
	"context"
	"fmt"
	"sync"

	"github.com/klatch-chat/klatch/engine"
)

// These bound the rooms of one user, because Ready lists all of them in one frame (I6).
// Direct rooms count separately, because others create them. Rooms in the token of
// another backend have no bound: that backend decides which rooms its users are in, and
// refusing one room would lock them out completely. Bots, and rooms that administrators have
// archived, have none either: only administrators make those.
const (
	maxRoomsPerUser  = 5000
	maxDirectPerUser = 25_000
)

// roomAllowance remembers how many more rooms users may join before their rooms are counted
// again, so that joining does not list them each time. Concurrent joins, and joins on other
// nodes, may exceed the limit slightly. That is acceptable, because it protects memory.
type roomAllowance struct {
	mu   sync.Mutex
	left map[roomsOf]int
}

// roomsOf names the rooms of a user, or their direct rooms.
type roomsOf struct {
	User   engine.ID
	Direct bool
	Added  bool // another member adds them, which leaves a fifth of the limit for rooms of their own choice
}

// allowanceTable bounds the number of users that are remembered. When it is reached all are
// forgotten, and are counted again when they join a room.
const allowanceTable = 1 << 14

func allowanceOf(e *engine.Engine) *roomAllowance {
	slot := engine.Slot[roomAllowance](e)
	if slot.Load() == nil {
		slot.CompareAndSwap(nil, &roomAllowance{})
	}
	return slot.Load()
}

// take uses up one room of the allowance, if any is left.
func (a *roomAllowance) take(of roomsOf) bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.left[of] == 0 {
		return false
	}
	a.left[of]--
	return true
}

func (a *roomAllowance) set(of roomsOf, left int) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.left == nil || len(a.left) >= allowanceTable {
		a.left = map[roomsOf]int{}
	}
	a.left[of] = left
}

// MayJoin refuses a user who is in as many rooms as allowed.
func MayJoin(e *engine.Engine, user engine.ID, direct bool) error {
	return admitRoom(e, roomsOf{User: user, Direct: direct})
}

// admitRoom is MayJoin for any kind of membership.
func admitRoom(e *engine.Engine, of roomsOf) error {
	most, sort, limit := maxRoomsPerUser, "rooms", "which is the limit"
	if of.Direct {
		most, sort = maxDirectPerUser, "direct rooms"
	}
	if of.Added {
		most, limit = most-most/5, "so other members cannot add them to more"
	}
	allowance := allowanceOf(e)
	if allowance.take(of) {
		return nil
	}
	u, err := e.Store().User(of.User)
	if engine.IgnoreNotFound(err) != nil || u.Bot && !of.Added {
		return err
	}
	have, err := countRooms(e, of)
	if err != nil {
		return err
	}
	if have >= most {
		return &engine.Error{Code: engine.CodeForbidden, Message: fmt.Sprintf("%s is in %d %s, %s", u.Username, have, sort, limit)}
	}
	allowance.set(of, (most-have)/2)
	return nil
}

// countRooms counts a user's rooms, except those that administrators have archived.
func countRooms(e *engine.Engine, of roomsOf) (n int, err error) {
	err = e.EachOpenRoomOf(context.Background(), of.User, func(m engine.Membership) error {
		if r, err := e.Store().Room(m.Room); err == nil && r.Direct == of.Direct {
			n++
		}
		return nil
	})
	if err != nil || of.Direct {
		return n, err
	}
	archived, err := countArchivedByOwners(e, of.User)
	if err != nil {
		return 0, err
	}
	return n + archived, nil
}
