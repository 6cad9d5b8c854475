package audit

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"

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
	}
	slices.SortFunc(named, engine.ID.Compare)
	users, err := people.KnownUsers(c.Engine, c.Who, slices.Compact(named))
	return auditPage{page.Items, users, page.Next}, err
}

// Rows implements feature.Table.
func (p *auditPage) Rows() [][]string {
	names := map[engine.ID]string{}
	for _, u := range p.Users {
		names[u.ID] = u.Username
	}
	name := func(id engine.ID) string {
		if id.IsZero() {
			return ""
		}
		return cmp.Or(names[id], id.String())
	}
	return feature.Rows("AT,BY,ACTION,USER,ROOM,DETAILS", p.Items, func(a engine.AuditEntry) []string {
		details := a.Object
		for _, field := range slices.Sorted(maps.Keys(a.Details)) {
			details += " " + strings.TrimSuffix(field+"="+a.Details[field], "=")
		}
		return []string{feature.TimeText(a.At), cmp.Or(name(a.By), "operator"), a.Action, name(a.User), cmp.Or(a.RoomName, name(a.Room)), strings.TrimSpace(details)}
	})
}
