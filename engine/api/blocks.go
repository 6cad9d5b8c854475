package api

import (
	"errors"
	"net/http"

	"github.com/klatch-chat/klatch/engine"
)

// blockList is what a user blocks, at most 1000.
type blockList struct {
	Users []engine.User `json:"users"`
	Rooms []engine.ID   `json:"rooms"`
}

func (s *server) listBlocks(r *request) (reply, error) {
	users, rooms, err := s.engine.BlockedBy(r.who)
	l := blockList{append([]engine.User{}, users...), append([]engine.ID{}, rooms...)}
	return reply{status: http.StatusOK, body: l}, err
}

func (s *server) block(r *request) (reply, error)   { return s.setBlock(r, true) }
func (s *server) unblock(r *request) (reply, error) { return s.setBlock(r, false) }

// setBlock takes the ID or name of a user, or the ID of a room.
func (s *server) setBlock(r *request, block bool) (reply, error) {
	ref := r.PathValue("blocked")
	u, err := s.engine.FindUserOf(r.who, ref)
	id := u.ID
	if errors.Is(err, engine.ErrNotFound) {
		if id, err = engine.ParseID(ref); err != nil {
			err = engine.ErrNotFound
		}
	}
	if err != nil {
		return reply{}, err
	}
	return done(s.engine.Block(r.Context(), r.who, id, block))
}
