package incoming

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/feature"
	"github.com/klatch-chat/klatch/internal/lifecycle"
)

// A webhook may have other rooms beside its own, among which a payload's channel chooses.

const maxOtherRooms = 20

// otherRooms have the webhook's id as their key. They are not part of its record, because a change on one node
// could then undo a revocation on another.
var otherRooms = engine.RecordType[[]engine.ID]{
	Name: "webhook.incoming-rooms", Owner: lifecycle.Server, NoCopy: true, Refs: lifecycle.Refs{"": lifecycle.WeakRoom},
}

// OtherRooms is the rooms that a webhook may post to, beside its own.
type OtherRooms struct {
	// Rooms replaces the earlier list. Each is an id, a name, or `key:` and a key.
	Rooms []string `json:"rooms" schema:"maxItems=20" arg:"[ROOM...]"`
}

// OtherRoom is a room that a payload's channel may choose.
type OtherRoom struct {
	ID   engine.ID `json:"id"`
	Name string    `json:"name"`
}

func setRooms(ctx context.Context, c *feature.Call, in OtherRooms) (IncomingWebhook, error) {
	if len(in.Rooms) > maxOtherRooms {
		return IncomingWebhook{}, feature.Invalid("rooms", "too_long", fmt.Sprintf("a webhook may have %d other rooms", maxOtherRooms))
	}
	r, err := load(c.Engine.Store(), c.Object)
	if err != nil {
		return IncomingWebhook{}, err
	}
	rooms, err := findOtherRooms(c, r.Room, in.Rooms)
	if err != nil {
		return IncomingWebhook{}, err
	}
	ids := []engine.ID{}
	for _, room := range rooms {
		if _, err := botIn(ctx, c, room, r.Bot.String()); err != nil {
			return IncomingWebhook{}, err
		}
		ids = append(ids, room.ID)
	}
	err = c.Update(ctx, func(u *engine.Update) error {
		if _, err := load(u, c.Object); err != nil { // it may just have been revoked
			return err
		}
		return otherRooms.Set(u, ofServer, c.Object.String(), ids)
	})
	if err != nil {
		return IncomingWebhook{}, err
	}
	return describe(c.Engine, c.Object, r)
}

// findOtherRooms returns the rooms of some references, each once, without the webhook's own.
func findOtherRooms(c *feature.Call, own engine.ID, refs []string) ([]engine.Room, error) {
	var rooms []engine.Room
	for _, ref := range refs {
		room, err := c.FindRoom("rooms", ref)
		if err != nil {
			return nil, err
		}
		if room.Direct || room.Archived {
			return nil, conflict("%.100q is direct or archived, so a payload cannot choose it", ref)
		}
		if room.ID != own && !slices.ContainsFunc(rooms, func(r engine.Room) bool { return r.ID == room.ID }) {
			rooms = append(rooms, room)
		}
	}
	return rooms, nil
}

// describeOthers returns those of a webhook's other rooms that still exist.
func describeOthers(store engine.Store, webhook engine.ID) ([]OtherRoom, error) {
	ids, _, err := otherRooms.Get(store, ofServer, webhook.String())
	if err != nil || len(ids) == 0 {
		return nil, err
	}
	return engine.Each(ids, func(id engine.ID) (OtherRoom, error) {
		room, err := store.Room(id)
		return OtherRoom{id, room.Name}, err
	})
}

// chooseRoom moves a poster to the room that a content names. If it cannot, the content says so.
func (p *poster) chooseRoom(c *content) error {
	channel := strings.TrimSpace(asText(c.payload["channel"]))
	names := func(id engine.ID, name string) bool {
		return strings.EqualFold(strings.TrimPrefix(channel, "#"), name) || strings.EqualFold(channel, id.String())
	}
	if channel == "" || names(p.Room, p.RoomName) {
		return nil
	}
	for _, other := range p.Others {
		if !names(other.ID, other.Name) {
			continue
		}
		_, err := p.engine.Authorize(p.bot(), other.ID, engine.RightPost)
		if err == nil {
			p.Room = other.ID
			return nil
		}
		if !engine.Denied(err) && !isRefusal(err) {
			return err
		}
	}
	c.omitted = slices.Concat([]string{fmt.Sprintf("the choice of the room %.80q, to which this webhook cannot post", channel)}, c.omitted)
	return nil
}

// roomNames returns the names of all rooms of a webhook, its own first.
func (w *IncomingWebhook) roomNames() string {
	text := w.RoomName
	if text == "" {
		text = w.Room.String()
	}
	for _, other := range w.Others {
		text += "," + other.Name
	}
	return text
}

// Fields implements feature.Details.
func (w *IncomingWebhook) Fields(string) []string {
	return []string{"id", w.ID.String(), "rooms", w.roomNames(), "bot", w.BotName, "label", w.Label}
}
