package bench

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"html"
	"io"
	"math/rand/v2"
	"net/http"
	"net/url"
	"regexp"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/klatch-chat/klatch/bench/company"
	"github.com/klatch-chat/klatch/internal/lib/retry"
)

const (
	crawlerConnections = 4
	// crawlerPause follows a refusal. It is shorter than the time in which the limit's burst refills, so the
	// crawler gets all that it may.
	crawlerPause = 200 * time.Millisecond
)

// crawledLink matches an address in a page, a feed or a sitemap.
var crawledLink = regexp.MustCompile(`(?:href="|<loc>)([^"<]+)`)

// crawler reads the published pages of one node, as a search engine would that ignores Retry-After.
type crawler struct {
	client  *http.Client
	sitemap *url.URL

	hasMessages atomic.Bool // it has read a page with messages

	mu      sync.Mutex
	seen    map[string]bool
	waiting []*url.URL
	pages   int
}

// playCrawl plays the mix while a crawler reads the hall.
func (r *companyRun) playCrawl() error {
	hall := r.Roster.Rooms[company.Hall].ID
	if err := r.admin(r.ctx, new(struct{}), "room", "publish", "--earlier", "--yes", hall); err != nil {
		return err
	}
	if err := r.settle(); err != nil {
		return err
	}
	sitemap, err := url.Parse(r.nodes[0].URL + "/sitemap.xml")
	if err != nil {
		return err
	}
	transport := &http.Transport{TLSClientConfig: clientTLS, MaxIdleConnsPerHost: crawlerConnections}
	c := &crawler{sitemap: sitemap, client: &http.Client{Transport: transport}}
	defer c.client.CloseIdleConnections()

	d := r.scaled(20 * time.Second)
	return r.measure(company.Crawl, func(p *company.Phase) error {
		ctx, stop := context.WithCancel(r.ctx)
		defer stop()
		failures := make([]error, crawlerConnections)
		var running sync.WaitGroup
		for i := range failures {
			running.Go(func() {
				failures[i] = c.run(ctx)
				stop()
			})
		}
		err := r.pace(p.Name, d, r.mixFor(d))
		r.until(func() bool { return c.hasMessages.Load() || ctx.Err() != nil }) // a shortened phase may end before that
		stop()
		running.Wait()
		p.Crawled = c.pages
		if !c.hasMessages.Load() {
			failures = append(failures, errors.New("the crawler has found no page with messages"))
		}
		return errors.Join(err, errors.Join(failures...))
	})
}

// run reads pages until ctx ends.
func (c *crawler) run(ctx context.Context) error {
	for {
		err := c.read(ctx, c.next())
		if ctx.Err() != nil {
			return nil
		}
		if err != nil {
			return fmt.Errorf("crawl: %w", err)
		}
	}
}

// next takes a random address, so that the node's cache helps least. After the last one it starts again.
func (c *crawler) next() *url.URL {
	c.mu.Lock()
	defer c.mu.Unlock()
	if len(c.waiting) == 0 {
		c.seen = map[string]bool{}
		return c.sitemap
	}
	i := rand.IntN(len(c.waiting))
	last := len(c.waiting) - 1
	address := c.waiting[i]
	c.waiting[i] = c.waiting[last]
	c.waiting = c.waiting[:last]
	return address
}

// read repeats a request for as long as the node limits its rate.
func (c *crawler) read(ctx context.Context, address *url.URL) error {
	for {
		status, body, err := c.get(ctx, address)
		if err != nil {
			return err
		}
		if status == http.StatusOK {
			c.follow(address, body)
			return nil
		}
		if status != http.StatusTooManyRequests {
			return fmt.Errorf("%s returns %d", address.RequestURI(), status)
		}
		if err := retry.Sleep(ctx, crawlerPause); err != nil {
			return err
		}
	}
}

func (c *crawler) get(ctx context.Context, address *url.URL) (status int, body []byte, err error) {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, address.String(), nil)
	if err != nil {
		return 0, nil, err
	}
	response, err := c.client.Do(request)
	if err != nil {
		return 0, nil, err
	}
	defer response.Body.Close()
	body, err = io.ReadAll(response.Body)
	if err != nil {
		return 0, nil, err
	}
	return response.StatusCode, body, nil
}

// follow counts a page, and adds its links to other published pages of the node. It leaves out the links of
// single messages: they only redirect, and would spend the limit on requests that cost little.
func (c *crawler) follow(page *url.URL, body []byte) {
	links := crawledLink.FindAllSubmatch(body, -1)
	if bytes.Contains(body, []byte("<article")) {
		c.hasMessages.Store(true)
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.pages++
	for _, link := range links {
		address, err := page.Parse(html.UnescapeString(string(link[1])))
		if err != nil || address.Host != c.sitemap.Host {
			continue
		}
		if !strings.HasPrefix(address.Path, "/public/") || strings.Contains(address.Path, "/messages/") {
			continue
		}
		if key := address.RequestURI(); !c.seen[key] {
			c.seen[key] = true
			c.waiting = append(c.waiting, address)
		}
	}
}
