package bench

import (
	"bytes"
	"compress/gzip"
	"context"
	"io"
	"math/rand/v2"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"sync"

	"github.com/klatch-chat/klatch/bench/corpus"
)

const (
	browseEvery   = 120 // seconds between two visits of one user to older messages
	searchEvery   = 5   // of so many visits, one begins with a search
	browsingConns = 16
	searchWords   = 64 // of each room
)

// browsing makes the HTTP requests of the page. A visit is two of them: the newest
// page of the room and the one before it, or a search and the page around its first result.
type browsing struct {
	cfg   Config
	words [][]string // to search for, by room
	crew  *crew
	dice  *rand.Rand // owned by the pacer
	begun int        // visits; likewise
	fleet *fleet     // set before the first visit

	mu     sync.Mutex
	visits int
	tally  tally
	bytes  int
}

func newBrowsing(ctx context.Context, cfg Config) *browsing {
	b := &browsing{cfg: cfg, words: make([][]string, cfg.Rooms), dice: rand.New(rand.NewPCG(1, 0)), tally: newTally()}
	texts := corpus.New(corpusSeed)
	for room := range b.words {
		for range searchWords { // people search for rare words, which are the long ones
			word := []rune(slices.MaxFunc(strings.Fields(texts.Text(room)), func(a, b string) int { return len(a) - len(b) }))
			b.words[room] = append(b.words[room], string(word[:min(len(word), 20)]))
		}
	}
	b.crew = newCrew(ctx, browsingConns, cfg.URLs, b.visit)
	return b
}

// start begins the visits that are due with the i-th post.
func (b *browsing) start(f *fleet, i int, at int64) {
	if b.fleet == nil {
		b.fleet, b.tally.from = f, at+int64(b.cfg.Warmup)
	}
	for due := float64(i+1) / b.cfg.Rate * float64(b.cfg.Users) / browseEvery; float64(b.begun) < due; b.begun++ {
		c := f.clients[b.dice.IntN(len(f.clients))]
		b.crew.take(job{room: c.Room, user: c.Index, at: at})
	}
}

func (b *browsing) visit(c *caller, j job) {
	b.mu.Lock()
	n := b.visits
	b.visits++
	b.mu.Unlock()
	user := b.fleet.clients[j.user]
	first, next := roomPath(roomID(user))+"/messages?limit=50", "before"
	if n%searchEvery == 0 {
		first, next = "/api/v1/search?limit=50&q="+url.QueryEscape(b.words[j.room][n/searchEvery%searchWords]), "around"
	}
	body := b.get(c, user, first, j.at)
	if id, room := quoted(after(body, `"id":"`)), quoted(after(body, `"room":"`)); id != "" && room != "" {
		b.get(c, user, roomPath(room)+"/messages?limit=50&"+next+"="+id, b.fleet.since())
	}
}

// get returns the body of a response, or nil after counting an error.
func (b *browsing) get(c *caller, user *Client, path string, at int64) []byte {
	a, err := c.get(path, user.State.(*account).token, "Accept-Encoding: gzip\r\n")
	now, size := b.fleet.since(), len(a.body)
	if z, notGzip := gzip.NewReader(bytes.NewReader(a.body)); notGzip == nil {
		a.body, err = io.ReadAll(z)
	}
	if err == nil {
		err = wants(http.StatusOK, a)
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	if err != nil {
		b.tally.fail(user, err.Error())
		return nil
	}
	b.tally.answered.Add(1)
	b.tally.latency(now, at)
	b.bytes += size
	return a.body
}

// finish waits for the requests under way, and adds them to the results.
func (b *browsing) finish(res *Result, found *ReadersResult) {
	b.crew.close()
	found.Requests, found.HTTPBytes = b.tally.answered.Load(), float64(b.bytes)/float64(max(1, res.Posted))
	found.RequestP50, found.RequestP99 = milliseconds(b.tally.all, 50), milliseconds(b.tally.all, 99)
	if res.Errors += b.tally.errors; res.FirstError == "" {
		res.FirstError = b.tally.firstError
	}
}
