package erasure

import (
	"cmp"
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/lifecycle"
)

const (
	maxKeep = 100 * 365 * 24 * 60 * 60 // seconds
	// minOwnerKeep limits the work that any user can cause: the shortest retention sets the pace for all.
	minOwnerKeep = 60 * 60

	minTick = time.Second
	maxTick = time.Hour
)

var (
	// policies has a record of the server, and one of each room that differs from it.
	policies = engine.RecordType[setting]{Name: "retention", Owner: lifecycle.Server | lifecycle.Room}
	// policyIndex lists those rooms, by ID. The expirer repairs it after a room is deleted or restored.
	policyIndex = engine.RecordType[bool]{Name: "retention.room", Owner: lifecycle.Server, Key: lifecycle.Key{lifecycle.Room}}
)

// policy says how long messages are kept.
type policy struct {
	Keep int64 `json:"keep_s"` // zero: forever
	// Confirmed is when somebody agreed to the date of the preview. Earlier gaps do not apply.
	Confirmed engine.Stamp `json:"confirmed,omitempty"`
}

// shorter reports whether a keeps messages for less time than b.
func shorter(a, b int64) bool { return a != 0 && (b == 0 || a < b) }

// setting is what administrators and, for a room, its owners have chosen.
type setting struct {
	Admin *policy `json:"admin,omitempty"`
	Owner *policy `json:"owner,omitempty"`
}

// limit returns the policy without the owners' choice.
func (s setting) limit(ofServer policy) policy { return *cmp.Or(s.Admin, &ofServer) }

// inForce returns the policy of a room. Owners can only shorten it.
func (s setting) inForce(ofServer policy) policy {
	limit := s.limit(ofServer)
	if s.Owner != nil && !shorter(limit.Keep, s.Owner.Keep) {
		return *s.Owner
	}
	return limit
}

func serverPolicy(from engine.Reader) (policy, error) {
	s, _, err := policies.Get(from, server, "")
	return s.limit(policy{}), err
}

func roomSetting(from engine.Reader, room engine.ID) (setting, error) {
	s, _, err := policies.Get(from, engine.RecordOwner{Room: room}, "")
	return s, err
}

// roomSettings returns the settings of the rooms in the index. That of a deleted room is zero.
func roomSettings(from engine.Reader) (map[engine.ID]setting, error) {
	index, err := policyIndex.List(from, server)
	all := map[engine.ID]setting{}
	for _, r := range index {
		if room, bad := engine.ParseID(r.Key); bad == nil && err == nil {
			all[room], err = roomSetting(from, room)
		}
	}
	return all, err
}

// shortest returns the shortest retention in force, in seconds; zero if there is none.
func shortest(from engine.Reader) (int64, error) {
	ofServer, err := serverPolicy(from)
	if err != nil {
		return 0, err
	}
	rooms, err := roomSettings(from)
	keep := ofServer.Keep
	for _, s := range rooms {
		if p := s.inForce(ofServer); shorter(p.Keep, keep) {
			keep = p.Keep
		}
	}
	return keep, err
}

// RetentionChanged tells clients to ask for a room's retention again.
type RetentionChanged struct {
	Type string    `json:"type"`
	Room engine.ID `json:"room,omitzero"` // absent: that of the server, and so of any room
}

func retentionChanged(r engine.Record[setting], _ bool) *RetentionChanged {
	return &RetentionChanged{"retention_changed", r.Owner.Room}
}
