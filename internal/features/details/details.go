// Package details collects what a client shows with a page of messages, and would otherwise request for
// each message: polls, link previews, quoted messages and mentioned users. It stores nothing.
package details

import (
	"maps"
	"slices"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/features/linkpreview"
	"github.com/klatch-chat/klatch/internal/features/polls"
	"github.com/klatch-chat/klatch/internal/jsonout"
	"github.com/klatch-chat/klatch/internal/lib/pagesize"
)

const (
	maxBytes     = 128 << 10 // after which no further message gets its details
	maxMentioned = 20        // of one message
	usualUsers   = 16        // of a page
)

// PageDetails is what belongs to the messages of a page, as the reader may see it.
type PageDetails struct {
	Polls       map[engine.ID]polls.Poll               `json:"polls,omitempty"`                            // a Poll by message id
	Previews    map[engine.ID]*linkpreview.LinkPreview `json:"previews,omitempty"`                         // a LinkPreview by message id
	PreviewsOff bool                                   `json:"previews_off,omitempty" schema:"const=true"` // the page has links, but the server shows no previews
	Quotes      []engine.Message                       `json:"quotes,omitempty"`                           // parents of replies that are not on the page, and linked messages
	Users       []engine.User                          `json:"users,omitempty"`                            // the authors of quotes, and for each message up to 20 mentioned members and 3 participants of its thread
	Omitted     []engine.ID                            `json:"omitted,omitempty"`                          // messages whose details did not fit: request them singly
}

// AppendJSON implements jsonout.Appender.
func (d *PageDetails) AppendJSON(b []byte) ([]byte, error) {
	var errs [2]error
	start := len(b)
	if len(d.Polls) > 0 {
		b = appendPolls(append(b, `,"polls":`...), d.Polls)
	}
	if len(d.Previews) > 0 {
		b, errs[0] = jsonout.Any(append(b, `,"previews":`...), d.Previews)
	}
	b = jsonout.Flag(b, `,"previews_off":`, d.PreviewsOff)
	if len(d.Quotes) > 0 {
		b, errs[1] = jsonout.Messages(append(b, `,"quotes":`...), d.Quotes)
	}
	if len(d.Users) > 0 {
		b = jsonout.List(append(b, `,"users":`...), d.Users, jsonout.User)
	}
	if len(d.Omitted) > 0 {
		b = jsonout.List(append(b, `,"omitted":`...), d.Omitted, jsonout.OptionalID)
	}
	if len(b) == start {
		return append(b, "{}"...), nil
	}
	b[start] = '{'
	return append(b, '}'), engine.FirstError(errs[:]...)
}

// appendPolls appends a map that is not empty, in the order of its keys.
func appendPolls(b []byte, byMessage map[engine.ID]polls.Poll) []byte {
	separator := byte('{')
	for _, id := range slices.SortedFunc(maps.Keys(byMessage), engine.ID.Compare) {
		p := byMessage[id]
		b = jsonout.ID(append(b, separator), id)
		b = polls.AppendPoll(append(b, ':'), &p)
		separator = ','
	}
	return append(b, '}')
}

type collector struct {
	PageDetails
	engine *engine.Engine
	who    *engine.Identity
	room   engine.ID
	bytes  int
	quoted map[engine.MessageRef]bool
	named  map[engine.ID]bool
}

// Read returns the details of a page, in order of ID, of a room that the caller may read. If not all fit,
// the newest messages get theirs.
func Read(e *engine.Engine, who *engine.Identity, room engine.ID, page []*engine.Outline) (*PageDetails, error) {
	c := collector{engine: e, who: who, room: room, quoted: map[engine.MessageRef]bool{}, named: map[engine.ID]bool{}}
	c.Polls, c.Previews = map[engine.ID]polls.Poll{}, map[engine.ID]*linkpreview.LinkPreview{}
	for _, m := range slices.Backward(page) {
		quotes := m.Links
		if !m.ReplyTo.IsZero() && !slices.ContainsFunc(page, func(o *engine.Outline) bool { return o.ID == m.ReplyTo }) {
			quotes = append(slices.Clip(quotes), engine.MessageRef{Room: room, Message: m.ReplyTo})
		}
		switch {
		case len(quotes) == 0 && len(m.Mentions) == 0 && len(m.Participants) == 0 && !m.HasLink && !m.HasData:
		case c.bytes >= maxBytes:
			c.Omitted = append(c.Omitted, m.ID)
		default:
			if err := c.add(m, quotes); err != nil {
				return nil, err
			}
		}
	}
	return &c.PageDetails, nil
}

// add adds the details of one message.
func (c *collector) add(m *engine.Outline, quotes []engine.MessageRef) error {
	if err := c.addPoll(m); err != nil {
		return err
	}
	if err := c.addPreview(m); err != nil {
		return err
	}
	if err := c.addQuotes(quotes); err != nil {
		return err
	}
	if err := c.addMentioned(c.room, m.Mentions); err != nil {
		return err
	}
	return c.addUsers(c.room, m.Participants...)
}

func (c *collector) addPoll(m *engine.Outline) error {
	if !m.HasData {
		return nil
	}
	p, err := polls.Of(c.engine, c.who, c.room, m.ID)
	if err != nil {
		return engine.IgnoreNotFound(err)
	}
	c.Polls[m.ID] = p
	c.bytes += pagesize.Of(&p)
	return nil
}

func (c *collector) addPreview(m *engine.Outline) error {
	if !m.HasLink || c.PreviewsOff {
		return nil
	}
	r, err := linkpreview.Of(c.engine, c.room, m.ID)
	if err != nil {
		return err
	}
	c.PreviewsOff = r.Off
	if r.Preview != nil {
		c.Previews[m.ID] = r.Preview
		c.bytes += pagesize.Of(r.Preview)
	}
	return nil
}

func (c *collector) addQuotes(refs []engine.MessageRef) error {
	for _, ref := range refs {
		if c.quoted[ref] {
			continue
		}
		c.quoted[ref] = true
		m, err := c.engine.Message(c.who, ref.Room, ref.Message)
		if engine.Denied(err) {
			continue
		}
		if err != nil {
			return err
		}
		c.Quotes = append(c.Quotes, m)
		c.bytes += pagesize.Of(&m)
		if err := c.addUsers(m.Room, m.User); err != nil {
			return err
		}
		if err := c.addMentioned(m.Room, m.Mentions); err != nil {
			return err
		}
	}
	return nil
}

// addMentioned leaves out former members, whom a guest may not know.
func (c *collector) addMentioned(room engine.ID, users []engine.ID) error {
	for _, user := range users[:min(len(users), maxMentioned)] {
		if c.named[user] {
			continue
		}
		role, err := c.engine.ActingRole(room, user)
		if err != nil {
			return err
		}
		if role == engine.RoleNone {
			continue
		}
		if err := c.addUsers(room, user); err != nil {
			return err
		}
	}
	return nil
}

func (c *collector) addUsers(room engine.ID, users ...engine.ID) error {
	for _, user := range users {
		if c.named[user] {
			continue
		}
		shown, err := c.engine.UsersIn(c.who, room, []engine.ID{user})
		if err != nil {
			return err
		}
		if c.Users == nil {
			c.Users = make([]engine.User, 0, usualUsers)
		}
		c.Users = append(c.Users, shown...)
		c.named[user] = len(shown) > 0
		c.bytes += pagesize.Of(shown)
	}
	return nil
}
