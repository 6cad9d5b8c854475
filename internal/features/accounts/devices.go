package accounts

import (
	"encoding/binary"
	"net/url"
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/lifecycle"
)

// A push subscription ends with the sign-in that made it. A token of another backend has none, so
// package push gives such a subscription the ID of a sign-in that has no token. The device is then
// listed and revoked like any sign-in, and ends with all of them at a ban.

// PushDevices is the part of package push's subscriptions that describes their sign-in.
var PushDevices = engine.RecordType[pushDevice]{
	Name: "push.subscription", Owner: lifecycle.User, Secret: true,
	Refs: lifecycle.Refs{"sign_in": lifecycle.Other},
}

type pushDevice struct {
	Endpoint string      `json:"endpoint"`
	SignIn   engine.ID   `json:"sign_in"` // zero if an earlier version has stored it
	External bool        `json:"external"`
	Expires  engine.Time `json:"expires"`
	Gone     bool        `json:"gone"`
}

// deviceLifetime is how long a subscription without a sign-in lasts from the day of its last renewal.
const deviceLifetime = 30 * 24 * time.Hour

// deviceOrigin ends the ID that a subscription without a sign-in is listed with.
func deviceOrigin(user engine.ID, key string) engine.Origin {
	id := engine.DerivedID("device", user.String()+key)
	return engine.Origin(binary.BigEndian.Uint64(id[8:]))
}

// devices lists the sign-ins of a user's push subscriptions that have no token, and are not revoked.
func devices(from engine.Reader, user engine.ID) (list []engine.SignIn, err error) {
	records, err := PushDevices.List(from, engine.OfUser(user))
	if err != nil || len(records) == 0 {
		return nil, err
	}
	_, changed, err := from.Credentials(user)
	if err != nil {
		return nil, err
	}
	for _, r := range records {
		d := r.Value
		if d.SignIn.IsZero() {
			d.SignIn, d.External = engine.MakeID(engine.StampAt(d.Expires.Std().Add(-deviceLifetime)), deviceOrigin(user, r.Key)), true
		}
		if !d.External || d.Gone || d.SignIn.Compare(changed) < 0 {
			continue
		}
		revoked, err := from.TokenRevoked(d.SignIn)
		if err != nil {
			return nil, err
		}
		if endpoint, err := url.Parse(d.Endpoint); err == nil && !revoked {
			list = append(list, engine.SignIn{ID: d.SignIn, At: d.SignIn.Time(), Expires: d.Expires, Agent: cleanAgent("Web Push (" + endpoint.Hostname() + ")")})
		}
	}
	return list, nil
}

// removeDevice removes the subscription without a sign-in that is listed with an ID, if there is one.
func removeDevice(b *engine.Batch, user, id engine.ID) error {
	records, err := b.Tx.Records(user, PushDevices.Name)
	for _, r := range records {
		if deviceOrigin(user, r.Key) == id.Origin() {
			return PushDevices.RemoveIn(b, engine.OfUser(user), r.Key)
		}
	}
	return err
}
