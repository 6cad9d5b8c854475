package engine

import (
	"cmp"
	"encoding/hex"
	"maps"

	"github.com/klatch-chat/klatch/internal/lifecycle"
)

// The audit log lists what administrators and moderators have done. An entry is a record of the
// server, written in the commit of its action: there is never one without the other, and a request
// that changes nothing leaves none. It has no text of messages, and names people and rooms by
// their IDs. What was typed about a room or a user is a record of theirs, and is deleted with them.
// The names of other objects, such as groups, are in the entry, and outlast them.
//
// The protocols attach an entry to the context of each administrative request (audit_pending.go), so a
// new route is covered without further code. The engine attaches one where a call is moderation only in
// some cases, such as deleting another user's message.
//
// Deriving the list from the log was rejected: records name no actor, and nothing indexes events by
// kind.

// AuditEntry is an administrative action.
type AuditEntry struct {
	ID ID   `json:"id,omitzero" schema:"required"`
	At Time `json:"at,omitzero" schema:"required"`
	// Action is the operationId of the route under /admin without that word, in snake case, such as
	// add_ban. Moderators' actions have the same names. Those of the identity provider begin with provider_.
	Action string `json:"action"`
	By     ID     `json:"by,omitzero"`     // absent: the operator
	User   ID     `json:"user,omitzero"`   // whom it concerns
	Users  []ID   `json:"users,omitempty"` // whom it concerns, if the request names several
	Room   ID     `json:"room,omitzero"`
	// RoomName is the room's present name. A deleted room has its last one until an erasure removes it.
	RoomName    string `json:"room_name,omitempty"`
	RoomKind    string `json:"room_kind,omitempty" schema:"enum=public|private|direct"` // at present, or at its deletion
	RoomDeleted bool   `json:"room_deleted,omitempty"`
	// Object is what else it concerns: the id of a message, group, invitation, token or webhook, or the name of an emoji.
	Object string `json:"object,omitempty"`
	// Details has the fields of the request, and what people call the object: group, note, label or host. The
	// value is empty where it is not kept, as for a password.
	Details map[string]string `json:"details,omitempty"`
	// Incomplete reports that the action began, and its request then failed. Parts of it may not have happened.
	Incomplete bool `json:"incomplete,omitempty"`
}

// The values of AuditEntry.RoomKind.
const (
	AuditPublicRoom  = "public"
	AuditPrivateRoom = "private"
	AuditDirectRoom  = "direct"
)

// Complete adds what another entry names, and its details. They replace earlier values.
func (a *AuditEntry) Complete(more AuditEntry) {
	a.User = cmp.Or(more.User, a.User)
	a.Room = cmp.Or(more.Room, a.Room)
	a.Object = cmp.Or(more.Object, a.Object)
	if len(more.Users) > 0 {
		a.Users = more.Users
	}
	if a.Details == nil && len(more.Details) > 0 {
		a.Details = map[string]string{}
	}
	maps.Copy(a.Details, more.Details)
}

var (
	auditLog = RecordType[AuditEntry]{
		Name: "server.audit", Owner: lifecycle.Server, NoCopy: true,
		Refs: lifecycle.Refs{
			"id": lifecycle.Other, "by": lifecycle.WeakUser, "user": lifecycle.WeakUser, "users": lifecycle.WeakUser,
			"room": lifecycle.WeakRoom, "object": lifecycle.Other,
		},
	}
	auditTexts = RecordType[string]{Name: "audit.text", Owner: lifecycle.User | lifecycle.Room, NoCopy: true} // by the entry's key and the field
)

// ownedDetails are the fields of Details that may describe the entry's room or user.
var ownedDetails = []string{"name", "reason", "title", "username", "former_username", "label", "host"}

// auditTextOwner returns whose record has the text of one of the ownedDetails.
func auditTextOwner(a *AuditEntry, field string) RecordOwner {
	if field != "name" && field != "title" && !a.User.IsZero() {
		return OfUser(a.User)
	}
	return OfRoom(a.Room)
}

// NewestFirst returns a key by which later IDs are listed first, such as the key of an entry.
func NewestFirst(id ID) string {
	for i := range id {
		id[i] = ^id[i]
	}
	return hex.EncodeToString(id[:])
}

// AuditIn adds an entry to a write, without the daily rate. The caller must bound their number.
func AuditIn(b *Batch, entry AuditEntry) error {
	return b.audit(b.newAuditKey(), entry)
}

func (b *Batch) newAuditKey() string { return NewestFirst(b.Id(b.Stamp())) }

func (b *Batch) audit(key string, entry AuditEntry) error {
	entry.Details = maps.Clone(entry.Details)
	for _, field := range ownedDetails {
		text, owner := entry.Details[field], auditTextOwner(&entry, field)
		if text == "" || owner == OfServer {
			continue
		}
		if err := auditTexts.SetIn(b, owner, key+field, text); err != nil {
			return err
		}
		entry.Details[field] = ""
	}
	if _, err := auditLog.encode(OfServer, key, entry); err != nil { // too large
		entry.Details, entry.Object = nil, ""
		entry.Users = entry.Users[:min(len(entry.Users), maxAuditUsers)]
	}
	return auditLog.SetIn(b, OfServer, key, entry)
}

// maxAuditUsers is how many users always fit into an entry without details.
const maxAuditUsers = 100
