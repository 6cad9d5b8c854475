package engine

// action is something that a user can do in a room.
type action int

// The actions.
const (
	ActRead action = iota
	ActJoin
	ActLeave
	ActPost
	ActReply // post a reply that only its thread shows
	ActReact
	ActSignal // typing, read markers, signals
	ActEditOwn
	ActDeleteOwn
	ActDeleteOthers
	ActRename // name, topic, data, avatar, rules
	ActHide   // make a public room private, which only an owner can undo
	ActOpen   // make a private room public, with its whole past
	ActInvite // give the role of member
	ActPromote
	ActRemove // take away a lesser role
	ActDeleteRoom
	ActModerate // what features reserve for moderators
)

// rule says who may do an action. Whatever no rule allows is forbidden (I9).
type rule struct {
	role     Role // the lowest role in the room that may do it
	stranger bool // in public rooms, users who are not members may do it too
	rank     Rank // in public rooms, the lowest rank on the server that may do it without that role
	direct   bool // possible in direct rooms
	archived bool // possible in archived rooms
}

// noRank is above all ranks, for an action that needs a role in the room.
const noRank = RankAdmin + 1

// permissions is the complete table. A user who is not a member cannot distinguish a
// private room from one that does not exist; nor can the server's staff.
var permissions = map[action]rule{
	//                least role stranger rank direct archived
	ActRead:         {RoleMember, true, RankModerator, true, true},
	ActJoin:         {RoleMember, true, RankModerator, false, false},
	ActLeave:        {RoleMember, false, noRank, true, true},
	ActPost:         {RoleMember, false, noRank, true, false},
	ActReply:        {RoleMember, false, noRank, true, false},
	ActReact:        {RoleMember, false, noRank, true, false},
	ActSignal:       {RoleMember, false, noRank, true, true},
	ActEditOwn:      {RoleMember, false, noRank, true, false},
	ActDeleteOwn:    {RoleMember, false, noRank, true, true},
	ActDeleteOthers: {RoleModerator, false, RankModerator, false, true},
	ActRename:       {RoleModerator, false, RankModerator, false, false},
	ActHide:         {RoleModerator, false, RankAdmin, false, false},
	ActOpen:         {RoleOwner, false, noRank, false, false},
	ActInvite:       {RoleModerator, false, RankModerator, false, false},
	ActPromote:      {RoleOwner, false, RankAdmin, false, false},
	ActRemove:       {RoleModerator, false, RankModerator, false, true},
	ActDeleteRoom:   {RoleOwner, false, RankAdmin, false, true},
	ActModerate:     {RoleModerator, false, RankModerator, false, false},
}

var (
	ErrArchived  = &Error{Code: CodeConflict, Message: "the room is archived"}
	errNotMember = &Error{Code: CodeForbidden, Message: "you are not a member of this room: join it first"}
)

// allow applies the table.
func allow(a action, r Room, role Role, rank Rank) error {
	err := allowRole(a, r, role, rank)
	if err == nil && r.Archived && !permissions[a].archived {
		err = ErrArchived
	}
	return err
}

func allowRole(a action, r Room, role Role, rank Rank) error {
	p := permissions[a]
	if r.Private || r.Direct {
		if role == RoleNone {
			return ErrNotFound
		}
	} else if (p.stranger && role == RoleNone) || rank >= p.rank {
		return nil
	}
	if role == RoleNone && (a == ActPost || a == ActReply) {
		return errNotMember
	}
	if role == RoleNone || role < p.role || (r.Direct && !p.direct) {
		return ErrForbidden
	}
	return nil
}

// Enter loads a room in which a user wants to do something, or returns why they may not. The role is ActingRole.
func (e *Engine) Enter(who *Identity, room ID, a action) (Room, Role, error) {
	v, err := e.visit(who, room)
	if err != nil {
		return Room{}, RoleNone, err
	}
	return v.enter(a)
}

// visit is a caller in a room, before any rule is applied.
type visit struct {
	engine *Engine
	who    *Identity
	room   Room
	stored Role
	acting Role
}

func (e *Engine) visit(who *Identity, room ID) (visit, error) {
	r, err := e.store.Room(room)
	if err != nil {
		return visit{}, err
	}
	stored, err := e.store.Role(room, who.User)
	if err != nil {
		return visit{}, err
	}
	acting, err := actingRole(e.store, r, who.User, stored)
	if err != nil {
		return visit{}, err
	}
	return visit{e, who, r, stored, acting}, nil
}

// enter applies all rules to an action.
func (v *visit) enter(a action) (Room, Role, error) {
	e, who, r, role := v.engine, v.who, v.room, v.acting
	if a == ActJoin && role != v.stored { // reopening a pair needs the same right as closing it
		a = ActLeave
	}
	switch {
	case who.scope == nil:
	case !who.scope.covers(r.ID):
		return Room{}, RoleNone, ErrNotFound
	case a == ActRead && role == RoleNone && r.Private && who.reads != nil:
		return r, role, who.reads(r.ID)
	case a != ActRead && who.scope.ReadOnly:
		return Room{}, RoleNone, ErrReadOnly
	}
	if e.AppMode() {
		if err := e.allowInApp(who, a, r, role); err != nil {
			return Room{}, RoleNone, err
		}
	}
	if err := e.allowGuest(who.User, a, role); err != nil {
		return Room{}, RoleNone, err
	}
	rank := RankMember
	if permissions[a].rank != noRank && role < RoleOwner {
		u, err := e.store.User(who.User)
		if err != nil {
			return Room{}, RoleNone, err
		}
		if !who.scope.delegated() {
			rank = e.grantedRank(&u)
		}
	}
	if rank >= permissions[a].rank && !r.Private && !r.Direct && allowRole(a, r, role, RankMember) != nil { // only the rank permits it
		if err := e.adminWithheld(who.User, who); err != nil {
			return r, role, err
		}
	}
	err := allow(a, r, role, rank)
	if err == nil {
		err = e.allowByRules(who, a, r, role)
	}
	return r, role, err
}

// Readable returns a room that the caller may read, or why they may not. Callers check it
// before every answer from a cache, so that users who lose the right lose access at once.
func (e *Engine) Readable(who *Identity, room ID) (Room, error) {
	r, _, err := e.Enter(who, room, ActRead)
	return r, err
}

// Right is what a feature requires of its caller in a room.
type Right int

// The rights. Only RightRead, RightDelete and RightRemove hold in an archived room.
const (
	RightRead     = Right(ActRead)
	RightPost     = Right(ActPost)         // members, unless their partner in a direct room blocks them
	RightReply    = Right(ActReply)        // the same, and members of an announcement room that allows replies
	RightModerate = Right(ActModerate)     // moderators, owners and, in public rooms, the server's staff
	RightDelete   = Right(ActDeleteOthers) // the same people, to delete messages of others
	RightChange   = Right(ActRename)       // the same people, but in app mode only administrators
	RightRemove   = Right(ActRemove)       // to remove a member without a role: as RightChange
	RightPromote  = Right(ActPromote)      // to give or take a role: as RightChange, but no kind of moderator
)

// Authorize returns a room if the caller has a right in it, or why they do not. The operator has
// every right.
func (e *Engine) Authorize(who *Identity, room ID, right Right) (Room, error) {
	if who.Operator {
		r, err := e.store.Room(room)
		if err == nil && r.Archived && !permissions[action(right)].archived {
			err = ErrArchived
		}
		return r, err
	}
	v, err := e.visit(who, room)
	if err != nil {
		return Room{}, err
	}
	return v.authorize(right)
}

func (v *visit) authorize(right Right) (Room, error) {
	r, _, err := v.enter(action(right))
	if err == nil && (right == RightPost || right == RightReply || right == Right(ActEditOwn) || right == Right(ActReact)) {
		err = v.engine.acceptsPost(v.who.User, r)
	}
	return r, err
}

// Authorizer returns Authorize for many rights in one room. It reads the room and the caller's role once.
func (e *Engine) Authorizer(who *Identity, room ID) (func(Right) (Room, error), error) {
	if who.Operator {
		return func(right Right) (Room, error) { return e.Authorize(who, room, right) }, nil
	}
	v, err := e.visit(who, room)
	if err != nil {
		return nil, err
	}
	return v.authorize, nil
}

// RightName names a right for clients.
type RightName string
