package publish

import (
	"encoding/xml"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"sync"
	"time"

	"github.com/klatch-chat/klatch/engine"
)

// The index lists a sitemap of the rooms and, for each room, one for each year and each thousand threads. Sitemaps
// have only first pages: links lead to the others, whose starts only a scan could find.
// See https://www.sitemaps.org/protocol.html.

const (
	maxSitemapEntries = 50_000 // the protocol's limit. That many addresses are far below its limit of 50 MB
	sitemapThreads    = 1000
	// divisionLifetime is how long new threads are added to the last sitemap of a room.
	divisionLifetime = time.Hour
)

type location struct {
	URL string `xml:"loc"`
}

type sitemapIndex struct {
	XMLName  xml.Name   `xml:"http://www.sitemaps.org/schemas/sitemap/0.9 sitemapindex"`
	Sitemaps []location `xml:"sitemap"`
}

type urlSet struct {
	XMLName xml.Name   `xml:"http://www.sitemaps.org/schemas/sitemap/0.9 urlset"`
	URLs    []location `xml:"url"`
}

func (r *responder) locations(paths []string) []location {
	list := make([]location, min(len(paths), maxSitemapEntries))
	for i := range list {
		list[i].URL = r.absolute(paths[i])
	}
	return list
}

func (r *responder) robots() (*Response, error) {
	if _, err := r.rooms(); err != nil {
		return nil, err
	}
	site, err := url.Parse(r.Site)
	if err != nil {
		return nil, engine.ErrNotFound // the request has a malformed Host
	}
	text := fmt.Appendf(nil, "User-agent: *\nDisallow: %s/api/\n\nSitemap: %s\n", site.EscapedPath(), r.absolute(sitemapPath))
	return &Response{Status: http.StatusOK, Body: text, ContentType: "text/plain; charset=utf-8"}, nil
}

func (r *responder) sitemapIndex() (*Response, error) {
	rooms, err := r.rooms()
	if err != nil {
		return nil, err
	}
	paths := []string{roomsSitemapPath}
	for _, room := range rooms {
		more, err := r.sitemapsOf(room.ID)
		if err != nil && !errors.Is(err, engine.ErrNotFound) { // it may just have been unpublished
			return nil, err
		}
		paths = append(paths, more...)
	}
	return xmlResponse("application/xml", sitemapIndex{Sitemaps: r.locations(paths)})
}

func (r *responder) sitemapsOf(room engine.ID) ([]string, error) {
	v, err := openView(r.e, room, r.valid)
	if err != nil {
		return nil, err
	}
	years, err := v.years()
	if err != nil {
		return nil, err
	}
	starts, err := v.threadDivision()
	if err != nil {
		return nil, err
	}
	var paths []string
	for _, year := range years {
		paths = append(paths, fmt.Sprintf("%s%s%d.xml", roomPath(room), daysSitemap, year))
	}
	for n := range starts {
		paths = append(paths, fmt.Sprintf("%s%s%d.xml", roomPath(room), threadsSitemap, n))
	}
	return paths, nil
}

func (r *responder) roomsSitemap() (*Response, error) {
	rooms, err := r.rooms()
	if err != nil {
		return nil, err
	}
	paths := []string{indexPath}
	for _, room := range rooms {
		paths = append(paths, roomPath(room.ID))
	}
	return xmlResponse("application/xml", urlSet{URLs: r.locations(paths)})
}

// roomSitemap responds with some paths of a room. The protocol forbids an empty list, so that has the room's page.
func (r *responder) roomSitemap(v *view, paths []string) (*Response, error) {
	if len(paths) == 0 {
		paths = []string{roomPath(v.room.ID)}
	}
	return xmlResponse("application/xml", urlSet{URLs: r.locations(paths)})
}

func (r *responder) daysSitemap(v *view, year int) (*Response, error) {
	years, err := v.years()
	if err != nil {
		return nil, err
	}
	if !slices.Contains(years, year) {
		return nil, engine.ErrNotFound
	}
	days, err := v.days(year)
	if err != nil {
		return nil, err
	}
	var paths []string
	for _, day := range days {
		paths = append(paths, dayPath(v.room.ID, day))
	}
	return r.roomSitemap(v, paths)
}

func (r *responder) threadsSitemap(v *view, n int) (*Response, error) {
	starts, err := v.threadDivision()
	if err != nil {
		return nil, err
	}
	if n >= len(starts) { // another node may have divided the threads later
		return r.roomSitemap(v, nil)
	}
	var last engine.ID
	if n+1 < len(starts) {
		last = starts[n+1]
	}
	name := "threads " + starts[n].String() + last.String()
	roots, err := shared(v, name, func(v *view) ([]engine.ID, error) { return v.threadsBetween(starts[n], last) })
	if err != nil {
		return nil, err
	}
	var paths []string
	for _, root := range roots {
		paths = append(paths, threadPath(v.room.ID, root))
	}
	return r.roomSitemap(v, paths)
}

// threadsBetween returns the roots of the threads with pages, after one ID and through another. Zero is no bound.
func (v *view) threadsBetween(after, last engine.ID) ([]engine.ID, error) {
	var roots []engine.ID
	for len(roots) < maxSitemapEntries {
		batch, err := v.e.Store().ThreadsAfter(v.room.ID, after, sitemapThreads)
		if err != nil {
			return nil, err
		}
		for _, root := range batch {
			if !last.IsZero() && root.Compare(last) > 0 {
				return roots, nil
			}
			replies, _, err := v.countReplies(root, 1)
			if err != nil {
				return nil, err
			}
			if replies > 0 {
				roots = append(roots, root)
			}
			after = root
		}
		if len(batch) < sitemapThreads || after == last {
			break
		}
	}
	return roots, nil
}

// division says after which root each sitemap of a room's threads starts. It only balances their sizes: any
// division covers all threads, so it needs no marks, and the scan for it can be rare.
type division struct {
	mu     sync.Mutex // held during the scan, so that concurrent requests share it
	starts []engine.ID
	until  time.Time
}

var divisions = engine.Derived[*division]{Build: func(*engine.Engine, engine.ID, *engine.Marks) (*division, error) {
	return new(division), nil
}}

func (v *view) threadDivision() ([]engine.ID, error) {
	d, err := divisions.Get(v.e, v.room.ID)
	if err != nil {
		return nil, err
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	if now := v.e.Now(); !now.Before(d.until) {
		starts, err := divideThreads(v.e.Store(), v.room.ID)
		if err != nil {
			return nil, err
		}
		d.starts = starts
		d.until = now.Add(divisionLifetime)
	}
	v.valid.endBy(d.until)
	return d.starts, nil
}

func divideThreads(store engine.Store, room engine.ID) ([]engine.ID, error) {
	starts := []engine.ID{{}}
	for {
		batch, err := store.ThreadsAfter(room, starts[len(starts)-1], sitemapThreads+1)
		if err != nil {
			return nil, err
		}
		if len(batch) <= sitemapThreads {
			return starts, nil
		}
		starts = append(starts, batch[sitemapThreads-1])
	}
}
