package search

import (
	"context"
	"fmt"
	"net/url"
	"strconv"
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/feature"
)

// Feature declares the operations on the search index.
var Feature = feature.Feature{Operations: []feature.Operation{
	{ID: "search", Access: feature.RoomRead, Summary: "Find messages in your rooms, newest first; with in: or a backend token, in any room that you may read",
		Method: "GET", Path: "/search", Costly: true, Paged: true, Params: params, Names: true, Errors: []engine.Code{engine.CodeUnavailable}, Handler: feature.Handle(finder(Messages))},
	{ID: "adminSearch", Access: feature.AdminRead, Summary: "Find messages, newest first: in all rooms for the operator, else as search does",
		Method: "GET", Path: "/admin/search", Paged: true, Params: params, Names: true, Errors: []engine.Code{engine.CodeUnavailable}, Handler: feature.Handle(finder(AdminSearch))},
}}

var params = []feature.Parameter{
	{Name: "q", Schema: "type=string,minLength=1,maxLength=2000,required", Description: `Words, "phrases", -words to leave out, OR, and the filters from:, in:, has:, before:, after: and during:. docs/use/user-guide.md#search has the rules`},
	feature.Limit, feature.After,
	{Name: "time_zone", Schema: "type=string", Description: "Where the days in q begin, such as Europe/Berlin; without it and utc_offset, in UTC"},
	{Name: "utc_offset", Schema: "type=integer,minimum=-1440,maximum=1440,default=0", Description: "Minutes by which your clock is ahead of UTC; counts if time_zone is missing or unknown"},
	{Name: "language", Schema: "type=string", Description: "A tag such as de: other forms of that language's words are found, besides English ones"},
}

// finder returns the function of an operation that searches with find.
func finder(find func(context.Context, *engine.Engine, *engine.Identity, SearchRequest) (engine.SearchPage, error)) func(context.Context, *feature.Call, feature.None) (engine.SearchPage, error) {
	return func(ctx context.Context, c *feature.Call, _ feature.None) (out engine.SearchPage, err error) {
		r := SearchRequest{Text: c.Query.Get("q"), Limit: c.Limit, TimeZone: c.Query.Get("time_zone"), Language: c.Query.Get("language")}
		if r.Cursor, err = feature.IDParameter(c.Query, "after"); err != nil {
			return out, err
		}
		if r.Zone, err = offsetZone(c.Query); err != nil {
			return out, err
		}
		if out, err = find(ctx, c.Engine, c.Who, r); out.Next != nil {
			c.Next = out.Next.String()
		}
		return out, err
	}
}

// offsetZone parses the offset of the caller's clock from UTC. Without one it returns nil.
func offsetZone(q url.Values) (*time.Location, error) {
	const day = 24 * 60
	if !q.Has("utc_offset") {
		return nil, nil
	}
	minutes, err := strconv.Atoi(q.Get("utc_offset"))
	if err != nil || minutes < -day || minutes > day {
		return nil, feature.Invalid("utc_offset", "malformed", fmt.Sprintf("utc_offset must be a number of minutes from %d to %d", -day, day))
	}
	return time.FixedZone("", minutes*60), nil
}
