package storage

import (
	"slices"
	"sync/atomic"

	"github.com/klatch-chat/klatch/engine"
)

// userTable is in front of Ristretto for users, of whom each page of messages or members needs up to
// a hundred. A hit takes no lock, allocates nothing, and touches half as much memory. Each user has two
// possible slots.
type userTable [][2]atomic.Pointer[markedUser]

type markedUser struct {
	mark [1]engine.Mark
	engine.User
}

// newUserTable returns a table that adds at most a quarter to a cache of this size. The two share their strings.
func newUserTable(cacheBytes int64) userTable {
	const slotBytes = 160
	return make(userTable, min(groupShards, max(1, cacheBytes/4/(2*slotBytes))))
}

func (c *cache) user(id engine.ID, load func() (engine.User, error)) (engine.User, error) {
	tag := engine.About(engine.AboutUser, id, engine.ID{})
	mark := c.mark(&tag)
	slots, free := &c.users[int(mark.Place)%len(c.users)], 1
	for i := range slots {
		u := slots[i].Load()
		if u != nil && u.ID != id {
			continue
		}
		if u != nil && u.mark[0] == mark && !c.bypasses(u.mark[:]) {
			c.hits.Add(1)
			return u.User, nil
		}
		free = i
		break
	}
	u, err := cached(c, tag, tag, tag, 128, load)
	if err == nil {
		slots[free].Store(&markedUser{[1]engine.Mark{mark}, u})
	}
	return u, err
}

// fillUsers completes the members whose users are in the table, and returns the others. Each look-up waits
// for memory three times. In short loops without atomic writes the processor overlaps those waits.
func (c *cache) fillUsers(members []engine.Member) (missing []*engine.Member) {
	var found [32]struct {
		mark  [1]engine.Mark
		users [2]*markedUser
	}
	for chunk := range slices.Chunk(members, len(found)) {
		for i := range chunk {
			tag := engine.About(engine.AboutUser, chunk[i].ID, engine.ID{})
			found[i].mark[0].Place = c.shard(&tag)
		}
		for i := range chunk {
			mark := &found[i].mark[0]
			slots := &c.users[int(mark.Place)%len(c.users)]
			mark.Number, found[i].users = c.versions[mark.Place].Load(), [2]*markedUser{slots[0].Load(), slots[1].Load()}
		}
		for i := range chunk {
			u := found[i].users[0]
			if u == nil || u.ID != chunk[i].ID {
				u = found[i].users[1]
			}
			if u != nil && u.ID == chunk[i].ID && u.mark == found[i].mark && !c.bypasses(u.mark[:]) {
				chunk[i].User = u.User
			} else {
				missing = append(missing, &chunk[i])
			}
		}
	}
	c.hits.Add(uint64(len(members) - len(missing)))
	return missing
}
