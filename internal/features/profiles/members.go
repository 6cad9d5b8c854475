package profiles

import (
	"cmp"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/feature"
	"github.com/klatch-chat/klatch/internal/jsonout"
)

// storedProfile is what the store has of a Person. Every list of members needs a hundred.
type storedProfile struct {
	standing engine.Standing
	fields   []engine.Record[text]
}

var storedProfiles = engine.Derived[storedProfile]{Build: func(e *engine.Engine, user engine.ID, marks *engine.Marks) (storedProfile, error) {
	marks.Add(e, engine.About(engine.AboutUser, user, engine.ID{}))
	marks.Add(e, engine.About(engine.AboutRecords, user, engine.ID{}))
	standing, err1 := e.Store().Standing(user)
	fields, err2 := texts.List(e.Store(), engine.OfUser(user))
	return storedProfile{standing, fields}, cmp.Or(err1, err2)
}}

// Stored has what all readers share of the members who have a profile or are inactive.
type Stored []storedPerson

type storedPerson struct {
	user engine.User
	storedProfile
}

// Subject returns the cache tag of a user's profile.
func Subject(user engine.ID) engine.Subject { return engine.AboutRecordType(user, texts.Name) }

// Load reads the profiles of members. They are valid until a member's AboutUser or Subject changes.
func Load(e *engine.Engine, members []engine.Member) (all Stored, err error) {
	for i := range members {
		p, err := storedProfiles.Get(e, members[i].ID)
		if engine.IgnoreNotFound(err) != nil {
			return nil, err
		}
		if len(p.fields) > 0 || p.standing != (engine.Standing{}) {
			all = append(all, storedPerson{members[i].User, p})
		}
	}
	return all, nil
}

// For returns the people as the caller sees them; never nil. A token for some rooms may read no profiles, as
// in listPeople.
func (s Stored) For(c *feature.Call) ([]Person, error) {
	all := make([]Person, 0, len(s))
	if len(s) == 0 || engine.ScopeOf(c.Who).HasRooms() {
		return all, nil
	}
	blocked, err := c.Engine.BlocksOf(c.Who.User)
	for _, stored := range s {
		if p := stored.show(c.Engine, stored.user, blocked.Has(stored.user.ID)); p != (Person{User: p.User}) {
			all = append(all, p)
		}
	}
	return all, err
}

// OfMembers is Load and For.
func OfMembers(c *feature.Call, members []engine.Member) ([]Person, error) {
	stored, err := Load(c.Engine, members)
	if err != nil {
		return nil, err
	}
	return stored.For(c)
}

// AppendPerson appends the JSON of a person.
func AppendPerson(b []byte, p *Person) []byte {
	b = jsonout.User(append(b, `{"user":`...), &p.User)
	b = jsonout.Flag(b, `,"inactive":`, p.Inactive)
	b = jsonout.Text(b, `,"title":`, p.Title)
	b = jsonout.Text(b, `,"status":`, p.Status)
	if p.StatusUntil != 0 {
		b = jsonout.Time(append(b, `,"status_until":`...), p.StatusUntil)
	}
	return append(jsonout.Text(b, `,"time_zone":`, p.TimeZone), '}')
}
