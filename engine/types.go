package engine

import (
	"encoding/hex"
	"encoding/json"
	"fmt"
)

// These types are what clients see, in every wire format: their fields are a public
// contract. What differs from user to user is in RoomView and ReactionCount.Me.

// User is an account.
type User struct {
	ID          ID     `json:"id"`
	Username    string `json:"username" schema:"ShownName"` // with a suffix, ~xxxxx, if an earlier account of another node has the name
	DisplayName string `json:"display_name" schema:"maxLength=100"`
	Role        string `json:"role" schema:"ServerRole"` // on the server, not in a room
	Bot         bool   `json:"bot"`
	Avatar      string `json:"avatar,omitempty" schema:"Avatar"` // the URL of a small image, relative to the server's; it changes with the image

	Subject string `json:"sub,omitempty"` // the app's own id of the user; only with --show-subjects
}

// Admin reports whether the user administers the server.
func (u *User) Admin() bool { return u.Role == "admin" }

// Room is a room as everybody sees it. Deleted rooms are not found.
type Room struct {
	ID      ID     `json:"id"`
	Name    string `json:"name"`                                               // like a username; empty for direct rooms
	Title   string `json:"title,omitempty" schema:"minLength=1,maxLength=100"` // what people call the room, in any script; absent: its name
	Topic   string `json:"topic"`
	Private bool   `json:"private"`
	Direct  bool   `json:"direct"`
	Members int    `json:"members" schema:"minimum=0"`

	Archived bool `json:"archived,omitempty" schema:"const=true"` // members can read and leave the room, but not write
	Default  bool `json:"default,omitempty" schema:"const=true"`  // new accounts join it

	Announcement  bool `json:"announcement,omitempty" schema:"const=true"`             // only moderators, administrators and bots post
	ThreadReplies bool `json:"thread_replies,omitempty" schema:"const=true"`           // in an announcement room, members may post replies with thread_only
	SlowMode      int  `json:"slow_mode_s,omitempty" schema:"minimum=1,maximum=21600"` // how many seconds a member must wait between posts
	Moderated     bool `json:"-"`                                                      // it has or had a rule or a ban

	// PublishedFrom is set if anybody can read the room on the web, at public/ROOM/ below the server's URL. Messages
	// with a greater id may be there, at public/ROOM/messages/ID.
	PublishedFrom ID `json:"published_from,omitzero"`

	Avatar string `json:"avatar,omitempty" schema:"Avatar"` // the URL of a small image, relative to the server's; it changes with the image

	Data AppData `json:"data,omitzero"` // what an app has attached: any JSON value
}

// IsPersonal reports whether clients show what the others have read in the room: it is direct, or
// private and small enough for two people and their bots.
func IsPersonal(r Room) bool { return r.Direct || r.Private && r.Members <= 4 }

// RoomView is a room as one user sees it.
type RoomView struct {
	Room
	Role Role  `json:"role" schema:"RoomRole"` // empty for users who are not members
	Last *Last `json:"last"`                   // the newest message; nil in an empty room
	// Unread is the number of unread messages up to last; 100 means that many or more. A reply with the data
	// `{"klatch":{"aside":true}}`, which the browser client shows in its thread only, counts if it
	// mentions the reader. Replies with thread_only count in the activity instead.
	Unread   int `json:"unread" schema:"minimum=0,maximum=100"`
	Mentions int `json:"mentions" schema:"minimum=0,maximum=100"` // 100 means that many or more
	LastRead ID  `json:"last_read" schema:"type=string"`          // the id of the newest message read; empty if there is none
	// ByMarker counts all messages after last_read. It is present if unread and mentions differ from that, because
	// the user has seen later messages or marked the room as unread. In ready, those two always follow last_read.
	ByMarker *Counts `json:"by_marker,omitempty"`
}

// Last is the id and time of a room's newest message.
type Last struct {
	ID ID   `json:"id"`
	At Time `json:"at"`
}

// UnreadLimit bounds the counts of unread messages and mentions. A count of UnreadLimit
// means that many or more, and is shown as "99+".
const UnreadLimit = 100

// Unread counts what a member has not read: messages of other users after the read marker.
type Unread struct {
	Messages int // at most UnreadLimit
	Mentions int // at most UnreadLimit
	LastRead ID
	Through  ID // the room's newest message; the counts include no later one
}

// Member is a user in a room.
type Member struct {
	User
	RoomRole Role   `json:"room_role"`
	Status   Status `json:"status,omitempty"` // presence, for those who are in the room; in a direct room once the member has read or posted something
	// Group names the group that grants the membership, which ends with the last such grant; of several, the
	// first by name. Only lists of a room's members have it, and not for guests.
	Group string `json:"group,omitempty"`
}

// Role is the role of a member in a room.
type Role uint8

// The roles, weakest first. Their numbers are stored.
const (
	RoleNone      Role = 0
	RoleMember    Role = 1
	RoleModerator Role = 2
	RoleOwner     Role = 3
)

var roleNames = [...]string{"", "member", "moderator", "owner"}

func (r Role) String() string { return roleNames[r] }

// MarshalText implements encoding.TextMarshaler.
func (r Role) MarshalText() ([]byte, error) { return []byte(roleNames[r]), nil }

// UnmarshalText implements encoding.TextUnmarshaler.
func (r *Role) UnmarshalText(b []byte) error {
	for i, n := range roleNames {
		if n == string(b) {
			*r = Role(i)
			return nil
		}
	}
	return InvalidField("role", "unknown", "role must be owner, moderator or member")
}

// Message is a message in a room.
//
// All readers see the same, except Me in Reactions.
type Message struct {
	ID        ID              `json:"id"`
	Room      ID              `json:"room"`
	User      ID              `json:"user"`
	Body      string          `json:"body"` // empty if the message is deleted
	At        Time            `json:"at"`
	Nonce     string          `json:"nonce,omitempty"`
	ReplyTo   ID              `json:"reply_to,omitzero"`
	EditedAt  Time            `json:"edited_at,omitzero"`
	Deleted   bool            `json:"deleted,omitempty" schema:"const=true"` // the body is empty then
	Reactions []ReactionCount `json:"reactions,omitempty"`
	Files     []Attachment    `json:"attachments,omitempty"`
	Mentions  []ID            `json:"mentions,omitempty"`                     // the members that the body mentions
	Everyone  bool            `json:"everyone,omitempty" schema:"const=true"` // the whole room is mentioned
	Data      json.RawMessage `json:"data,omitempty,omitzero"`                // what an app has attached: any JSON value; removed when the message is deleted

	ThreadOnly bool    `json:"thread_only,omitempty" schema:"const=true"` // a reply that only its thread shows, not the room's timeline
	Thread     *Thread `json:"thread,omitempty"`                          // absent without replies, and in results of a search

	System bool `json:"system,omitempty" schema:"const=true"` // an administrator or a backend posted it, as the built-in system account
	// Stream is the state of a streamed message; absent after a later edit. While it is open, body is
	// the text so far.
	Stream StreamState `json:"stream,omitempty"`
	// Event is set if the server has worded the message: "arrival" of its author, they have "added" the mentioned
	// user, or started a "call". Users cannot change such a message. It is unread only for those whom it mentions.
	Event string `json:"event,omitempty"`

	// MentionCount is the number of mentioned members, if groups raise it above 250. Then mentions has those whom
	// the body names, and a few of the others. In a socket's event these include the receiver, if mentioned.
	MentionCount int  `json:"mention_count,omitempty" schema:"minimum=1"`
	AllMentions  []ID `json:"-"` // with MentionCount: all of them, in order of ID; do not change it

	Subject string `json:"sub,omitempty"` // the app's own id of the author; only with --show-subjects
}

// ReactionCount is how many users reacted with one emoji.
type ReactionCount struct {
	Emoji string `json:"emoji" schema:"Emoji"`
	Count int    `json:"count" schema:"minimum=1"`
	Me    bool   `json:"me"` // the reader is one of them; false in events that go to many
}

// Reactors are the users who reacted with one emoji.
type Reactors struct {
	Emoji string `json:"emoji" schema:"Emoji"`
	Count int    `json:"count" schema:"minimum=1"`
	Users []User `json:"users"` // in order of id; at most 64, while count includes all
}

// Status is a user's presence.
type Status string

// The statuses. Only the server sets Offline.
const (
	Online  Status = "online"
	Away    Status = "away"
	Busy    Status = "busy"
	Offline Status = "offline"
)

// Account is an account as administrators see it.
type Account struct {
	User
	Disabled   bool `json:"disabled"` // it cannot sign in, and its tokens are invalid
	Deleted    bool `json:"deleted"`  // it was deleted
	Password   bool `json:"password"` // it has a password
	CreatedAt  Time `json:"created_at"`
	LastSignIn Time `json:"last_sign_in_at,omitzero"`

	Subject string `json:"sub,omitempty"` // the subject of another backend's JWTs that sign in to it

	Suspended bool `json:"suspended,omitempty"` // it is disabled only until its identity provider confirms it at a sign-on
	Banned    bool `json:"banned,omitempty"`    // it is banned from the server; only when accounts are listed or shown
}

// Invitation is an invitation, without its token.
type Invitation struct {
	ID        ID     `json:"id"`
	Admin     bool   `json:"admin"` // the account becomes an administrator
	Note      string `json:"note"`
	CreatedAt Time   `json:"created_at"`
	ExpiresAt Time   `json:"expires_at"`
	By        ID     `json:"by,omitzero"` // who created it; absent if the operator did
	Used      bool   `json:"used"`        // as many people as may use it have done so
	Revoked   bool   `json:"revoked"`

	Uses  int `json:"uses,omitempty" schema:"minimum=2"`  // how many people may use it; absent: one
	Taken int `json:"taken,omitempty" schema:"minimum=1"` // how many of several people have used it; absent: none

	Guest  bool `json:"guest,omitempty" schema:"const=true"`  // the accounts become guests
	Public bool `json:"public,omitempty" schema:"const=true"` // any number of people may use it, and their accounts are newcomers

	Code string `json:"-"` // a short form of the token; only in the result of Invite
}

// SignIn is a token that a user is signed in with. Anyone who has the token acts as that user
// until it expires or is revoked. A device that has subscribed to Web Push with a token of another
// backend is listed as one too: revoking it ends its notifications.
type SignIn struct {
	ID      ID     `json:"id"` // the token's id
	At      Time   `json:"at"`
	Expires Time   `json:"expires_at"`
	Agent   string `json:"agent"`   // the User-Agent of the sign-in, at most 200 bytes; empty if there was none or it is not known
	Current bool   `json:"current"` // it is the token of this request

	Rate float64 `json:"rate,omitempty" schema:"minimum=0"` // for administrators: the own rate limit of a bot's token, in requests a second
	// Scope is for administrators, and describes a bot's token in words that spaces separate: read-only,
	// backend, and room: with an id.
	Scope string `json:"scope,omitempty"`
}

// AvatarURL returns the address of an avatar below that of the server, or "" for none. kind is
// "users" or "rooms".
func AvatarURL(kind string, owner ID, picture FileHash) string {
	if picture.IsZero() {
		return ""
	}
	return fmt.Sprintf("api/v1/%s/%s/avatar?v=%s", kind, owner, hex.EncodeToString(picture[:6]))
}
