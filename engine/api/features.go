package api

import (
	"cmp"
	"errors"
	"net/http"
	"net/url"
	"strings"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/feature"
	"github.com/klatch-chat/klatch/internal/features"
)

// featureRoutes returns the routes that features declare. An operation for users that has a command also
// gets a route below /admin.
func featureRoutes(of []feature.Feature) (list []route) {
	for _, f := range of {
		for _, op := range f.Operations {
			list = append(list, featureRoute(op, op.AdminOnly(), f.CatchUp && op.AdminOnly()))
			if op.Command != "" && !op.AdminOnly() {
				list = append(list, featureRoute(op, true, false))
			}
		}
	}
	return list
}

func featureRoute(op feature.Operation, admin, catchUp bool) route {
	rt := route{
		method: op.Method, path: op.Path, id: op.ID, access: op.Access, summary: op.Summary, body: op.Input, bodyOptional: op.Optional, result: op.Output,
		status: op.Status(), also: op.Errors, admin: admin, signs: op.Signs, confirms: op.Confirms, costly: op.Costly, names: op.Names,
		object: op.Object(), auditAs: op.AuditAs, paged: op.Paged && !op.Whole,
	}
	if admin {
		rt.access = op.AdminAccess()
	}
	if admin && !op.AdminOnly() {
		rt.path = op.AdminPath()
		rt.id = "admin" + strings.ToUpper(op.ID[:1]) + op.ID[1:]
	}
	path, query := op.PathParams(rt.path), op.QueryParams()
	for _, p := range query {
		rt.query = append(rt.query, cmp.Or(p.Key, p.Name))
	}
	rt.serve = func(s *server, r *request) (reply, error) {
		call := &feature.Call{Engine: s.engine, Who: r.who, Admin: admin, Client: r, Path: map[string]string{}}
		for _, p := range path {
			call.Path[p.Name] = r.PathValue(p.Name)
			if err := resolve(call, &op, r.route, p.Name); err != nil {
				return reply{}, err
			}
		}
		if err := r.readQuery(call, &op); err != nil {
			return reply{}, err
		}
		_, call.Cookie = credentials(r.Request)
		if admin && call.Cookie {
			call.Browser = r.requestInfo.client
		}
		if catchUp && !r.route.takesNames() {
			s.engine.CatchUp(r.Context()) // the caller's previous request may have gone to another node
		}
		decode := r.decodeInto
		if op.Optional && r.ContentLength == 0 {
			decode = func(any) error { return nil }
		}
		output, err := op.Serve(r.Context(), call, decode)
		return reply{status: rt.status, body: output, receipt: call.Receipt, unconfirmed: call.Unconfirmed, signIn: call.Session, links: nextLink(call, query)}, err
	}
	if op.Shared != nil && !admin {
		rt.serve = serveCommon(&op, rt.serve)
	}
	return rt
}

// errNotCommon means that the caller may not see the output that other callers share.
var errNotCommon = errors.New("the output is for this caller only")

// serveCommon wraps the function of an operation with Shared, whose encoded output is a cached part.
func serveCommon(op *feature.Operation, serve func(*server, *request) (reply, error)) func(*server, *request) (reply, error) {
	return func(s *server, r *request) (reply, error) {
		about := op.Shared(s.engine, r.who)
		if about == nil || refusesCache(r.Request) {
			return serveBypassing(s, r, serve)
		}
		from := hit
		json, err := engine.Part(s.engine, []byte("output "+op.ID), nil, func(marks *engine.Marks) (*[]byte, int, error) {
			from = miss
			for _, subject := range about {
				marks.Add(s.engine, subject)
			}
			a, err := serve(s, r)
			if err != nil {
				return nil, 0, err
			}
			if op.Shared(s.engine, r.who) == nil { // the caller's role has just changed
				return nil, 0, errNotCommon
			}
			json := encode(a.body)
			return &json, cap(json), nil
		})
		if errors.Is(err, errNotCommon) {
			return serveBypassing(s, r, serve)
		}
		if err != nil {
			return reply{}, err
		}
		return reply{status: http.StatusOK, json: *json, source: from}, nil
	}
}

// resolve finds what a parameter of the path names. The operation resolves all others.
func resolve(c *feature.Call, op *feature.Operation, rt *route, name string) (err error) {
	switch ref := c.Path[name]; {
	case name == "room" && c.Admin: // administrators can mean any room, also one that they are not in
		if c.Room, err = c.Engine.FindRoom(ref); errors.Is(err, engine.ErrNotFound) {
			err = &engine.Error{Code: engine.CodeNotFound, Message: "there is no such room: name it by its id, its name, its title, or key: and its key"}
		}
	case name == "room":
		c.Room, err = c.Engine.FindRoomOf(c.Who, ref)
	case name == "id":
		if c.Message, err = engine.ParseID(ref); err != nil {
			return engine.ErrNotFound
		}
		if c.Room.IsZero() && op.TakesRoom() {
			c.Room, err = c.Engine.Store().RoomOf(c.Message) // the operation checks the caller's rights in it
		}
	case name == "user" && strings.HasPrefix(rt.path, "/admin/users/{user}"):
		u, err := c.Engine.FindUser(ref)
		c.User = u.ID
		return err
	case name == rt.object:
		if c.Object, err = engine.ParseID(ref); err != nil {
			err = &engine.Error{Code: engine.CodeNotFound, Message: "there is no such " + name + ": name it by its id"}
		}
	}
	return err
}

// readQuery gives a call the query, and the page that it selects.
func (r *request) readQuery(c *feature.Call, op *feature.Operation) (err error) {
	if r.route.query == nil {
		return nil
	}
	if c.Query = r.URL.Query(); op.Whole && !c.Query.Has("limit") && !c.Query.Has("after") {
		return nil
	}
	if c.Query, err = r.parameters(); err == nil && op.Paged {
		c.After = c.Query.Get("after")
		c.Limit, err = feature.ParseLimit(c.Query)
	}
	return err
}

// nextLink returns the Link header of a page, which repeats the request's filters.
func nextLink(c *feature.Call, query []feature.Parameter) string {
	if c.Next == "" {
		return ""
	}
	filters := url.Values{}
	for _, p := range query {
		if p != feature.Limit && p != feature.After {
			filters[p.Name] = c.Query[p.Name]
		}
	}
	return listLink(strings.TrimPrefix(filters.Encode()+"&", "&"), c.Limit, url.QueryEscape(c.Next))
}

// withFeatureParameters adds the parameters that features declare.
func withFeatureParameters(all map[string]parameter) map[string]parameter {
	for _, op := range features.Operations() {
		for _, p := range op.PathParams(op.Path) {
			all[p.Name+"Path"] = cmp.Or(all[p.Name+"Path"], parameter{p.Name, "path", p.Schema, p.Description})
		}
		for _, p := range op.QueryParams() {
			all[cmp.Or(p.Key, p.Name)] = parameter{p.Name, "query", p.Schema, p.Description}
		}
	}
	return all
}
