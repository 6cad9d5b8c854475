package importer

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/feature"
	"github.com/klatch-chat/klatch/internal/features/accounts"
	"github.com/klatch-chat/klatch/internal/features/categories"
	"github.com/klatch-chat/klatch/internal/lifecycle"
)

// undone are the server's records of the accounts and rooms that an undo has deleted, by ID. Each precedes
// its deletion.
var undone = accounts.ImportUndone

// spared is the record of an account that an undo has kept. The next import may give its person another.
var spared = engine.RecordType[bool]{Name: "import.spared", Owner: lifecycle.User}

// undo is the undo that began last. The package comment has its rules.
type undo struct {
	*Server
	log
	dryRun bool
	plan   plan
	newest int64 // of the export
	export engine.ID
	result Undone

	listed  map[engine.ID][]engine.ID // by room: the first post of each message of the export
	further map[engine.ID][]engine.ID // by that post: the other parts, and files that came later
	rooms   map[engine.ID]*remains
	needed  map[engine.ID]string // by account: why it stays

	ofOthers map[engine.ID]bool // the people and rooms of other exports
}

// remains is what stays in a room.
type remains struct {
	engine.Room
	last    engine.ID          // its newest message at the survey
	authors map[engine.ID]bool // empty: no message stays
	held    bool
	shared  bool // it has messages of another export
	foreign bool // the export does not have it
	gone    bool
}

// Reasons why something stays.
const (
	onHold      = "is on hold"
	inHeldRoom  = "is in a room on hold"
	hasMessages = "has messages that stay"
	inOther     = "is also in another export"
)

func (s *Server) beginUndo(ctx context.Context, in planRequest) (plan, error) {
	s.indexes = nil
	p, err := s.decide(ctx, in, true)
	if err != nil {
		return plan{}, err
	}
	u := &undo{
		Server: s, log: s.newLog(), dryRun: in.DryRun, plan: p.plan, newest: p.newest, result: Undone{Removed: map[string]int{}},
		listed: map[engine.ID][]engine.ID{}, further: map[engine.ID][]engine.ID{}, rooms: map[engine.ID]*remains{}, needed: map[engine.ID]string{},
		export: exportID(in), ofOthers: map[engine.ID]bool{},
	}
	if s.undo = u; !in.DryRun {
		s.run = nil
	}
	u.plan.Run = u.origin
	return u.plan, u.refresh(ctx)
}

// undoing returns a step of the undo that a request names.
func undoing[Out any](s *Server, step func(*undo, context.Context, undoRequest) (Out, error)) func(context.Context, undoRequest) (Out, error) {
	return func(ctx context.Context, in undoRequest) (out Out, err error) {
		if s.undo == nil || s.undo.origin != in.Run {
			return out, errEnded
		}
		if out, err = step(s.undo, ctx, in); err != nil {
			s.undo = nil // the log may have a gap now
		}
		return out, err
	}
}

// refresh waits for what the other nodes have. Any of them may have a reply or a hold.
func (u *undo) refresh(ctx context.Context) error {
	if u.dryRun || ctx.Err() != nil {
		return ctx.Err()
	}
	if u.Away != nil {
		if node := u.Away(); node != "" {
			return fmt.Errorf("the node %s is away, and may have messages or holds that an undo must respect: start it, or remove it with klatch cluster leave --node", node)
		}
	}
	return u.catchUp(ctx)
}

func (u *undo) emit(kind engine.Kind, room, user engine.ID, payload any) {
	if !u.dryRun {
		u.stamp = max(u.stamp, u.Engine.Newest())
		u.add(u.now(), kind, room, user, payload)
	}
}

func (u *undo) set(room engine.ID, p *engine.RecordSet) {
	u.emit(engine.KindRecordSet, room, engine.ID{}, p)
}

func (u *undo) markUndone(id engine.ID) {
	u.set(engine.ID{}, &engine.RecordSet{Type: undone.Name, Key: id.String(), Value: "true"})
}

// commit stores the collected events, all or none.
func (u *undo) commit() error { return u.write(&u.log, len(u.events)) }

// find notes where some messages of the export are.
func (u *undo) find(_ context.Context, in undoRequest) (bool, error) {
	w := u.newBatchWriter(len(in.Messages))
	var copies []message
	for _, m := range in.Messages {
		refs, err := u.retimed(&m)
		if err != nil {
			return false, err
		}
		for _, r := range refs {
			copies = append(copies, message{Ref: r, Room: m.Room})
		}
	}
	for _, m := range append(in.Messages, copies...) {
		now, err := w.at(m.Room, m.Ref.At)
		if err != nil {
			return false, err
		}
		var posts []engine.ID
		for nonce, stored := range now {
			if isPartOf(nonce, m.Ref.Nonce) && !stored.Deleted && stored.ID.Origin().Imported() {
				posts = append(posts, stored.ID)
			}
		}
		if slices.SortFunc(posts, engine.ID.Compare); len(posts) > 0 {
			u.listed[m.Room] = append(u.listed[m.Room], posts[0])
		}
		if len(posts) > 1 {
			u.further[posts[0]] = posts[1:]
		}
	}
	return true, nil
}

func (s *Server) isHeld(room engine.ID) (bool, error) {
	return s.Store.OnHold(room)
}

// clear removes the messages that find has noted in a room, or the whole room if nothing else is in it.
func (u *undo) clear(ctx context.Context, in undoRequest) (bool, error) {
	u.indexes = nil
	planned := u.plan.Rooms[in.Room]
	id := planned.ID
	if _, err := u.Store.Room(id); err != nil || u.rooms[id] != nil {
		return true, ignoreNotFound(err)
	}
	slices.SortFunc(u.listed[id], func(a, b engine.ID) int { return b.Compare(a) }) // replies before their roots
	listed := slices.Compact(u.listed[id])
	delete(u.listed, id)
	stays := map[engine.ID]string{}
	if err := u.judge(id, listed, stays); err != nil {
		return false, err
	}
	r, err := u.survey(ctx, id, stays)
	if err != nil {
		return false, err
	}
	if !planned.Merged && !r.Direct {
		err = u.removeRoom(ctx, r, planned.partial)
	}
	for some := range slices.Chunk(listed, writeEvents) {
		if err == nil && !r.gone && !u.dryRun {
			err = u.removeMessages(ctx, id, some, stays)
		}
	}
	if err == nil && !r.gone && !u.dryRun { // more may have stayed
		_, err = u.survey(ctx, id, stays)
	}
	for _, message := range listed {
		u.result.count("message", stays[message], message.String())
	}
	return true, err
}

func (u *undo) postsOf(first engine.ID) []engine.ID {
	return append([]engine.ID{first}, u.further[first]...)
}

// judge adds the posts of some messages to stays, with the reason why they stay; "" for those that go.
func (u *undo) judge(room engine.ID, messages []engine.ID, stays map[engine.ID]string) error {
	held, err := u.isHeld(room)
	for i := 0; err == nil && i < len(messages); i++ {
		why, posts := inHeldRoom, u.postsOf(messages[i])
		if !held {
			why, err = u.whyPostsStay(room, posts, stays)
		}
		for _, id := range posts {
			stays[id] = why
		}
	}
	return err
}

func (u *undo) whyPostsStay(room engine.ID, posts []engine.ID, stays map[engine.ID]string) (why string, _ error) {
	for _, id := range posts {
		m, err := u.Store.Message(room, id, engine.ID{})
		if editedHere(&m) {
			return "was edited here", nil
		}
		if m.Thread != nil {
			err = u.Engine.Store().LiveReplies(room, id, func(reply engine.Reply) bool {
				if reason, listed := stays[reply.ID]; !listed || reason != "" {
					why = "has replies that stay"
				}
				return why == ""
			})
		}
		if ignoreNotFound(err) != nil { // else it has just expired
			return "", err
		}
	}
	return why, nil
}

// removeMessages judges messages once more, because the room is in use, and deletes those that go.
func (u *undo) removeMessages(ctx context.Context, room engine.ID, messages []engine.ID, stays map[engine.ID]string) error {
	if err := errors.Join(u.refresh(ctx), u.judge(room, messages, stays)); err != nil {
		return err
	}
	for _, first := range messages {
		for _, id := range u.postsOf(first) {
			if stays[id] == "" {
				u.emit(engine.KindDeleted, room, engine.ID{}, &engine.Deleted{Message: id})
			}
		}
	}
	return u.commit()
}

// survey reads what stays in a room, apart from the posts that judge has let go.
func (u *undo) survey(ctx context.Context, room engine.ID, stays map[engine.ID]string) (*remains, error) {
	view, err1 := u.Store.Room(room)
	last, err2 := u.Store.Last(room)
	held, err3 := u.isHeld(room)
	if err := errors.Join(ignoreNotFound(err1), err2, err3); err != nil {
		return nil, err
	}
	r := &remains{Room: view, last: last, held: held, authors: map[engine.ID]bool{}}
	r.ID, u.rooms[room] = room, r
	for span := (engine.Range{Limit: engine.MaxPage}); ctx.Err() == nil; {
		page, err := u.Store.History(room, span, engine.ID{})
		for _, m := range page.Items {
			if why, listed := stays[m.ID]; held || !m.Deleted && (!listed || why != "") {
				r.authors[m.User], r.shared = true, r.shared || !listed && m.ID.Origin().Imported()
			}
		}
		if err != nil || page.Prev == nil {
			return r, err
		}
		span.Before = *page.Prev
	}
	return nil, ctx.Err()
}

// whyRoomStays also sees what has happened since the survey.
func (u *undo) whyRoomStays(r *remains) (string, error) {
	held, err1 := u.isHeld(r.ID)
	last, err2 := u.Store.Last(r.ID)
	switch err := errors.Join(err1, err2); {
	case held || err != nil:
		r.held = true
		return onHold, err
	case len(r.authors) > 0 || last != r.last:
		return hasMessages, nil
	case r.Default:
		return "is a default room", nil
	}
	return "", nil
}

// removeRoom deletes a room that an import has created, unless it stays.
func (u *undo) removeRoom(ctx context.Context, r *remains, partial bool) error {
	if err := u.refresh(ctx); err != nil {
		return err
	}
	why, err1 := u.whyRoomStays(r)
	sidebar, err2 := categories.NewImporter(u.Store)
	asOf, dated, err3 := membersAsOf.Get(u.Store, engine.OfRoom(r.ID), "")
	if err := errors.Join(err1, err2, err3); err != nil {
		return err
	}
	if u.result.count("room", why, r.Name); why == "" {
		for _, p := range sidebar.Remove(r.ID) {
			u.set(engine.ID{}, p)
		}
		u.markUndone(r.ID)
		u.emit(engine.KindRoomDeleted, r.ID, engine.ID{}, &engine.RoomDeleted{})
		r.gone = true
	} else if dated && (asOf <= u.newest || partial) && !r.held && !r.shared {
		u.set(r.ID, &engine.RecordSet{Type: membersAsOf.Name, Value: fmt.Sprint(membersUndone)})
	}
	return u.commit()
}

// release forgets where the history of a room went, or marks the room for the next import (server_repair.go).
func (u *undo) release(key string, planned Room) {
	r := u.rooms[planned.ID]
	stays := r != nil && !r.gone && !r.held
	if stays || planned.Refusal == RoomDeleted {
		u.set(engine.ID{}, &engine.RecordSet{Type: cleared.Name, Key: clearedKey(key, planned.ID), Value: "true"})
	}
	if !stays {
		return
	}
	if !r.shared && !r.Private {
		u.set(r.ID, &engine.RecordSet{Type: guestsAsOf.Name, Key: planned.own.String()})
	}
	if u.set(r.ID, &engine.RecordSet{Type: engine.RecordImported, Value: "true"}); planned.Merged && !r.shared {
		u.set(engine.ID{}, &engine.RecordSet{Type: targets.Name, Key: planned.own.String()})
	}
}

// end removes accounts and mappings, and makes the sessions of the export's rooms load them again. The mappings
// come last, because a repeated undo needs them to find the rooms.
func (u *undo) end(ctx context.Context, in undoRequest) (Undone, error) {
	ended, err := u.readManifests()
	if err != nil {
		return Undone{}, err
	}
	if err := u.removeAccounts(ctx); err != nil {
		return Undone{}, err
	}
	if err := u.spareSubjects(); err != nil {
		return Undone{}, err
	}
	for _, planned := range u.plan.Rooms {
		if err := u.removeKeyedMembers(planned); err != nil {
			return Undone{}, err
		}
	}
	if err := u.removeEmoji(ctx, in.Emoji); err != nil {
		return Undone{}, err
	}
	for key, planned := range u.plan.Rooms {
		u.release(key, planned)
	}
	if err := u.removeMappings(); err != nil {
		return Undone{}, err
	}
	for _, key := range ended {
		u.set(engine.ID{}, &engine.RecordSet{Type: manifests.Name, Key: key})
	}
	if u.Server.undo = nil; u.dryRun {
		return u.result, nil
	}
	if err := u.commit(); err != nil {
		return Undone{}, err
	}
	entry := engine.AuditEntry{Action: "undo_import", Object: u.export.String()}
	if u.newest > 0 { // an export has no name
		entry.Complete(feature.Detail("last_message", feature.TimeText(engine.Time(u.newest))))
	}
	if _, err := u.Engine.Audit(engine.WithAudit(ctx, &entry)); err != nil {
		return Undone{}, err
	}
	return u.result, u.share(ctx)
}
