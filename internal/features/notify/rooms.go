package notify

import (
	"context"
	"errors"
	"maps"
	"slices"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/feature"
	"github.com/klatch-chat/klatch/internal/lifecycle"
)

// A user's records about a room. The key is the room's ID, and a default value has no record.
var (
	levels    = engine.RecordType[string]{Name: "notify.level", Owner: lifecycle.User, Key: lifecycle.Key{lifecycle.Room}, Personal: true}
	mutes     = engine.RecordType[bool]{Name: "notify.muted", Owner: lifecycle.User, Key: lifecycle.Key{lifecycle.Room}, Personal: true}
	unreads   = engine.RoomMarks
	urgents   = engine.RecordType[bool]{Name: "notify.urgent", Owner: lifecycle.User, Key: lifecycle.Key{lifecycle.Room}, Personal: true}
	favorites = engine.RecordType[bool]{Name: "notify.favorite", Owner: lifecycle.User, Key: lifecycle.Key{lifecycle.Room}, Personal: true}
)

// RoomPreferences is a user's preferences for one room.
type RoomPreferences struct {
	Room  engine.ID `json:"room"`
	Level string    `json:"level,omitempty" schema:"enum=all|mentions|nothing"` // absent: by the user's settings
	Muted bool      `json:"muted,omitempty" schema:"const=true"`                // only followed threads notify, and a badge counts only those and mentions
	// ReadUpTo says that the user has marked what follows it as unread. Read markers only move forward.
	ReadUpTo engine.ID `json:"read_up_to,omitzero"`
	Favorite bool      `json:"favorite,omitempty" schema:"const=true"` // the sidebar lists it first
	Urgent   bool      `json:"urgent,omitempty" schema:"const=true"`   // urgent messages pass quiet hours, a pause, a mute and the level
}

// RoomPreferencesChange changes the fields that it has.
type RoomPreferencesChange struct {
	Level    *string `json:"level,omitempty" schema:"enum=all|mentions|nothing|default"`
	Muted    *bool   `json:"muted,omitempty"`
	ReadUpTo *string `json:"read_up_to,omitempty"` // an id; empty: no longer marked as unread
	Favorite *bool   `json:"favorite,omitempty"`
	Urgent   *bool   `json:"urgent,omitempty"`
}

// RoomPreferencesChanged reports one field of the user's preferences for a room. If that field is
// absent, it has its default.
type RoomPreferencesChanged struct {
	Type  string `json:"type"` // room_preferences_changed
	Field string `json:"field" schema:"enum=level|muted|read_up_to|favorite|urgent"`
	RoomPreferences
}

// Preferences is all of a user's preferences.
type Preferences struct {
	Notifications NotificationSettings `json:"notifications"`
	Rooms         []RoomPreferences    `json:"rooms"` // those of the user's rooms that have any
}

// roomField is a field of RoomPreferences with its records.
type roomField[T comparable] struct {
	name    string
	records engine.RecordType[T]
	in      func(*RoomPreferences) *T
}

var (
	levelField    = roomField[string]{"level", levels, func(p *RoomPreferences) *string { return &p.Level }}
	mutedField    = roomField[bool]{"muted", mutes, func(p *RoomPreferences) *bool { return &p.Muted }}
	unreadField   = roomField[engine.ID]{"read_up_to", unreads, func(p *RoomPreferences) *engine.ID { return &p.ReadUpTo }}
	favoriteField = roomField[bool]{"favorite", favorites, func(p *RoomPreferences) *bool { return &p.Favorite }}
	urgentField   = roomField[bool]{"urgent", urgents, func(p *RoomPreferences) *bool { return &p.Urgent }}
)

const roomNoticeType = "room_preferences_changed"

func (f roomField[T]) notice(r engine.Record[T], _ bool) *RoomPreferencesChanged {
	room, err := engine.ParseID(r.Key)
	if err != nil {
		return nil
	}
	n := &RoomPreferencesChanged{roomNoticeType, f.name, RoomPreferences{Room: room}}
	*f.in(&n.RoomPreferences) = r.Value
	return n
}

// change stores the field if value is not nil, and puts the result into p.
func (f roomField[T]) change(u *engine.Update, user engine.ID, p *RoomPreferences, value *T) (err error) {
	field, key := f.in(p), p.Room.String()
	if *field, _, err = f.records.Get(u, ofUser(user), key); err != nil || value == nil || *value == *field {
		return err
	}
	var zero T
	if *field = *value; *value == zero {
		return f.records.Remove(u, ofUser(user), key)
	}
	return f.records.Set(u, ofUser(user), key, *value)
}

// recordsPage is how many records list reads before it skips to the user's next room.
const recordsPage = 32

// list returns at least the records of a user's present rooms. Those that they have left keep theirs, and may be many.
func (f roomField[T]) list(e *engine.Engine, user engine.ID) (list []engine.Record[T], err error) {
	s := e.Store()
	for after := ""; ; {
		page, err := s.RecordsAfter(user, f.records.Name, after, recordsPage)
		for i := 0; err == nil && i < len(page); i++ {
			r := engine.Record[T]{Key: page[i].Key}
			r.Value, _, err = f.records.Decode(s, &page[i])
			list, after = append(list, r), r.Key
		}
		if err != nil || len(page) < recordsPage {
			return list, err
		}
		last, _ := engine.ParseID(after)
		next, err := s.RoomsOf(user, last, 1)
		if err != nil || len(next) == 0 {
			return list, err
		}
		key := next[0].Room.String()
		after = max(after, key[:len(key)-1]) // a prefix sorts just before its key
	}
}

// collect adds the field to the preferences of each room that has it.
func (f roomField[T]) collect(e *engine.Engine, user engine.ID, rooms map[engine.ID]RoomPreferences) error {
	list, err := f.list(e, user)
	for _, r := range list {
		if room, err := engine.ParseID(r.Key); err == nil {
			p := rooms[room]
			p.Room, *f.in(&p) = room, r.Value
			rooms[room] = p
		}
	}
	return err
}

func preferences(_ context.Context, c *feature.Call, _ feature.None) (p Preferences, err error) {
	s, user, rooms := c.Engine.Store(), c.Who.User, map[engine.ID]RoomPreferences{}
	p.Rooms = []RoomPreferences{}
	p.Notifications, _, err = settings.Get(s, ofUser(user), "")
	if p.Notifications.Level == "" && c.Engine.AppMode() { // clients do not know the mode
		p.Notifications.Level = levelAll
	}
	if err = errors.Join(err, levelField.collect(c.Engine, user, rooms), mutedField.collect(c.Engine, user, rooms), unreadField.collect(c.Engine, user, rooms), favoriteField.collect(c.Engine, user, rooms),
		urgentField.collect(c.Engine, user, rooms)); err != nil {
		return p, err
	}
	for _, room := range slices.SortedFunc(maps.Keys(rooms), engine.ID.Compare) {
		var role engine.Role
		if _, err = s.Room(room); err == nil {
			role, err = s.Role(room, user)
		}
		if err != nil && !errors.Is(err, engine.ErrNotFound) {
			return p, err
		}
		if role != engine.RoleNone { // the others apply again if the user returns
			p.Rooms = append(p.Rooms, rooms[room])
		}
	}
	return p, nil
}

func personalData(ctx context.Context, e *engine.Engine, user engine.ID) (any, error) {
	p, err1 := preferences(ctx, &feature.Call{Engine: e, Who: &engine.Identity{User: user}}, feature.None{})
	until, _, err2 := pauses.Get(e.Store(), ofUser(user), "")
	return struct {
		Preferences
		PausedUntil engine.Time `json:"paused_until,omitzero"`
	}{p, until}, errors.Join(err1, err2)
}

var errNoMember = &engine.Error{Code: engine.CodeForbidden, Message: "only members have preferences for a room: join it first"}

func changeRoom(ctx context.Context, c *feature.Call, in RoomPreferencesChange) (RoomPreferences, error) {
	p, user := RoomPreferences{Room: c.Room}, c.Who.User
	level, readUpTo, err := in.parse()
	if err != nil {
		return p, err
	}
	err = c.Update(ctx, func(u *engine.Update) error {
		role, err := u.Role(c.Room, user)
		if err == nil && role == engine.RoleNone {
			err = errNoMember
		}
		if err == nil && level != nil && *level == levelAll {
			err = addListener(u, c.Room, user)
		}
		if err != nil {
			return err
		}
		return errors.Join(levelField.change(u, user, &p, level), mutedField.change(u, user, &p, in.Muted), unreadField.change(u, user, &p, readUpTo),
			favoriteField.change(u, user, &p, in.Favorite), urgentField.change(u, user, &p, in.Urgent))
	})
	return p, err
}

// parse returns the values to store; nil: no change.
func (in *RoomPreferencesChange) parse() (level *string, readUpTo *engine.ID, err error) {
	if level = in.Level; level != nil && *level == "default" {
		level = new("")
	} else if level != nil && !slices.Contains(allLevels, *level) {
		return nil, nil, feature.Invalid("level", "unknown", "level must be all, mentions, nothing or default")
	}
	if in.ReadUpTo != nil {
		if readUpTo = new(engine.ID); readUpTo.UnmarshalText([]byte(*in.ReadUpTo)) != nil {
			return nil, nil, feature.Invalid("read_up_to", "malformed", "read_up_to must be the id of a message, or empty")
		}
	}
	return level, readUpTo, nil
}
