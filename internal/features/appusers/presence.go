package appusers

import (
	"context"
	"errors"
	"fmt"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/feature"
)

// An app lists contacts who share no room, and wants to mark those who are online. Users see the presence only
// of those with whom they share a room, so the backend asks, and decides whom it tells.

const maxPresence = 100

var presenceParams = []feature.Parameter{{
	Name: "user", Key: "presence_user", Schema: "type=string",
	Description: "A user's id, username, or sub: and their subject. Repeat it for up to 100 users",
}}

// UserPresence is the status of a user on all nodes.
type UserPresence struct {
	User   string        `json:"user"`   // as the request named them
	Status engine.Status `json:"status"` // offline also for a user without an account
}

// presenceList has the users of the request, in its order.
type presenceList feature.WholeList[UserPresence]

func listPresence(_ context.Context, c *feature.Call, _ feature.None) (presenceList, error) {
	refs := c.Query["user"]
	if len(refs) > maxPresence {
		return presenceList{}, feature.Invalid("user", "too_long", fmt.Sprintf("ask for at most %d users at once", maxPresence))
	}
	list := make([]UserPresence, 0, len(refs))
	for _, ref := range refs {
		status, err := statusOf(c.Engine, ref)
		if err != nil {
			return presenceList{}, err
		}
		list = append(list, UserPresence{User: ref, Status: status})
	}
	return feature.All(list, nil)
}

func statusOf(e *engine.Engine, ref string) (engine.Status, error) {
	id, err := e.UserID(ref)
	if errors.Is(err, engine.ErrNotFound) {
		return "", feature.Invalid("user", "unknown", fmt.Sprintf("nobody has the username %.100q: write sub: before a subject", ref))
	}
	if err != nil {
		return "", err
	}
	return e.StatusOf(id), nil
}
