package klatch

import (
	"errors"
	"net/http"
	"time"

	"github.com/klatch-chat/klatch/engine"
)

// Identity is a user of the program, as Config.Authenticate returns it. klatch creates the account
// when it first sees the ID.
type Identity struct {
	// ID names the account permanently, like the sub claim of a JWT. Required.
	ID string
	// Username is the name of a new account, for mentions. Default: derived from ID.
	Username string
	// DisplayName replaces the account's display name, unless it is empty.
	DisplayName string
	// Rooms are the names or keys of rooms that the user joins. Missing rooms are created. Leaving
	// a room out does not remove the user from it.
	Rooms []string
	// Expires is when klatch closes the real-time connections that began with this Identity.
	// Zero: never.
	Expires time.Time
}

// authenticate adapts Authenticate for the node.
func (c Config) authenticate() func(*http.Request) (*engine.ExternalUser, error) {
	if c.Authenticate == nil {
		return nil
	}
	return func(r *http.Request) (*engine.ExternalUser, error) {
		who, err := c.Authenticate(r)
		switch {
		case errors.Is(err, http.ErrNoCookie):
			return nil, nil
		case err != nil || who == nil:
			return nil, err
		case who.ID == "":
			return nil, errors.New("Config.Authenticate returned an Identity without an ID: return nil if nobody is signed in")
		}
		return &engine.ExternalUser{
			Username: who.ID, PreferredUsername: who.Username, DisplayName: who.DisplayName, Rooms: who.Rooms, Expires: who.Expires,
		}, nil
	}
}
