// Package scopes decides what a bot's token with a scope may do. A limited token is read-only, or for
// some rooms, or both. A backend token reads every room in app mode (backend.go).
//
// The scope is signed into the token, so a request reads nothing for it, and no node can lack it.
// Two checks enforce a limit:
//
//   - The core hides other rooms from every check of rights and from sessions, and refuses a read-only
//     token all rights but reading.
//   - Not every operation checks a right in a room. So the protocols also ask this package, which refuses
//     whatever it does not list. A new operation is closed to limited tokens until it is added here.
//
// Responses are cached by user, so those for a token with a scope bypass the cache.
package scopes

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/klatch-chat/klatch/internal/core"
	"github.com/klatch-chat/klatch/internal/feature"
)

// maxRooms keeps a token shorter than paseto.MaxLen.
const maxRooms = 30

// calls lists operations or frames by what they need.
type calls struct {
	reads     []string // of rooms that the core checks, or of no room
	wideReads []string // may show something of any room
	writes    []string // to a room that the core checks, or uploads
}

var operations = calls{
	reads: strings.Fields(`logout getMe getUser getUserData getAvatar listEmoji getEmojiImage listRooms getRoom getRoomAvatar getRoomRights
		listMembers listMessages getMessage listReplies listReactions listPins search getFile getPreview signURLs`),
	wideReads: strings.Fields(`getInbox getActivity findUsers listBlocks adminListMessages adminGetMessage adminSearch adminListPins
		adminListRooms adminGetRoom adminListMembers adminListUsers adminGetUser adminListReports`),
	writes: strings.Fields(`joinRoom leaveRoom postMessage editMessage deleteMessage appendToMessage finishMessage addReaction removeReaction
		pinMessage unpinMessage markRead uploadFiles createUpload getUpload continueUpload discardUpload`),
}

var frames = calls{
	reads:     strings.Fields(`hello watch ping presence history get search pins room_rights`),
	wideReads: strings.Fields(`activity`),
	writes:    strings.Fields(`join leave post edit delete append finish react pin unpin read typing signal`),
}

var errRooms = &core.Error{Code: core.CodeForbidden, Message: "this token is limited to reading and posting in some rooms"}

func (c *calls) allow(s *core.TokenScope, name string) error {
	switch {
	case !s.Limited() || slices.Contains(c.reads, name):
	case s.ReadOnly && !slices.Contains(c.wideReads, name):
		return core.ErrReadOnly
	case s.HasRooms() && !slices.Contains(c.writes, name):
		return errRooms
	}
	return nil
}

// AdmitFrame checks that the caller's token may send a type of frame.
func AdmitFrame(who *core.Identity, name string) error { return frames.allow(core.ScopeOf(who), name) }

// Admit checks that the caller's token may call an operation. It gives a backend token its access
// for this request.
func Admit(ctx context.Context, e *core.Engine, who *core.Identity, operation string) error {
	if IsBackend(e, who) && (slices.Contains(operations.reads, operation) || slices.Contains(operations.wideReads, operation)) {
		core.GrantReads(who, func(room core.ID) error { return auditRead(ctx, e, who, room) })
	}
	return operations.allow(core.ScopeOf(who), operation)
}

// New checks the scope that an administrator wants for a token of c.User, and adds the rooms to it.
// It returns nil for an ordinary token.
func New(c *feature.Call, s core.TokenScope, rooms []string) (*core.TokenScope, error) {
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
	slices.SortFunc(s.Rooms, core.ID.Compare)
	switch s.Rooms = slices.Compact(s.Rooms); {
	case s.Backend:
		return &s, mayIssueBackend(c, &s)
	case s.Limited():
		return &s, nil
	}
	return nil, nil
}

// Text returns a scope as core.SignIn has it.
func Text(s *core.TokenScope) string {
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
