package feature

import (
	"context"
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/lifecycle"
)

// A backend token reads private rooms without being a member. Only the operator, who can read them
// anyway, issues one. Outside app mode it is an ordinary token.
//
// The audit log gets one entry for each token and room in auditEvery, before the read: an entry for
// each request would bury all else. A record of the room keeps that true across nodes and restarts.

const auditEvery = 24 * time.Hour

// AuditedReads has the time at which a token's read of a room last entered the audit log.
var AuditedReads = engine.RecordType[engine.Time]{Name: "room.backend-read", Owner: lifecycle.Room, Key: lifecycle.Key{lifecycle.Other}, NoCopy: true} // by token

// IsBackend reports whether the caller has a backend token that is in effect.
func IsBackend(e *engine.Engine, who *engine.Identity) bool {
	s := engine.ScopeOf(who)
	return s != nil && s.Backend && e.AppMode() && e.Administers(who) == nil
}

func backendReader(ctx context.Context, e *engine.Engine, who *engine.Identity) *engine.Identity {
	return engine.GrantReads(who, func(room engine.ID) error { return auditRead(ctx, e, who, room) })
}

func auditRead(ctx context.Context, e *engine.Engine, who *engine.Identity, room engine.ID) error {
	owner, token, now := engine.OfRoom(room), who.Token.String(), e.Now()
	audited := func(from engine.Reader) (bool, error) {
		at, found, err := AuditedReads.Get(from, owner, token)
		return found && now.Sub(at.Std()).Abs() < auditEvery, err
	}
	if done, err := audited(e.Store()); done || err != nil {
		return err
	}
	ctx = engine.WithAudit(ctx, &engine.AuditEntry{Action: "read_room", By: who.User, Room: room, Object: token})
	_, err := e.Update(ctx, func(u *engine.Update) error {
		if done, err := audited(u); done || err != nil {
			return err
		}
		return AuditedReads.Set(u, owner, token, engine.Time(now.UnixMilli()))
	})
	return err
}
