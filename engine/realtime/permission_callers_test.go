package realtime

import (
	"slices"
	"strings"
)

// The callers for whom the class of a call decides. Each scene has a new account for them.
const (
	guestInside   = "guest"
	guestOutside  = "guest elsewhere"
	readOnlyToken = "read-only token"
	roomToken     = "room token"
	otherToken    = "token elsewhere"
	backendToken  = "backend"
	noFactor      = "no factor"

	serverModerator = "server moderator"
	newcomer        = "newcomer"
)

var classCallers = []string{guestInside, guestOutside, readOnlyToken, roomToken, otherToken, backendToken, noFactor, serverModerator, newcomer}

func isLimited(who string) bool { return who == readOnlyToken || who == roomToken || who == otherToken }

// hasNewCaller reports whether the caller's account is used only in this scene.
func (s *scene) hasNewCaller() bool {
	return s.who == "banned" || s.who == "revoked" || slices.Contains(classCallers, s.who)
}

func (s *scene) newCaller() account {
	if isLimited(s.who) || s.who == backendToken {
		return s.bot(s.t)
	}
	return s.register(s.fresh(strings.Fields(s.who)[0]))
}

// equipCaller gives the caller their role on the server and their token, once the room exists.
func (s *scene) equipCaller() {
	switch s.who {
	case guestInside, guestOutside:
		s.serverRole(s.caller, "guest")
	case noFactor:
		s.serverRole(s.caller, "admin")
	case serverModerator:
		s.serverRole(s.caller, "moderator")
	case newcomer:
		s.makeNewcomer(s.caller)
	case readOnlyToken:
		s.scopeToken(`{"read_only":true}`)
	case roomToken:
		s.scopeToken(`{"rooms":["` + s.room.String() + `"]}`)
	case otherToken:
		s.scopeToken(`{"rooms":["` + s.node.room(s.fresh("other"), s.caller).String() + `"]}`)
	case backendToken:
		s.scopeToken(`{"backend":true}`)
	}
}

func (s *scene) serverRole(of account, role string) {
	s.operate("PATCH", "/admin/users/"+of.ID.String(), `{"role":"`+role+`"}`)
}

// scopeToken makes the caller an administrator, so that only the token's scope can refuse them.
func (s *scene) scopeToken(scope string) {
	s.serverRole(s.caller, "admin")
	issued := callHTTP(s.t, s.operator, "", "POST", "/api/v1/admin/users/"+s.caller.ID.String()+"/tokens", scope)
	s.caller.token = issued["body"].(fields)["token"].(string)
}

// founder lets an account create the scene's room, which in app mode only administrators may.
func (s *scene) founder(a account) account {
	if s.engine.AppMode() {
		s.serverRole(a, "admin")
	}
	return a
}
