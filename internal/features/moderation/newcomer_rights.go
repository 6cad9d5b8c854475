package moderation

import (
	"github.com/klatch-chat/klatch/engine"
)

// NewcomerRights is what limits a new account until its wait ends, or a moderator trusts it.
type NewcomerRights struct {
	// Wait is what is left of the wait. It starts with the first post outside of direct rooms.
	Wait   int64 `json:"wait_ms" schema:"minimum=0"`
	Posted bool  `json:"posted"` // the wait has started
	// Paused is how much longer a moderator's pause keeps all newcomers from posting.
	Paused int64 `json:"paused_ms,omitempty" schema:"minimum=1"`
	// Rooms are those in which the caller has posted, without direct ones.
	Rooms     []engine.ID `json:"rooms"`
	MaxRooms  int         `json:"max_rooms" schema:"minimum=1"`
	MaxUpload int64       `json:"max_upload" schema:"minimum=1"` // bytes of a file
}

// newcomerRights returns nil for a user who is not a newcomer.
func newcomerRights(e *engine.Engine, user engine.ID) (*NewcomerRights, error) {
	probation, err := e.ProbationOf(e.Store(), user)
	if err != nil || !probation.Active {
		return nil, err
	}
	paused, err := e.NewcomerPause(e.Store())
	if err != nil {
		return nil, err
	}
	posts, err := engine.FirstPosts.List(e.Store(), engine.OfUser(user))
	if err != nil {
		return nil, err
	}
	rights := &NewcomerRights{
		Wait: probation.Left.Milliseconds(), Posted: probation.Posted, Paused: paused.Milliseconds(),
		Rooms: []engine.ID{}, MaxRooms: engine.NewcomerRooms, MaxUpload: engine.NewcomerUpload,
	}
	for _, post := range posts {
		room, err := engine.ParseID(post.Key)
		if err != nil {
			return nil, err
		}
		rights.Rooms = append(rights.Rooms, room)
	}
	return rights, nil
}
