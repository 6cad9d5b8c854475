package api

import (
	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/pagesize"
)

// list is a page of anything except messages.
type list[T any] struct {
	Items []T     `json:"items"`
	Next  *string `json:"next" schema:"Cursor"`
}

func newList[T any](items []T, next string) list[T] {
	l := list[T]{Items: items}
	if items == nil {
		l.Items = []T{}
	}
	if next != "" {
		l.Next = &next
	}
	return l
}

// fitted reads a page of n items. If they are too large it reads a shorter one, so that read makes
// the cursor.
func fitted[T, Cursor any](n int, read func(n int) ([]T, Cursor, error)) ([]T, Cursor, error) {
	items, next, err := read(n)
	if fit := pagesize.Fit(items); err == nil && fit < len(items) {
		return read(fit)
	}
	return items, next, err
}

// wholeList is a list that always fits on one page.
type wholeList[T any] struct {
	Items []T     `json:"items"`
	Next  *string `json:"next" schema:"type=null"`
}

// Each list has a name, under which its schema is published.
type (
	// roomList is a page of rooms.
	roomList list[engine.RoomView]
	// memberList is a page of members.
	memberList list[engine.Member]
	// accountList is a page of accounts.
	accountList list[engine.Account]
	// adminRoomList is a page of rooms, as administrators see them.
	adminRoomList list[engine.AdminRoom]

	// userList is all users that were found, on one page.
	userList wholeList[engine.User]
	// sessionList is all sessions of a user. A sign-in beyond 100 ends the oldest.
	sessionList wholeList[engine.SignIn]
	// reactionList is the reactions to a message.
	reactionList wholeList[engine.Reactors]
	// providerMoveList is all moves, oldest first.
	providerMoveList wholeList[engine.ProviderMove]
	// invitationList is the invitations, on one page.
	invitationList wholeList[engine.Invitation]
	// banList is all bans, on one page.
	banList wholeList[engine.Ban]
)
