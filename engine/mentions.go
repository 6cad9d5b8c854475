package engine

import (
	"errors"
	"fmt"
	"slices"

	"github.com/klatch-chat/klatch/internal/text/mentions"
)

// mentions returns the members that a body names with @name or through groups, and whether it
// names all with @room, @all, @everyone, @here or @channel. A body that names more
// than the limits allow is refused, because nobody would know who of them was called.
// kept has the names that stand for their former owners.
func (e *Engine) mentions(author *Identity, room ID, body string, kept map[string]ID) (mentionSet, error) {
	names, possible, everyone, err := e.mentionedNames(body)
	if err != nil {
		return mentionSet{}, err
	}
	m := mentionSet{author: author.User, everyone: everyone}
	if len(names) == 0 {
		return m, nil
	}
	m.users, err = e.namedMembers(room, names, possible, kept)
	if err != nil {
		return mentionSet{}, err
	}
	m.named = len(m.users)

	resolve := Slot[MentionResolver](e).Load()
	if resolve == nil {
		return m, nil
	}
	m.users, err = (*resolve)(e, author, room, names, m.users)
	if err != nil {
		return mentionSet{}, err
	}
	if len(m.users) > MaxCrowd {
		return mentionSet{}, tooManyMentions(MaxCrowd)
	}
	return m, nil
}

// WouldMention reports whether a body would mention a member of a room, or everybody.
func (e *Engine) WouldMention(author *Identity, room ID, body string) bool {
	m, err := e.mentions(author, room, body, nil)
	return err == nil && (m.everyone || len(m.users) > 0)
}

// Mentions returns the members whom a new post with a body would mention, within its author's limit.
func (e *Engine) Mentions(author *Identity, room ID, body string) (users []ID, everyone bool, err error) {
	return e.postedMentions(author, room, body)
}

// namedMembers returns the members of a room who have some names.
func (e *Engine) namedMembers(room ID, names []string, possible map[string]bool, kept map[string]ID) ([]ID, error) {
	var users []ID
	for _, name := range names {
		id := kept[name]
		if id.IsZero() {
			var err error
			id, err = e.mentionedUser(name, possible == nil || possible[name])
			if errors.Is(err, ErrNotFound) {
				continue
			}
			if err != nil {
				return nil, err
			}
		}
		role, err := e.ActingRole(room, id)
		if IgnoreNotFound(err) != nil {
			return nil, err
		}
		if role != RoleNone && !slices.Contains(users, id) {
			users = append(users, id)
		}
		if len(users) > maxMentions {
			return nil, tooManyMentions(maxMentions)
		}
	}
	return users, nil
}

func tooManyMentions(limit int) error {
	return InvalidField("body", "too_long", fmt.Sprintf("a message may mention at most %d members; @room mentions all", limit))
}

// MentionResolver adds to users the members that some names stand for. Users may have those names too. It may
// stop once it has exceeded the author's MentionLimit. An engine uses the one in its Slot.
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

// editedMentions gives an edit the mentions of its body. The caller must call limitEdit of the result before it
// appends the edit. Former names keep their users (package formernames).
func (e *Engine) editedMentions(who *Identity, old Message, edit *Edited) (mentionSet, error) {
	author := who
	if who.User != old.User {
		author = &Identity{User: old.User}
	}
	var kept map[string]ID
	var err error
	find := Slot[func(*Engine, Message) (map[string]ID, error)](e).Load()
	if find != nil && len(old.Mentions) > 0 {
		kept, err = (*find)(e, old)
		if err != nil {
			return mentionSet{}, err
		}
	}
	m, err := e.mentions(author, old.Room, edit.Body, kept)
	if err != nil {
		return mentionSet{}, err
	}
	m, err = e.withLimit(m, author, old.Room)
	if err != nil {
		return mentionSet{}, err
	}
	edit.Mentions, edit.Everyone = m.stored(nil, 0)
	return m, nil
}
