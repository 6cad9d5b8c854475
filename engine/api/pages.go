package api

import (
	"bytes"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/engine/internal/buffers"
	"github.com/klatch-chat/klatch/internal/feature"
	"github.com/klatch-chat/klatch/internal/features/details"
	"github.com/klatch-chat/klatch/internal/features/people"
	"github.com/klatch-chat/klatch/internal/jsonout"
)

// pageRequest is a request for a page of a room's messages, or of the replies to one.
type pageRequest struct {
	engine.PageQuery
	details bool
}

func (s *server) listMessages(r *request, room engine.Room) (reply, error) {
	params, err := r.parameters()
	if err != nil {
		return reply{}, err
	}
	q := pageRequest{PageQuery: engine.PageQuery{Room: room.ID}}
	q.Range, err = messageRange(params)
	if err != nil {
		return reply{}, err
	}
	q.Collapsed, err = feature.BoolParameter(params, "collapsed")
	if err != nil {
		return reply{}, err
	}
	q.details, err = feature.BoolParameter(params, "details")
	if err != nil {
		return reply{}, err
	}
	return s.buildPage(r.who, q, s.bypassesParts(r, room, q))
}

func (s *server) listReplies(r *request, room engine.Room) (reply, error) {
	parent, err := engine.ParseID(r.PathValue("id"))
	if err != nil {
		return reply{}, engine.ErrNotFound
	}
	params, err := r.parameters()
	if err != nil {
		return reply{}, err
	}
	q := pageRequest{PageQuery: engine.PageQuery{Room: room.ID, Parent: parent}}
	q.Range, err = messageRange(params)
	if err != nil {
		return reply{}, err
	}
	q.details, err = feature.BoolParameter(params, "details")
	if err != nil {
		return reply{}, err
	}
	return s.buildPage(r.who, q, s.bypassesParts(r, room, q))
}

// bypassesParts reports whether a page is read from the store, and not cached.
func (s *server) bypassesParts(r *request, room engine.Room, q pageRequest) bool {
	if refusesCache(r.Request) {
		return true
	}
	if s.engine.Streaming(room.ID) { // its text grows without a write, so no cache has it
		return true
	}
	// Only a crowd opens the same older page or thread again. In small rooms, all that people scroll
	// through would displace the records. Over HTTP, clients expect a repeated request to be a hit.
	newest := q.Parent.IsZero() && q.Before.IsZero() && q.After.IsZero() && q.Around.IsZero()
	return r.inFrame && !newest && room.Members <= engine.PresenceLimit
}

// buildPage builds a page of a room that the caller may read, for HTTP and for the frame get. The messages
// and their authors are parts that all readers share. The reader's own reactions and details are added last.
func (s *server) buildPage(who *engine.Identity, q pageRequest, bypassCaches bool) (reply, error) {
	readMessages, readAuthors := s.cachedMessages, s.cachedAuthors
	if bypassCaches {
		readMessages, readAuthors = s.storedMessages, s.storedAuthors
	}
	messages, from, err := readMessages(who, q.PageQuery)
	if err != nil {
		return reply{}, err
	}
	authors, err := readAuthors(who, q.PageQuery, messages.Authors)
	if err != nil {
		return reply{}, err
	}
	var encodedDetails []byte
	if q.details {
		d, err := details.Read(s.engine, who, q.Room, messages.Outlines)
		if err != nil {
			return reply{}, err
		}
		encodedDetails = encodeReused(d)
		defer buffers.Put(encodedDetails)
	}
	json := joinPage(messages.JSON, authors, encodedDetails)
	return reply{status: http.StatusOK, json: json, reused: true, links: q.links(messages.Prev, messages.Next), source: from}, nil
}

func (s *server) cachedMessages(who *engine.Identity, q engine.PageQuery) (engine.EncodedPage, source, error) {
	p, err := engine.CachedPage(s.engine, q, who.User)
	if err != nil {
		return engine.EncodedPage{}, "", err
	}
	if p.Hit {
		return p, hit, nil
	}
	return p, miss, nil
}

func (s *server) storedMessages(who *engine.Identity, q engine.PageQuery) (engine.EncodedPage, source, error) {
	var p engine.Page
	var err error
	if q.Parent.IsZero() {
		p, err = s.engine.History(who, q.Room, q.Range)
	} else {
		p, err = s.engine.Replies(who, q.Room, q.Parent, q.Range)
	}
	if err != nil {
		return engine.EncodedPage{}, "", err
	}
	if p.Items == nil {
		p.Items = []engine.Message{}
	}
	outlines := make([]*engine.Outline, len(p.Items))
	for i := range p.Items {
		outlines[i] = new(engine.OutlineOf(&p.Items[i]))
	}
	json := encode(pageJSON{&p})
	return engine.EncodedPage{JSON: json, Prev: p.Prev, Next: p.Next, Authors: people.AuthorsOf(p.Items), Outlines: outlines}, bypass, nil
}

// pageJSON is a page that encodes itself without reflection.
type pageJSON struct{ page *engine.Page }

// AppendJSON implements jsonout.Appender.
func (p pageJSON) AppendJSON(b []byte) ([]byte, error) { return jsonout.Page(b, p.page) }

// authorsPart is the encoded authors of a page.
type authorsPart struct {
	ids  []engine.ID
	json []byte
}

// cachedAuthors is storedAuthors from a part, which lasts until the page has other authors or one of them changes.
func (s *server) cachedAuthors(who *engine.Identity, q engine.PageQuery, ids []engine.ID) ([]byte, error) {
	if s.engine.AppMode() { // the reader's role decides who is named
		return s.storedAuthors(who, q, ids)
	}
	usable := func(p *authorsPart) bool { return slices.Equal(p.ids, ids) }
	part, err := engine.Part(s.engine, q.Key("authors"), usable, func(marks *engine.Marks) (*authorsPart, int, error) {
		*marks = slices.Grow(*marks, len(ids))
		for _, id := range ids {
			marks.Add(s.engine, engine.About(engine.AboutUser, id, engine.ID{}))
		}
		json, err := s.storedAuthors(who, q, ids)
		if err != nil {
			return nil, 0, err
		}
		return &authorsPart{ids: ids, json: json}, cap(json) + cap(ids)*len(engine.ID{}), nil
	})
	if err != nil {
		return nil, err
	}
	return part.json, nil
}

// storedAuthors returns the JSON of the authors that a reader may see, or nil if there are none.
func (s *server) storedAuthors(who *engine.Identity, q engine.PageQuery, ids []engine.ID) ([]byte, error) {
	users, err := s.engine.UsersIn(who, q.Room, ids)
	if err != nil {
		return nil, err
	}
	if len(users) == 0 {
		return nil, nil
	}
	const usualUser = 120 // bytes
	return jsonout.List(make([]byte, 0, usualUser*len(users)), users, jsonout.User), nil
}

// messagePage is a page of messages, oldest first.
type messagePage struct {
	engine.Page
	Users   []engine.User        `json:"users,omitempty"`   // who wrote the messages, each once; absent on an empty page
	Details *details.PageDetails `json:"details,omitempty"` // with details=true
}

// joinPage returns the JSON of a messagePage in a buffer of buffers.Get. users and details may be nil.
func joinPage(page, users, details []byte) []byte {
	const usersField, detailsField, end = `,"users":`, `,"details":`, "}\n"
	b := buffers.Get(len(page) + len(usersField) + len(users) + len(detailsField) + len(details))
	b = append(b, bytes.TrimSuffix(page, []byte(end))...)
	if users != nil {
		b = append(b, usersField...)
		b = append(b, users...)
	}
	if details != nil {
		b = append(b, detailsField...)
		b = append(b, bytes.TrimSpace(details)...)
	}
	return append(b, end...)
}

// links returns the Link field for the previous and next pages. The links are relative to the request, whose
// path names the room by ID or by name.
func (q *pageRequest) links(prev, next *engine.ID) string {
	options := ""
	if q.Collapsed {
		options += "collapsed=true&"
	}
	if q.details {
		options += "details=true&"
	}
	var links []string
	if prev != nil {
		links = append(links, "<?"+options+"limit="+strconv.Itoa(q.Limit)+"&before="+prev.String()+`>; rel="prev"`)
	}
	if next != nil {
		links = append(links, listLink(options, q.Limit, next.String()))
	}
	return strings.Join(links, ", ")
}

// listLink returns the Link field for the next page of a list. A cursor consists of letters, digits, -
// and _.
func listLink(query string, limit int, next string) string {
	if next == "" {
		return ""
	}
	return fmt.Sprintf(`<?%slimit=%d&after=%s>; rel="next"`, query, limit, next)
}
