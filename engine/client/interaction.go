package client

import (
	"cmp"
	"context"
	"net/http"
	"net/url"
	"time"
)

// Interaction is the press of a bot's button, or one of its slash commands.
type Interaction struct {
	ID      string `json:"id"` // the same when the user tries again: use it as the nonce of a reply
	Bot     string `json:"bot"`
	Room    string `json:"room"`
	RoomKey string `json:"room_key"`
	User    struct {
		User
		Subject string `json:"sub"` // of their JWTs, if the bot is an administrator
	} `json:"user"`
	Thread string `json:"thread"` // the root of the thread, if it is in one

	Button  string `json:"button"`  // the value of the pressed button
	Message string `json:"message"` // the ID of the message that has it
	Data    any    `json:"data"`    // of that message

	Command string `json:"command"` // the name of the command
	Text    string `json:"text"`    // what follows the name
}

// Press presses the button with a value, and returns the bot's private answer. Pass the message as the user saw it:
// if the button, the app's data or the text has changed since, the *Error has a field with the code "stale".
// docs/build/bots.md#buttons-and-commands has the exceptions. A repeat with the same nonce, unless it is empty, has the same Interaction.ID.
func (r REST) Press(ctx context.Context, shown Message, value, nonce string) (answer string, err error) {
	path := "/rooms/" + url.PathEscape(shown.Room) + "/messages/" + url.PathEscape(shown.ID) + "/press"
	in := map[string]any{"value": value, "nonce": nonce}
	if shown.Data != nil { // otherwise the caller has only the IDs
		in["version"] = map[string]any{"body": shown.Body, "data": shown.Data}
	}
	var out struct{ Body string }
	err = r.Do(ctx, http.MethodPost, path, in, &out)
	return out.Body, err
}

// listen asks for interactions on the next or present link, and again if the rate limit refuses that.
func (c *Client) listen() {
	again := func(wait time.Duration) { time.AfterFunc(cmp.Or(wait, time.Second), c.listen) }
	_, err := c.start(&call{request: request{Type: "listen"}, done: func(_ *reply, err error) {
		if refusal, ok := err.(*Error); ok && refusal.Code == "rate_limited" {
			again(refusal.RetryAfter)
		}
	}})
	if err == ErrTooMany {
		again(0)
	}
}

// interact runs Config.OnInteraction, and sends its result. The server bounds how many run at once.
func (l *link) interact(ev Event) error {
	var i Interaction
	if err := ev.Decode(&i); err != nil {
		return err
	}
	go func() {
		c := l.client
		body, failure := c.cfg.OnInteraction(c, i)
		if payload, err := c.codec.marshal(&request{Type: "answer", ID: i.ID, Body: body, Failed: failure != nil}); err == nil {
			l.write(payload)
		}
	}()
	return nil
}
