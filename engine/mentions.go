package engine

import (
	"errors"
	"fmt"
	"slices"

	"github.com/klatch-chat/klatch/internal/text/mentions"
)

// mentions returns the members that a body names with @name, and whether it
// names all with @room, @all, @everyone, @here or @channel. A body that names more
// than the limits allow is refused, because nobody would know who of them was called.
// kept has the names that stand for their former owners.
func (e *Engine) mentions(author *Identity, room ID, body string, kept map[string]ID) (users []ID, everyone bool, err error) {
	names, possible, everyone, err := e.mentionedNames(body)
	for i := 0; err == nil && i < len(names) && len(users) <= maxMentions; i++ {
		var role Role
		id := kept[names[i]]
		if id.IsZero() {
			id, err = e.mentionedUser(names[i], possible == nil || possible[names[i]])
		}
		if err == nil {
			role, err = e.store.Role(room, id)
		}
		if err = IgnoreNotFound(err); role != RoleNone && !slices.Contains(users, id) {
			users = append(users, id)
		}
	}
	named, limit := len(users), maxMentions
	if err == nil && len(names) > 0 && named <= limit {
		if resolve := Slot[MentionResolver](e).Load(); resolve != nil {
			users, err = (*resolve)(e, author, room, names, users)
		}
		limit = MaxCrowd
	}
	if len(users) > limit {
		err = InvalidField("body", "too_long", fmt.Sprintf("a message may mention at most %d members; @room mentions all", limit))
	}
	if err != nil {
		return nil, false, err
	}
	return storedMentions(users, named), everyone, nil
}

// MentionResolver adds to users the members that some names stand for. Users may have those names too.
// An engine uses the one in its Slot.
type MentionResolver func(e *Engine, author *Identity, room ID, names []string, users []ID) ([]ID, error)

// fewNames is how many names of a body are looked up one by one. An unknown name costs a read of the
// disk, so more of them are first filtered together.
const fewNames = 8

// mentionedNames returns the different names of a body, in order. If there are many, possible has those that
// users may have.
func (e *Engine) mentionedNames(body string) (names []string, possible map[string]bool, everyone bool, err error) {
	keep := map[string]bool{}
	for _, name := range mentions.Names(body) {
		if isEveryone(name) {
			everyone = true
		} else if !keep[name] {
			keep[name], names = true, append(names, name)
			everyone = everyone || name == channelName
		}
		if len(names) > maxLookups {
			return nil, nil, false, InvalidField("body", "too_long", fmt.Sprintf("a message may contain at most %d different @names", maxLookups))
		}
	}
	if len(names) <= fewNames {
		return names, nil, everyone, nil
	}
	found, err := e.store.PossibleUsernames(names)
	possible = make(map[string]bool, len(found))
	for _, name := range found {
		possible[name] = true
	}
	return names, possible, everyone, err
}

// everyoneNames are not for users: a mention of them names the whole room.
var everyoneNames = []string{"room", "all", "everyone", "here"}

// channelName mentions the whole room too, but released versions allow it as a
// username: in a room with such a member, it also names that member.
const channelName = "channel"

func isEveryone(name string) bool { return slices.Contains(everyoneNames, name) }

// mentionedUser returns the user who has a name, if that is possible, or else its former owner.
func (e *Engine) mentionedUser(name string, possible bool) (ID, error) {
	if possible {
		if id, err := e.store.UserNamed(name); !errors.Is(err, ErrNotFound) {
			return id, err
		}
	}
	return e.formerOwner(name)
}

// formerOwner asks package formernames to whom a name leads that nobody has.
func (e *Engine) formerOwner(name string) (ID, error) {
	if find := Slot[func(*Engine, string) (ID, error)](e).Load(); find != nil {
		return (*find)(e, name)
	}
	return ID{}, ErrNotFound
}

// editedMentions is mentionsBy for a message's new body. Its former names keep their users (package formernames).
func (e *Engine) editedMentions(old Message, body string) (users []ID, everyone bool, err error) {
	var kept map[string]ID
	if find := Slot[func(*Engine, Message) (map[string]ID, error)](e).Load(); find != nil && len(old.Mentions) > 0 {
		if kept, err = (*find)(e, old); err != nil {
			return nil, false, err
		}
	}
	return e.mentionsBy(&Identity{User: old.User}, old.Room, body, kept)
}
