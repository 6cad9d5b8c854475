package rooms

import (
	"context"
	"slices"
	"strconv"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/feature"
	"github.com/klatch-chat/klatch/internal/features/groups"
	"github.com/klatch-chat/klatch/internal/features/profiles"
	"github.com/klatch-chat/klatch/internal/jsonout"
	"github.com/klatch-chat/klatch/internal/lib/pagesize"
)

// MemberList is a page of members.
type MemberList struct {
	Items  []engine.Member   `json:"items"`
	Next   *string           `json:"next" schema:"Cursor"`
	People []profiles.Person `json:"people,omitzero"` // with details=true: those of the members who have a profile or are inactive
	// Left has those who have left a direct room, and its deleted accounts. Show them: the former can return and read
	// everything. Each page has all of them.
	Left []engine.User `json:"left,omitempty"`

	// If page is set, AppendJSON writes it with these statuses and groups in the place of Items.
	page     *memberPage
	statuses []engine.Status
	groups   []string
}

// AppendJSON implements jsonout.Appender.
func (l MemberList) AppendJSON(b []byte) ([]byte, error) {
	if b = append(b, `{"items":`...); l.page != nil {
		b = l.page.appendJSON(b, l.statuses, l.groups)
	} else {
		b = jsonout.List(b, l.Items, jsonout.Member)
	}
	b = jsonout.OptionalString(append(b, `,"next":`...), l.Next)
	if l.People != nil {
		b = jsonout.List(append(b, `,"people":`...), l.People, profiles.AppendPerson)
	}
	if len(l.Left) > 0 {
		b = jsonout.List(append(b, `,"left":`...), l.Left, jsonout.User)
	}
	return append(b, '}'), nil
}

func listMembers(_ context.Context, c *feature.Call, _ feature.None) (l MemberList, err error) {
	details, err1 := feature.BoolParameter(c.Query, "details")
	sorted, err2 := feature.BoolParameter(c.Query, "sorted")
	if sorted && err1 == nil {
		return listSorted(c, details)
	}
	after, err3 := feature.IDField("after", c.After)
	if err := engine.FirstError(err1, err2, err3); err != nil {
		return l, err
	}
	r, role, err := c.Engine.Enter(c.Who, c.Room, engine.ActRead)
	if err != nil {
		return l, err
	}
	key := slices.Concat([]byte("members"), c.Room[:], after[:], []byte(strconv.Itoa(c.Limit)+strconv.FormatBool(details)))
	page, err := engine.Part(c.Engine, key, nil, func(marks *engine.Marks) (*memberPage, int, error) {
		return readMemberPage(c.Engine, c.Room, after, c.Limit, details, marks)
	})
	if err != nil {
		return l, err
	}
	l.Left, err = Left(c.Engine, c.Who, r, page.ids)
	if err != nil {
		return MemberList{}, err
	}
	if l.page = page; page.more {
		c.Next = page.ids[len(page.ids)-1].String()
		l.Next = new(c.Next)
	}
	if role != engine.RoleNone {
		l.statuses, err = c.Engine.StatusesIn(r, c.Who.User, page.ids)
	}
	if err == nil {
		l.groups, err = groups.Granting(c.Engine, c.Who, c.Room, page.ids)
	}
	if err == nil && details {
		l.People, err = page.people.For(c)
	}
	return l, err
}

// memberPage is what all readers share of a MemberList.
type memberPage struct {
	ids    []engine.ID
	text   []byte  // the members' JSON, each without its status and closing brace
	ends   []int32 // in text
	people profiles.Stored
	more   bool
}

// appendJSON appends the list of members. statuses and granting may be nil.
func (p *memberPage) appendJSON(b []byte, statuses []engine.Status, granting []string) []byte {
	b = append(b, '[')
	start := int32(0)
	for i, end := range p.ends {
		if i > 0 {
			b = append(b, ',')
		}
		if b = append(b, p.text[start:end]...); statuses != nil {
			b = jsonout.Text(b, `,"status":`, string(statuses[i]))
		}
		if granting != nil {
			b = jsonout.Text(b, `,"group":`, granting[i])
		}
		b, start = append(b, '}'), end
	}
	return append(b, ']')
}

func readMemberPage(e *engine.Engine, room, after engine.ID, limit int, details bool, marks *engine.Marks) (_ *memberPage, size int, err error) {
	marks.Add(e, engine.About(engine.AboutRoom, room, engine.ID{}))
	all, err := e.Store().Members(room, after, limit+1)
	if err != nil {
		return nil, 0, err
	}
	n := pagesize.Fit(all[:min(limit, len(all))])
	p := &memberPage{ids: make([]engine.ID, n), ends: make([]int32, n), more: n < len(all)}
	*marks = slices.Grow(*marks, 2*n)
	const usualJSON = 176
	text := make([]byte, 0, usualJSON*n)
	for i := range n {
		m := &all[i]
		if marks.Add(e, engine.About(engine.AboutUser, m.ID, engine.ID{})); details {
			marks.Add(e, profiles.Subject(m.ID))
		}
		if u, err := e.Store().User(m.ID); err == nil { // again, because the first read preceded its mark
			m.User = u
		} else if engine.IgnoreNotFound(err) != nil {
			return nil, 0, err
		}
		text = jsonout.Member(text, m)
		text = text[:len(text)-1]
		p.ids[i], p.ends[i] = m.ID, int32(len(text))
	}
	p.text = slices.Clone(text) // without its spare capacity
	if details {
		p.people, err = profiles.Load(e, all[:n])
	}
	return p, cap(p.text) + n*(len(engine.ID{})+4) + pagesize.Of(p.people), err
}
