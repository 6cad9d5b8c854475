package api

import (
	"cmp"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/feature"
)

// audited reports whether a route's requests go into the audit log.
func (rt route) audited() bool { return rt.admin && rt.unsafe() && rt.auditAs != "-" }

func (rt route) auditAction() string { return cmp.Or(rt.auditAs, feature.AuditAction(rt.id)) }

// startAudit attaches an entry of the audit log to a request.
func (s *server) startAudit(r *request) {
	entry := &engine.AuditEntry{Action: r.route.auditAction(), By: r.who.User}
	for _, name := range []string{"id", "emoji_name", r.route.object} {
		entry.Object = cmp.Or(entry.Object, r.PathValue(name))
	}
	// The route reports a name that is not found.
	if ref := cmp.Or(r.PathValue("user"), r.URL.Query().Get("user")); ref != "" {
		entry.User, _ = s.engine.UserID(ref)
	}
	if ref := r.PathValue("room"); ref != "" {
		entry.Room, _ = s.engine.FindRoom(ref)
	}
	if r.route.id == "adminRemoveBan" {
		entry.Object = r.URL.Query().Get("network")
	}
	r.audit = func(input any) { feature.AuditInput(s.engine, entry, input) }
	r.Request = r.WithContext(engine.WithAudit(r.Context(), entry))
}
