// Package categories lets administrators group rooms in everybody's sidebar.
//
// The server owns all records: one lists the categories in order, and one for each room names its
// category. So a list costs as much as the user has rooms, but no more than there are sorted rooms. A user
// learns only of their own rooms and, unless they administer, only of the categories of those. That is
// why the notice has no content.
package categories

import (
	"context"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/feature"
	"github.com/klatch-chat/klatch/internal/lifecycle"
)

const (
	maxCategories = 20
	maxName       = 40 // characters
	maxRooms      = 1000

	noticeType    = "categories_changed"
	noticeSummary = "An administrator has changed the categories of rooms: list them again"
)

var (
	names   = engine.RecordType[[]CategoryName]{Name: "category.list", Owner: lifecycle.Server}
	places  = engine.RecordType[string]{Name: "category.room", Owner: lifecycle.Server, Key: lifecycle.Key{lifecycle.Room}, Limit: maxRooms}
	validID = regexp.MustCompile(`^[a-z0-9-]{1,16}$`)
)

// Feature is the feature.
var Feature = feature.Feature{
	Name: "category", Summary: "categories of rooms",
	Records: lifecycle.List(names, places),
	Operations: []feature.Operation{{
		ID: "listCategories", Access: feature.Account, Summary: "List the categories of your rooms; for administrators also the others",
		Method: "GET", Path: "/me/categories", Handler: feature.Handle(list),
	}, {
		ID: "adminSetCategories", Access: feature.Admin, Summary: "Replace the list of categories. The rooms of a removed one have none",
		Method: "PUT", Path: "/admin/categories",
		Example: `{"items":[{"id":"teams","name":"Teams"}]}`, Handler: feature.Handle(setNames),
	}, {
		ID: "adminSetRoomCategory", Access: feature.Admin, Summary: "Put a room into a category, or into none",
		Method: "PUT", Path: "/admin/rooms/{room}/category", Errors: feature.Conflict,
		Example: `{"category":""}`, Handler: feature.Handle(place),
	}},
	Notices: []feature.Notice{
		feature.Notify(engine.Prompt, noticeType, noticeSummary, names, notice[[]CategoryName]),
		feature.Notify(engine.Prompt, noticeType, noticeSummary, places, notice[string]),
	},
}

// CategoryName names a category of rooms.
type CategoryName struct {
	ID   string `json:"id"`   // of your choice: up to 16 of a-z, 0-9 and -
	Name string `json:"name"` // up to 40 characters
}

// CategoryNames is all categories in their order, at most 20.
type CategoryNames struct {
	Items []CategoryName `json:"items"`
}

// Category is a category with those of its rooms that the user is in.
type Category struct {
	CategoryName
	Rooms []engine.ID `json:"rooms"`
}

// CategoryList is a user's categories in their order.
type CategoryList struct {
	Items []Category `json:"items"`
}

// RoomCategory is the category of a room.
type RoomCategory struct {
	Category string `json:"category"` // its id; empty for none
}

// CategoriesChanged says that the list of categories is outdated.
type CategoriesChanged struct {
	Type string `json:"type"` // categories_changed
}

func notice[T any](engine.Record[T], bool) *CategoriesChanged { return &CategoriesChanged{noticeType} }

func has(all []CategoryName, id string) bool {
	return slices.ContainsFunc(all, func(c CategoryName) bool { return c.ID == id })
}

// placements has the category of each sorted room.
var placements = engine.Derived[map[engine.ID]string]{Build: func(e *engine.Engine, _ engine.ID, marks *engine.Marks) (map[engine.ID]string, error) {
	marks.Add(e, places.Subject())
	stored, err := places.List(e.Store(), engine.OfServer)
	placed := make(map[engine.ID]string, len(stored))
	for _, p := range stored {
		room, _ := engine.ParseID(p.Key)
		placed[room] = p.Value
	}
	return placed, err
}}

// placedRooms returns a user's rooms by category, in order of ID.
func placedRooms(e *engine.Engine, user engine.ID) (map[string][]engine.ID, error) {
	store := e.Store()
	placed, err1 := placements.Get(e, engine.ID{})
	joined, err2 := store.RoomsOf(user, engine.ID{}, len(placed)+1)
	if len(joined) > len(placed) {
		joined, err2 = engine.Each(slices.SortedFunc(maps.Keys(placed), engine.ID.Compare), func(room engine.ID) (engine.Membership, error) {
			role, err := store.Role(room, user)
			if err == nil && role != engine.RoleNone {
				_, err = store.Room(room)
			}
			return engine.Membership{Room: room, Role: role}, err
		})
	}
	rooms := map[string][]engine.ID{}
	for _, m := range joined {
		if category, ok := placed[m.Room]; ok && m.Role != engine.RoleNone {
			rooms[category] = append(rooms[category], m.Room)
		}
	}
	return rooms, engine.FirstError(err1, err2)
}

func list(_ context.Context, c *feature.Call, _ feature.None) (CategoryList, error) {
	l, store := CategoryList{[]Category{}}, c.Engine.Store()
	all, _, err := names.Get(store, engine.OfServer, "")
	if err != nil || len(all) == 0 {
		return l, err
	}
	rooms, err := placedRooms(c.Engine, c.Who.User)
	if err != nil {
		return l, err
	}
	admin := c.Engine.Administers(c.Who) == nil
	for _, name := range all {
		if admin || len(rooms[name.ID]) > 0 {
			l.Items = append(l.Items, Category{name, append([]engine.ID{}, rooms[name.ID]...)})
		}
	}
	return l, nil
}

func setNames(ctx context.Context, c *feature.Call, in CategoryNames) (none feature.None, err error) {
	if in.Items == nil {
		return none, feature.Invalid("items", "required", "items is missing: send an empty list to remove all categories")
	}
	if len(in.Items) > maxCategories {
		return none, feature.Invalid("items", "too_long", fmt.Sprintf("there may be at most %d categories", maxCategories))
	}
	for i, item := range in.Items {
		if !validID.MatchString(item.ID) || has(in.Items[:i], item.ID) {
			return none, feature.Invalid("id", "malformed", "each category needs its own id: up to 16 of a-z, 0-9 and -")
		}
		in.Items[i].Name = strings.TrimSpace(item.Name)
		if err := engine.CheckText("name", in.Items[i].Name, 1, maxName); err != nil {
			return none, err
		}
	}
	var listed []string
	for _, item := range in.Items {
		listed = append(listed, item.Name)
	}
	engine.CompleteAudit(ctx, feature.Detail("items", strings.Join(listed, ", ")))
	return none, c.Update(ctx, func(u *engine.Update) error {
		return engine.FirstError(prune(u, in.Items), names.Set(u, engine.OfServer, "", in.Items))
	})
}

// prune removes the places whose category or room is gone.
func prune(u *engine.Update, all []CategoryName) error {
	placed, err := places.List(u, engine.OfServer)
	for i := 0; err == nil && i < len(placed); i++ {
		room, _ := engine.ParseID(placed[i].Key)
		if _, err = u.Room(room); err != nil || !has(all, placed[i].Value) {
			err = engine.FirstError(engine.IgnoreNotFound(err), places.Remove(u, engine.OfServer, placed[i].Key))
		}
	}
	return err
}

var errDirect = &engine.Error{Code: engine.CodeConflict, Message: "a direct room has no category"}

// auditCategory gives the audit log the name of a category, in place of its id.
func auditCategory(ctx context.Context, e *engine.Engine, id string) error {
	all, _, err := names.Get(e.Store(), engine.OfServer, "")
	if err != nil {
		return err
	}
	for _, category := range all {
		if category.ID == id {
			engine.CompleteAudit(ctx, feature.Detail("category", category.Name))
		}
	}
	return nil
}

func place(ctx context.Context, c *feature.Call, in RoomCategory) (feature.None, error) {
	if err := auditCategory(ctx, c.Engine, in.Category); err != nil {
		return feature.None{}, err
	}
	return feature.None{}, c.Update(ctx, func(u *engine.Update) error {
		room, err1 := u.Room(c.Room)
		all, _, err2 := names.Get(u, engine.OfServer, "")
		switch err := engine.FirstError(err1, err2); {
		case err != nil:
			return err
		case room.Direct:
			return errDirect
		case in.Category == "":
			return places.Remove(u, engine.OfServer, c.Room.String())
		case !has(all, in.Category):
			return feature.Invalid("category", "unknown", "there is no such category")
		}
		return engine.FirstError(prune(u, all), places.Set(u, engine.OfServer, c.Room.String(), in.Category))
	})
}
