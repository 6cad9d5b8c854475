package api

import (
	"net/http"

	"github.com/klatch-chat/klatch/engine"
)

func (s *server) showActivity(r *request) (reply, error) {
	after, n, err := r.listRange()
	if err != nil {
		return reply{}, err
	}
	a, err := s.engine.Activity(r.Context(), r.who, after, n)
	next := ""
	if a.Next != nil {
		next = *a.Next
	}
	return reply{status: http.StatusOK, body: a, links: listLink("", n, next)}, err
}

func (s *server) showThread(r *request, room, root engine.ID) (reply, error) {
	state, err := s.engine.ThreadState(r.who, room, root)
	return reply{status: http.StatusOK, body: state}, err
}

// followThread serves both PUT and DELETE.
func (s *server) followThread(r *request, room, root engine.ID) (reply, error) {
	return done(s.engine.FollowThread(r.Context(), r.who, room, root, r.Method == http.MethodPut))
}

func (s *server) readThread(r *request, room, id engine.ID) (reply, error) {
	return done(s.engine.ReadThread(r.Context(), r.who, room, id))
}
