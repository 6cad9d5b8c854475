package polls

import (
	"context"

	"github.com/klatch-chat/klatch/engine"
)

// OwnVote is a vote in a person's export. It lacks the poll's text, which somebody else may have written.
type OwnVote struct {
	Room    engine.ID `json:"room"`
	Message engine.ID `json:"message"`
	Options []int     `json:"options"`
}

// personalData looks at every room, as the export of messages does: the user may have left some.
func personalData(ctx context.Context, e *engine.Engine, user engine.ID) (any, error) {
	votes, key := []OwnVote{}, user.String()
	for after := (engine.ID{}); ctx.Err() == nil; {
		rooms, err := e.Store().Rooms(after, engine.MaxPage)
		if err != nil || len(rooms) == 0 {
			return votes, err
		}
		for _, room := range rooms {
			list, err := entries.List(e.Store(), engine.OfRoom(room))
			if err != nil {
				return nil, err
			}
			for _, r := range list {
				if r.Key == key {
					votes = append(votes, OwnVote{room, r.Owner.Message, r.Value.Options})
				}
			}
			after = room
		}
	}
	return nil, ctx.Err()
}
