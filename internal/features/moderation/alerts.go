package moderation

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/feature"
	"github.com/klatch-chat/klatch/internal/features/rooms"
	"github.com/klatch-chat/klatch/internal/lifecycle"
)

// An alert is a system message in a moderator's own room, so it is counted, pushed, muted and paused like
// any direct message. It has only the IDs of the reported message and its room, and so nothing to erase: the
// page takes names and reasons from the open reports.
//
// The store has no index of roles, and a report must not read all members and accounts. So moderators
// subscribe, which the page does for them. A subscription grants nothing: each alert checks the rights.

const (
	maxSubscribers = 50               // of a room, and of the server
	alertInterval  = 10 * time.Minute // in which an unread alert stands for later reports too
	alertBody      = "A message was reported."
	alertData      = `{"klatch":{"event":"report","room":"%s","message":"%s"}}`
)

// subscribers belong to a room or, for its staff, to the server. Key and value are the user.
var subscribers = engine.RecordType[engine.ID]{
	Name: "report.subscriber", Owner: lifecycle.Server | lifecycle.Room, Key: lifecycle.Key{lifecycle.User},
	Refs: lifecycle.Refs{"": lifecycle.User},
}

// AlertSubscription names rooms that the caller moderates; others are ignored. An administrator or
// moderator of the server is subscribed to all rooms. App mode has no alerts.
type AlertSubscription struct {
	Rooms []string `json:"rooms,omitempty" schema:"Id,maxItems=100"`
}

func subscribe(ctx context.Context, c *feature.Call, in AlertSubscription) (none feature.None, err error) {
	if len(in.Rooms) > feature.MaxNamed {
		return none, feature.Invalid("rooms", "too_long", "too many rooms in the request")
	}
	owners := map[engine.RecordOwner]bool{engine.OfServer: true}
	for _, text := range in.Rooms {
		room, err := feature.IDField("rooms", text)
		if err != nil {
			return none, err
		}
		owners[engine.OfRoom(room)] = true
	}
	return none, c.Update(ctx, func(u *engine.Update) (err error) {
		for owner := range owners {
			err = cmp.Or(err, engine.IgnoreNotFound(addSubscriber(u, owner, c.Who.User)))
		}
		return err
	})
}

// addSubscriber subscribes a user who has the role, unless the list is full. It removes those who have
// lost theirs.
func addSubscriber(u *engine.Update, owner engine.RecordOwner, user engine.ID) error {
	_, found, err1 := subscribers.Get(u, owner, user.String())
	may, err2 := moderates(u, owner, user)
	if err := cmp.Or(err1, err2); err != nil || found || !may {
		return err
	}
	list, err := subscribers.List(u, owner)
	count := len(list)
	for i := 0; err == nil && i < len(list); i++ {
		if may, err = moderates(u, owner, list[i].Value); err == nil && !may {
			count, err = count-1, subscribers.Remove(u, owner, list[i].Key)
		}
	}
	if err != nil || count >= maxSubscribers {
		return err
	}
	return subscribers.Set(u, owner, user.String(), user)
}

func moderates(from engine.Reader, owner engine.RecordOwner, user engine.ID) (bool, error) {
	if owner == engine.OfServer {
		u, err := from.User(user)
		return u.Staff(), err
	}
	role, err := from.Role(owner.Room, user)
	return role >= engine.RoleModerator, err
}

// alertAll tells the subscribers of a stored report. After an error the reporter may repeat it.
func alertAll(ctx context.Context, e *engine.Engine, ref reportRef) error {
	if e.AppMode() {
		return nil
	}
	admins, err1 := subscribers.List(e.Store(), engine.OfServer)
	moderators, err2 := subscribers.List(e.Store(), engine.OfRoom(ref.Room))
	for _, s := range append(admins, moderators...) {
		if s.Value == ref.By {
			continue
		}
		if err := alert(ctx, e, ref, s.Value); err != nil && !denied(err) && !errors.Is(err, engine.ErrUnauthorized) {
			return err
		}
	}
	return cmp.Or(err1, err2)
}

func alert(ctx context.Context, e *engine.Engine, ref reportRef, user engine.ID) error {
	who := &engine.Identity{User: user}
	_, err := reported(&feature.Call{Engine: e, Who: who}, ref, staffRank(e, who))
	if err := cmp.Or(err, e.CheckAccount(user), e.Accepts(user, ref.By)); err != nil {
		return err
	}
	id, _, err := rooms.OpenOwn(ctx, e, user, rooms.Alerts)
	if err != nil {
		return err
	}
	room, err := e.Room(who, id)
	if err != nil {
		return err
	}
	if room.Unread > 0 && e.Now().Sub(room.Last.At.Std()) < alertInterval {
		if last, err := e.AnyMessage(room.Last.ID); err != nil || last.Body == alertBody { // the room has other alerts too
			return err
		}
	}
	nonce := engine.DerivedID("alert", ref.key()).String()
	data := fmt.Sprintf(alertData, ref.Room, ref.Message)
	_, _, err = e.PostSystem(ctx, engine.TheOperator, engine.NewMessage{Room: id, Body: alertBody, Data: data, Nonce: nonce})
	return err
}
