package api

import (
	"errors"
	"net/http"
	"strings"

	"github.com/klatch-chat/klatch/engine"
)

// purgeRequest is a selection of messages to delete, which must match every given field. At least
// one of user, room, after and before is required.
type purgeRequest struct {
	User   *string      `json:"user,omitempty" schema:"Ref"`
	Room   *string      `json:"room,omitempty" schema:"Ref"`
	After  *engine.Time `json:"after,omitempty" schema:"type=string,format=date-time"`  // posted at or after this
	Before *engine.Time `json:"before,omitempty" schema:"type=string,format=date-time"` // posted before this
	DryRun bool         `json:"dry_run,omitempty"`                                      // only count the messages
	Cursor string       `json:"cursor,omitempty"`                                       // next of the previous response
}

func (s *server) purge(r *request) (reply, error) {
	b, err := decode[purgeRequest](r)
	if err != nil {
		return reply{}, err
	}
	f, err := s.purgeFilter(b)
	if err != nil {
		return reply{}, err
	}
	step, receipt, err := s.engine.Purge(r.Context(), r.who, f, b.Cursor, b.DryRun)
	return wrote(http.StatusOK, step, receipt, err)
}

// purgeFilter converts the request to a filter. A name that does not exist must not mean
// "any". Neither must an empty name, which a script sends for an unset variable, or a time
// of zero.
func (s *server) purgeFilter(b purgeRequest) (f engine.PurgeFilter, err error) {
	if b.User != nil {
		u, err := s.engine.FindUser(*b.User)
		if err != nil {
			return f, unknownIn("user", err)
		}
		f.User = u.ID
	}
	if b.Room != nil {
		if f.Room, err = s.engine.FindRoom(*b.Room); err != nil {
			return f, unknownIn("room", err)
		}
	}
	if f.After, err = givenTime("after", b.After); err == nil {
		f.Before, err = givenTime("before", b.Before)
	}
	return f, err
}

// givenTime reads an optional time. It rejects times that the engine would take for none.
func givenTime(field string, t *engine.Time) (engine.Time, error) {
	if t == nil {
		return 0, nil
	}
	if *t <= 0 {
		return 0, fieldError(field, "malformed", field+" must be later than 1970-01-01T00:00:00Z")
	}
	return *t, nil
}

// unknownIn converts ErrNotFound to an error that names the field of the request.
func unknownIn(field string, err error) error {
	if errors.Is(err, engine.ErrNotFound) {
		return fieldError(field, "unknown", "there is no such "+strings.Replace(field, "member_of", "room", 1))
	}
	return err
}
