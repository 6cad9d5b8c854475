package feature

import (
	"context"
	"errors"
	"fmt"
	"net/netip"
	"net/url"
	"strings"

	"github.com/klatch-chat/klatch/engine"
)

// Call is one request.
type Call struct {
	Engine *engine.Engine
	Who    *engine.Identity // may be the operator, below /admin
	Admin  bool             // the route is below /admin, so the caller is an administrator or the operator; with the class Moderate, perhaps a moderator

	Room    engine.ID         // {room}; the caller may see or administer it, but their role in it is not checked yet
	Message engine.ID         // {id}; may not exist
	User    engine.ID         // the account of /admin/users/{user}
	Object  engine.ID         // see Operation.Object; may not exist
	Path    map[string]string // the parameters of the path as they were sent; nil for a frame
	Query   url.Values        // nil for a frame

	// Limit and After select a page of a Paged operation. Limit is 0 for the Whole list.
	Limit int
	After string
	Next  string // the cursor of the next page, which the operation sets, usually by Page or Cut

	Browser netip.Addr      // below /admin, the address of a caller who is signed in by a cookie
	Audit   func(input any) // adds more than the input to the entry of the audit log; nil unless the call is audited

	Client Client // nil for a frame
	Cookie bool   // the token came in the session's cookie

	Receipt engine.Receipt // of the write; the protocol passes it to the client
	Session string         // a token that replaces the caller's; a browser gets it as its cookie

	Unconfirmed bool // the write is stored, but another node may act without it; needs Operation.Confirms
}

// Client is the sender of an HTTP request.
type Client interface {
	UserAgent() string
	// PageURL has the scheme, host and base path at which the client sees the server. The client can forge them.
	PageURL() *url.URL
}

// Update writes records, as engine.Engine.Update does.
func (c *Call) Update(ctx context.Context, change func(*engine.Update) error) (err error) {
	c.Receipt, err = c.Engine.Update(ctx, change)
	return err
}

// Done returns the result of a write that has no output.
func (c *Call) Done(receipt engine.Receipt, err error) (None, error) {
	c.Receipt = receipt
	return None{}, err
}

// FindRoom returns the room that a field of an administrator's input names: any room, by its id,
// name, key or title.
func (c *Call) FindRoom(field, ref string) (engine.Room, error) {
	if ref == "" {
		return engine.Room{}, Invalid(field, "required", field+" is missing: a room's id or name")
	}
	var room engine.Room
	id, err := c.Engine.FindRoom(ref)
	if name, typed := strings.CutPrefix(ref, "#"); typed && errors.Is(err, engine.ErrNotFound) {
		id, err = c.Engine.FindRoom(name) // as people write it in a chat
	}
	if err == nil {
		err = c.Engine.Administers(c.Who)
	}
	if err == nil {
		room, err = c.Engine.Store().Room(id)
	}
	if errors.Is(err, engine.ErrNotFound) {
		err = Invalid(field, "unknown", fmt.Sprintf("there is no room %.100q", ref))
	}
	return room, err
}
