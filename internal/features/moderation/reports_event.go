package moderation

import (
	"encoding/json"

	"github.com/klatch-chat/klatch/engine"
)

// Reporter returns the user whose report a record stores; zero for any other record.
func Reporter(p *engine.RecordSet) (user engine.ID) {
	var r reportRecord
	if p.Type == reports.Name && json.Unmarshal([]byte(p.Value), &r) == nil && !r.Trimmed {
		user, _ = engine.ParseID(p.Key) // an import may contain anything
	}
	return user
}

// ReportReason returns the reason of a user's report of a message, and whether the report is open.
func ReportReason(store engine.Store, m *engine.Message, by engine.ID) (reason string, open bool, err error) {
	record, open, err := reportRef{Room: m.Room, Message: m.ID, By: by}.load(store)
	return record.Reason, open, err
}
