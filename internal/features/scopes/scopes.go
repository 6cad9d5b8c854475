// Package scopes checks and describes the scope of a bot's new token. A limited token is read-only, or for
// some rooms, or both. A backend token reads every room in app mode.
//
// The scope is signed into the token, so a request reads nothing for it, and no node can lack it.
// feature.Access applies it to operations, and the engine to rights in rooms and to sessions.
// Responses are cached by user, so those for a token with a scope bypass the cache.
package scopes

import (
	"fmt"
	"slices"
	"strings"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/feature"
)

// maxRooms keeps a token shorter than paseto.MaxLen.
const maxRooms = 30

// New checks the scope that an administrator wants for a token of c.User, and adds the rooms to it.
// It returns nil for an ordinary token.
func New(c *feature.Call, s engine.TokenScope, rooms []string) (*engine.TokenScope, error) {
	if rooms != nil && len(rooms) == 0 || len(rooms) > maxRooms {
		return nil, feature.Invalid("rooms", "malformed", fmt.Sprintf("name 1 to %d rooms, or leave rooms out", maxRooms))
	}
	for _, ref := range rooms {
		room, err := c.FindRoom("rooms", ref)
		if err != nil {
			return nil, err
		}
		s.Rooms = append(s.Rooms, room.ID)
	}
	slices.SortFunc(s.Rooms, engine.ID.Compare)
	switch s.Rooms = slices.Compact(s.Rooms); {
	case s.Backend:
		return &s, mayIssueBackend(c, &s)
	case s.Limited():
		return &s, nil
	}
	return nil, nil
}

func mayIssueBackend(c *feature.Call, s *engine.TokenScope) error {
	switch {
	case !c.Who.Operator:
		return &engine.Error{Code: engine.CodeForbidden, Message: "only the operator creates backend tokens: run klatch admin token add --backend on a node"}
	case !c.Engine.AppMode():
		return &engine.Error{Code: engine.CodeConflict, Message: "a backend token needs --app-mode on. Without app mode, leave out --backend: the ordinary token of a bot with the role admin manages users and rooms"}
	case s.HasRooms():
		return feature.Invalid("rooms", "malformed", "a backend token is for all rooms")
	case c.Engine.Administers(&engine.Identity{User: c.User}) != nil:
		return &engine.Error{Code: engine.CodeConflict, Message: "a backend token needs an active bot with the role admin"}
	}
	return nil
}

// Text returns a scope as engine.SignIn has it.
func Text(s *engine.TokenScope) string {
	if s == nil {
		return ""
	}
	var words []string
	if s.ReadOnly {
		words = append(words, "read-only")
	}
	if s.Backend {
		words = append(words, "backend")
	}
	for _, room := range s.Rooms {
		words = append(words, "room:"+room.String())
	}
	return strings.Join(words, " ")
}
