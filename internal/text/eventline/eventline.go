// Package eventline defines the messages that the server words itself, such as "Added @fay to this room."
//
// An event line is an ordinary post of the user who acted, with an English body and reserved data. So
// clients, nodes and exports of earlier versions show it like any message. Users can neither post nor
// change one. It is unread, and notifies, only for the user whom it mentions.
package eventline

import (
	"strings"
)

// The data of the lines, and the prefix that they share.
const (
	DataPrefix  = `{"klatch":{"event":"`
	AddedData   = DataPrefix + `added"}}`
	ArrivalData = DataPrefix + `arrival"}}`
	CallData    = DataPrefix + `call"}}`
)

// ArrivalBody says that its author is new on the server.
const ArrivalBody = "Joined the community."

// CallBody says that its author has started a call. At its end the message gets new data, but the post
// keeps CallData.
const CallBody = "Started a call."

const beforeName, afterName = "Added @", " to this room."

// AddedBody says that its author has added a user to the room.
func AddedBody(username string) string { return beforeName + username + afterName }

// Of returns the event that a post reports; "" for an ordinary one. It checks the body too, because
// earlier versions accept any data.
func Of(body, data string) string {
	switch {
	case data == ArrivalData && body == ArrivalBody:
		return "arrival"
	case data == CallData && body == CallBody:
		return "call"
	case data == AddedData && strings.HasPrefix(body, beforeName) && strings.HasSuffix(body, afterName):
		return "added"
	}
	return ""
}
