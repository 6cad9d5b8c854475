package roster

import (
	"context"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/feature"
	"github.com/klatch-chat/klatch/internal/lifecycle"
)

var duties = engine.RecordType[string]{Name: "roster.duty", Owner: lifecycle.User, Key: lifecycle.Key{lifecycle.Room}, Personal: true}

var Feature = feature.Feature{
	Name: "roster", Summary: "the members of a room, with their duties",
	Records: lifecycle.List(duties),
	Operations: []feature.Operation{{
		ID: "listRoster", Access: feature.RoomRead, Summary: "List a room's members with their roles and duties",
		Method: "GET", Path: "/rooms/{room}/roster", Paged: true, Command: "list",
		Params: []feature.Parameter{{
			Name: "role", Schema: "RoleInRoom", Description: "Only members with this role. A page may then be short or empty although next is set",
			Flag: "role", Usage: "list only members with this ROLE",
		}},
		Handler: feature.Handle(list),
	}, {
		ID: "setDuty", Access: feature.RoomWrite, Summary: "Say what you do in a room",
		Method: "PUT", Path: "/rooms/{room}/duty", Example: `{"duty":"minutes"}`, Handler: feature.Handle(set),
	}},
}

// NewDuty is what the caller does in a room.
type NewDuty struct {
	Duty string `json:"duty" schema:"maxLength=40"`
}

func set(ctx context.Context, c *feature.Call, in NewDuty) (feature.None, error) {
	if _, err := c.Engine.Authorize(c.Who, c.Room, engine.RightPost); err != nil {
		return feature.None{}, err
	}
	if err := engine.CheckText("duty", in.Duty, 0, 40); err != nil {
		return feature.None{}, err
	}
	err := c.Update(ctx, func(u *engine.Update) error {
		return duties.Set(u, engine.OfUser(c.Who.User), c.Room.String(), in.Duty)
	})
	return feature.None{}, err
}

// RosterEntry is a member of a room.
type RosterEntry struct {
	Username string      `json:"username" schema:"ShownName"`
	Role     engine.Role `json:"role"` // in the room
	Duty     string      `json:"duty,omitempty"`
}

// Roster is a page of members.
type Roster feature.List[RosterEntry]

func list(_ context.Context, c *feature.Call, _ feature.None) (Roster, error) {
	var role engine.Role
	if err := role.UnmarshalText([]byte(c.Query.Get("role"))); err != nil {
		return Roster{}, err
	}
	return feature.Page(c, func(after engine.ID, limit int) ([]RosterEntry, engine.ID, error) {
		return readEntries(c, role, after, limit)
	})
}

// readEntries returns the entries among some members, and the ID to continue after; zero at the end.
func readEntries(c *feature.Call, role engine.Role, after engine.ID, limit int) ([]RosterEntry, engine.ID, error) {
	members, err := c.Engine.Store().Members(c.Room, after, limit+1)
	if err != nil {
		return nil, engine.ID{}, err
	}
	var next engine.ID
	if len(members) > limit {
		members = members[:limit]
		next = members[limit-1].ID
	}
	var entries []RosterEntry
	for _, m := range members {
		if role != engine.RoleNone && m.RoomRole != role {
			continue
		}
		duty, _, err := duties.Get(c.Engine.Store(), engine.OfUser(m.ID), c.Room.String())
		if err != nil {
			return nil, engine.ID{}, err
		}
		entries = append(entries, RosterEntry{Username: m.Username, Role: m.RoomRole, Duty: duty})
	}
	return entries, next, nil
}

// Rows implements feature.Table.
func (r *Roster) Rows() [][]string {
	return feature.Rows("USERNAME,ROLE,DUTY", r.Items, func(e RosterEntry) []string {
		return []string{e.Username, e.Role.String(), e.Duty}
	})
}
