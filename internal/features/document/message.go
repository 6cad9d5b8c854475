package document

import (
	"html/template"
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/text/markup"
)

// Message is what a page shows of a message.
type Message struct {
	ID       engine.ID
	URL      string // where its time links to; "" for its anchor
	Author   Author
	At       time.Time
	EditedAt time.Time
	Event    string // the sentence of an event line, which replaces Body
	Writing  bool   // it is an open stream
	Partial  bool   // it is an interrupted stream
	Body     Text   // of a poll, the question

	ReplyTo   engine.ID
	Quote     *Quote
	Files     []File
	Poll      *Poll
	Reactions []Reaction

	// Deleted marks the message. It has Body and Files only if the caller puts them back.
	Deleted bool

	// Only the caller sets these.
	DeletedAt time.Time
	Thread    *Thread   // the stored count includes replies that a reader may not see
	Versions  []Version // earlier texts, oldest first
	Note      string    // a line under the message
}

// Author is the account that wrote a message.
type Author struct {
	ID       engine.ID
	Name     string // the display name, or else the username
	Username string
	Bot      bool
	System   bool
	Deleted  bool
	Sender   string // the name that a webhook's tool gave itself
}

// Quote is the message that a reply answers. It is empty if the reader may not see that.
type Quote struct {
	URL     string
	Author  string
	Excerpt string
}

// Thread is the link to a message's replies.
type Thread struct {
	URL     string
	Replies int
	More    bool // there are more than Replies
	Last    time.Time
}

// File is an attachment.
type File struct {
	Name        string
	Description string
	Type        string
	Size        int64
	Width       int
	Height      int
	URL         string
	ImageURL    string // "" lists it as a file
	SHA256      string // in hexadecimal; only a record shows it
	Missing     bool   // the server could not read it
}

// Poll is the totals of a poll.
type Poll struct {
	Options  []PollOption
	Voters   int
	Multiple bool
	Closed   bool
}

// PollOption is one answer of a poll.
type PollOption struct {
	Text  Text
	Votes int
}

// Reaction is how many people reacted with one emoji.
type Reaction struct {
	Emoji    string
	ImageURL string // of a custom emoji
	Count    int
}

// Version is an earlier text of a message, which is shown as typed.
type Version struct {
	At    time.Time
	Body  string
	Files []File
}

// Text is what a user typed, with its HTML.
type Text struct {
	source string
	html   template.HTML
	masked template.HTML // with spoilers masked, for readers without the style sheet
}

// Source returns the text as it was typed.
func (t Text) Source() string { return t.source }

// Anchor returns the fragment of a message on its page, without the #.
func Anchor(message engine.ID) string { return "m-" + message.String() }

// Excerpt returns one line of plain text without spoilers, for titles and descriptions.
func (m *Message) Excerpt(maxRunes int) string {
	if m.Event != "" {
		return shorten(m.Event, maxRunes)
	}
	if summary := markup.Summary(m.Body.source, maxRunes); summary != "" {
		return summary
	}
	if len(m.Files) > 0 {
		return shorten(m.Files[0].Name, maxRunes)
	}
	return ""
}

// Content returns the HTML of the body, files and poll alone, for a feed. It needs no style sheet.
func (m *Message) Content(language string) string {
	w := writer{words: WordsIn(language), zone: time.UTC, unstyled: true}
	if m.Event != "" {
		w.element("p", "", m.Event)
		return w.out.String()
	}
	w.content(m)
	return w.out.String()
}

// shorten cuts a text to a number of characters, and marks the cut.
func shorten(text string, maxRunes int) string {
	runes := []rune(text)
	if len(runes) <= maxRunes {
		return text
	}
	return string(runes[:max(0, maxRunes-1)]) + "…"
}
