package klatch

import (
	"cmp"
	"context"
	"encoding/json"

	"github.com/klatch-chat/klatch/engine"
)

// Message is a message as hooks see it. Its IDs are those of the REST API.
type Message struct {
	ID      string // in BeforePost: empty for a new post, set for an edit
	Author  User
	Room    Room
	Body    string          // Markdown; the only field that BeforePost can change
	ReplyTo string          // the ID of the parent message; empty: none
	Data    json.RawMessage // what the client has attached; nil: nothing
	Files   []File
}

// User is an account.
type User struct {
	ID          string
	ExternalID  string // Identity.ID, or the sub of a JWT; empty for klatch's own accounts
	Username    string
	DisplayName string
	Admin, Bot  bool
}

// Room is a room.
type Room struct {
	ID              string
	Key             string // the program's own name for the room; empty: none
	Name            string // empty for direct rooms
	Private, Direct bool
}

// File is an attachment of a message.
type File struct {
	Name string
	Type string // a media type
	Size int64  // bytes
}

// Reject returns the error with which Config.BeforePost refuses a post or an edit. The author
// receives the code forbidden, with reason as its message.
func Reject(reason string) error {
	return &engine.Error{Code: engine.CodeForbidden, Message: cmp.Or(reason, "the message was rejected")}
}

// beforePost adapts BeforePost for the node.
func (c Config) beforePost() func(context.Context, engine.MessageDetails) (string, error) {
	if c.BeforePost == nil {
		return nil
	}
	return func(ctx context.Context, d engine.MessageDetails) (string, error) {
		m := messageOf(d)
		err := c.BeforePost(ctx, &m)
		return m.Body, err
	}
}

func messageOf(d engine.MessageDetails) Message {
	m := Message{
		ID: idText(d.ID), Author: userOf(d.Author), Room: roomOf(d.InRoom, d.RoomKey),
		Body: d.Body, ReplyTo: idText(d.ReplyTo), Data: d.Data,
	}
	for _, f := range d.Files {
		m.Files = append(m.Files, File{f.Name, f.Type, f.Size})
	}
	return m
}

func userOf(a engine.Account) User {
	return User{ID: idText(a.ID), ExternalID: a.Subject, Username: a.Username, DisplayName: a.DisplayName, Admin: a.Admin(), Bot: a.Bot}
}

func roomOf(r engine.Room, key string) Room {
	return Room{ID: idText(r.ID), Key: key, Name: r.Name, Private: r.Private, Direct: r.Direct}
}

func idText(id engine.ID) string {
	if id.IsZero() {
		return ""
	}
	return id.String()
}
