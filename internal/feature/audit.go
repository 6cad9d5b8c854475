package feature

import (
	"encoding/json"
	"regexp"
	"slices"
	"strings"

	"github.com/klatch-chat/klatch/engine"
)

var wordStart = regexp.MustCompile(`([a-z])([A-Z])`)

// AuditAction returns the name of an operation in the audit log: adminAddBan is add_ban.
func AuditAction(operationID string) string {
	return strings.ToLower(wordStart.ReplaceAllString(strings.TrimPrefix(operationID, "admin"), "${1}_${2}"))
}

// auditedTexts are the fields whose text the audit log keeps. Others may be secrets or names of people.
var auditedTexts = []string{
	"after", "before", "create_rooms", "emoji", "mention_everyone", "name", "network", "reason", "required_of", "role", "title", "until",
	"choose_name", "claim", "color", "delete_account", "delete_messages", "mail_domains", "rename", "restriction",
}

// AuditInput adds the input of a request to its entry of the audit log.
func AuditInput(e *engine.Engine, entry *engine.AuditEntry, input any) {
	var fields map[string]json.RawMessage
	if text, err := json.Marshal(input); err != nil || json.Unmarshal(text, &fields) != nil {
		return
	}
	entry.Details = map[string]string{}
	for name, raw := range fields {
		var text string
		isText := json.Unmarshal(raw, &text) == nil // also null
		switch {
		case string(raw) == "null" || name == "cursor":
		case name == "user":
			if u, err := e.FindUser(strings.TrimPrefix(text, "@")); err == nil {
				entry.User = u.ID
			}
		case name == "room":
			entry.Room, _ = e.FindRoom(strings.TrimPrefix(text, "#")) // the operation reports an unknown one
		case isText && slices.Contains(auditedTexts, name):
			entry.Details[name] = Clip(text, 200)
		case !isText && raw[0] != '{' && raw[0] != '[':
			entry.Details[name] = string(raw)
		default:
			entry.Details[name] = ""
		}
	}
}

// Clip returns at most the first limit bytes of a text, without half a character.
func Clip(text string, limit int) string {
	return strings.ToValidUTF8(text[:min(len(text), limit)], "")
}
