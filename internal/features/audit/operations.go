package audit

import (
	"context"
	"slices"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/feature"
	"github.com/klatch-chat/klatch/internal/features/people"
)

// Feature declares the operations on the audit log.
var Feature = feature.Feature{Operations: []feature.Operation{
	{ID: "adminListAudit", Access: feature.Moderate, Summary: "The actions of administrators and moderators, newest first. Moderators get no addresses, and nothing about private or direct rooms",
		Method: "GET", Path: "/admin/audit", Paged: true, Handler: feature.Handle(listAudit),
		Command: "audit", Usage: "list what administrators and moderators have done, newest first", Samples: []string{"--limit 20"}},
}}

// auditPage is a page of the audit log.
type auditPage struct {
	Items []engine.AuditEntry `json:"items"`
	Users []engine.User       `json:"users"` // those whom the entries name
	Next  *string             `json:"next" schema:"Cursor"`
}

func listAudit(_ context.Context, c *feature.Call, _ feature.None) (auditPage, error) {
	page, err := feature.Page(c, func(after engine.ID, n int) ([]engine.AuditEntry, engine.ID, error) {
		return List(c.Engine, c.Who, after, n)
	})
	if err != nil {
		return auditPage{}, err
	}
	var named []engine.ID
	for _, entry := range page.Items {
		named = append(named, entry.By, entry.User)
		named = append(named, entry.Users...)
	}
	slices.SortFunc(named, engine.ID.Compare)
	users, err := people.KnownUsers(c.Engine, c.Who, slices.Compact(named))
	return auditPage{page.Items, users, page.Next}, err
}
