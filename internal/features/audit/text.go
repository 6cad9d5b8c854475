package audit

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/feature"
)

// Rows implements feature.Table.
func (p *auditPage) Rows() [][]string {
	usernames := map[engine.ID]string{}
	for _, u := range p.Users {
		usernames[u.ID] = u.Username
	}
	name := func(id engine.ID) string {
		if id.IsZero() {
			return ""
		}
		return cmp.Or(usernames[id], id.String())
	}
	return feature.Rows("AT,BY,ACTION,USER,ROOM,DETAILS", p.Items, func(a engine.AuditEntry) []string {
		var users []string
		for _, id := range usersOf(a) {
			users = append(users, name(id))
		}
		return []string{feature.TimeText(a.At), cmp.Or(name(a.By), "operator"), a.Action, strings.Join(users, ","), roomText(a), detailsText(a)}
	})
}

// usersOf returns the users whom an entry concerns.
func usersOf(a engine.AuditEntry) []engine.ID {
	if a.User.IsZero() || slices.Contains(a.Users, a.User) {
		return a.Users
	}
	return append([]engine.ID{a.User}, a.Users...)
}

// roomText returns a room's name, or else its ID. The name of a deleted room may belong to another one by now.
func roomText(a engine.AuditEntry) string {
	if a.Room.IsZero() {
		return ""
	}
	text := cmp.Or(a.RoomName, a.Room.String())
	switch {
	case a.RoomDeleted:
		return text + "(deleted)"
	case a.RoomKind == engine.AuditDirectRoom:
		return text + "(direct)"
	}
	return text
}

func detailsText(a engine.AuditEntry) string {
	var parts []string
	if a.Incomplete {
		parts = append(parts, "(incomplete)")
	}
	if a.Object != "" {
		parts = append(parts, a.Object)
	}
	for _, field := range slices.Sorted(maps.Keys(a.Details)) {
		if a.Details[field] == "" {
			parts = append(parts, field)
		} else {
			parts = append(parts, field+"="+a.Details[field])
		}
	}
	return strings.Join(parts, " ")
}
