package publish

import (
	"cmp"
	"errors"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/features/document"
)

const (
	titleLength       = 70 // characters
	descriptionLength = 160
)

// newPage returns the frame of the page at a path. See action for the other parameters.
func (r *responder) newPage(path, invite, clientRoute string) (*document.Page, error) {
	r.valid.Marks.Add(r.e, engine.Settings.Subject())
	community, err := document.CommunityOf(r.e)
	if err != nil {
		return nil, err
	}
	community.URL = r.link(indexPath)
	if community.LogoURL != "" {
		community.LogoURL = r.link(logoPath)
	}
	action, err := r.action(invite, clientRoute)
	if err != nil {
		return nil, err
	}
	p := &document.Page{Language: r.Language, Community: community, Action: action}
	if r.Canonical && path != "" {
		p.Canonical = r.absolute(path)
	}
	return p, nil
}

// newRoomPage is newPage for the pages of a room.
func (r *responder) newRoomPage(v *view, path string) (*document.Page, error) {
	p, err := r.newPage(path, v.publication.Invite, "/room/"+v.room.ID.String())
	if err != nil {
		return nil, err
	}
	p.Feed = r.link(roomPath(v.room.ID) + feedName)
	p.Breadcrumbs = []document.Link{
		{Text: r.words.Rooms, URL: r.link(indexPath)},
		{Text: titleOf(v.room), URL: r.link(roomPath(v.room.ID))},
	}
	return p, nil
}

func titleOf(room engine.Room) string { return cmp.Or(room.Title, room.Name) }

func written(p *document.Page) *Response {
	return &Response{Status: http.StatusOK, Body: p.Bytes(), ContentType: "text/html; charset=utf-8", Policy: p.Policy()}
}

func (r *responder) notFoundPage() (*Response, error) {
	p, err := r.newPage("", "", "")
	if err != nil {
		return nil, err
	}
	p.Heading = r.words.NotFound
	p.Subheading = r.words.NotFoundText
	p.NoIndex = true
	some, err := anyPublished(r.e)
	if err != nil {
		return nil, err
	}
	if some {
		p.Breadcrumbs = []document.Link{{Text: r.words.Rooms, URL: r.link(indexPath)}}
	} else { // the list of rooms and the logo are not found either
		p.Community.URL = r.link("")
		p.Community.LogoURL = ""
	}
	response := written(p)
	response.Status = http.StatusNotFound
	return response, nil
}

// rooms returns the published rooms. If there are none, the error matches engine.ErrNotFound.
func (r *responder) rooms() ([]engine.Room, error) {
	rooms, err := publishedRooms(r.e, &r.valid.Marks)
	if err != nil {
		return nil, err
	}
	if len(rooms) == 0 {
		return nil, engine.ErrNotFound
	}
	return rooms, nil
}

func (r *responder) indexPage() (*Response, error) {
	rooms, err := r.rooms()
	if err != nil {
		return nil, err
	}
	p, err := r.newPage(indexPath, "", "")
	if err != nil {
		return nil, err
	}
	slices.SortFunc(rooms, func(a, b engine.Room) int { return strings.Compare(a.Name, b.Name) })
	var links []document.Link
	for _, room := range rooms {
		links = append(links, document.Link{Text: titleOf(room), Detail: room.Topic, URL: r.link(roomPath(room.ID))})
	}
	p.Heading = r.words.Rooms
	p.Sections = []document.Section{{Links: links}}
	return written(p), nil
}

// roomPage lists the days of a year, newest first. The year zero is the latest, whose page begins
// with the newest threads.
func (r *responder) roomPage(v *view, year int) (*Response, error) {
	years, err := v.years()
	if err != nil {
		return nil, err
	}
	at := len(years) - 1
	if year != 0 {
		at = slices.Index(years, year)
	}
	if at < 0 && year != 0 {
		return nil, engine.ErrNotFound
	}
	yearPath := func(i int) string {
		if i == len(years)-1 {
			return roomPath(v.room.ID)
		}
		return roomPath(v.room.ID) + strconv.Itoa(years[i])
	}
	p, err := r.newRoomPage(v, yearPath(at))
	if err != nil {
		return nil, err
	}
	p.Breadcrumbs = p.Breadcrumbs[:1]
	p.Heading = titleOf(v.room)
	p.Topic = v.room.Topic
	p.Description = v.room.Topic
	if at < 0 {
		p.Notices = []string{r.words.Empty}
		return written(p), nil
	}

	days, err := v.days(years[at])
	if err != nil {
		return nil, err
	}
	if at == len(years)-1 {
		threads, err := r.threadLinks(v)
		if err != nil {
			return nil, err
		}
		if len(threads) > 0 {
			p.Sections = []document.Section{{Heading: r.words.Threads, Links: threads}}
		}
	}
	p.Sections = append(p.Sections, r.months(v.room.ID, days)...)
	if at > 0 {
		p.Previous = document.Link{Text: strconv.Itoa(years[at-1]), URL: r.link(yearPath(at - 1))}
	}
	if at < len(years)-1 {
		p.Next = document.Link{Text: strconv.Itoa(years[at+1]), URL: r.link(yearPath(at + 1))}
	}
	return written(p), nil
}

// threadLinks returns the links to a room's newest threads, with their titles and the days of their last replies.
func (r *responder) threadLinks(v *view) ([]document.Link, error) {
	threads, err := v.newestThreads()
	if err != nil {
		return nil, err
	}
	c := r.newConverter(v, r.link)
	var links []document.Link
	for _, thread := range threads {
		root, err := v.message(thread.root)
		if errors.Is(err, engine.ErrNotFound) { // it was deleted a moment ago
			continue
		}
		if err != nil {
			return nil, err
		}
		m, err := c.convertContent(root)
		if err != nil {
			return nil, err
		}
		links = append(links, document.Link{
			Text:   cmp.Or(m.Excerpt(titleLength), r.words.Thread),
			Detail: r.words.LastReply(dayOf(thread.lastReply)),
			URL:    r.link(threadPath(v.room.ID, root.ID)),
		})
	}
	return links, nil
}

// months returns the links to some days, newest first, in a section for each month.
func (r *responder) months(room engine.ID, days []time.Time) []document.Section {
	var sections []document.Section
	for _, day := range slices.Backward(days) {
		month := r.words.Month(day)
		if len(sections) == 0 || sections[len(sections)-1].Heading != month {
			sections = append(sections, document.Section{Heading: month})
		}
		last := &sections[len(sections)-1]
		last.Links = append(last.Links, document.Link{Text: r.words.Date(day), URL: r.link(dayPath(room, day))})
	}
	return sections
}

func (r *responder) dayPage(v *view, day time.Time, from engine.ID) (*Response, error) {
	if !from.IsZero() && !dayOf(from).Equal(day) {
		return nil, engine.ErrNotFound
	}
	x, err := v.dayExcerpt(day, from)
	if err != nil {
		return nil, err
	}
	path := dayPath(v.room.ID, day)
	continues := !x.next.IsZero() && dayOf(x.next).Equal(day)
	if len(x.messages) == 0 && !continues {
		return r.emptyPage(path, from)
	}

	p, err := r.newRoomPage(v, startingAt(path, from))
	if err != nil {
		return nil, err
	}
	p.Heading = titleOf(v.room) + " · " + r.words.Date(day)
	if err := r.fill(p, v, engine.ID{}, x.messages); err != nil {
		return nil, err
	}
	if continues {
		p.Next.URL = r.link(startingAt(path, x.next))
	} else if x.nextShows {
		p.Next = document.Link{Text: r.words.Date(dayOf(x.next)), URL: r.link(dayPath(v.room.ID, dayOf(x.next)))}
	}
	if !from.IsZero() {
		p.Previous.URL = r.link(path)
		return written(p), nil
	}
	previous, err := v.previousDay(day)
	if err != nil {
		return nil, err
	}
	if !previous.IsZero() {
		p.Previous = document.Link{Text: r.words.Date(previous), URL: r.link(dayPath(v.room.ID, previous))}
	}
	return written(p), nil
}

func (r *responder) threadPage(v *view, root, from engine.ID) (*Response, error) {
	x, err := v.threadExcerpt(root, from)
	if err != nil {
		return nil, err
	}
	path := threadPath(v.room.ID, root)
	if len(x.messages) == 0 && x.next.IsZero() {
		return r.emptyPage(path, from)
	}
	first, err := v.message(root)
	if err != nil && !errors.Is(err, engine.ErrNotFound) {
		return nil, err
	}
	if err == nil { // each page repeats it, as its subject
		x.messages = slices.Insert(x.messages, 0, first)
	}

	p, err := r.newRoomPage(v, startingAt(path, from))
	if err != nil {
		return nil, err
	}
	if err := r.fill(p, v, root, x.messages); err != nil {
		return nil, err
	}
	p.Heading = r.words.Thread
	if len(p.Messages) > 0 {
		p.Heading = cmp.Or(p.Messages[0].Excerpt(titleLength), p.Heading)
	}
	p.Action.URL += "/thread/" + root.String()
	if !from.IsZero() {
		p.Previous.URL = r.link(path)
	}
	if !x.next.IsZero() {
		p.Next.URL = r.link(startingAt(path, x.next))
	}
	return written(p), nil
}

// emptyPage responds for a page without messages. The address of a later page leads to the first.
func (r *responder) emptyPage(path string, from engine.ID) (*Response, error) {
	if from.IsZero() {
		return nil, engine.ErrNotFound
	}
	return r.redirect(path), nil
}

// fill gives a page its messages. root is that of a thread's page.
func (r *responder) fill(p *document.Page, v *view, root engine.ID, messages []engine.Message) error {
	c := r.newConverter(v, r.link)
	c.Root = root
	for i := range messages {
		m, err := c.convert(messages[i])
		if err != nil {
			return err
		}
		if messages[i].Thread != nil && m.ID != root {
			m.Thread, err = r.threadOf(v, m.ID)
			if err != nil {
				return err
			}
		}
		p.Messages = append(p.Messages, m)
	}
	if len(p.Messages) == 0 {
		p.NoIndex = true
		return nil
	}
	p.Description = p.Messages[0].Excerpt(descriptionLength)
	return nil
}

// threadOf returns the summary of a thread; nil if none of its replies is public.
func (r *responder) threadOf(v *view, root engine.ID) (*document.Thread, error) {
	n, last, err := v.countReplies(root, pageMessages+1)
	if err != nil || n == 0 {
		return nil, err
	}
	return &document.Thread{URL: r.link(threadPath(v.room.ID, root)), Replies: min(n, pageMessages), More: n > pageMessages, Last: last}, nil
}

// permalink redirects to a message: on the first page of its day or thread, or else on one that starts with it.
func (r *responder) permalink(v *view, m *engine.Message) (*Response, error) {
	path, first, err := firstPageFor(v, m)
	if err != nil {
		return nil, err
	}
	if !slices.ContainsFunc(first.messages, func(other engine.Message) bool { return other.ID == m.ID }) {
		path = startingAt(path, m.ID)
	}
	return r.redirect(path + "#" + document.Anchor(m.ID)), nil
}

// firstPageFor returns the path and the first page of a message's day, or of its thread if only that has it.
func firstPageFor(v *view, m *engine.Message) (string, excerpt, error) {
	onDay, err := v.showsOnDay(m)
	if err != nil {
		return "", excerpt{}, err
	}
	if onDay {
		x, err := v.dayExcerpt(dayOf(m.ID), engine.ID{})
		return dayPath(v.room.ID, dayOf(m.ID)), x, err
	}
	x, err := v.threadExcerpt(m.ReplyTo, engine.ID{})
	return threadPath(v.room.ID, m.ReplyTo), x, err
}
