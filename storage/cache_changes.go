package storage

import (
	"slices"

	"github.com/klatch-chat/klatch/engine"
)

// changeList names the messages that the last versions of a shard of AboutAmended have changed, so that
// a reader replaces only those. It is immutable.
//
// Readers can see a batch before its tags are invalidated. So the committer lists its changes before
// that: a list that is loaded after an iterator was opened has every change that the iterator sees. A version
// that rises without an entry, as in an erasure, leaves the list behind, and then anything may have changed.
type changeList struct {
	since, through uint64   // it is complete for the versions after the first, through the second
	changes        []change // oldest first; each message once, however many people react to it
}

type change struct {
	message engine.ID
	version uint64
}

const maxChanges = 12

// listChanges lists what the next version of a shard changes. The zero ID stands for any message.
// Only the committer calls it.
func (c *cache) listChanges(shard uint32, messages []engine.ID) {
	slot, now := &c.changes[shard%groupShards], c.versions[shard].Load()
	l := &changeList{since: now, through: now + 1}
	if len(messages) > maxChanges || slices.Contains(messages, engine.ID{}) {
		l.since = l.through
		slot.Store(l)
		return
	}
	if old := slot.Load(); old != nil && old.through == now {
		l.since = old.since
		l.changes = slices.DeleteFunc(slices.Clone(old.changes), func(o change) bool { return slices.Contains(messages, o.message) })
	}
	if over := len(l.changes) + len(messages) - maxChanges; over > 0 {
		l.since = l.changes[over-1].version
		l.changes = slices.Delete(l.changes, 0, over)
	}
	for _, id := range messages {
		l.changes = append(l.changes, change{id, l.through})
	}
	slot.Store(l)
}

// changedSince returns the changes after a mark of AboutAmended, including those of a batch that is being
// committed, or false if they are not known. It looks at the announcement first: if that has ended by then,
// the version has changed.
func (c *cache) changedSince(m engine.Mark) ([]change, bool) {
	if a := c.pending.Load(); a != nil && a.all {
		return nil, false
	}
	now := c.versions[m.Place].Load()
	l := c.changes[m.Place%groupShards].Load()
	if l == nil || l.through <= m.Number {
		return nil, now == m.Number
	}
	changes := l.changes
	for len(changes) > 0 && changes[0].version <= m.Number {
		changes = changes[1:]
	}
	return changes, l.since <= m.Number && now <= l.through
}
