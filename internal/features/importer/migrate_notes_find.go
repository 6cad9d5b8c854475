package importer

import (
	"cmp"
	"context"
	"net/url"
	"slices"
	"strings"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/features/accounts"
)

// Nothing marks the rooms that v0.3.0 named after a person, and their IDs come from keys that only the export
// has. But the log has the import's plan. Such a room is in a plan without a manifest, is private, has one
// member who owns it, and has exactly the name that v0.3.0 derived from a username of that member.

// personalPrefix is what v0.3.0 put before the username.
const personalPrefix = "notes-"

// candidate is a room, as a plan has created it, that meets all conditions except perhaps that on the username.
type candidate struct {
	id, owner   engine.ID
	name, title string
	hasTopic    bool
}

// isNamedAfter reports whether the room has its name from one of its owner's usernames. An erased one is
// empty, and could have been any: it is better that a channel loses its name than that a person's name stays.
func (c candidate) isNamedAfter(usernames []string) bool {
	shown, ok := strings.CutPrefix(cmp.Or(c.title, c.name), personalPrefix)
	if !ok {
		return false
	}
	return slices.ContainsFunc(usernames, func(username string) bool {
		if username == "" {
			// Only conversations of Mattermost have topics, and their keys are known.
			if c.hasTopic && c.id != engine.DerivedID("imported room", "direct,"+url.PathEscape(shown)) {
				return false
			}
			username = shown
		} else if username == accounts.WithoutSuffix(shown) {
			username = shown
		}
		_, err := freeName(slug(personalPrefix+username), c.id, map[string]bool{}, func(name string) (bool, error) { return name == c.name, nil })
		return err == nil
	})
}

// planCache has the candidates of each import, so that a node reads its log once.
type planCache map[engine.Origin]cachedPlan

type cachedPlan struct {
	last  uint64
	rooms []candidate
}

func (plans planCache) candidates(ctx context.Context, store engine.Store) (all []candidate, _ error) {
	for origin, last := range store.Position().All() {
		if origin.Imported() && plans[origin].last != last {
			rooms, err := readCandidates(ctx, store, origin, last)
			if err != nil {
				return nil, err
			}
			plans[origin] = cachedPlan{last, rooms}
		}
		all = append(all, plans[origin].rooms...)
	}
	return all, nil
}

func readCandidates(ctx context.Context, store engine.Store, origin engine.Origin, last uint64) (list []candidate, _ error) {
	var c *candidate // the last of the list: a plan has the events of a room together
	for entry, err := range store.Events(origin, 0, last) {
		if err := cmp.Or(err, ctx.Err()); err != nil || entry.Kind == engine.KindPosted { // a log of messages is no plan
			return nil, err
		}
		if entry.Kind != engine.KindRoomCreated && entry.Kind != engine.KindRecordSet && (c == nil || entry.Room != c.id) {
			continue
		}
		ev, err := entry.Load()
		if err != nil {
			return nil, err
		}
		switch p := ev.Payload.(type) {
		case *engine.RecordSet:
			if p.Type == manifests.Name {
				return nil, nil
			}
		case *engine.RoomCreated:
			if p.Private && strings.HasPrefix(p.Name, personalPrefix) {
				list = append(list, candidate{id: ev.Room, name: p.Name, hasTopic: p.Topic != ""})
				c = &list[len(list)-1]
			}
		case *engine.RoomDetails:
			if p.Title != nil {
				c.title = *p.Title
			}
		case *engine.MemberSet:
			if p.Role == engine.RoleOwner && c.owner.IsZero() {
				c.owner = ev.User
			} else {
				list, c = list[:len(list)-1], nil
			}
		}
	}
	return slices.DeleteFunc(list, func(c candidate) bool { return c.owner.IsZero() }), nil
}

// allUsernames returns every username that each account has had. It scans the whole log.
func allUsernames(ctx context.Context, store engine.Store) (map[engine.ID][]string, error) {
	names := map[engine.ID][]string{}
	for origin, last := range store.Position().All() {
		for entry, err := range store.Events(origin, 0, last) {
			if err := cmp.Or(err, ctx.Err()); err != nil {
				return nil, err
			}
			if entry.Kind != engine.KindUserCreated && entry.Kind != engine.KindUserUpdated {
				continue
			}
			ev, err := entry.Load()
			if err != nil {
				return nil, err
			}
			switch p := ev.Payload.(type) {
			case *engine.UserCreated:
				names[ev.User] = append(names[ev.User], p.Username)
			case *engine.UserUpdated:
				if p.Username != nil {
					names[ev.User] = append(names[ev.User], *p.Username)
				}
			}
		}
	}
	return names, nil
}
