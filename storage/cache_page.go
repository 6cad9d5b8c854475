package storage

import (
	"slices"

	"github.com/klatch-chat/klatch/internal/core"
	"github.com/klatch-chat/klatch/internal/jsonout"
	"github.com/klatch-chat/klatch/internal/lib/pagesize"
)

// newestPage is the cached newest page of a room. cache_newest.go keeps it current.
type newestPage struct {
	size     int             // the maximum number of messages
	messages []cachedMessage // oldest first
	more     bool            // the room has older messages

	common core.NewestPage // as most readers see it; the messages' bytes are parts of its JSON
}

// cachedMessage is a message as most readers see it.
type cachedMessage struct {
	core.Outline
	user    core.ID // the author
	json    []byte
	size    int      // by pagesize.Of
	reacted *reacted // nil: nobody has reacted
}

// reacted is what is needed to show a message to those who have reacted to it.
type reacted struct {
	message *core.Message
	by      []core.ID // in order
	many    bool      // more users have reacted than are listed
}

func (p *newestPage) find(id core.ID) (int, bool) {
	return slices.BinarySearchFunc(p.messages, id, func(m cachedMessage, id core.ID) int { return m.ID.Compare(id) })
}

// last returns the ID of the newest message. p may be nil.
func (p *newestPage) last() core.ID {
	if p == nil || len(p.messages) == 0 {
		return core.ID{}
	}
	return p.messages[len(p.messages)-1].ID
}

// put replaces or appends messages, oldest first, and finishes a new page.
func (p *newestPage) put(scan *reactorScan, list []*core.Message) (err error) {
	for _, m := range list {
		k := cachedMessage{Outline: core.OutlineOf(m), user: m.User, size: pagesize.Of(m)}
		if k.json, err = jsonout.Message(make([]byte, 0, k.size), m); err != nil {
			return err
		}
		if len(m.Reactions) > 0 {
			by, ok, err := scan.of(m.ID)
			if err != nil {
				return err
			}
			k.reacted = &reacted{message: m, by: by, many: !ok}
		}
		if at, found := p.find(m.ID); found {
			p.messages[at] = k
		} else {
			p.messages = append(p.messages, k)
		}
	}
	n := len(p.messages) // the oldest may not fit, as in engine.Engine.History
	if from, _ := pagesize.Around(n, n, func(i int) int { return p.messages[i].size }); from > 0 {
		p.messages, p.more = slices.Clone(p.messages[from:]), true
	}
	if p.common, err = assemble(nil, p.messages, p.more, core.ID{}); err != nil {
		return err
	}
	rest := p.common.JSON[len(pageStart):]
	for i := range p.messages {
		m := &p.messages[i]
		m.json, rest = rest[:len(m.json)], rest[len(m.json)+1:]
	}
	return nil
}

const cachedMessageCost = 224 // estimated bytes, beside those that are counted

func (p *newestPage) cost() (bytes int64) {
	for _, m := range p.messages {
		bytes += int64(cachedMessageCost + len(m.json) + idSize*len(m.Mentions))
		if m.reacted != nil { // it holds the content a second time
			bytes += int64(2*cachedMessageCost + len(m.json) + idSize*(len(m.reacted.by)+m.reacted.message.MentionCount))
		}
	}
	return bytes
}

// show returns the last n messages for a reader.
func (p *newestPage) show(s *Store, n int, reader core.ID) (core.NewestPage, error) {
	over, out := max(0, len(p.messages)-n), p.common
	concerned, err := (&reacted{by: out.Except, many: !out.Shared}).concerns(s, reader)
	if err != nil {
		return core.NewestPage{}, err
	}
	if concerned || over > 0 {
		return assemble(s, p.messages[over:], p.more || over > 0, reader)
	}
	if out.Authors, out.Except = slices.Clone(out.Authors), slices.Clone(out.Except); out.Prev != nil {
		out.Prev = new(*out.Prev)
	}
	return out, nil
}

const (
	pageStart = `{"items":[`
	pageFrame = 128 // the size of a page without its messages
)

// assemble joins encoded messages. It encodes only those again that differ for the reader, who may be zero.
func assemble(s *Store, list []cachedMessage, more bool, reader core.ID) (out core.NewestPage, err error) {
	size, own := pageFrame, false
	outlines := make([]*core.Outline, len(list))
	for i := range list {
		size += len(list[i].json) + 1
		outlines[i] = &list[i].Outline
	}
	core.SetOutlines(&out, outlines)
	out.Authors = slices.Grow(out.Authors, len(list))
	b := append(make([]byte, 0, size), pageStart...)
	for i := range list {
		m := &list[i]
		if !slices.Contains(out.Authors, m.user) {
			out.Authors = append(out.Authors, m.user)
		}
		if i > 0 {
			b = append(b, ',')
		}
		concerned, err := m.reacted.concerns(s, reader)
		if own = own || concerned; concerned && err == nil {
			b, err = m.reacted.appendFor(b, s, reader)
		} else {
			b = append(b, m.json...)
		}
		if err != nil {
			return out, err
		}
	}
	if more {
		out.Prev = new(list[0].ID)
	}
	b = jsonout.OptionalID(append(b, `],"prev":`...), out.Prev)
	out.JSON = slices.Clip(append(b, `,"next":null}`+"\n"...))
	if !own {
		out.Except, out.Shared = reactorsOf(list)
	}
	return out, nil
}

// concerns reports whether the reader, or a user whom they block, may have reacted. r may be nil.
func (r *reacted) concerns(s *Store, reader core.ID) (bool, error) {
	if r == nil || reader.IsZero() || len(r.by) == 0 && !r.many {
		return false, nil
	}
	if _, found := slices.BinarySearchFunc(r.by, reader, core.ID.Compare); found || r.many {
		return true, nil
	}
	blocked, err := s.blocks(reader)
	return slices.ContainsFunc(r.by, blocked.has), err
}

// appendFor encodes the message for a reader whom it concerns.
func (r *reacted) appendFor(b []byte, g getter, reader core.ID) ([]byte, error) {
	mine := *r.message
	mine.Reactions = slices.Clone(mine.Reactions)
	if err := setMine(g, &mine, reader); err != nil {
		return b, err
	}
	return jsonout.Message(b, &mine)
}

// reactorsOf returns all users who have reacted to the messages, or false if there are too
// many to list.
func reactorsOf(list []cachedMessage) ([]core.ID, bool) {
	var all reactors
	for _, m := range list {
		if m.reacted != nil && (m.reacted.many || !all.add(m.reacted.by)) {
			return nil, false
		}
	}
	return all, true
}
