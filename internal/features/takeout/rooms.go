package takeout

import (
	"cmp"
	"encoding/json"
	"errors"
	"strconv"
	"strings"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/features/archive"
)

type room struct {
	ID    engine.ID `json:"id"`
	Label string    `json:"label"`
	open  bool      // the person may read it
}

// page is a part of what the person did in one room, oldest first.
type page struct {
	Room      room       `json:"room"`
	Messages  []message  `json:"messages"`
	Reactions []reaction `json:"reactions"`
	bytes     int
}

type pageLink struct {
	Path      string      `json:"path"` // without .html or .json
	Room      room        `json:"room"`
	From      engine.Time `json:"from"`
	Messages  int         `json:"messages"`
	Reactions int         `json:"reactions"`
}

type message struct {
	ID       engine.ID       `json:"id"`
	At       engine.Time     `json:"at"`
	EditedAt engine.Time     `json:"edited_at,omitzero"`
	ReplyTo  engine.ID       `json:"reply_to,omitzero"`
	Body     string          `json:"body"`
	Data     json.RawMessage `json:"data,omitempty"`
	Files    []file          `json:"files,omitempty"`
}

type reaction struct {
	Emoji     string      `json:"emoji"`
	Message   engine.ID   `json:"message"`
	MessageAt engine.Time `json:"message_at"`
}

func (e *export) mayRead(who *engine.Identity, room engine.ID) (bool, error) {
	_, err := e.engine.Authorize(who, room, engine.RightRead)
	if errors.Is(err, engine.ErrNotFound) || errors.Is(err, engine.ErrForbidden) {
		return false, nil
	}
	return err == nil, err
}

// describe names a room as the person may know it: the archive is meant for them, whoever asks.
func (e *export) describe(id engine.ID) (r room, err error) {
	r = room{ID: id, Label: "A room that you have left"}
	stored, err := e.engine.Store().Room(id)
	if err != nil {
		return r, err
	}
	if r.open, err = e.mayRead(e.person, id); err != nil || !r.open {
		return r, err
	}
	if r.Label = cmp.Or(stored.Title, "#"+stored.Name); !stored.Direct {
		return r, nil
	}
	names, err := e.engine.OthersInDirect(e.person, stored)
	if err != nil {
		return room{}, err
	}
	r.Label = "Direct messages"
	if len(names) > 0 {
		r.Label += " with @" + strings.Join(names, ", @")
	}
	return r, nil
}

// scan is the position of an export among the person's messages and reactions. The store lists both in the
// same order, and the scan merges the two lists.
type scan struct {
	page
	pages    int  // of the room
	roomDone bool // the next entry is in another room, or there is none
	ended    bool

	// Listed by the store and not read yet, and where each list continues.
	messages  engine.AuthorPage
	reactions engine.ReactionPage
}

func (s *scan) entries() int { return len(s.Messages) + len(s.Reactions) }

// ready reports whether the page is to be written.
func (s *scan) ready() bool {
	return s.entries() >= archive.PageEntries || s.bytes >= archive.PageBytes || s.entries() > 0 && s.roomDone
}

// next returns the message that the next entry is about. It returns false if a list must be continued
// first, or both have ended.
func (s *scan) next() (engine.MessageRef, bool) {
	messages, reactions := s.messages.Items, s.reactions.Items
	switch {
	case s.needsMessages() || s.needsReactions() || len(messages)+len(reactions) == 0:
		return engine.MessageRef{}, false
	case len(reactions) == 0 || len(messages) > 0 && messages[0].Compare(reactions[0].MessageRef) < 0:
		return messages[0], true
	}
	return reactions[0].MessageRef, true
}

func (s *scan) needsMessages() bool { return len(s.messages.Items) == 0 && s.messages.Next != nil }

func (s *scan) needsReactions() bool { return len(s.reactions.Items) == 0 && s.reactions.Next != nil }

// pop removes a message from both lists, and returns what they had of it.
func (s *scan) pop(ref engine.MessageRef) (own bool, emoji []string) {
	own = len(s.messages.Items) > 0 && s.messages.Items[0] == ref
	if own {
		s.messages.Items = s.messages.Items[1:]
	}
	for len(s.reactions.Items) > 0 && s.reactions.Items[0].MessageRef == ref {
		emoji = append(emoji, s.reactions.Items[0].Emoji)
		s.reactions.Items = s.reactions.Items[1:]
	}
	return own, emoji
}

func (e *export) addRooms() error {
	s := new(scan)
	s.messages.Next = new(engine.MessageRef)
	s.reactions.Next = new(engine.MessageRef)
	for !s.ended {
		if err := e.out.Pace(); err != nil {
			return err
		}
		if err := e.step(s); err != nil {
			return err
		}
		if !s.ready() {
			continue
		}
		if err := e.addPage(s); err != nil {
			return err
		}
	}
	return nil
}

// step continues one of the lists, or else reads their next entries.
func (e *export) step(s *scan) (err error) {
	store, user := e.engine.Store(), e.person.User
	if s.needsMessages() {
		s.messages, err = store.MessagesBy(e.ctx, engine.AuthorQuery{User: user, After: *s.messages.Next, Limit: archive.PageEntries})
		return err
	}
	if s.needsReactions() {
		s.reactions, err = store.ReactionsBy(e.ctx, user, engine.ID{}, *s.reactions.Next)
		return err
	}
	first, ok := s.next()
	if !ok {
		s.roomDone = true
		s.ended = true
		return nil
	}
	s.roomDone = first.Room != s.Room.ID && s.entries() > 0
	if s.roomDone {
		return nil
	}
	return e.readRoom(s, first.Room)
}

// readRoom reads the entries that are listed for a room, until the page is full.
func (e *export) readRoom(s *scan, id engine.ID) error {
	if id != s.Room.ID {
		s.page = page{Room: room{ID: id}}
		s.pages = 0
	}
	shown, err := e.enter(s)
	if err != nil {
		return err
	}
	for ref, ok := s.next(); ok && ref.Room == id && !s.ready(); ref, ok = s.next() {
		own, emoji := s.pop(ref)
		if !shown {
			continue
		}
		m, err := e.engine.Store().Message(id, ref.Message, engine.ID{})
		if engine.IgnoreNotFound(err) != nil {
			return err
		}
		if err != nil || m.Deleted {
			continue
		}
		for _, one := range emoji {
			s.Reactions = append(s.Reactions, reaction{one, m.ID, m.At})
		}
		if own {
			s.addMessage(&m)
		}
	}
	return nil
}

// enter describes the scan's room, and reports whether the archive may have it.
func (e *export) enter(s *scan) (bool, error) {
	if e.contents.Limited {
		allowed, err := e.mayRead(e.who, s.Room.ID)
		if err != nil || !allowed {
			return false, err
		}
	}
	described, err := e.describe(s.Room.ID)
	if errors.Is(err, engine.ErrNotFound) { // it is deleted
		s.page = page{Room: s.Room}
		return false, nil
	}
	if err != nil {
		return false, err
	}
	s.Room = described
	return true, nil
}

func (s *scan) addMessage(m *engine.Message) {
	own := message{ID: m.ID, At: m.At, EditedAt: m.EditedAt, ReplyTo: m.ReplyTo, Body: m.Body, Data: m.Data}
	for i, f := range m.Files {
		path := archive.RoomFolder(m.Room) + archive.FilePath(m, i)
		own.Files = append(own.Files, file{Path: path, Name: f.Name, Type: f.Type, Size: f.Size, Description: f.Description, hash: f.Hash})
	}
	s.Messages, s.bytes = append(s.Messages, own), s.bytes+len(m.Body)+len(m.Data)
}

// addPage writes the scan's page and its files, and empties it.
func (e *export) addPage(s *scan) error {
	p := page{Room: s.Room, Messages: append([]message{}, s.Messages...), Reactions: append([]reaction{}, s.Reactions...)}
	s.page, s.pages = page{Room: s.Room}, s.pages+1
	for i := range p.Messages {
		m := &p.Messages[i]
		if !p.Room.open {
			m.Data = nil // administrators may have changed it since the person left
		}
		for j := range m.Files {
			if err := e.addFile(&m.Files[j]); err != nil {
				return err
			}
		}
	}
	link := pageLink{Path: archive.RoomFolder(p.Room.ID) + strconv.Itoa(s.pages), Room: p.Room, Messages: len(p.Messages), Reactions: len(p.Reactions)}
	if len(p.Messages) > 0 {
		link.From = p.Messages[0].At
	} else {
		link.From = p.Reactions[0].MessageAt
	}
	e.contents.Pages = append(e.contents.Pages, link)
	e.contents.Messages += link.Messages
	e.contents.Reactions += link.Reactions

	html, err := e.roomPage(&p)
	if err != nil {
		return err
	}
	if err := e.out.Add(link.Path+".html", html.Bytes()); err != nil {
		return err
	}
	return e.out.AddJSON(link.Path+".json", p)
}
