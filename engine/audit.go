package engine

import (
	"context"
	"encoding/hex"
	"errors"
	"maps"
	"sync/atomic"

	"github.com/klatch-chat/klatch/internal/lifecycle"
)

// The audit log lists what administrators and moderators have done. An entry is a record of the
// server, written in the commit of its action: there is never one without the other, and a request
// that changes nothing leaves none. It has no text of messages, and names people and rooms by
// their IDs. What was typed about a room or a user is a record of theirs, and is deleted with them.
//
// The protocols attach an entry to the context of each administrative request, so a new route is
// covered without further code. The engine attaches one where a call is moderation only in some
// cases, such as deleting another user's message.
//
// Deriving the list from the log was rejected: records name no actor, and nothing indexes events by
// kind.

// AuditEntry is an administrative action.
type AuditEntry struct {
	ID ID   `json:"id,omitzero" schema:"required"`
	At Time `json:"at,omitzero" schema:"required"`
	// Action is the operationId of the route under /admin without that word, in snake case, such as
	// add_ban. Moderators' actions have the same names. Those of the identity provider begin with provider_.
	Action   string `json:"action"`
	By       ID     `json:"by,omitzero"`   // absent: the operator
	User     ID     `json:"user,omitzero"` // whom it concerns
	Room     ID     `json:"room,omitzero"`
	RoomName string `json:"room_name,omitempty"` // its present name; absent if it is deleted
	Object   string `json:"object,omitempty"`    // what else the path names: a message, an invitation, a webhook or an emoji
	// Details has the fields of the request. The value is empty where it is not kept, as for a password.
	Details map[string]string `json:"details,omitempty"`
}

var (
	auditLog = RecordType[AuditEntry]{
		Name: "server.audit", Owner: lifecycle.Server, NoCopy: true,
		Refs: lifecycle.Refs{"id": lifecycle.Other, "by": lifecycle.WeakUser, "user": lifecycle.WeakUser, "room": lifecycle.WeakRoom, "object": lifecycle.Other},
	}
	auditTexts = RecordType[string]{Name: "audit.text", Owner: lifecycle.User | lifecycle.Room, NoCopy: true} // by the entry's key and the field
)

// ownedDetails are the fields of Details that may describe the entry's room or user.
var ownedDetails = []string{"name", "reason", "title", "username", "former_username"}

// auditTextOwner returns whose record has the text of one of the ownedDetails.
func auditTextOwner(a *AuditEntry, field string) RecordOwner {
	if field != "name" && field != "title" && !a.User.IsZero() {
		return OfUser(a.User)
	}
	return OfRoom(a.Room)
}

// auditKey returns the key of an entry. Newer entries have lower keys, so that they are listed first.
func auditKey(id ID) string {
	for i := range id {
		id[i] = ^id[i]
	}
	return hex.EncodeToString(id[:])
}

type pendingAudit struct {
	entry   *AuditEntry
	written atomic.Bool
}

type pendingAuditKey struct{}

func auditOf(ctx context.Context) *pendingAudit {
	a, _ := ctx.Value(pendingAuditKey{}).(*pendingAudit)
	return a
}

// WithAudit returns a context in which the first write that changes something also stores an entry of
// the audit log. The caller may complete the entry until it starts that write. The engine sets ID and
// At, and takes a missing Room, and a new account, from the write.
func WithAudit(ctx context.Context, entry *AuditEntry) context.Context {
	return context.WithValue(ctx, pendingAuditKey{}, &pendingAudit{entry: entry})
}

// Auditing is WithAudit for the engine's own calls. If ctx has an entry, it completes that one.
func Auditing(ctx context.Context, who *Identity, entry AuditEntry) context.Context {
	if a := auditOf(ctx); a != nil {
		a.entry.User = entry.User
		a.entry.Room = firstID(entry.Room, a.entry.Room)
		if a.entry.Details == nil {
			a.entry.Details = entry.Details
		}
		maps.Copy(a.entry.Details, entry.Details)
		return ctx
	}
	entry.By = who.User
	return WithAudit(ctx, &entry)
}

// Audit stores the entry of a context at once, for an action that writes nothing else.
func (e *Engine) Audit(ctx context.Context) (Receipt, error) {
	a := auditOf(ctx)
	if a == nil {
		return Receipt{}, errors.New("engine: the context has no entry of the audit log")
	}
	entry := *a.entry
	return e.await(ctx, write{size: WriteOverhead, revoking: isRevoking(ctx), prepare: func(b *Batch) error { return b.audit(entry) }})
}

// around returns a write that also stores the entry.
func (a *pendingAudit) around(e *Engine, prepare func(*Batch) error) func(*Batch) error {
	entry := *a.entry // the write may outlast the request
	return func(b *Batch) error {
		if a.written.Load() {
			return prepare(b)
		}
		refill, err := e.admitAudit(b, &entry)
		if err != nil {
			return err
		}
		before := len(b.events)
		if err := prepare(b); err != nil || len(b.events) == before || a.written.Swap(true) {
			return err
		}
		first, last := b.events[before], b.events[len(b.events)-1]
		if entry.Room.IsZero() && first.Room == last.Room {
			entry.Room = first.Room
		}
		if entry.User.IsZero() && first.Kind == KindUserCreated {
			entry.User = first.User
		}
		if refill != 0 {
			if err := auditRefills.SetIn(b, OfUser(entry.By), entry.Action, refill); err != nil {
				return err
			}
		}
		return b.audit(entry)
	}
}

// AuditIn adds an entry to a write, without the daily rate. The caller must bound their number.
func AuditIn(b *Batch, entry AuditEntry) error { return b.audit(entry) }

func (b *Batch) audit(entry AuditEntry) error {
	key := auditKey(b.Id(b.Stamp()))
	entry.Details = maps.Clone(entry.Details)
	for _, field := range ownedDetails {
		if text, owner := entry.Details[field], auditTextOwner(&entry, field); text != "" && owner != OfServer {
			if err := auditTexts.SetIn(b, owner, key+field, text); err != nil {
				return err
			}
			entry.Details[field] = ""
		}
	}
	if _, err := auditLog.encode(OfServer, key, entry); err != nil { // too large
		entry.Details, entry.Object = nil, ""
	}
	return auditLog.SetIn(b, OfServer, key, entry)
}
