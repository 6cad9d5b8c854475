package engine

import "slices"

// A stream ends at once when its author may no longer post in its room. The committer only notes which
// streams an event may concern, and the next tick checks their rights. The writer's node does that, and
// the event's, in case the writer's is gone.

// doubtLocked notes the streams whose authors may have lost their right by an event.
func (s *streams) doubtLocked(c committed) {
	doubt := func(st *stream) { st.doubted = st.doubted || st.local || c.Origin == s.engine.Writer() }
	author := c.User
	switch p := c.Payload.(type) {
	case *MemberSet, *RoomArchived, *RecordSet:
		for _, st := range s.byRoom[c.Room] {
			doubt(st)
		}
		return
	case *Blocked:
		author = p.Target
	case *AccountSet, *UserBanned:
	default:
		return
	}
	if s.byAuthor[author] == 0 {
		return
	}
	for _, st := range s.open {
		if st.author == author {
			doubt(st)
		}
	}
}

// checkDoubted marks the streams that must end.
func (s *streams) checkDoubted() {
	var list []*stream
	s.mu.Lock()
	for _, st := range s.open {
		if st.doubted {
			st.doubted, list = false, append(list, st)
		}
	}
	s.mu.Unlock()
	list = slices.DeleteFunc(list, func(st *stream) bool { return !s.engine.hasLostRight(st.room, st.author) })
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, st := range list {
		st.forbidden = true
	}
}

// hasLostRight reports whether an author may no longer post in a room. After an error of the store it is false.
func (e *Engine) hasLostRight(room, author ID) bool {
	who := &Identity{User: author, Operator: author == SystemUserID}
	_, err := e.Authorize(who, room, RightPost)
	if err == nil && !who.Operator {
		err = e.CheckAccount(author)
	}
	return err != nil && slices.Contains([]Code{CodeNotFound, CodeForbidden, CodeConflict, CodeUnauthorized}, AsError(err).Code)
}
