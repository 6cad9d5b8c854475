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

var searchQuery = []string{"q", "limit", "after", "time_zone", "utc_offset", "language"}

type searcher func(context.Context, *engine.Identity, engine.SearchRequest) (engine.SearchPage, error)

func (s *server) search(r *request) (reply, error) { return find(r, s.engine.Search) }

func (s *server) adminSearch(r *request) (reply, error) { return find(r, s.engine.AdminSearch) }

func find(r *request, search searcher) (reply, error) {
	q, err := r.parameters()
	if err != nil {
		return reply{}, err
	}
	in := engine.SearchRequest{Text: q.Get("q"), TimeZone: q.Get("time_zone"), Language: q.Get("language")}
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
		same := url.Values{"q": {in.Text}, "time_zone": q["time_zone"], "utc_offset": q["utc_offset"], "language": q["language"]}
		a.links = listLink(same.Encode()+"&", in.Limit, page.Next.String())
	}
	return a, err
}

// zone parses the offset of the caller's clock from UTC. Without one it returns nil.
func zone(q url.Values) (*time.Location, error) {
	const day = 24 * 60
	if !q.Has("utc_offset") {
		return nil, nil
	}
	minutes, err := strconv.Atoi(q.Get("utc_offset"))
	if err != nil || minutes < -day || minutes > day {
		return nil, fieldError("utc_offset", "malformed", fmt.Sprintf("utc_offset must be a number of minutes from %d to %d", -day, day))
	}
	return time.FixedZone("", minutes*60), nil
}
