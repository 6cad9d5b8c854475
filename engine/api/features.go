package api

import (
	"strings"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/feature"
	"github.com/klatch-chat/klatch/internal/features"
)

// featureRoutes returns the routes that features declare: those for users or, with admin, those for
// administrators and commands.
func featureRoutes(admin bool) (list []route) {
	for _, op := range features.Operations() {
		if admin == op.AdminOnly() || admin && op.Command != "" {
			list = append(list, featureRoute(op, admin))
		}
	}
	return list
}

func featureRoute(op feature.Operation, admin bool) route {
	rt := route{method: op.Method, path: op.Path, id: op.ID, summary: op.Summary, status: op.Status(), also: op.Errors, admin: admin}
	if admin && !op.AdminOnly() {
		rt.path, rt.id = op.AdminPath(), "admin"+strings.ToUpper(op.ID[:1])+op.ID[1:]
	}
	rt.body, rt.result = op.Input, op.Output
	if op.Paged {
		rt.query = listQuery
	}
	run := func(s *server, r *request, room, message engine.ID) (reply, error) {
		call := &feature.Call{Engine: s.core, Who: r.who, Room: room, Message: message, Admin: admin}
		if name := op.Object(); name != "" {
			var err error
			if call.Object, err = engine.ParseID(r.PathValue(name)); err != nil {
				return reply{}, &engine.Error{Code: engine.CodeNotFound, Message: "there is no such " + name + ": name it by its id"}
			}
		}
		if q := r.URL.Query(); op.Paged && (q.Has("limit") || q.Has("after")) {
			var err error
			if call.After, call.Limit, err = r.listRange(); err != nil {
				return reply{}, err
			}
		}
		if op.AdminOnly() && !r.route.takesNames() {
			s.engine.CatchUp(r.Context()) // the caller's previous request may have gone to another node
		}
		output, err := op.Serve(r.Context(), call, r.decodeInto)
		return reply{status: rt.status, body: output, receipt: call.Receipt, links: listLink("", call.Limit, call.Next)}, err
	}
	inRoom := func(s *server, r *request, room engine.ID) (reply, error) { return run(s, r, room, engine.ID{}) }
	switch {
	case op.TakesMessage() && admin:
		rt.serve = messageAlone(func(s *server, r *request, id engine.ID) (reply, error) {
			room, err := s.engine.Store().RoomOf(id) // the operation checks the caller's rights in it
			if err != nil {
				return reply{}, err
			}
			return run(s, r, room, id)
		})
	case op.TakesMessage():
		rt.serve = message(run)
	case op.TakesRoom() && admin:
		rt.serve = anyRoom(inRoom)
	case op.TakesRoom():
		rt.serve = room(inRoom)
	default:
		rt.serve = func(s *server, r *request) (reply, error) { return inRoom(s, r, engine.ID{}) }
	}
	return rt
}

// withFeatureParameters adds the parameters that name the objects of features.
func withFeatureParameters(all map[string]parameter) map[string]parameter {
	for _, op := range features.Operations() {
		if name := op.Object(); name != "" {
			all[name+"Path"] = parameter{name, "path", "Id", "The " + name + "'s id"}
		}
	}
	return all
}
