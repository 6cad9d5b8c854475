package publish_test

import (
	"encoding/xml"
	"flag"
	"strings"
	"testing"
	"time"

	"github.com/klatch-chat/klatch/engine"
)

var sitemapMessages = flag.Int("sitemap.messages", 30_000, "the size of the room in TestSitemapOfALargeRoom; try 1000000")

// sitemap returns the paths in a sitemap or an index, and checks the protocol's limits.
func (s *site) sitemap(path string) []string {
	s.t.Helper()
	var parsed struct {
		Entries []struct {
			URL string `xml:"loc"`
		} `xml:",any"`
	}
	body := s.get(path).Body
	if err := xml.Unmarshal(body, &parsed); err != nil {
		s.t.Fatalf("%s: %v", path, err)
	}
	if n := len(parsed.Entries); n == 0 || n > 50_000 || len(body) > 50<<20 {
		s.t.Errorf("%s has %d entries and %d bytes", path, n, len(body))
	}
	var paths []string
	for _, entry := range parsed.Entries {
		if !strings.HasPrefix(entry.URL, siteURL+path[:strings.LastIndex(path, "/")+1]) {
			s.t.Errorf("%s lists %s, which is not in its folder", path, entry.URL)
		}
		paths = append(paths, strings.TrimPrefix(entry.URL, siteURL))
	}
	return paths
}

// Every tenth message is the root of a thread, and all are spread over 100 days in two years.
func TestSitemapOfALargeRoom(t *testing.T) {
	const days = 100
	x := newTeam(t)
	threads := *sitemapMessages / 10
	start := time.Date(2023, time.December, 1, 0, 0, 1, 0, time.UTC)
	log := foreignLog{node: x.Node, origin: 77}
	for i := range threads {
		stamp := engine.StampAt(start.Add(days * 24 * time.Hour / time.Duration(threads) * time.Duration(i)))
		root := log.post(x.Tea, x.Ann.User, stamp, &engine.Posted{Body: "a question"})
		log.post(x.Tea, x.Bob.User, stamp+1, &engine.Posted{Body: "an answer", ReplyTo: root, ThreadOnly: true})
		for j := range engine.Stamp(8) {
			log.post(x.Tea, x.Bob.User, stamp+2+j, &engine.Posted{Body: "a remark"})
		}
		if i%500 == 0 {
			log.flush(t)
		}
	}
	log.flush(t)
	x.publishEarlier()

	// walk reads all sitemaps. It returns the pages, and the most reads for one sitemap and for the index.
	walk := func() (pages map[string]int, most, index uint64) {
		counted := func(path string) ([]string, uint64) {
			before := x.Storage.Metrics()
			paths := x.sitemap(path)
			after := x.Storage.Metrics()
			return paths, after.Seeks + after.Steps - before.Seeks - before.Steps
		}
		pages = map[string]int{}
		sitemaps, index := counted("/sitemap.xml")
		for _, path := range sitemaps {
			listed, reads := counted(path)
			most = max(most, reads)
			for _, page := range listed {
				pages[page]++
			}
		}
		for page, n := range pages {
			if n > 1 {
				t.Errorf("%s is listed %d times", page, n)
			}
		}
		t.Logf("%d pages in %d sitemaps; %d reads for the index, at most %d for a sitemap", len(pages), len(sitemaps), index, most)
		return pages, most, index
	}

	const lists = 2 // of the rooms, and of the room's days
	const mostForOne = 15_000
	if pages, most, index := walk(); len(pages) != lists+days+threads || most > mostForOne || index > uint64(2*threads) {
		t.Errorf("at first: %d pages, want %d; %d and %d reads", len(pages), lists+days+threads, most, index)
	}
	if _, most, index := walk(); most+index > 0 {
		t.Errorf("without a change: %d and %d reads", most, index)
	}
	x.reply(x.Bob, x.say(x.Ann, "today"), "a new thread")
	if pages, most, index := walk(); len(pages) != lists+days+threads+2 || most > mostForOne || index > 200 {
		t.Errorf("after a change: %d pages, want %d; %d and %d reads", len(pages), lists+days+threads+2, most, index)
	}
}
