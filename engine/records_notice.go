package engine

// RecordNotice makes the notices of one type of record.
type RecordNotice struct {
	typ  string
	make func(from Reader, o RecordOwner, key string) (any, error)

	Class NoticeClass
	State StateReader // nil: the notice itself is the state
}

// StateReader reads the state of a record's subject, in the committer. If the error matches ErrNotFound,
// watching sessions receive the ordinary notice.
type StateReader func(e *Engine, o RecordOwner, key string) (SubjectState, error)

// Notice describes what sessions receive when a record of this type is set or removed: those of
// its room, of its user or, for a record of the server, all. Like other notices, the result is a
// pointer to a struct whose first field is its type; nil means no notice.
//
// notice receives the record's present state, because the event may have lost to a later one.
// So a session may receive the same notice twice. notice runs in the committer, and must not block.
func (t RecordType[T]) Notice(notice func(r Record[T], found bool) any) RecordNotice {
	return RecordNotice{typ: t.Name, Class: Prompt, make: func(from Reader, o RecordOwner, key string) (any, error) {
		value, found, err := t.Get(from, o, key)
		if err != nil {
			return nil, err
		}
		return notice(Record[T]{o, key, value}, found), nil
	}}
}

// AddNotice makes the engine send the notices of a type of record. Call it before the engine has
// sessions or peers.
func (e *Engine) AddNotice(n RecordNotice) { e.recordNotices.Store(n.typ, n) }

// recordNotice returns the notice of a type of record; zero if none was added.
func (e *Engine) recordNotice(typ string) RecordNotice {
	stored, _ := e.recordNotices.Load(typ)
	n, _ := stored.(RecordNotice)
	return n
}

// allUsers stands for every user, in a delivery and in the indexes of recent events.
var allUsers = DerivedID("audience", "all users")

// isFor reports whether a delivery names a user, or all users.
func (d *delivery) isFor(user ID) bool { return d.user == user || d.user == allUsers }

// recordAudience returns the user to whom a record without a room is delivered.
func recordAudience(ev *Event) ID {
	if ev.User.IsZero() {
		return allUsers
	}
	return ev.User
}

func (e *Engine) pastRecord(ev *Event, p *RecordSet) ([]delivery, error) {
	n := e.recordNotice(p.Type)
	if n.make == nil {
		return nil, nil
	}
	owner, d := RecordOwner{Room: ev.Room, Message: p.Message}, delivery{room: ev.Room}
	if ev.Room.IsZero() {
		owner, d.user = OfUser(ev.User), recordAudience(ev)
	}
	var err error
	if d.notice, err = n.make(e.store, owner, p.Key); err != nil || d.notice == nil {
		return nil, err
	}
	return []delivery{d}, nil
}
