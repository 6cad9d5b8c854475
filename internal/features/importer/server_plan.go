package importer

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/klatch-chat/klatch/internal/core"
	"github.com/klatch-chat/klatch/internal/features/importer/record"
	"github.com/klatch-chat/klatch/internal/features/rooms"
)

// targets are the server's records of the people and rooms that went into existing ones. The key is the
// ID that they would have had otherwise.
var targets = core.RecordType[core.ID]{Name: "import.target"}

// membersAsOf is the record of a private room that has the time of the newest message in the export from which
// it has its members. An older export must not let anybody back in.
var membersAsOf = core.RecordType[int64]{Name: "import.members"}

// planner decides what becomes of people and rooms, and collects the events for that.
type planner struct {
	*Server
	log
	plan
	newest               int64           // of the export
	usernames, roomNames map[string]bool // that it has given away
}

func (s *Server) plan(ctx context.Context, in planRequest) (plan, error) {
	if err := s.catchUp(ctx); err != nil {
		return plan{}, err
	}
	p := &planner{Server: s, log: s.newLog(), newest: int64(in.Newest), usernames: map[string]bool{}, roomNames: map[string]bool{}}
	p.stamp = s.Engine.Newest() // its changes of members must win over those of the import before
	p.plan = plan{People: map[string]Account{}, Rooms: map[string]Room{}, Now: s.now(), MaxMessage: s.MaxMessage, MaxUpload: s.MaxUpload}
	var err error
	for _, person := range in.People {
		if p.People[person.Key], err = p.account(person, in.Accounts[person.Key]); err != nil {
			return plan{}, err
		}
	}
	for _, room := range in.Rooms {
		if p.Rooms[room.Key], err = p.room(room); err != nil {
			return plan{}, err
		}
	}
	if in.DryRun {
		return p.plan, nil
	}
	if err := s.write(&p.log, writeEvents); err != nil {
		return plan{}, err
	}
	s.run = s.newRun()
	p.Run = s.run.origin
	return p.plan, nil
}

func (p *planner) emit(kind core.Kind, room, user core.ID, payload any) {
	p.add(p.plan.Now, kind, room, user, payload)
}

func (p *planner) setTarget(derived, target core.ID) {
	p.emit(core.KindRecordSet, core.ID{}, core.ID{}, &core.RecordSet{Type: targets.Name, Key: derived.String(), Value: strconv.Quote(target.String())})
}

// targetOf returns where an earlier import has put a person or room, if it has.
func (p *planner) targetOf(derived core.ID) (id core.ID, recorded bool, err error) {
	id, recorded, err = targets.Get(p.Store, core.RecordOwner{}, derived.String())
	return cmp.Or(id, derived), recorded, err
}

// account decides about a person. chosen is the username that the operator has given them, if any.
func (p *planner) account(person record.Person, chosen string) (Account, error) {
	derived := core.DerivedID("imported person", person.Identity)
	id, recorded, err := p.targetOf(derived)
	if err != nil {
		return Account{}, err
	}
	a, err := p.Store.Account(id)
	known := err == nil
	if ignoreNotFound(err) != nil {
		return Account{}, err
	}
	if chosen != "" && !a.Deleted {
		switch want, err := p.Store.UserNamed(core.NormalName(chosen)); {
		case errors.Is(err, core.ErrNotFound):
			return Account{}, fmt.Errorf("the table of people gives %q the account %q, which does not exist: correct it, or leave the cell empty for a new account", person.Key, chosen)
		case err != nil:
			return Account{}, err
		case known && want != id:
			return Account{}, fmt.Errorf("the table of people gives %q the account %q, but an earlier import made them %q, and that cannot change: leave the cell empty or, if that was a mistake, restore the backup from before", person.Key, chosen, a.Username)
		case !known:
			p.setTarget(derived, want)
			a := Account{ID: want, Username: core.NormalName(chosen), Chosen: true}
			if namesake, err := p.Store.UserNamed(wantedName(person)); err == nil && namesake != want {
				a.Suggestion = wantedName(person)
			}
			return a, nil
		}
	}
	if known {
		unclaimed := !recorded && !a.Password && !a.Bot && !a.Disabled && !a.Deleted && a.LastSignIn == 0
		return Account{ID: id, Username: a.Username, Deleted: a.Deleted, Unclaimed: unclaimed}, nil
	}
	return p.newAccount(derived, person)
}

// localName returns a username without a domain: some servers use e-mail addresses as names.
func localName(person record.Person) string {
	local, _, _ := strings.Cut(person.Username, "@")
	return local
}

func wantedName(person record.Person) string {
	return cmp.Or(slug(localName(person)), slug(person.Name), "user")
}

func (p *planner) newAccount(id core.ID, person record.Person) (a Account, err error) {
	wanted := wantedName(person)
	a = Account{ID: id, New: true, Unclaimed: !person.Bot && !person.Disabled}
	a.Username, err = freeName(wanted, id, p.usernames, func(name string) (bool, error) {
		_, err := p.Store.UserNamed(name)
		if err == nil && name == wanted {
			a.Suggestion = name
		}
		return err != nil && name != "channel" && core.CheckUsername(name) == nil, ignoreNotFound(err)
	})
	display := oneLine(cmp.Or(person.Name, localName(person)), maxTitle)
	p.emit(core.KindUserCreated, core.ID{}, id, &core.UserCreated{Username: a.Username, DisplayName: display, Bot: person.Bot})
	if person.Disabled {
		p.emit(core.KindAccountSet, core.ID{}, id, &core.AccountSet{Disabled: new(true)})
	}
	return a, err
}

func (p *planner) room(r record.Room) (Room, error) {
	members := p.accountsOf(r.Members)
	if r.Access == record.Direct {
		if id, ok := rooms.DirectRoomID(idsOf(members)); ok {
			return p.directRoom(id, members)
		}
		if len(members) == 0 {
			return Room{Refusal: "has no members"}, nil
		}
		r.Name, r.Title, r.Moderators = "group", "", r.Members // a person's name would outlive their erasure
		if len(members) == 1 {
			r.Name, r.Title = "notes", "Notes"
		}
	}
	derived := core.DerivedID("imported room", r.Key)
	id, _, err1 := p.targetOf(derived)
	exists, err2 := p.Store.RoomExists(id)
	if err := errors.Join(err1, err2); err != nil {
		return Room{}, err
	}
	if name := core.NormalName(r.Name); !exists && r.Access == record.Public && !p.roomNames[name] {
		if public, err := p.publicRoom(name); err != nil {
			return Room{}, err
		} else if !public.IsZero() {
			id, exists = public, true
			p.setTarget(derived, public)
		}
	}
	if exists {
		return p.existingRoom(id, r, members)
	}
	return p.newRoom(id, r, members)
}

// accountsOf returns the accounts of some people, each once.
func (p *planner) accountsOf(keys []string) (list []Account) {
	for _, key := range keys {
		list = append(list, p.People[key])
	}
	slices.SortFunc(list, func(a, b Account) int { return a.ID.Compare(b.ID) })
	return slices.CompactFunc(list, func(a, b Account) bool { return a.ID == b.ID })
}

func idsOf(accounts []Account) (ids []core.ID) {
	for _, a := range accounts {
		ids = append(ids, a.ID)
	}
	return ids
}

const roomDeleted = "was deleted here"

func (p *planner) directRoom(id core.ID, members []Account) (Room, error) {
	room := Room{ID: id, Private: true}
	if exists, err := p.Store.RoomExists(id); err != nil || p.roomNames[id.String()] {
		return room, err
	} else if exists {
		if _, err = p.Store.Room(id); errors.Is(err, core.ErrNotFound) {
			room.Refusal = roomDeleted
		}
		return room, ignoreNotFound(err)
	}
	created := &core.RoomCreated{Private: true, Direct: true}
	for _, m := range members {
		if !m.Deleted {
			created.Members = append(created.Members, core.MemberRole{User: m.ID, Role: core.RoleMember})
		}
	}
	p.emit(core.KindRoomCreated, id, core.ID{}, created)
	room.New, p.roomNames[id.String()] = true, true
	return room, nil
}

// publicRoom returns the public room with a name; zero if there is none.
func (p *planner) publicRoom(name string) (core.ID, error) {
	if core.CheckRoomName(name) != nil {
		return core.ID{}, nil
	}
	ids, err := p.Store.RoomsNamed(name)
	for _, id := range ids {
		if r, err := p.Store.Room(id); err != nil || !r.Private {
			return id, err
		}
	}
	return core.ID{}, ignoreNotFound(err)
}

func (p *planner) existingRoom(id core.ID, r record.Room, members []Account) (Room, error) {
	here, err := p.Store.Room(id)
	room := Room{ID: id, From: r.Name, Name: here.Name, Private: here.Private, Merged: id != core.DerivedID("imported room", r.Key)}
	if errors.Is(err, core.ErrNotFound) {
		room.Refusal = roomDeleted
		return room, nil
	}
	if p.roomNames[here.Name] = true; err != nil {
		return room, err
	}
	var joining []Account // not those who have left here
	known := false
	for _, m := range members {
		version, err1 := p.Store.RoleVersion(id, m.ID)
		role, err2 := p.Store.Role(id, m.ID)
		if err := errors.Join(err1, err2); err != nil {
			return room, err
		}
		if known = known || !version.IsZero(); version.IsZero() || role == core.RoleNone && version.Origin().Imported() {
			joining = append(joining, m)
		}
	}
	switch private := r.Access != record.Public; {
	case private && !here.Private:
		room.Refusal = "is private in the export, but public here"
	case private && room.Merged:
		room.Refusal = "is private in the export, but went into an existing room while it was public"
	case private && here.Members > 0 && len(members) > 0 && !known:
		room.Refusal = "has no member in common with the one imported before" // Mattermost has only names for rooms
	case !private && here.Private: // its owners have closed it since
	case room.Merged:
		p.join(id, joining, nil)
	case !private:
		p.join(id, joining, r.Moderators)
	case len(members) > 0:
		var asOf int64
		asOf, _, err = membersAsOf.Get(p.Store, core.RecordOwner{Room: id}, "")
		if room.Outdated = p.newest < asOf; err != nil || room.Outdated {
			break
		}
		if p.newest > asOf {
			p.dateMembers(id)
		}
		room.Added = p.join(id, joining, r.Moderators)
		room.Removed, err = p.removeOthers(id, idsOf(members))
	}
	return room, err
}

func (p *planner) dateMembers(room core.ID) {
	p.emit(core.KindRecordSet, room, core.ID{}, &core.RecordSet{Type: membersAsOf.Name, Value: strconv.FormatInt(p.newest, 10)})
}

// removeOthers removes those whom an earlier import has added to a private room, unless they are among its
// members, who are in order. They must not read what was written after they left.
func (p *planner) removeOthers(room core.ID, members []core.ID) (removed []string, _ error) {
	for after := (core.ID{}); ; {
		page, err := p.Store.Members(room, after, core.MaxPage)
		if err != nil || len(page) == 0 {
			return removed, err
		}
		for _, m := range page {
			version, err := p.Store.RoleVersion(room, m.ID)
			if err != nil {
				return nil, err
			}
			if _, listed := slices.BinarySearchFunc(members, m.ID, core.ID.Compare); !listed && version.Origin().Imported() {
				p.emit(core.KindMemberSet, room, m.ID, &core.MemberSet{Role: core.RoleNone})
				removed = append(removed, m.Username)
			}
			after = m.ID
		}
	}
}

func (p *planner) newRoom(id core.ID, r record.Room, members []Account) (room Room, err error) {
	room = Room{ID: id, From: r.Name, Private: r.Access != record.Public, New: true}
	room.Name, err = freeName(cmp.Or(slug(r.Name), slug(r.Title), "room"), id, p.roomNames, func(name string) (bool, error) {
		ids, err := p.Store.RoomsNamed(name)
		return len(ids) == 0 && core.CheckRoomName(name) == nil, ignoreNotFound(err)
	})
	p.emit(core.KindRoomCreated, id, core.ID{}, &core.RoomCreated{Name: room.Name, Topic: oneLine(r.Topic, maxTopic), Private: room.Private})
	if title := oneLine(cmp.Or(r.Title, r.Name), maxTitle); title != "" && title != room.Name {
		p.emit(core.KindRoomDetails, id, core.ID{}, &core.RoomDetails{Title: &title})
	}
	if r.Archived {
		p.emit(core.KindRoomArchived, id, core.ID{}, &core.RoomArchived{Archived: true})
	}
	if room.Private {
		p.dateMembers(id)
	}
	p.join(id, members, r.Moderators)
	return room, err
}

func (p *planner) join(room core.ID, members []Account, owners []string) (joined []string) {
	owns := idsOf(p.accountsOf(owners))
	for _, m := range members {
		role := core.RoleMember
		if _, ok := slices.BinarySearchFunc(owns, m.ID, core.ID.Compare); ok {
			role = core.RoleOwner
		}
		if !m.Deleted {
			p.emit(core.KindMemberSet, room, m.ID, &core.MemberSet{Role: role})
			joined = append(joined, m.Username)
		}
	}
	return joined
}

// freeName returns a name that is free and not given yet, and adds it to those. It is the wanted one, or
// has a suffix from an ID, which no other name has to be counted for.
func freeName(wanted string, id core.ID, given map[string]bool, free func(string) (bool, error)) (string, error) {
	for n := 1; n <= len(id); n++ {
		name := wanted
		if n > 1 {
			name = fmt.Sprintf("%.30s-%x", wanted, id[len(id)-n:])
		}
		if ok, err := free(name); err != nil || ok && !given[name] {
			given[name] = true
			return name, err
		}
	}
	return "", fmt.Errorf("found no free name like %q", wanted)
}
