package push

import (
	"context"
	"slices"
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/feature"
	"github.com/klatch-chat/klatch/internal/features/notify"
	"github.com/klatch-chat/klatch/internal/lib/ratelimit"
)

const testLifetime = time.Minute

// testRate limits a user's tests, which wait in no queue.
var testRate = ratelimit.Rate{PerSecond: 1. / 10, Burst: 5}

// The values of PushResult.Result.
const (
	accepted    = "accepted"
	unreachable = "unreachable"
	failed      = "failed"
	refused     = "refused"
	gone        = "gone"
)

// PushResult is the result of handing a notification to a device's push service.
type PushResult struct {
	At engine.Time `json:"at"`
	// Result is accepted if the service has taken it. After unreachable and failed the server retries for a
	// day. After refused it does not, and after gone the device must subscribe again.
	Result string `json:"result" schema:"enum=accepted|unreachable|failed|refused|gone"`
	Status int    `json:"status,omitempty"` // of the service's HTTP response
}

// PushDevice is a device that has subscribed.
type PushDevice struct {
	ID      string      `json:"id"`
	Service string      `json:"service"`         // the host name of its push service
	Agent   string      `json:"agent,omitempty"` // the User-Agent of its sign-in
	Current bool        `json:"current"`         // it has subscribed with the sign-in of this request
	Expires engine.Time `json:"expires_at"`      // unless its sign-in is renewed
	// LastPush is absent before the first. In a cluster, a later push with the same result may take an hour to appear.
	LastPush *PushResult `json:"last_push,omitempty"`
}

// PushDeviceList has a user's devices, and what silences all of them.
type PushDeviceList struct {
	Items []PushDevice `json:"items"`
	// SilencedBy has those that apply now of server (it sends no pushes), pause, quiet_hours and level (the
	// default level is nothing).
	SilencedBy []string `json:"silenced_by"`
}

func listDevices(_ context.Context, c *feature.Call, _ feature.None) (PushDeviceList, error) {
	silencedBy, err := notify.SilencedBy(c.Engine, c.Who.User)
	if err != nil {
		return PushDeviceList{}, err
	}
	known := &statuses{engine: c.Engine}
	if s := senderOf(c.Engine); s != nil {
		known = &s.statuses
	} else {
		silencedBy = append(silencedBy, "server")
	}
	devices, err := devicesOf(c.Engine, c.Who, known)
	if err != nil {
		return PushDeviceList{}, err
	}
	return PushDeviceList{devices, silencedBy}, nil
}

// senderOf returns nil if the node sends no pushes.
func senderOf(e *engine.Engine) *Sender {
	s := engine.Slot[Sender](e).Load()
	if s == nil || s.client.Off() {
		return nil
	}
	return s
}

func devicesOf(e *engine.Engine, who *engine.Identity, known *statuses) ([]PushDevice, error) {
	records, err := subscriptions.List(e.Store(), ofUser(who.User))
	if err != nil {
		return nil, err
	}
	signIns, err := e.Store().SignIns(who.User)
	if err != nil {
		return nil, err
	}
	devices := []PushDevice{}
	for _, r := range records {
		id, sub := deviceID{who.User, r.Key}, r.Value
		current, err := sub.isCurrent(e, id)
		if err != nil {
			return nil, err
		}
		if !current {
			continue
		}
		st, err := known.read(id)
		if err != nil {
			return nil, err
		}
		d := PushDevice{ID: r.Key, Service: sub.service(), Current: !sub.External && sub.SignIn == who.Token, Expires: sub.Expires}
		if i := slices.IndexFunc(signIns, sub.belongsTo); i >= 0 {
			d.Agent, d.Expires = signIns[i].Agent, max(sub.Expires, signIns[i].Expires)
		}
		if st.Last.At != 0 {
			d.LastPush = &st.Last
		}
		devices = append(devices, d)
	}
	return devices, nil
}

// PushTest names a device to test.
type PushTest struct {
	ID string `json:"id"` // from the list of devices; any other has the result gone
}

var errOff = &engine.Error{Code: engine.CodeConflict, Message: "this server sends no pushes: its operator has set --outbound off"}

// testDevice ignores the user's preferences, because they have asked for it.
func testDevice(ctx context.Context, c *feature.Call, in PushTest) (PushResult, error) {
	c.Receipt.Position = c.Engine.Position()
	to, ended := deviceID{c.Who.User, in.ID}, PushResult{At: engine.Time(time.Now().UnixMilli()), Result: gone}
	if len(in.ID) != deviceKeySize {
		return ended, nil
	}
	s := senderOf(c.Engine)
	if s == nil {
		return PushResult{}, errOff
	}
	sub, found, err := s.liveSubscription(ctx, to)
	if err != nil {
		return PushResult{}, err
	}
	if !found {
		return ended, nil
	}
	if wait, ok := s.tests.Allow(to.user); !ok {
		return PushResult{}, engine.RateError(wait)
	}
	test := newNotice(&sub, "test", "klatch", "Notifications work on this device.")
	r, err := s.deliver(ctx, to, &sub, notification{payload: test, lifetime: testLifetime})
	return r.PushResult, err
}
