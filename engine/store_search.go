package engine

// SearchQuery says which messages to find. All conditions must hold.
type SearchQuery struct {
	Rooms         []ID // in which to look; the reader's right to them has been checked
	Words         []SearchWords
	From          ID // the author; zero: anybody
	Link, File    bool
	After, Before ID // between these, without them; zero: no limit
	Limit         int

	FromAny, NotFrom []ID // the author is one of these or From; is none of these
	NoLink, NoFile   bool
	All              bool   // without Words, an author, Link or File it finds all messages, not none
	Language         string // see SearchRequest
}

// SearchWords are words that follow each other in a message, whatever their case and accents.
type SearchWords struct {
	Text  string
	Exact bool // the last word is whole too, not the beginning of one
	Not   bool // the message must not have them
	Or    bool // these will do in place of the ones before
}

// SearchResult is a message that a search has found.
type SearchResult struct {
	Message
	// Marks are the parts of the body that match: start and end, in UTF-16 code units as in JavaScript.
	Marks [][2]int `json:"marks" schema:"minimum=0"`
	// MatchedFiles are the indexes of the attachments whose name or description matches.
	MatchedFiles []int `json:"matched_attachments,omitempty" schema:"minimum=0"`
}

// SearchPage is a page of results, newest first. It may be short or empty although there are more:
// a search reads a limited number of messages.
type SearchPage struct {
	Items []SearchResult `json:"items"`
	Next  *ID            `json:"next"` // the cursor of the next page, to pass as after; nil at the end
	// Incomplete reports that the node is still indexing its messages, and may have more.
	Incomplete bool `json:"incomplete"`

	Excluded []string `json:"excluded,omitempty"` // the words of the search that leave messages out, such as -rf
	Literal  string   `json:"literal,omitempty"`  // with excluded: the search that takes them as text
}
