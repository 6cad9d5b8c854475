package storage

import (
	"github.com/klatch-chat/klatch/engine"
)

// access returns an account's role on the server, and whether it is disabled. Both depend on the record
// of a guest (engine/guests.go), which only an account that was ever disabled can have. A guest
// whom another node has made an administrator meanwhile stays a guest.
func (r *userRecord) access(g getter, id engine.ID) (role string, disabled bool, err error) {
	if role = "user"; r.admin() {
		role = "admin"
	}
	if r.Disabled == nil {
		return role, false, nil
	}
	v, err := g.get(recordKey(id, &engine.RecordSet{Type: engine.RecordGuest}, false))
	if err != nil || v == nil {
		return role, r.Disabled.Value, err
	}
	version, _, err := versioned(v)
	return engine.RoleGuest, r.Disabled.Value && r.Disabled.Version.Compare(version) > 0, err
}
