package api

import (
	"net/url"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/feature"
)

// parameters returns the query, or an error if it is malformed. Unknown parameters are
// ignored, for released programs may send some. Those that the released reference
// named wrongly, such as after_message, do what it says.
func (r *request) parameters() (url.Values, error) {
	q, err := url.ParseQuery(r.URL.RawQuery)
	if err != nil {
		return nil, fieldError("query", "malformed", "the query string is malformed")
	}
	for _, key := range r.route.query {
		if name := parameters[key].name; q.Has(key) && !q.Has(name) {
			q[name] = q[key]
		}
	}
	return q, nil
}

// messageRange parses which page of messages is requested.
func (r *request) messageRange() (rg engine.Range, err error) {
	q, err := r.parameters()
	if err != nil {
		return rg, err
	}
	if rg.Limit, err = feature.ParseLimit(q); err != nil {
		return rg, err
	}
	places := []*engine.ID{&rg.Before, &rg.After, &rg.Around}
	given := 0
	for i, name := range []string{"before", "after", "around"} {
		if *places[i], err = feature.IDParameter(q, name); err != nil {
			return rg, err
		}
		if given += len(q[name]); given > 1 {
			return rg, fieldError(name, "malformed", "give one of before, after and around, once")
		}
	}
	return rg, nil
}

// listRange parses the cursor and limit of a list.
func (r *request) listRange() (after string, n int, err error) {
	q, err := r.parameters()
	if err == nil {
		n, err = feature.ParseLimit(q)
	}
	return q.Get("after"), n, err
}

// idListRange is listRange for lists whose cursor is an ID.
func (r *request) idListRange() (after engine.ID, n int, err error) {
	cursor, n, err := r.listRange()
	if err == nil {
		after, err = feature.IDField("after", cursor)
	}
	return after, n, err
}
