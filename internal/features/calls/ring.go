package calls

import (
	"cmp"
	"encoding/json"
	"slices"

	"github.com/klatch-chat/klatch/engine"
)

// Ring is what has become of a direct call for a user who was rung.
type Ring string

// The states of a ring.
const (
	Ringing Ring = "ringing"
	Missed  Ring = "missed"
	Settled Ring = "settled" // they have answered or declined, or the call has ended after anybody's answer
)

// MissedBody replaces the body of a missed call's line in notifications.
const MissedBody = "Missed call."

// RingOf returns the state of a call for a user whom its line mentions. It ignores their preferences, and also
// works on a node without LiveKit.
func RingOf(e *engine.Engine, line *engine.Message, user engine.ID) (Ring, error) {
	var data struct{ Klatch outcome }
	_ = json.Unmarshal(line.Data, &data) // an administrator can replace the data, and the end is then unknown
	if data.Klatch.Missed && !data.Klatch.Declined {
		return Missed, nil
	}
	if data.Klatch.Ended {
		return Settled, nil
	}
	call, _, err1 := openCalls.Get(e.Store(), engine.OfServer, line.Room.String())
	d, err2 := decisionOf(e.Store(), line.Room, user)
	s := engine.Slot[service](e).Load()
	connecting := s != nil && s.present()[line.Room].has(user)
	switch err := cmp.Or(err1, err2); {
	case err != nil:
		return "", err
	case call.ID == line.ID && (d == declined || connecting || !slices.Contains(call.Invited, user)):
		return Settled, nil
	case e.Now().Sub(line.ID.Time().Std()) >= RingFor:
		return Missed, nil
	}
	return Ringing, nil // the line may reach this node before the call's record
}
