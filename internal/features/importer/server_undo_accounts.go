package importer

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/features/erasure"
)

// undoAccounts is how many accounts one commit deletes.
const undoAccounts = 20

// surveyOthers reads all rooms that the export does not have, also deleted ones on hold: no index lists the
// messages of an account.
func (u *undo) surveyOthers(ctx context.Context) error {
	held, err := erasure.Holds.List(u.Store, engine.OfServer)
	var all, page []engine.ID
	for after := (engine.ID{}); err == nil; after = page[len(page)-1] {
		if page, err = u.Store.Rooms(after, engine.MaxPage); len(page) == 0 {
			break
		}
		all = append(all, page...)
	}
	for _, hold := range held {
		if id, bad := engine.ParseID(hold.Key); bad == nil {
			all = append(all, id)
		}
	}
	for _, id := range all {
		if err == nil && u.rooms[id] == nil {
			if _, err = u.survey(ctx, id, nil); err == nil {
				u.rooms[id].foreign = true
			}
		}
	}
	return err
}

type storedReaction struct {
	engine.MessageRef
	emoji string
}

// removeAccounts deletes the accounts that imports have created for the export's people, unless they stay.
func (u *undo) removeAccounts(ctx context.Context) error {
	created := map[engine.ID][]storedReaction{} // with their reactions to messages that stay
	for _, a := range u.plan.People {
		if !a.New && !a.Deleted && a.ID == a.own && !a.ofSubject {
			created[a.ID] = nil
		}
		if !a.shared.IsZero() {
			created[a.shared] = nil
		}
	}
	if len(created) == 0 {
		return nil
	}
	if err := u.surveyOthers(ctx); err != nil {
		return err
	}
	for _, r := range u.rooms {
		if err := u.noteUses(ctx, r, created); err != nil {
			return err
		}
	}
	for some := range slices.Chunk(slices.SortedFunc(maps.Keys(created), engine.ID.Compare), undoAccounts) {
		err := u.refresh(ctx)
		for i := 0; err == nil && i < len(some); i++ {
			err = u.removeAccount(ctx, some[i], created[some[i]])
		}
		if err == nil {
			err = u.commit()
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// noteUses notes the authors that a room needs, and adds the reactions in it to created.
func (u *undo) noteUses(ctx context.Context, r *remains, created map[engine.ID][]storedReaction) (failed error) {
	if len(r.authors) == 0 {
		return nil
	}
	for author := range r.authors {
		u.needed[author] = hasMessages
	}
	err := u.Store.EachReaction(ctx, r.ID, engine.ID{}, func(of engine.MessageRef, user engine.ID, emoji string) {
		if list, ok := created[user]; ok && r.held {
			u.needed[user] = cmp.Or(u.needed[user], inHeldRoom)
		} else if ok {
			deletion, err := u.Store.DeletionVersion(of.Room, of.Message)
			if failed = cmp.Or(failed, err); deletion.IsZero() {
				created[user] = append(list, storedReaction{of, emoji})
			}
		}
	})
	return errors.Join(err, failed)
}

// whyAccountStays also returns the account's rooms.
func (u *undo) whyAccountStays(ctx context.Context, a engine.Account) (why string, in []*remains, err error) {
	if a.Password || a.LastSignIn != 0 || a.Staff() {
		return "is in use", nil, nil
	}
	why = u.needed[a.ID]
	err = u.Engine.EachRoomOf(ctx, a.ID, func(m engine.Membership) (err error) {
		r := u.rooms[m.Room]
		if r == nil { // it is new
			r, err = u.survey(ctx, m.Room, nil)
		}
		if err != nil || r.gone {
			return err
		}
		roomStays, err1 := u.whyRoomStays(r)
		version, err2 := u.Store.RoleVersion(r.ID, a.ID)
		switch in = append(in, r); {
		case why != "":
		case r.held:
			why = inHeldRoom
		case r.Direct && roomStays != "":
			why = "is in a conversation that stays"
		case r.shared && (r.Private || r.foreign) && version.Origin().Imported(): // earlier versions wrote no manifests
			why = inOther
		}
		return errors.Join(err1, err2)
	})
	return why, in, err
}

// removeAccount deletes an account with its direct rooms, which are empty. Those of accounts that stay must
// remain: the same people could never have another.
func (u *undo) removeAccount(ctx context.Context, id engine.ID, reactions []storedReaction) error {
	a, err := u.Store.Account(id)
	if err != nil {
		return err
	}
	if u.ofOthers[id] {
		u.result.count("account", inOther, a.Username)
		return nil
	}
	why, in, err := u.whyAccountStays(ctx, a)
	if u.result.count("account", why, a.Username); why != "" || err != nil {
		u.emit(engine.KindRecordSet, engine.ID{}, id, &engine.RecordSet{Type: spared.Name, Value: "true"})
		return err
	}
	u.markUndone(id)
	u.emit(engine.KindAccountSet, engine.ID{}, id, &engine.AccountSet{Deleted: true})
	for _, r := range reactions { // the next import adds them for the new account
		u.emit(engine.KindReacted, r.Room, id, &engine.Reacted{Message: r.Message, Emoji: r.emoji, Remove: true})
	}
	for _, r := range in {
		if r.gone = r.Direct; r.gone {
			u.emit(engine.KindRoomDeleted, r.ID, engine.ID{}, &engine.RoomDeleted{})
			u.result.count("room", "", "")
		} else {
			u.emit(engine.KindMemberSet, r.ID, id, &engine.MemberSet{Role: engine.RoleNone})
		}
	}
	return nil
}

// removeMappings forgets which people went into existing accounts. Those leave the rooms that imports have put
// them into, unless they have a message there.
func (u *undo) removeMappings() error {
	for _, key := range slices.Sorted(maps.Keys(u.plan.People)) {
		a, why := u.plan.People[key], ""
		if a.ID == a.own || a.Deleted {
			continue
		}
		if u.ofOthers[a.own] {
			why = inOther
		}
		for _, planned := range u.plan.Rooms {
			r := u.rooms[planned.ID]
			if r == nil || r.gone {
				continue
			}
			role, err1 := u.Store.Role(r.ID, a.ID)
			version, err2 := u.Store.RoleVersion(r.ID, a.ID)
			switch err := errors.Join(err1, err2); {
			case err != nil:
				return err
			case role == engine.RoleNone:
			case r.held:
				why = inHeldRoom
			case !r.Direct && !r.shared && !(u.ofOthers[a.own] && u.ofOthers[r.ID]) && !r.authors[a.ID] && version.Origin().Imported():
				u.emit(engine.KindMemberSet, r.ID, a.ID, &engine.MemberSet{Role: engine.RoleNone})
			}
		}
		if u.result.count("mapping", why, a.Username); why == "" {
			u.set(engine.ID{}, &engine.RecordSet{Type: targets.Name, Key: a.own.String()})
		}
	}
	return nil
}
