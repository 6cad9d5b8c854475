package importer

import (
	"encoding/json"
	"errors"
	"maps"
	"slices"
	"strconv"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/features/importer/record"
	"github.com/klatch-chat/klatch/internal/lifecycle"
)

// An older export must not let anybody back in, so a room records how recent its members are.
var (
	// membersAsOf has the time of the newest message in the export from which a room has its members. Only a room
	// that was imported as private has it.
	membersAsOf = engine.RecordType[int64]{Name: "import.members", Owner: lifecycle.Room}
	// guestsAsOf is the same for the guests of a public room, by Room.own.
	guestsAsOf = engine.RecordType[int64]{Name: "import.guests", Owner: lifecycle.Room, Key: lifecycle.Key{lifecycle.Other}, NoCopy: true}
	// lastSeen has the latest record.Room.Sightings of all exports, by a hash of the person's key.
	lastSeen = engine.RecordType[record.Sighting]{Name: "import.seen", Owner: lifecycle.Room, Key: lifecycle.Key{lifecycle.Other}, NoCopy: true}
)

// membersUndone is the value of membersAsOf after an undo, which may have removed all imported members.
const membersUndone = -1

func (p *planner) setDate(t engine.RecordType[int64], room engine.ID, key string) {
	p.emit(engine.KindRecordSet, room, engine.ID{}, &engine.RecordSet{Type: t.Name, Key: key, Value: strconv.FormatInt(p.newest, 10)})
}

// roster compares the members of an existing room with those in the export.
type roster struct {
	*planner
	room   *Room
	source record.Room

	present []engine.Member
	listed  []Account // in order of ID
	joining []Account // not those who have left here
	known   bool      // somebody who is listed is or was in the room
}

func (p *planner) newRoster(room *Room, source record.Room, listed []Account) (*roster, error) {
	r := &roster{planner: p, room: room, source: source, listed: listed}
	for _, a := range listed {
		version, err1 := p.Store.RoleVersion(room.ID, a.ID)
		role, err2 := p.Store.Role(room.ID, a.ID)
		if err := errors.Join(err1, err2); err != nil {
			return nil, err
		}
		// In a room that closes, those who have joined by themselves become imported members too.
		if version.IsZero() || role == engine.RoleNone && version.Origin().Imported() || role != engine.RoleNone && room.Closed {
			r.joining = append(r.joining, a)
		}
		r.known = r.known || !version.IsZero()
	}
	for after := (engine.ID{}); ; after = r.present[len(r.present)-1].ID {
		page, err := p.Store.Members(room.ID, after, engine.MaxPage)
		if r.present = append(r.present, page...); err != nil || len(page) == 0 {
			return r, err
		}
	}
}

func hasAccount(sorted []Account, id engine.ID) bool {
	_, found := slices.BinarySearchFunc(sorted, id, func(a Account, id engine.ID) int { return a.ID.Compare(id) })
	return found
}

// followPublic adds members. Guests follow the newest export, because they read only their own rooms.
func (r *roster) followPublic() error {
	asOf, _, err := guestsAsOf.GetOf(r.Store, r.room.ID, r.room.own.String())
	if err != nil {
		return err
	}
	if r.newest > asOf {
		r.setDate(guestsAsOf, r.room.ID, r.room.own.String())
	}
	if r.newest < asOf {
		r.joining = slices.DeleteFunc(r.joining, func(a Account) bool { return r.guests[a.ID] })
	} else if !r.source.Partial {
		err = r.removeUnlisted(func(user engine.ID) bool { return r.guests[user] })
	}
	if r.room.Merged {
		r.source.Moderators, r.source.Owner = nil, ""
		r.room.Guests = slices.ContainsFunc(r.present, func(m engine.Member) bool { return m.Role == engine.RoleGuest && !hasAccount(r.listed, m.ID) })
	}
	r.admit()
	return err
}

// followPrivate gives a private room the members of the newest export. Nobody must read what was written after they left.
func (r *roster) followPrivate(asOf int64) error {
	partial := r.source.Partial
	if !partial && !r.room.Closed && (len(r.listed) == 0 || r.newest < asOf) {
		r.room.Outdated = len(r.listed) > 0
		return nil
	}
	keys, err := r.noteSightings(r.room.ID, r.source)
	if err != nil {
		return err
	}
	gone := r.accountsOf(keys)
	isGone := func(a Account) bool { return hasAccount(gone, a.ID) }
	r.listed, r.joining = slices.DeleteFunc(r.listed, isGone), slices.DeleteFunc(r.joining, isGone)
	anew := r.room.Closed || asOf == membersUndone
	err = r.removeUnlisted(func(user engine.ID) bool { return !partial || anew || hasAccount(gone, user) })
	if joined := r.admit(); !r.room.Closed {
		r.room.Added = joined
	}
	if anew || !partial && r.newest > asOf { // last, so that the next run completes an interrupted one
		r.setDate(membersAsOf, r.room.ID, "")
	}
	return err
}

// noteSightings returns the keys of those whose latest sighting in any export is their removal.
func (p *planner) noteSightings(room engine.ID, source record.Room) (gone []string, _ error) {
	for _, person := range slices.Sorted(maps.Keys(source.Sightings)) {
		key, seen := engine.DerivedID("imported member", person).String(), source.Sightings[person]
		latest, _, err1 := lastSeen.GetOf(p.Store, room, key)
		value, err2 := json.Marshal(seen)
		if err := errors.Join(err1, err2); err != nil {
			return nil, err
		}
		if seen.After(latest) {
			latest = seen
			p.emit(engine.KindRecordSet, room, engine.ID{}, &engine.RecordSet{Type: lastSeen.Name, Key: key, Value: string(value)})
		}
		if latest.Removed {
			gone = append(gone, person)
		}
	}
	return gone, nil
}

// removeUnlisted removes some of the members whom the export does not list. Those who were added here stay, unless
// the room closes.
func (r *roster) removeUnlisted(concerns func(user engine.ID) bool) (err error) {
	r.present = slices.DeleteFunc(r.present, func(m engine.Member) bool {
		goes := err == nil && !hasAccount(r.listed, m.ID) && concerns(m.ID)
		if goes && !r.room.Closed {
			goes, err = r.importedMember(r.room.ID, m.ID)
		}
		if goes {
			r.emit(engine.KindMemberSet, r.room.ID, m.ID, &engine.MemberSet{Role: engine.RoleNone})
			r.room.Removed = append(r.room.Removed, m.Username)
		}
		return goes
	})
	return err
}

// admit adds those who are joining, and gives the room an owner if it has none.
func (r *roster) admit() (joined []string) {
	owners, owned := r.accountsOf(r.source.Moderators), false
	heir := r.People[r.source.Owner]
	heirIsIn := hasAccount(r.joining, heir.ID)
	for _, m := range r.present {
		if !hasAccount(r.joining, m.ID) {
			owned, heirIsIn = owned || m.RoomRole == engine.RoleOwner, heirIsIn || m.ID == heir.ID
		}
	}
	for _, a := range r.joining {
		role := engine.RoleMember
		if hasAccount(owners, a.ID) {
			role = engine.RoleOwner
		}
		if !a.Deleted {
			r.emit(engine.KindMemberSet, r.room.ID, a.ID, &engine.MemberSet{Role: role})
			joined = append(joined, a.Username)
		}
	}
	if !owned && heirIsIn && !heir.Deleted && !r.guests[heir.ID] {
		r.emit(engine.KindMemberSet, r.room.ID, heir.ID, &engine.MemberSet{Role: engine.RoleOwner})
		r.room.Owner = heir.Username
	}
	return joined
}

// membership has the last times at which an import has added a member, and at which anybody has removed them.
type membership struct{ imported, removed engine.Stamp }

// importedMember reports whether a member has been in a room ever since an import added them. If their role was set
// here, only the logs can tell a promotion from a return.
func (p *planner) importedMember(room, user engine.ID) (bool, error) {
	if version, err := p.Store.RoleVersion(room, user); err != nil || version.Origin().Imported() {
		return err == nil, err
	}
	if p.memberships == nil {
		p.memberships = map[[2]engine.ID]membership{}
		for origin, last := range p.Store.Position().All() {
			if err := p.readMemberships(origin, last); err != nil {
				return false, err
			}
		}
	}
	m := p.memberships[[2]engine.ID{room, user}]
	return m.imported > m.removed, nil
}

func (p *planner) readMemberships(origin engine.Origin, last uint64) error {
	for entry, err := range p.Store.Events(origin, 0, last) {
		if err != nil || origin.Imported() && entry.Kind == engine.KindPosted { // a log of messages has none
			return err
		}
		if entry.Kind != engine.KindMemberSet || !p.taken[entry.Room] {
			continue
		}
		e, err := entry.Load()
		if err != nil {
			return err
		}
		key := [2]engine.ID{e.Room, e.User}
		m := p.memberships[key]
		if set, ok := e.Payload.(*engine.MemberSet); ok && set.Role == engine.RoleNone {
			m.removed = max(m.removed, e.Stamp)
		} else if origin.Imported() {
			m.imported = max(m.imported, e.Stamp)
		}
		p.memberships[key] = m
	}
	return nil
}
