package groups

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/feature"
)

// GroupChange names a group, and the people to add and remove.
type GroupChange struct {
	Name   string   `json:"name" schema:"Name" arg:"NAME"`
	Add    []string `json:"add,omitempty" schema:"Ref,maxItems=100" flag:"add" usage:"a USER to add; up to 100 times"`
	Remove []string `json:"remove,omitempty" schema:"Ref,maxItems=100" flag:"remove" usage:"a USER to remove; up to 100 times"`
	// Claim is NAME=VALUE. Each single sign-on that has the claim adds or removes its person. Empty ends that.
	Claim *string `json:"claim,omitempty" schema:"maxLength=500" flag:"claim" usage:"follow a CLAIM of the identity provider, such as groups=design; empty ends that"`
}

var (
	errAppMode = &engine.Error{Code: engine.CodeConflict, Message: "in app mode there are no groups"}
	errDirect  = &engine.Error{Code: engine.CodeConflict, Message: "the members of a direct room cannot change"}
	errTaken   = &engine.Error{Code: engine.CodeConflict, Message: "this name already mentions a user or a whole room", Fields: []engine.FieldError{{Field: "name", Code: "taken"}}}
)

func checkName(name string) error {
	switch err := engine.CheckName("name", name); {
	case err != nil:
		return err
	case strings.Trim(name, "-_.") != name: // a mention would end before it
		return feature.Invalid("name", "malformed", "name must begin and end with a letter or digit")
	case name == "channel" || engine.CheckUsername(name) != nil:
		return errTaken
	}
	return nil
}

// isFormerName asks package formernames, which imports this one.
func isFormerName(e *engine.Engine, name string) bool {
	lastOwner := engine.Slot[func(*engine.Engine, string) (engine.ID, error)](e).Load()
	if lastOwner == nil {
		return false
	}
	_, err := (*lastOwner)(e, name)
	return err == nil
}

func find(e *engine.Engine, field string, refs []string) (ids []engine.ID, err error) {
	if len(refs) > feature.MaxNamed {
		return nil, feature.Invalid(field, "too_long", "too many users in the request")
	}
	for _, ref := range refs {
		u, err := e.FindUser(ref)
		if err != nil {
			return nil, feature.Unknown(field, fmt.Sprintf("user %.100q", ref), err)
		}
		ids = append(ids, u.ID)
	}
	return ids, nil
}

func set(ctx context.Context, c *feature.Call, in GroupChange) (_ Group, err error) {
	e, name := c.Engine, engine.NormalName(in.Name)
	if e.AppMode() {
		return Group{}, errAppMode
	}
	added, err1 := find(e, "add", in.Add)
	removed, err2 := find(e, "remove", in.Remove)
	claim, err3 := parseClaim(in.Claim)
	if err := cmp.Or(checkName(name), err1, err2, err3); err != nil {
		return Group{}, err
	}
	former := isFormerName(e, name)
	var g group
	named := sorted(slices.Concat(added, removed))
	c.Receipt, err = e.WriteSized(ctx, engine.MaxRecordValue+len(named)*engine.WriteOverhead, func(b *engine.Batch) (err error) {
		g, err = load(b.Tx, idOf(name))
		created := errors.Is(err, engine.ErrNotFound)
		switch {
		case !created:
		case len(added) == 0 && len(removed) > 0: // probably a typo
			err = feature.Invalid("name", "unknown", fmt.Sprintf("there is no group %q", name))
		case former:
			err = &engine.Error{Code: engine.CodeConflict, Message: "this name mentions its former owner for 90 days after the rename", Fields: errTaken.Fields}
		default:
			g, err = create(b, name)
		}
		before := g.Listed
		if err == nil {
			err = g.change(b, c.Who.User, named, removed)
		}
		switch {
		case err != nil || in.Claim == nil:
		case claim == "":
			err = claims.RemoveIn(b, engine.OfServer, g.key)
		default:
			err = claims.SetIn(b, engine.OfServer, g.key, claim)
		}
		if err != nil || !created && slices.Equal(before, g.Listed) {
			return err
		}
		return records.SetIn(b, engine.OfServer, g.ID.String(), g)
	})
	if err != nil {
		return Group{}, err
	}
	rooms, err := attachedRooms(e.Store())
	for _, room := range rooms[g.key] {
		if err == nil {
			err = applyInSteps(ctx, e, &c.Receipt, room, named)
		}
	}
	if err != nil {
		return Group{}, err
	}
	return g.view(e.Store(), maxListed)
}

// create returns a new group, whose record the caller saves.
func create(b *engine.Batch, name string) (group, error) {
	g := group{ID: idOf(name), Name: name}
	all, err := b.Tx.Records(engine.ID{}, records.Name)
	_, unnamed := b.Tx.UserNamed(name)
	switch err = cmp.Or(err, engine.IgnoreNotFound(unnamed)); {
	case err != nil:
	case unnamed == nil:
		err = errTaken
	case len(all) >= maxGroups:
		err = &engine.Error{Code: engine.CodeConflict, Message: fmt.Sprintf("the limit of %d is reached: remove one first", maxGroups), Err: engine.ErrRecordLimit}
	default:
		err = g.renew(b)
	}
	return g, err
}

// change adds the named people, except those whom it removes. It replaces Listed with a new slice.
func (g *group) change(b *engine.Batch, by engine.ID, named, removed []engine.ID) error {
	listed, err1 := withoutDeleted(b.Tx, g.Listed)
	named, err2 := withoutDeleted(b.Tx, named)
	err := cmp.Or(err1, err2)
	g.Listed = listed
	for i := 0; err == nil && i < len(named); i++ {
		in, failed := g.has(b.Tx, named[i])
		switch leaves := slices.Contains(removed, named[i]); {
		case failed != nil:
			err = failed
		case in && leaves:
			err = g.audit(b, by, "leave_group", named[i])
		case !in && !leaves:
			err = g.audit(b, by, "join_group", named[i])
		}
	}
	for i := 0; err == nil && i < len(removed); i++ {
		err = g.remove(b, removed[i])
	}
	for _, user := range named {
		if err == nil && !slices.Contains(removed, user) {
			err = g.add(b, user, true)
		}
	}
	g.Listed = sorted(g.Listed)
	return err
}

func remove(ctx context.Context, c *feature.Call, none feature.None) (_ feature.None, err error) {
	var rooms []engine.ID
	c.Receipt, err = c.Engine.Write(ctx, func(b *engine.Batch) error {
		g, err1 := load(b.Tx, c.Object)
		all, err2 := attachedRooms(b.Store())
		if err := cmp.Or(err1, err2); err != nil {
			return err
		}
		rooms = all[g.key]
		return cmp.Or(records.RemoveIn(b, engine.OfServer, g.ID.String()), g.renew(b))
	})
	for i := 0; err == nil && i < len(rooms); i++ {
		err = reconcileRoom(ctx, c, rooms[i])
	}
	return none, err
}

func reconcileRoom(ctx context.Context, c *feature.Call, room engine.ID) error {
	users, err := outdated(c.Engine, room)
	if err != nil || c.Engine.AppMode() {
		return err
	}
	return applyInSteps(ctx, c.Engine, &c.Receipt, room, users)
}

// attach returns the handler that attaches a group to a room, or detaches it.
func attach(on bool) feature.Handler {
	return feature.Handle(func(ctx context.Context, c *feature.Call, none feature.None) (feature.None, error) {
		if c.Engine.AppMode() {
			return none, errAppMode
		}
		err := c.Update(ctx, func(u *engine.Update) error {
			g, err1 := load(u, c.Object)
			r, err2 := u.Room(c.Room)
			switch err := cmp.Or(err1, err2); {
			case err != nil:
				return err
			case !on:
				return attachments.Remove(u, engine.OfServer, g.attachmentKey(r.ID))
			case r.Direct:
				return errDirect
			case r.Archived:
				return engine.ErrArchived
			}
			return attachments.Set(u, engine.OfServer, g.attachmentKey(r.ID), true)
		})
		if err != nil {
			return none, err
		}
		return none, reconcileRoom(ctx, c, c.Room)
	})
}
