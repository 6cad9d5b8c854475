package api

import (
	"cmp"
	"net/http"
	"slices"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/feature"
)

// auditPage is a page of the audit log.
type auditPage struct {
	Items []engine.AuditEntry `json:"items"`
	Users []engine.User       `json:"users"` // those whom the entries name
	Next  *string             `json:"next" schema:"Cursor"`
}

// audited reports whether a route's requests go into the audit log. System messages and the data of
// messages are an app's traffic, and would bury all else.
func (rt route) audited() bool {
	return rt.admin && rt.unsafe() && rt.id != "adminPostMessage" && rt.id != "adminChangeMessage" || rt.id == "createInvite"
}

// startAudit attaches an entry of the audit log to a request.
func (s *server) startAudit(r *request) {
	entry := &engine.AuditEntry{Action: feature.AuditAction(r.route.id), By: r.who.User}
	if r.route.id == "createInvite" {
		entry.Action = "add_invite"
	}
	for _, name := range []string{"id", "invite", "webhook", "session", "emoji_name"} {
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
	r.audit = func(input any) { feature.AuditInput(s.core, entry, input) }
	r.Request = r.WithContext(engine.WithAudit(r.Context(), entry))
}

func (s *server) listAudit(r *request) (reply, error) {
	after, limit, err := r.idListRange()
	if err != nil {
		return reply{}, err
	}
	entries, next, err := fitted(limit, func(n int) ([]engine.AuditEntry, engine.ID, error) { return s.engine.AuditLog(r.who, after, n) })
	if err != nil {
		return reply{}, err
	}
	var named []engine.ID
	for _, entry := range entries {
		named = append(named, entry.By, entry.User)
	}
	slices.SortFunc(named, engine.ID.Compare)
	users, err := s.engine.KnownUsers(r.who, slices.Compact(named))
	cursor := ""
	if !next.IsZero() {
		cursor = next.String()
	}
	page := newList(entries, cursor)
	return reply{status: http.StatusOK, body: auditPage{page.Items, users, page.Next}, links: listLink("", limit, cursor)}, err
}
