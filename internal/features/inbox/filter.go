package inbox

import (
	"encoding/json"
	"fmt"
	"net/url"
	"reflect"
	"slices"
	"strings"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/feature"
	"github.com/klatch-chat/klatch/internal/features/seen"
)

const (
	stateOpen, stateClosed = "open", "closed"
	maxNamed               = 50 // rooms of one request
)

var filters = []feature.Parameter{
	{Name: "state", Key: "inbox_state", Schema: "type=string,enum=open|closed", Description: "Only the rooms that are not archived, or only those that are"},
	{Name: "unread", Key: "inbox_unread", Schema: "type=boolean,default=false", Description: "Only rooms with unread messages"},
	{Name: "data", Key: "inbox_data", Schema: "type=string", Description: `A JSON object such as {"team":"billing"}: only rooms whose data has these values. null also matches a missing field`},
	{Name: "rooms", Key: "inbox_rooms", Schema: "type=string", Description: "Only these rooms: up to 50 ids, separated by commas"},
}

// Filter selects rooms of the inbox. The zero value selects all.
type Filter struct {
	state  string
	unread bool
	data   map[string]any
	rooms  []engine.ID
}

func parseFilter(q url.Values) (f Filter, err error) {
	f.state = q.Get("state")
	if q.Has("state") && f.state != stateOpen && f.state != stateClosed {
		return f, feature.Invalid("state", "unknown", "state must be open or closed")
	}
	if f.unread, err = feature.BoolParam(q, "unread"); err != nil {
		return f, err
	}
	if q.Has("data") {
		if data, err := engine.CompactData(q.Get("data")); err != nil || json.Unmarshal([]byte(data), &f.data) != nil {
			return f, feature.Invalid("data", "malformed", `data must be a JSON object of at most 4 KiB, such as {"team":"billing"}`)
		}
	}
	if !q.Has("rooms") {
		return f, nil
	}
	for text := range strings.SplitSeq(q.Get("rooms"), ",") {
		id, err := engine.ParseID(text)
		if f.rooms = append(f.rooms, id); err != nil || len(f.rooms) > maxNamed {
			return f, feature.Invalid("rooms", "malformed", fmt.Sprintf("rooms takes up to %d ids of rooms, separated by commas", maxNamed))
		}
	}
	slices.SortFunc(f.rooms, engine.ID.Compare)
	f.rooms = slices.Compact(f.rooms)
	return f, nil
}

// matches reports whether one of a user's rooms exists, and has the state, data and unread messages of the filter.
func (f *Filter) matches(e *engine.Engine, user engine.ID, m engine.Membership) (bool, error) {
	r, err := e.Store().Room(m.Room)
	if err != nil || f.state != "" && r.Archived != (f.state == stateClosed) || !f.matchesData(r.Data) {
		return false, engine.IgnoreNotFound(err)
	}
	if !f.unread {
		return true, nil
	}
	view, err := e.ViewOf(r, m.Role, user)
	if err == nil {
		err = seen.Recount(e, user, &view)
	}
	return view.Unread > 0, err
}

func (f *Filter) matchesData(data engine.AppData) bool {
	if len(f.data) == 0 {
		return true
	}
	var fields map[string]any
	_ = json.Unmarshal([]byte(data), &fields) // what is no object has no fields
	for name, want := range f.data {
		if !reflect.DeepEqual(fields[name], want) {
			return false
		}
	}
	return true
}
