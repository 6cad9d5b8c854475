package engine

import (
	"context"
	"errors"
	"fmt"
	"slices"
)

// maxBlocks bounds what one user blocks, because all of it is listed at once.
const maxBlocks = 1000

// Blocklist is an optional interface of Store: without it nobody can block anybody.
type Blocklist interface {
	// Blocks lists what a user blocks, in order of ID.
	Blocks(user ID) ([]ID, error)
	Blocked(user, target ID) (bool, error)
}

// Block has the caller block a user or a room, or ends that. A blocked user cannot write to
// them in a direct room, nor add them to rooms. Nobody can add them to a blocked room. A
// target need not exist: that would tell which private rooms do.
func (e *Engine) Block(ctx context.Context, who *Identity, target ID, block bool) (Receipt, error) {
	list, ok := e.store.(Blocklist)
	if !ok {
		return Receipt{}, &Error{Code: CodeUnavailable, Message: "this store does not support blocking"}
	}
	if target == who.User || target.IsZero() {
		return Receipt{}, invalidField("id", "malformed", "specify another user, or a room")
	}
	return e.write(ctx, func(b *batch) error {
		blocked, err := list.Blocks(who.User)
		if err != nil || slices.Contains(blocked, target) == block {
			return err
		}
		if block && len(blocked) >= maxBlocks {
			return &Error{Code: CodeConflict, Message: fmt.Sprintf("nobody can block more than %d users and rooms", maxBlocks)}
		}
		return b.append(&Event{Kind: KindBlocked, User: who.User, Payload: &Blocked{Target: target, Lifted: !block}})
	})
}

// BlockedBy lists the users that the caller blocks, and the IDs of everything else.
func (e *Engine) BlockedBy(who *Identity) (users []User, rooms []ID, err error) {
	list, ok := e.store.(Blocklist)
	if !ok {
		return nil, nil, nil
	}
	targets, err := list.Blocks(who.User)
	for _, id := range targets {
		switch u, err := e.shownUser(who, id.String()); {
		case err == nil:
			users = append(users, u)
		case errors.Is(err, ErrNotFound):
			rooms = append(rooms, id)
		default:
			return nil, nil, err
		}
	}
	return users, rooms, err
}

var errBlocked = &Error{Code: CodeForbidden, Message: "this user does not accept this from you"}

// accepts returns errBlocked if a user blocks any of the targets.
func (e *Engine) accepts(user ID, targets ...ID) error {
	list, ok := e.store.(Blocklist)
	for _, t := range targets {
		if !ok || t == user {
			continue
		}
		if blocked, err := list.Blocked(user, t); err != nil || blocked {
			if err == nil {
				err = errBlocked
			}
			return err
		}
	}
	return nil
}

// acceptsPost returns errBlocked if the author writes to one person who blocks them. In rooms
// of more people each client hides the messages of users whom its own user blocks.
func (e *Engine) acceptsPost(author ID, r Room) error {
	if !r.Direct || r.Members != 2 {
		return nil
	}
	members, err := e.store.Members(r.ID, ID{}, 2)
	for _, m := range members {
		if err == nil {
			err = e.accepts(m.ID, author)
		}
	}
	return err
}
