package people

import (
	"context"
	"errors"
	"strings"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/feature"
	"github.com/klatch-chat/klatch/internal/features/accounts"
	"github.com/klatch-chat/klatch/internal/text/nameindex"
)

// Feature declares the operations on other people: finding and blocking them, and reactions to their messages.
var Feature = feature.Feature{Operations: []feature.Operation{
	{ID: "findUsers", Access: feature.WideRead, Summary: "Find users by their names, or look them up by their ids; all on one page",
		Method: "GET", Path: "/users", Params: findParams, Names: true, Handler: feature.Handle(findUsers)},
	{ID: "listBlocks", Access: feature.WideRead, Summary: "The users and rooms that you block; all on one page",
		Method: "GET", Path: "/me/blocks", Handler: feature.Handle(listBlocks)},
	{ID: "block", Access: feature.Account, Pace: engine.PaceFree, Urgent: true, Summary: "Block a user, who then can neither write to you in a direct room of two nor add you to rooms; or a room, to which nobody can then add you",
		Method: "PUT", Path: "/me/blocks/{blocked}", Params: blockParams, Names: true, Errors: feature.Conflict, Handler: feature.Handle(blocking(true))},
	{ID: "unblock", Access: feature.Account, Pace: engine.PacePrivate, Summary: "Unblock a user or room",
		Method: "DELETE", Path: "/me/blocks/{blocked}", Params: blockParams, Names: true, Handler: feature.Handle(blocking(false))},
	{ID: "listReactions", Access: feature.RoomRead, Summary: "Who reacted to a message: up to 64 people, on one page",
		Method: "GET", Path: "/rooms/{room}/messages/{id}/reactions", Handler: feature.Handle(listReactions)},
	{ID: "listReactors", Access: feature.RoomRead, Summary: "Who reacted to a message with an emoji, in order of id",
		Method: "GET", Path: "/rooms/{room}/messages/{id}/reactions/{emoji}", Params: emojiParams, Paged: true, Handler: feature.Handle(listReactors)},
	{ID: "addReaction", Access: feature.RoomWrite, Pace: engine.PaceReactions, Summary: "React to a message",
		Method: "PUT", Path: "/rooms/{room}/messages/{id}/reactions/{emoji}", Params: emojiParams, Errors: feature.Conflict, Handler: feature.Handle(reacting(true))},
	{ID: "removeReaction", Access: feature.RoomWrite, Pace: engine.PaceFree, Summary: "Remove your reaction",
		Method: "DELETE", Path: "/rooms/{room}/messages/{id}/reactions/{emoji}", Params: emojiParams, Errors: feature.Conflict, Handler: feature.Handle(reacting(false))},
}}

var (
	findParams = []feature.Parameter{
		accounts.Search,
		{Name: "member_of", Schema: "Ref", Description: "A room: with search, only its members are found"},
		{Name: "ids", Schema: "type=string", Description: "At most 100 ids of users, separated by commas, in place of search"},
		{Name: "staff", Schema: "type=boolean", Description: "The server's moderators and administrators, in place of search. A newcomer may open a direct room with one of them"},
		feature.Limit,
	}
	blockParams = []feature.Parameter{{Name: "blocked", Schema: "Ref", Description: "A user's id or name, or a room's id"}}
	emojiParams = []feature.Parameter{{Name: "emoji", Schema: "type=string,minLength=1", Description: "One emoji, or the name of a custom one between colons; percent-encoded"}}
)

// userList is all users that were found, on one page.
type userList feature.WholeList[engine.User]

func findUsers(_ context.Context, c *feature.Call, _ feature.None) (out userList, err error) {
	q := c.Query
	staff, err := feature.BoolParameter(q, "staff")
	if err != nil {
		return out, err
	}
	if staff {
		return findStaff(c)
	}
	if q.Has("ids") == q.Has("search") {
		return out, feature.Invalid("search", "required", "give either search or ids")
	}
	if q.Has("ids") {
		return feature.All(UsersOf(c, strings.Split(q.Get("ids"), ",")))
	}
	n, err := feature.ParseLimit(q)
	if err != nil {
		return out, err
	}
	if err := engine.CheckText("search", q.Get("search"), 0, engine.MaxSearch); err != nil {
		return out, err
	}
	if err := engine.ChargeWords(c.Engine, c.Who, len(nameindex.WordsOf(q.Get("search")))); err != nil {
		return out, err
	}
	if !q.Has("member_of") {
		return feature.All(FindPeopleOf(c.Engine, c.Who, q.Get("search"), n))
	}
	room, err := c.Engine.FindRoomOf(c.Who, q.Get("member_of"))
	if err != nil {
		return out, feature.Unknown("member_of", "room", err)
	}
	return feature.All(MembersNamed(c.Engine, c.Who, room, q.Get("search"), n))
}

func findStaff(c *feature.Call) (userList, error) {
	if c.Query.Has("ids") || c.Query.Has("search") || c.Query.Has("member_of") {
		return userList{}, feature.Invalid("staff", "malformed", "staff cannot be combined with search, ids or member_of")
	}
	n, err := feature.ParseLimit(c.Query)
	if err != nil {
		return userList{}, err
	}
	return feature.All(Staff(c.Engine, c.Who, n))
}

// UsersOf returns the users of the parameter ids whom the caller may see.
func UsersOf(c *feature.Call, refs []string) ([]engine.User, error) {
	if len(refs) > feature.MaxNamed {
		return nil, feature.Invalid("ids", "too_long", "too many users in the request")
	}
	ids := make([]engine.ID, 0, len(refs))
	for _, ref := range refs {
		id, err := engine.ParseID(ref)
		if err != nil {
			return nil, feature.Invalid("ids", "malformed", "ids must be a comma-separated list of user ids")
		}
		ids = append(ids, id)
	}
	return KnownUsers(c.Engine, c.Who, ids)
}

// blockList is what a user blocks, at most 1000.
type blockList struct {
	Users []engine.User `json:"users"`
	Rooms []engine.ID   `json:"rooms"`
}

func listBlocks(_ context.Context, c *feature.Call, _ feature.None) (blockList, error) {
	users, rooms, err := BlockedBy(c.Engine, c.Who)
	return blockList{append([]engine.User{}, users...), append([]engine.ID{}, rooms...)}, err
}

func blocking(on bool) func(context.Context, *feature.Call, feature.None) (feature.None, error) {
	return func(ctx context.Context, c *feature.Call, _ feature.None) (feature.None, error) {
		u, err := c.Engine.FindUserOf(c.Who, c.Path["blocked"])
		if room, malformed := engine.ParseID(c.Path["blocked"]); errors.Is(err, engine.ErrNotFound) && malformed == nil {
			u.ID, err = room, nil
		}
		if err != nil {
			return feature.None{}, err
		}
		return c.Done(Block(ctx, c.Engine, c.Who, u.ID, on))
	}
}

// reactionList is the reactions to a message.
type reactionList feature.WholeList[engine.Reactors]

func listReactions(_ context.Context, c *feature.Call, _ feature.None) (reactionList, error) {
	return feature.All(c.Engine.Reactors(c.Who, c.Room, c.Message))
}

// reactorList is a page of the users who reacted with one emoji.
type reactorList feature.List[engine.User]

func listReactors(_ context.Context, c *feature.Call, _ feature.None) (reactorList, error) {
	return feature.Page(c, func(after engine.ID, n int) ([]engine.User, engine.ID, error) {
		ids, err := c.Engine.ReactorsAfter(c.Who, c.Room, c.Message, c.Path["emoji"], after, n+1)
		if err != nil {
			return nil, engine.ID{}, err
		}
		page, next := feature.PageOfIDs(ids, n)
		users, err := c.Engine.UsersIn(c.Who, c.Room, page)
		return users, next, err
	})
}

func reacting(on bool) func(context.Context, *feature.Call, feature.None) (feature.None, error) {
	return func(ctx context.Context, c *feature.Call, _ feature.None) (feature.None, error) {
		return c.Done(c.Engine.React(ctx, c.Who, c.Room, c.Message, c.Path["emoji"], !on))
	}
}
