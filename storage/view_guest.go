package storage

import (
	"github.com/klatch-chat/klatch/engine"
)

// access returns an account's role on the server, and whether it is disabled. Both depend on the record
// of a guest (engine/guests.go), which only an account that was ever disabled can have. A guest
// whom another node has made an administrator meanwhile stays a guest.
func (r *userRecord) access(g getter, id engine.ID) (role string, disabled bool, err error) {
	role, err = r.role(g, id)
	if err != nil {
		return "", false, err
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

// role returns the role of an account that is not a guest. Only one whose role was changed after its creation
// can be a moderator (engine/ranks.go), so all others cost no further read.
func (r *userRecord) role(g getter, id engine.ID) (string, error) {
	if r.admin() {
		return "admin", nil
	}
	if r.Admin.Version == r.Created || r.deleted() {
		return "user", nil
	}
	v, err := g.get(recordKey(id, &engine.RecordSet{Type: engine.RecordModerator}, false))
	if err != nil {
		return "", err
	}
	if v == nil {
		return "user", nil
	}
	version, _, err := versioned(v)
	if err != nil {
		return "", err
	}
	if version.Compare(r.Admin.Version) < 0 {
		return "user", nil
	}
	return engine.RoleServerModerator, nil
}
