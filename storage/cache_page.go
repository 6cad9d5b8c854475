package storage

import (
	"slices"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/jsonout"
	"github.com/klatch-chat/klatch/internal/lib/pagesize"
)

// encodedPage is a page of messages that all readers share. It implements engine.SharedPage.
type encodedPage struct {
	store    *Store
	messages []cachedMessage // oldest first
	next     *engine.ID
	common   engine.NewestPage // as most readers see it; the messages' bytes are parts of its JSON
}

// newestPage is the cached newest page of a room. cache_newest.go keeps it current.
type newestPage struct {
	encodedPage
	size int  // the maximum number of messages
	more bool // the room has older messages
}

// cachedMessage is a message as most readers see it.
type cachedMessage struct {
	engine.Outline
	user    engine.ID // the author
	json    []byte
	size    int      // by pagesize.Of
	reacted *reacted // nil: nobody has reacted
}

// reacted is what is needed to show a message to those who have reacted to it.
type reacted struct {
	message *engine.Message
	by      []engine.ID // in order
	many    bool        // more users have reacted than are listed
}

func (p *newestPage) find(id engine.ID) (int, bool) {
	return slices.BinarySearchFunc(p.messages, id, func(m cachedMessage, id engine.ID) int { return m.ID.Compare(id) })
}

// last returns the ID of the newest message. p may be nil.
func (p *newestPage) last() engine.ID {
	if p == nil || len(p.messages) == 0 {
		return engine.ID{}
	}
	return p.messages[len(p.messages)-1].ID
}

// put replaces or appends messages, oldest first, and finishes a new page.
func (p *newestPage) put(scan *reactorScan, list []*engine.Message) error {
	for _, m := range list {
		encoded, err := encodeMessage(scan, m)
		if err != nil {
			return err
		}
		at, found := p.find(m.ID)
		if found {
			p.messages[at] = encoded
		} else {
			p.messages = append(p.messages, encoded)
		}
	}
	n := len(p.messages) // the oldest may not fit, as in engine.Engine.History
	from, _ := pagesize.Around(n, n, func(i int) int { return p.messages[i].size })
	if from > 0 {
		p.messages = slices.Clone(p.messages[from:])
		p.more = true
	}
	var prev *engine.ID
	if p.more {
		prev = new(p.messages[0].ID)
	}
	page, err := newEncodedPage(scan.s, p.messages, prev, nil)
	if err != nil {
		return err
	}
	p.encodedPage = page
	return nil
}

// encodeMessage encodes a message, and finds out who has reacted to it.
func encodeMessage(scan *reactorScan, m *engine.Message) (cachedMessage, error) {
	size := pagesize.Of(m)
	json, err := jsonout.Message(make([]byte, 0, size), m)
	if err != nil {
		return cachedMessage{}, err
	}
	encoded := cachedMessage{Outline: engine.OutlineOf(m), user: m.User, json: json, size: size}
	if len(m.Reactions) == 0 {
		return encoded, nil
	}
	by, listed, err := scan.of(m.ID)
	if err != nil {
		return cachedMessage{}, err
	}
	encoded.reacted = &reacted{message: new(*m), by: by, many: !listed} // a copy, so that it keeps no page alive
	return encoded, nil
}

// newEncodedPage joins messages, and takes their list over.
func newEncodedPage(s *Store, messages []cachedMessage, prev, next *engine.ID) (encodedPage, error) {
	common, err := assemble(s, messages, prev, next, engine.ID{})
	if err != nil {
		return encodedPage{}, err
	}
	rest := common.JSON[len(pageStart):]
	for i := range messages {
		size := len(messages[i].json)
		messages[i].json = rest[:size]
		rest = rest[size+1:]
	}
	return encodedPage{store: s, messages: messages, next: next, common: common}, nil
}

const cachedMessageCost = 224 // estimated bytes, beside those that are counted

// Size implements engine.SharedPage.
func (p *encodedPage) Size() int {
	bytes := 0
	for _, m := range p.messages {
		bytes += cachedMessageCost + len(m.json) + idSize*len(m.Mentions)
		if m.reacted != nil { // it holds the content a second time
			bytes += 2*cachedMessageCost + len(m.json) + idSize*(len(m.reacted.by)+m.reacted.message.MentionCount)
		}
	}
	return bytes
}

// For implements engine.SharedPage.
func (p *encodedPage) For(reader engine.ID) (engine.NewestPage, error) {
	all := reacted{by: p.common.Except, many: !p.common.Shared}
	concerned, err := all.concerns(p.store, reader)
	if err != nil {
		return engine.NewestPage{}, err
	}
	if concerned {
		return assemble(p.store, p.messages, p.common.Prev, p.next, reader)
	}
	out := p.common // callers of Newest may change all but its JSON
	out.Authors = slices.Clone(out.Authors)
	out.Except = slices.Clone(out.Except)
	out.Prev = cloneID(out.Prev)
	return out, nil
}

func cloneID(id *engine.ID) *engine.ID {
	if id == nil {
		return nil
	}
	return new(*id)
}

// show returns the last n messages for a reader.
func (p *newestPage) show(n int, reader engine.ID) (engine.NewestPage, error) {
	if len(p.messages) <= n {
		return p.For(reader)
	}
	last := p.messages[len(p.messages)-n:]
	return assemble(p.store, last, &last[0].ID, nil, reader)
}

const (
	pageStart = `{"items":[`
	pageFrame = 128 // the size of a page without its messages
)

// assemble joins encoded messages. It encodes only those again that differ for the reader, who may be zero.
func assemble(s *Store, list []cachedMessage, prev, next *engine.ID, reader engine.ID) (engine.NewestPage, error) {
	size := pageFrame
	outlines := make([]*engine.Outline, len(list))
	authors := slices.Grow([]engine.ID(nil), len(list))
	for i := range list {
		m := &list[i]
		size += len(m.json) + 1
		outlines[i] = &m.Outline
		if !slices.Contains(authors, m.user) {
			authors = append(authors, m.user)
		}
	}

	personal := false
	b := append(make([]byte, 0, size), pageStart...)
	for i := range list {
		m := &list[i]
		if i > 0 {
			b = append(b, ',')
		}
		concerned, err := m.reacted.concerns(s, reader)
		if err != nil {
			return engine.NewestPage{}, err
		}
		if !concerned {
			b = append(b, m.json...)
			continue
		}
		personal = true
		b, err = m.reacted.appendFor(b, s, reader)
		if err != nil {
			return engine.NewestPage{}, err
		}
	}
	b = jsonout.OptionalID(append(b, `],"prev":`...), prev)
	b = jsonout.OptionalID(append(b, `,"next":`...), next)
	b = append(b, "}\n"...)

	out := engine.NewestPage{JSON: slices.Clip(b), Prev: cloneID(prev), Authors: authors, Outlines: outlines}
	if !personal {
		out.Except, out.Shared = reactorsOf(list)
	}
	return out, nil
}

// concerns reports whether the reader, or a user whom they block, may have reacted. r may be nil.
func (r *reacted) concerns(s *Store, reader engine.ID) (bool, error) {
	if r == nil || reader.IsZero() || len(r.by) == 0 && !r.many {
		return false, nil
	}
	_, found := slices.BinarySearchFunc(r.by, reader, engine.ID.Compare)
	if found || r.many {
		return true, nil
	}
	blocked, err := s.blocks(reader)
	if err != nil {
		return false, err
	}
	return slices.ContainsFunc(r.by, blocked.has), nil
}

// appendFor encodes the message for a reader whom it concerns.
func (r *reacted) appendFor(b []byte, g getter, reader engine.ID) ([]byte, error) {
	mine := *r.message
	mine.Reactions = slices.Clone(mine.Reactions)
	if err := setMine(g, &mine, reader); err != nil {
		return b, err
	}
	return jsonout.Message(b, &mine)
}

// reactorsOf returns all users who have reacted to the messages, or false if there are too
// many to list.
func reactorsOf(list []cachedMessage) ([]engine.ID, bool) {
	var all reactors
	for _, m := range list {
		if m.reacted != nil && (m.reacted.many || !all.add(m.reacted.by)) {
			return nil, false
		}
	}
	return all, true
}
