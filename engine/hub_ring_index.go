package engine

import (
	"cmp"
	"slices"
)

// ringIndex finds what of the hub's ring concerns a session without a look at
// the rest: after a storm thousands ask, and each has missed what was posted in
// all rooms.
type ringIndex struct {
	next   uint64          // number of the next entry
	lists  map[ID][]*entry // in order, by room or user (see entry.subjects)
	crowds []*entry        // in order: those by which more than crowd users joined or left
	run    int             // how many of the last entries are of one origin
	origin Origin          // of these
}

// crowd is the most users whose lists one entry is put on.
const crowd = 64

// subjects returns the rooms and users that an entry concerns, but for a crowd of members.
func (en *entry) subjects() []ID {
	ids := append(make([]ID, 0, 4), en.room)
	if len(en.deliveries) == 1 && !en.broken {
		if _, marker := en.deliveries[0].notice.(*ReadNotice); marker { // in a large room, of its user alone
			ids = ids[:0]
		}
	}
	add := func(id ID) {
		if !id.IsZero() && !slices.Contains(ids, id) {
			ids = append(ids, id)
		}
	}
	for i := range en.deliveries {
		add(en.deliveries[i].room)
		add(en.deliveries[i].user)
	}
	if en.revoke != nil {
		add(en.revoke.user)
	}
	add(en.blocker)
	if en.profile {
		add(allUsers)
	}
	if !en.crowded() {
		for _, id := range en.joined {
			add(id)
		}
		for _, id := range en.left {
			add(id)
		}
	}
	return ids
}

func (en *entry) crowded() bool { return len(en.joined)+len(en.left) > crowd }

func (x *ringIndex) add(en *entry) {
	if x.lists == nil {
		x.lists = map[ID][]*entry{}
	}
	en.number = x.next
	x.next++
	for _, id := range en.subjects() {
		x.lists[id] = append(x.lists[id], en)
	}
	if en.crowded() {
		x.crowds = append(x.crowds, en)
	}
	if en.origin != x.origin {
		x.origin, x.run = en.origin, 0
	}
	x.run++
}

// drop forgets the oldest entry.
func (x *ringIndex) drop(en *entry) {
	for _, id := range en.subjects() {
		if left := withoutFirst(x.lists[id]); len(left) > 0 {
			x.lists[id] = left
		} else {
			delete(x.lists, id)
		}
	}
	if en.crowded() {
		x.crowds = withoutFirst(x.crowds)
	}
}

func withoutFirst(list []*entry) []*entry {
	list[0] = nil
	return list[1:]
}

// unseen reports whether a position covers none of the ring's last entries.
func (x *ringIndex) unseen(last []*entry, from Position) bool {
	if len(last) <= x.run { // one origin's, and so in order of seq
		return last[0].seq > from.Seq(x.origin)
	}
	return !slices.ContainsFunc(last, func(en *entry) bool { return en.seq <= from.Seq(en.origin) })
}

// concerning returns, in order, the entries from a number on that mean anything
// to a user who is in rooms then, and in those that they join on the way.
func (x *ringIndex) concerning(user ID, rooms []ID, since uint64) (list []*entry) {
	for _, room := range rooms {
		list = append(list, atOrAfter(x.lists[room], since)...)
	}
	mine := slices.Clone(atOrAfter(x.lists[user], since))
	for _, en := range atOrAfter(x.crowds, since) {
		if slices.Contains(en.joined, user) || slices.Contains(en.left, user) {
			mine = append(mine, en)
		}
	}
	for _, en := range mine {
		if slices.Contains(en.joined, user) {
			list = append(list, atOrAfter(x.lists[en.room], en.number)...)
		}
	}
	list = slices.Concat(list, mine, atOrAfter(x.lists[allUsers], since))
	slices.SortFunc(list, func(a, b *entry) int { return cmp.Compare(a.number, b.number) })
	return slices.Compact(list)
}

// atOrAfter returns the entries of a list in order that have a number or a higher one.
func atOrAfter(list []*entry, number uint64) []*entry {
	i, _ := slices.BinarySearchFunc(list, number, func(en *entry, n uint64) int { return cmp.Compare(en.number, n) })
	return list[i:]
}
