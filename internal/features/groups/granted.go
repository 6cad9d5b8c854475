package groups

import (
	"cmp"
	"context"
	"crypto/sha256"
	"slices"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/feature"
)

// groupsByRoom caches the attached groups of all rooms, in order of name.
var groupsByRoom = engine.Derived[map[engine.ID][]group]{Build: func(e *engine.Engine, _ engine.ID, marks *engine.Marks) (map[engine.ID][]group, error) {
	for _, s := range []engine.Subject{records.Subject(), generations.Subject(), attachments.Subject()} {
		marks.Add(e, s)
	}
	all, err := catalog.Get(e, engine.ID{})
	if len(all) == 0 || err != nil {
		return nil, err
	}
	attached, err := attachedRooms(e.Store())
	byRoom := map[engine.ID][]group{}
	for _, g := range all {
		for _, room := range attached[g.key] {
			byRoom[room] = append(byRoom[room], g)
		}
	}
	return byRoom, err
}}

// Granting returns engine.Member.Group for a page of a room's members, or nil if the caller sees none. The result
// is shared. A room without groups costs no read, and neither does a page that was listed before.
func Granting(e *engine.Engine, who *engine.Identity, room engine.ID, users []engine.ID) ([]string, error) {
	if byRoom, err := groupsByRoom.Get(e, engine.ID{}); err != nil || byRoom[room] == nil || e.Restricted(who) || engine.ScopeOf(who).HasRooms() {
		return nil, err
	}
	page := sha256.New()
	for i := range users {
		page.Write(users[i][:])
	}
	names, err := engine.Part(e, page.Sum(slices.Concat([]byte("granting"), room[:])), nil, func(marks *engine.Marks) (*[]string, int, error) {
		for _, s := range append(subjects(e), attachments.Subject(), seats.Subject()) {
			marks.Add(e, s)
		}
		const stringSize = 16
		names, err := readGranting(e, room, users)
		return &names, len(names) * stringSize, err
	})
	return *names, err
}

func readGranting(e *engine.Engine, room engine.ID, users []engine.ID) ([]string, error) {
	names := make([]string, len(users))
	byRoom, err := groupsByRoom.Get(e, engine.ID{})
	for _, g := range byRoom[room] {
		people, failed := rosters.Get(e, g.ID)
		err = cmp.Or(err, failed)
		for i := 0; err == nil && i < len(users); i++ {
			if names[i] != "" || !engine.HasID(people, users[i]) {
				continue
			}
			var seated bool
			if _, seated, err = seats.Get(e.Store(), engine.OfServer, keyOf(room, users[i])); seated {
				names[i] = g.Name
			}
		}
	}
	return names, err
}

// Label sets Group in a page of a room's members.
func Label(e *engine.Engine, who *engine.Identity, room engine.ID, page []engine.Member) error {
	users := make([]engine.ID, len(page))
	for i := range page {
		users[i] = page[i].ID
	}
	names, err := Granting(e, who, room, users)
	for i, name := range names {
		page[i].Group = name
	}
	return err
}

var errNoMember = &engine.Error{Code: engine.CodeConflict, Message: "the user is not a member of this room: add them first"}

// Keep is the handler that makes a membership permanent.
func Keep(ctx context.Context, c *feature.Call, none feature.None) (feature.None, error) {
	user, err := c.Engine.FindUser(c.Path["user"])
	if err != nil {
		return none, err
	}
	c.User = user.ID
	return none, c.Update(ctx, func(u *engine.Update) error {
		_, err1 := u.Room(c.Room)
		role, err2 := u.Role(c.Room, user.ID)
		if err := cmp.Or(err1, err2); err != nil || role == engine.RoleNone { // their seat keeps them out
			return engine.FirstError(err, errNoMember)
		}
		return seats.Remove(u, engine.OfServer, keyOf(c.Room, user.ID))
	})
}
