package engine

import "encoding/binary"

// PageQuery names a page of a room's messages, or of the replies to one.
type PageQuery struct {
	Room   ID
	Parent ID // zero for the room itself
	Range
}

// Key returns a key for Part: a word for its kind, then the query.
func (q *PageQuery) Key(kind string) []byte {
	key := make([]byte, 0, len(kind)+5*len(ID{})+3)
	key = append(key, kind...)
	for _, id := range [...]ID{q.Room, q.Parent, q.Before, q.After, q.Around} {
		key = append(key, id[:]...)
	}
	key = binary.AppendUvarint(key, uint64(q.Limit))
	if q.Collapsed {
		key = append(key, 1)
	}
	return key
}

func (q *PageQuery) isNewest() bool {
	return q.Parent.IsZero() && q.Range == Range{Limit: q.Limit, Collapsed: q.Collapsed}
}

// EncodedPage is a Page as one reader sees it, in JSON. Its slices may be shared, so never change them.
type EncodedPage struct {
	JSON       []byte
	Prev, Next *ID
	Authors    []ID // each once
	Outlines   []*Outline
	Hit        bool // the store read at most the messages that are new or have changed
}

// CachedPage is History or Replies from the encoded messages that all readers share.
// It checks no rights, and lacks the text that open streams have not stored yet.
func CachedPage(e *Engine, q PageQuery, reader ID) (EncodedPage, error) {
	if q.isNewest() {
		return e.cachedNewest(q, reader)
	}
	hit := true
	part, err := Part(e, q.Key("page"), nil, func(marks *Marks) (*pagePart, int, error) {
		hit = false
		return e.buildPagePart(q, marks)
	})
	if err != nil {
		return EncodedPage{}, err
	}
	p, err := part.messages.For(reader)
	if err != nil {
		return EncodedPage{}, err
	}
	return EncodedPage{JSON: p.JSON, Prev: p.Prev, Next: part.next, Authors: p.Authors, Outlines: p.Outlines, Hit: hit}, nil
}

// cachedNewest returns the newest page of a room. Every post changes it, so the store updates it message by message.
func (e *Engine) cachedNewest(q PageQuery, reader ID) (EncodedPage, error) {
	newest := e.store.Newest
	if q.Collapsed {
		newest = e.store.NewestCollapsed
	}
	p, err := newest(q.Room, q.Limit, reader)
	if err != nil {
		return EncodedPage{}, err
	}
	return EncodedPage{JSON: p.JSON, Prev: p.Prev, Authors: p.Authors, Outlines: p.Outlines, Hit: p.Cached}, nil
}

// pagePart is an older page, or a page of a thread. After a change it is read again as a whole.
type pagePart struct {
	messages SharedPage
	next     *ID
}

func (e *Engine) buildPagePart(q PageQuery, marks *Marks) (*pagePart, int, error) {
	marks.Add(e, About(AboutAmended, q.Room, ID{}))
	content := e.store.Mark(About(AboutContent, q.Room, ID{}))
	p, err := e.storedPage(q)
	if err != nil {
		return nil, 0, err
	}
	p = p.fit(q.Range)
	if p.Next == nil { // new messages appear only on the last page
		*marks = append(*marks, content)
	}
	messages, err := e.store.Parts().EncodePage(q.Room, p)
	if err != nil {
		return nil, 0, err
	}
	return &pagePart{messages: messages, next: p.Next}, messages.Size(), nil
}

// storedPage reads a page for no particular reader.
func (e *Engine) storedPage(q PageQuery) (Page, error) {
	if q.Parent.IsZero() {
		return e.store.History(q.Room, q.Range, ID{})
	}
	_, err := e.ThreadRoot(q.Room, q.Parent, ID{})
	if err != nil {
		return Page{}, err
	}
	return e.store.Replies(q.Room, q.Parent, q.Range, ID{})
}
