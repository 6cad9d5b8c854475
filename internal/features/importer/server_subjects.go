package importer

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/features/importer/record"
)

// A person with a record.Person.Subject gets the account that tokens with that subject sign in to, whether the
// import or a token comes first. The import gives it no link or address, which would be a second way in.
//
// The subject of a deleted account can never sign in again. So an undo keeps these accounts, and the next
// import corrects them.

// hasSubject is why an undo keeps such an account.
const hasSubject = "belongs to a subject of your tokens, who could never sign in again"

// misreadNull is MySQL's NULL, which v0.6.0 imported as a display name.
const misreadNull = `\N`

func (p *planner) subjectAccount(person record.Person) (a Account, err error) {
	if err := engine.CheckText("sub", person.Subject, 1, engine.MaxSubject); err != nil {
		return a, fmt.Errorf("%s: %w", person.Place, err)
	}
	id := engine.UserOfSubject(person.Subject)
	here, err := p.Engine.LoadAccount(id)
	if errors.Is(err, engine.ErrNotFound) {
		a, err = p.newAccount(id, person)
	} else if a = (Account{ID: id, Username: here.Username, Deleted: here.Deleted}); err == nil && !a.Deleted {
		err = p.describeAccount(&a, here, person)
	}
	if a.own, a.ofSubject, a.Unclaimed = id, true, false; err != nil || a.Deleted {
		return a, err
	}
	if here.Subject == "" {
		err = p.setJSON(engine.ID{}, id, engine.AccountSubjects.Name, "", engine.AccountSubject{Sub: person.Subject})
	}
	p.guests[id] = here.Role == engine.RoleGuest
	return a, errors.Join(err, p.deactivate(&a, person))
}

// describeAccount gives an account the names that its token lacked. After an undo it replaces them, and enables
// an account that the undone import had disabled.
func (p *planner) describeAccount(a *Account, here engine.Account, person record.Person) error {
	correct, _, err1 := spared.GetOf(p.Store, a.ID, "")
	disabled, _, err2 := deactivated.GetOf(p.Store, a.ID, "")
	if err := errors.Join(err1, err2); err != nil {
		return err
	}
	var names engine.UserUpdated
	if unnamed := here.Username == engine.UsernameOf(person.Subject) || engine.HasNeutralName(here.User); person.Username != "" && (unnamed || correct) {
		if err := p.nameAccount(a, person); err != nil {
			return err
		}
		if a.Username != here.Username {
			names.Username = new(a.Username)
		}
	}
	if name := displayName(person); name != "" && name != here.DisplayName && (here.DisplayName == "" || here.DisplayName == misreadNull || correct) {
		names.DisplayName = &name
	}
	if names != (engine.UserUpdated{}) {
		p.emit(engine.KindUserUpdated, engine.ID{}, a.ID, &names)
	}
	if correct && disabled && !person.Disabled && !here.Suspended && here.Role != engine.RoleGuest {
		p.emit(engine.KindAccountSet, engine.ID{}, a.ID, &engine.AccountSet{Disabled: new(false)})
		p.emit(engine.KindRecordSet, engine.ID{}, a.ID, &engine.RecordSet{Type: deactivated.Name})
	} else if disabled && here.Disabled && !person.Disabled {
		a.Inactive = StaysDisabled
	}
	if correct {
		p.emit(engine.KindRecordSet, engine.ID{}, a.ID, &engine.RecordSet{Type: spared.Name})
	}
	return nil
}

func (p *planner) setJSON(room, user engine.ID, kind, key string, value any) error {
	text, err := json.Marshal(value)
	p.emit(engine.KindRecordSet, room, user, &engine.RecordSet{Type: kind, Key: key, Value: string(text)})
	return err
}

// spareSubjects marks the accounts of subjects for the next import.
func (u *undo) spareSubjects() error {
	for _, key := range slices.Sorted(maps.Keys(u.plan.People)) {
		if a := u.plan.People[key]; a.ofSubject && !a.New && !a.Deleted {
			u.result.count("account", hasSubject, a.Username)
			u.emit(engine.KindRecordSet, engine.ID{}, a.ID, &engine.RecordSet{Type: spared.Name, Value: "true"})
		}
	}
	return u.write(&u.log, writeEvents)
}
