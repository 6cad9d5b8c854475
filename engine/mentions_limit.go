package engine

import (
	"slices"

	"github.com/klatch-chat/klatch/internal/lifecycle"
)

// An author without PermitNotifyMany may mention only a few people with one message, whether by @room,
// groups or names. A message that would reach more is stored with fewer mentions: first without @room, then
// without its groups, then without its names. A refusal would lose the posts of programs that know no such
// rule. Keeping the first few names would leave readers guessing who was notified.
//
// A message and its edits count together. Once an edit has removed a mention, the message no longer shows whom
// it has reached, so a record has their number. Two nodes that edit it at once may each use up the rest.

// How many people a message may mention if its author lacks PermitNotifyMany.
const (
	memberMentionLimit   = 20
	newcomerMentionLimit = 5
)

// mentionTotals has the number of people whom a message and its edits have mentioned.
var mentionTotals = RecordType[int]{Name: "message.mentioned", Owner: lifecycle.Message, NoCopy: true}

// MentionLimit returns how many other people a user's message in a room may mention; zero if the policy sets
// no limit. A direct room has none, and the moderators of a room count as moderators in it.
func (e *Engine) MentionLimit(who *Identity, room ID) (int, error) {
	if who.User == SystemUserID {
		return 0, nil
	}
	r, err := e.store.Room(room)
	if err != nil || r.Direct {
		return 0, err
	}
	permitted, err := e.Has(e.store, who, PermitNotifyMany)
	if err != nil || permitted && !r.ThreadReplies {
		return 0, err
	}
	role, err := e.store.Role(room, who.User)
	if err != nil {
		return 0, err
	}
	if permitted { // a member's reply must not become an announcement
		trusted, err := e.Trusted(who, role)
		if err != nil || trusted {
			return 0, err
		}
	}
	least, err := ChosenRank(e.store, PermitNotifyMany)
	if err != nil {
		return 0, err
	}
	if role >= RoleModerator && least.Admits(RankModerator) {
		return 0, nil
	}
	rank, err := e.RankOf(e.store, who)
	if err != nil {
		return 0, err
	}
	if rank == RankNewcomer {
		return newcomerMentionLimit, nil
	}
	return memberMentionLimit, nil
}

// MayMentionEveryone reports whether an author with a MentionLimit may notify a whole room that they are in.
func MayMentionEveryone(r Room, limit int) bool { return limit == 0 || r.Members-1 <= limit }

// mentionSet is whom a body mentions, before the limit applies.
type mentionSet struct {
	author   ID
	users    []ID // those whom it names, then the members of its groups
	named    int  // how many of users it names
	everyone bool
	limit    int // zero: the author may mention the whole room
}

// withLimit adds the limit that applies in a room of the present size.
func (e *Engine) withLimit(m mentionSet, author *Identity, room ID) (mentionSet, error) {
	limit, err := e.MentionLimit(author, room)
	if err != nil || limit == 0 {
		return m, err
	}
	r, err := e.store.Room(room)
	if err != nil {
		return mentionSet{}, err
	}
	if !MayMentionEveryone(r, limit) {
		m.limit = limit
	}
	return m, nil
}

// stored returns the mentions of an event. before are those that the message has now, and total is how many
// people it has mentioned so far.
func (m mentionSet) stored(before []ID, total int) (users []ID, everyone bool) {
	if m.limit == 0 {
		return storedMentions(m.users, m.named), m.everyone
	}
	names := m.users[:m.named]
	if total+m.countNew(m.users, before) <= m.limit {
		return m.users, false
	}
	if total+m.countNew(names, before) <= m.limit {
		return names, false
	}
	for _, id := range names {
		if slices.Contains(before, id) {
			users = append(users, id)
		}
	}
	return users, false
}

// countNew counts the users, other than the author, whom before lacks.
func (m mentionSet) countNew(users, before []ID) int {
	n := 0
	for _, id := range users {
		if id != m.author && !slices.Contains(before, id) {
			n++
		}
	}
	return n
}

// postedMentions returns the mentions of a new message.
func (e *Engine) postedMentions(author *Identity, room ID, body string) (users []ID, everyone bool, err error) {
	m, err := e.mentions(author, room, body, nil)
	if err != nil {
		return nil, false, err
	}
	if m.everyone || len(m.users) > newcomerMentionLimit {
		m, err = e.withLimit(m, author, room)
		if err != nil {
			return nil, false, err
		}
	}
	users, everyone = m.stored(nil, 0)
	return users, everyone, nil
}

// limitEdit gives an edit the mentions that its message may still have, and records their total. It runs in
// the committer, so that concurrent edits share one limit.
func (m mentionSet) limitEdit(b *Batch, room ID, edit *Edited) error {
	if m.limit == 0 {
		return nil
	}
	old, err := b.Tx.Message(room, edit.Message, ID{})
	if err != nil {
		return err
	}
	owner := RecordOwner{Room: room, Message: edit.Message}
	recorded, _, err := mentionTotals.Get(b.Tx, owner, "")
	if err != nil {
		return err
	}
	total := max(recorded, m.countNew(old.Mentions, nil))
	if old.Everyone || old.MentionCount > 0 {
		total = max(total, m.limit)
	}

	edit.Mentions, edit.Everyone = m.stored(old.Mentions, total)
	total += m.countNew(edit.Mentions, old.Mentions)
	if total == max(recorded, m.countNew(edit.Mentions, nil)) {
		return nil
	}
	return mentionTotals.SetIn(b, owner, "", total)
}
