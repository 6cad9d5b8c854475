package api

import (
	"context"
	"fmt"
	"net/http"
	"net/url"
	"strconv"
	"time"

	"github.com/klatch-chat/klatch/engine"
)

var searchQuery = []string{"q", "limit", "after", "utc_offset"}

type searcher func(context.Context, *engine.Identity, engine.SearchRequest) (engine.SearchPage, error)

func (s *server) search(r *request) (reply, error) { return find(r, s.engine.Search) }

func (s *server) adminSearch(r *request) (reply, error) { return find(r, s.engine.AdminSearch) }

func find(r *request, search searcher) (reply, error) {
	q, err := r.parameters()
	if err != nil {
		return reply{}, err
	}
	in := engine.SearchRequest{Text: q.Get("q")}
	if in.Limit, err = limit(q); err != nil {
		return reply{}, err
	}
	if in.Cursor, err = idParameter(q, "after"); err != nil {
		return reply{}, err
	}
	if in.Zone, err = zone(q); err != nil {
		return reply{}, err
	}
	page, err := search(r.Context(), r.who, in)
	a := reply{status: http.StatusOK, body: page}
	if page.Next != nil {
		a.links = listLink(url.Values{"q": {in.Text}, "utc_offset": q["utc_offset"]}.Encode()+"&", in.Limit, page.Next.String())
	}
	return a, err
}

// zone parses the offset of the caller's clock from UTC.
func zone(q url.Values) (*time.Location, error) {
	const day = 24 * 60
	if !q.Has("utc_offset") {
		return time.UTC, nil
	}
	minutes, err := strconv.Atoi(q.Get("utc_offset"))
	if err != nil || minutes < -day || minutes > day {
		return nil, fieldError("utc_offset", "malformed", fmt.Sprintf("utc_offset must be a number of minutes from %d to %d", -day, day))
	}
	return time.FixedZone("", minutes*60), nil
}
