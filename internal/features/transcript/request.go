package transcript

import (
	"cmp"
	"fmt"
	"maps"
	"net/url"
	"strconv"
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/feature"
	"github.com/klatch-chat/klatch/internal/features/erasure"
	"github.com/klatch-chat/klatch/internal/features/messageadmin"
	"github.com/klatch-chat/klatch/internal/lib/timezone"
)

var errOperatorOnly = &engine.Error{
	Code:    engine.CodeForbidden,
	Message: "only the operator may read deleted and replaced text: omit everything, or run klatch admin message export with --data on the node's machine",
}

// Request is a transcript that its caller may have.
type Request struct {
	engine     *engine.Engine
	who        *engine.Identity
	at         engine.Time
	filter     messageadmin.PurgeFilter // Before is set, so that the transcript of a busy room ends
	person     engine.User              // of filter.User
	zone       *time.Location
	everything bool
}

// ParseRequest checks the caller's rights and the parameters: those of the list of messages, time_zone and
// everything. It reads no message.
func ParseRequest(e *engine.Engine, who *engine.Identity, query url.Values) (*Request, error) {
	if err := e.Administers(who); err != nil {
		return nil, err
	}
	r := &Request{engine: e, who: who, at: engine.Time(e.Now().UnixMilli())}
	if err := r.parseFilter(query); err != nil {
		return nil, err
	}
	zone := cmp.Or(query.Get("time_zone"), "UTC")
	r.zone = timezone.Named(zone)
	if r.zone == nil {
		return nil, feature.Invalid("time_zone", "unknown", fmt.Sprintf("%.60q is not a time zone: write one like Europe/Berlin", zone))
	}
	everything, err := strconv.ParseBool(cmp.Or(query.Get("everything"), "false"))
	if err != nil {
		return nil, feature.Invalid("everything", "malformed", "everything must be true or false")
	}
	if everything && !who.Operator {
		return nil, errOperatorOnly
	}
	r.everything = everything
	if r.filter.Room.IsZero() {
		return r, nil
	}
	if _, err := r.findRoom(r.filter.Room); err != nil {
		return nil, err
	}
	return r, nil
}

func (r *Request) parseFilter(query url.Values) error {
	if query.Has("user") {
		person, err := erasure.FindPerson(r.engine, r.who, query.Get("user"))
		if err != nil {
			return feature.Unknown("user", "user", err)
		}
		r.person = person
		query = maps.Clone(query)
		query.Set("user", person.ID.String())
	}
	f, err := messageadmin.ParseFilter(r.engine, query)
	switch {
	case err != nil:
		return err
	case f == messageadmin.PurgeFilter{}:
		return feature.Invalid("user", "required", "specify a user, a room or a time")
	case f.Before != 0 && f.After >= f.Before:
		return feature.Invalid("until", "malformed", "until must be later than since")
	}
	r.filter = f
	if end := r.at + 1; f.Before == 0 || f.Before > end {
		r.filter.Before = end
	}
	return nil
}

// AuditEntry returns what the audit log says about the transcript.
func (r *Request) AuditEntry() engine.AuditEntry {
	details := map[string]string{"until": r.filter.Before.Std().UTC().Format(time.RFC3339)}
	if r.filter.After != 0 {
		details["since"] = r.filter.After.Std().UTC().Format(time.RFC3339)
	}
	if r.everything {
		details["everything"] = "true"
	}
	return engine.AuditEntry{User: r.filter.User, Room: r.filter.Room, Details: details}
}

// wants reports whether a message belongs in the transcript, if its conversation does.
func (r *Request) wants(m *engine.Message) bool {
	return r.inPeriod(m) && (r.everything || !m.Deleted)
}

func (r *Request) inPeriod(m *engine.Message) bool {
	return m.At >= r.filter.After && m.At < r.filter.Before
}
