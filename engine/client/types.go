package client

import "time"

// User is an account.
type User struct {
	ID          string `json:"id"`
	Username    string `json:"username"`
	DisplayName string `json:"display_name"`
	Role        string `json:"role"`
	Bot         bool   `json:"bot"`
	Avatar      string `json:"avatar"` // the address of a picture, below the server's; empty: none

	Subject string `json:"sub,omitempty"` // the app's own id of the user, if the server shows subjects
}

// Room is a room. The fields from Role on are for the user who reads it.
type Room struct {
	ID       string `json:"id"`
	Name     string `json:"name"`
	Topic    string `json:"topic"`
	Private  bool   `json:"private"`
	Direct   bool   `json:"direct"`
	Members  int    `json:"members"`
	Archived bool   `json:"archived"`
	Role     string `json:"role"`
	Last     *Last  `json:"last"`
	Unread   int    `json:"unread"`
	Mentions int    `json:"mentions"`
	LastRead string `json:"last_read"`
	Title    string `json:"title"`   // what people call the room; empty: its name
	Default  bool   `json:"default"` // new accounts join it

	Announcement  bool   `json:"announcement"`   // only moderators, administrators and bots post
	ThreadReplies bool   `json:"thread_replies"` // members may still reply in threads
	SlowMode      int    `json:"slow_mode_s"`    // seconds that a member must wait between posts
	Avatar        string `json:"avatar"`         // like User.Avatar
	Data          any    `json:"data"`           // what an app has attached, decoded

	// PublishedFrom is set if anybody can read the room on the web. Messages with a greater ID may be there.
	PublishedFrom string `json:"published_from"`

	// ByMarker has the counts of all messages after LastRead; nil if those are Unread and Mentions.
	ByMarker *struct {
		Unread   int `json:"unread"`
		Mentions int `json:"mentions"`
	} `json:"by_marker"`
}

// Last names the newest message of a room.
type Last struct {
	ID string    `json:"id"`
	At time.Time `json:"at"`
}

// Message is a message.
type Message struct {
	ID          string       `json:"id"`
	Room        string       `json:"room"`
	User        string       `json:"user"`
	Body        string       `json:"body"`
	At          time.Time    `json:"at"`
	Nonce       string       `json:"nonce"`
	ReplyTo     string       `json:"reply_to"`
	EditedAt    time.Time    `json:"edited_at"`
	Deleted     bool         `json:"deleted"`
	Reactions   []Reacted    `json:"reactions"`
	Attachments []Attachment `json:"attachments"`
	Mentions    []string     `json:"mentions"`
	Everyone    bool         `json:"everyone"`
	Data        any          `json:"data"`  // what an app has attached, decoded
	Marks       [][2]int     `json:"marks"` // in a search: the parts of Body that match, in UTF-16 code units

	MatchedAttachments []int `json:"matched_attachments"` // in a search: the indexes of those whose name or description matches

	Author     *User   `json:"author"`      // with an event: who wrote it, unless the name was sent before
	System     bool    `json:"system"`      // an administrator or a backend posted it
	Stream     string  `json:"stream"`      // of a streamed message: open, finished or interrupted
	ThreadOnly bool    `json:"thread_only"` // a reply that only its thread shows
	Thread     *Thread `json:"thread"`      // nil without replies
	Event      string  `json:"event"`       // of a message that the server has worded: added or arrival

	MentionCount int `json:"mention_count"` // if groups mention more than 250 members; Mentions then has only some

	Subject string `json:"sub,omitempty"` // the app's own id of User, if the server shows subjects
}

// Thread summarises the replies to a message.
type Thread struct {
	Replies      int      `json:"replies"`
	Last         Last     `json:"last"`
	Participants []string `json:"participants"` // who wrote the last ten replies, the latest first
}

// Reacted is how many users reacted with one emoji, and whether this one did.
type Reacted struct {
	Emoji string `json:"emoji"`
	Count int    `json:"count"`
	Me    bool   `json:"me"`
}

// Attachment is a file that a message shows.
type Attachment struct {
	ID   string `json:"id"`
	Name string `json:"name"`
	Size int64  `json:"size"`
	Type string `json:"type"`

	Width       int    `json:"width"` // of a picture
	Height      int    `json:"height"`
	Description string `json:"description"`
	URL         string `json:"url"`     // relative to the server's; reading it needs the token
	Preview     string `json:"preview"` // of a scaled picture, like URL
}

// Found is a page of a search, newest first. It may be short or empty although Next is set.
type Found struct {
	Items      []Message
	Next       string // pass it as Search.After; empty at the end
	Incomplete bool   // the server is still indexing its messages, and may have more

	Excluded []string // the words of the query that leave messages out, such as -rf
	Literal  string   // with Excluded: the query that takes them as text
}

// Page is a page of messages, oldest first. Prev and Next are empty at the ends.
type Page struct {
	Items []Message
	Prev  string // pass it as Range.Before
	Next  string // pass it as Range.After
}
