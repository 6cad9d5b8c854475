package company

import "strings"

// Action is something that a person does, or that happens to their page.
type Action string

// The actions.
const (
	FirstOpen  Action = "first open"  // without a cache
	SecondOpen Action = "second open" // with a cache and its cursor
	Reconnect  Action = "reconnect"
	Switch     Action = "room switch" // to a room that is not in the cache
	Older      Action = "older page"
	Type       Action = "typing"
	Post       Action = "post"
	TypeReply  Action = "typing a reply"
	Reply      Action = "reply"
	Edit       Action = "edit"
	Thread     Action = "thread"
	Activity   Action = "activity"
	Search     Action = "search"
	React      Action = "react"
	Vote       Action = "vote"
	Status     Action = "status"
	Receive    Action = "receive" // a post in the open room

	// These replace SecondOpen and Reconnect if the page has missed more than MaxReplay.
	LateOpen      Action = "late open"
	LateReconnect Action = "late reconnect"

	// MoreActivity follows Activity on a large server, where the page holds only the unread entries.
	MoreActivity Action = "more activity"
	// Root follows Activity for each thread whose replies the page has counted itself.
	Root Action = "thread root"
	// Notified follows a reply in a followed thread: the page postpones its notification.
	Notified Action = "notified"

	// Typist follows typing in the open room, by somebody whose name the page lacks.
	Typist Action = "typist"

	// A notice has outdated something on screen.
	RefetchActivity Action = "refetch activity"
	RefetchPoll     Action = "refetch poll"
)

// Traffic lists the steps of each action. A step is an HTTP request below /api/v1, the type of a
// frame, or a get frame with its paths. Steps start together, except after Then.
type Traffic map[Action][]string

// MaxReplay is the current page's max_replay.
const MaxReplay = 16384

// Then waits for the responses to all earlier steps.
const Then = "then"

const (
	message   = "/rooms/{room}/messages/{id}"
	newest    = "/rooms/{room}/messages?limit=50&collapsed=true"
	search    = "/search?q={word}&time_zone=UTC&utc_offset=0&limit=25&language=en-US"
	namesakes = "/rooms/{room}/namesakes"
	history   = newest + "&details=true"
	ofRoom    = "/rooms/{room}/rights /rooms/{room}/pins " + inSmall + namesakes
	ofPerson  = "/me/preferences /me/blocks /me/categories /me/seen /me/rights /me/saved?limit=1 /me/pause /me/later?limit=100&reminded=true /community /people?ids={me}"
)

const authors = "/people?ids={authors}" // the names in cached messages

// A path with one of these prefixes is read only in a room of that size.
const inSmall, inLarge = "small:", "large:"

// InRoom returns a step as it is in a large or a small room.
func InRoom(step string, large bool) string {
	if !strings.Contains(step, ":") {
		return step
	}
	own, other := inSmall, inLarge
	if large {
		own, other = other, own
	}
	var parts []string
	for part := range strings.FieldsSeq(step) {
		if !strings.HasPrefix(part, other) {
			parts = append(parts, strings.TrimPrefix(part, own))
		}
	}
	return strings.Join(parts, " ")
}

// Current is the traffic of the page in web/src, with its member column closed. TestTraffic in package
// web compares the two.
var Current = Traffic{
	FirstOpen:       {"hello", Then, "get " + history, Then, "activity", "watch", "get " + ofPerson + " " + ofRoom, "read"},
	SecondOpen:      {"hello", Then, "activity", "get " + ofPerson + " " + ofRoom + " " + authors, "read"},
	Reconnect:       {"hello", Then, "get /me/rights /rooms/{room}/rights " + inSmall + namesakes + " " + inLarge + authors},
	LateOpen:        {"hello", Then, "get " + history, "activity", "get " + ofPerson + " " + ofRoom, "read"},
	LateReconnect:   {"hello", Then, "get " + history, "activity", "get " + ofPerson + " " + ofRoom, "read"},
	Switch:          {"watch", "get " + history + " " + ofRoom, Then, "read"},
	Older:           {"get " + history + "&before={id}"},
	Type:            {"typing"},
	Post:            {"post", Then, "read"},
	TypeReply:       {"signal"},
	Reply:           {"post", Then, "follow", "read", "read_thread"},
	Edit:            {"PATCH " + message},
	Thread:          {"get " + message + "/replies?details=true " + message, "get " + message + "/thread", Then, "read_thread"},
	Activity:        {"watch"},
	MoreActivity:    {"activity"},
	Typist:          {"get /users/{id}"},
	Notified:        {"postpone"},
	Root:            {"get " + message},
	Search:          {"get " + search},
	React:           {"react"},
	Vote:            {"vote", Then, "get " + message + "/poll"},
	Status:          {"get /me/account", "PATCH /me/profile", Then, "get /people?ids={me} /groups/joined"},
	Receive:         {"read"},
	RefetchActivity: {"activity"},
	RefetchPoll:     {"get " + message + "/poll"},
}

// Revalidates reports whether the current page keeps the response to a path, and sends its validator
// with the next request. It begins with that after the first get of FirstOpen.
func Revalidates(path string) bool {
	return !strings.HasPrefix(path, "/search") && !strings.Contains(path, "before=")
}
