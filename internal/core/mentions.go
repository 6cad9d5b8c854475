package core

import (
	"errors"
	"fmt"
	"slices"

	"github.com/klatch-chat/klatch/internal/mentions"
)

// mentions returns the members that a body names with @name, and whether it
// names all with @room, @all, @everyone, @here or @channel. A body that names more
// than the limits allow is refused, because nobody would know who of them was called.
func (e *Engine) mentions(room ID, body string) (users []ID, everyone bool, err error) {
	seen := map[string]bool{}
	for _, name := range mentions.Names(body) {
		if isEveryone(name) {
			everyone = true
			continue
		}
		if seen[name] {
			continue
		}
		if seen[name] = true; len(seen) > maxLookups {
			return nil, false, InvalidField("body", "too_long", fmt.Sprintf("a message may contain at most %d different @names", maxLookups))
		}
		id, err := e.memberNamed(room, name)
		if err != nil {
			return nil, false, err
		}
		everyone = everyone || id.IsZero() && name == channelName
		if id.IsZero() || slices.Contains(users, id) {
			continue
		}
		if len(users) == maxMentions {
			return nil, false, InvalidField("body", "too_long", fmt.Sprintf("a message may mention at most %d members; @room mentions all", maxMentions))
		}
		users = append(users, id)
	}
	return users, everyone, nil
}

// everyoneNames are not for users: a mention of them names the whole room.
var everyoneNames = []string{"room", "all", "everyone", "here"}

// channelName mentions the whole room too, but released versions allow it as a
// username: in a room with such a member, it mentions only that member.
const channelName = "channel"

func isEveryone(name string) bool { return slices.Contains(everyoneNames, name) }

// memberNamed returns a room's member by name; zero if there is none.
func (e *Engine) memberNamed(room ID, name string) (ID, error) {
	id, err := e.store.UserNamed(name)
	if errors.Is(err, ErrNotFound) {
		return ID{}, nil
	}
	if err != nil {
		return ID{}, err
	}
	role, err := e.store.Role(room, id)
	if err != nil || role == RoleNone {
		return ID{}, err
	}
	return id, nil
}
