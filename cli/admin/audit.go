package admin

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/urfave/cli/v2"

	"github.com/klatch-chat/klatch/cli/terminal"
	"github.com/klatch-chat/klatch/engine"
)

func auditCommand() *cli.Command {
	return newCommand(&cli.Command{
		Name: "audit", Usage: "list what administrators and moderators have done, newest first",
		Description: "Example:\n   klatch admin audit --limit 20", Flags: listFlags(),
	}, func(e *adminCommand) error {
		names := map[engine.ID]string{{}: ""}
		name := func(id engine.ID) string {
			if _, known := names[id]; !known {
				names[id] = id.String()
				if u, err := fetch[engine.User](e, resource("user", id.String())); err == nil {
					names[id] = u.Username
				}
			}
			return names[id]
		}
		return writeList(e, collection("audit"), []terminal.Column[engine.AuditEntry]{
			{Title: "AT", Cell: func(a *engine.AuditEntry) string { return timeText(a.At) }},
			{Title: "BY", Cell: func(a *engine.AuditEntry) string { return cmp.Or(name(a.By), "operator") }},
			{Title: "ACTION", Cell: func(a *engine.AuditEntry) string { return a.Action }},
			{Title: "USER", Cell: func(a *engine.AuditEntry) string { return name(a.User) }},
			{Title: "ROOM", Cell: func(a *engine.AuditEntry) string { return cmp.Or(a.RoomName, idText(a.Room)) }},
			{Title: "DETAILS", Cell: auditDetails},
		})
	})
}

func auditDetails(a *engine.AuditEntry) string {
	parts := []string{a.Object}
	for _, field := range slices.Sorted(maps.Keys(a.Details)) {
		parts = append(parts, strings.TrimSuffix(field+"="+a.Details[field], "="))
	}
	return strings.TrimSpace(strings.Join(parts, " "))
}

// idText returns an ID, or "" for the zero ID.
func idText(id engine.ID) string {
	if id.IsZero() {
		return ""
	}
	return id.String()
}
