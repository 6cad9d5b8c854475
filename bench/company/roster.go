package company

// Roster describes a seeded store. People and rooms refer to each other by index.
type Roster struct {
	People []Person // the company, and then the Outsiders
	Rooms  []Room   // the Hall, the other rooms that people open, and then the room of the Outsiders
	Cursor string   // of a page that was closed overnight

	Age Age
	// VeteranThreads is the least number of threads in which a veteran, who is every tenth person, has replied.
	VeteranThreads int
}

// Age selects a company that also has private, large, direct and unread rooms. Without one, it has only
// the Hall and small public rooms.
type Age string

// The ages.
const (
	Young Age = "young"
	Old   Age = "old"
)

// Messages returns the default size of the store. A young company has about a day of its own traffic.
func (a Age) Messages(people int) int { return people * map[Age]int{Young: 200, Old: 5000}[a] }

const (
	// Hall is the index of the room that has the whole company.
	Hall = 0
	// Outsiders is the number of people who share a room only with each other.
	Outsiders = 2

	// Emoji is everybody's reaction.
	Emoji = "👍"
	// PollBody and PollData make a poll with PollOptions options.
	PollBody    = "Where shall we meet?\n\n- Here\n- There\n- Online"
	PollData    = `{"klatch":{"poll":"single"}}`
	PollOptions = 3
	// AskBody and AskData ask everybody for an acknowledgement.
	AskBody = "@room Please confirm that you have read the policy."
	AskData = `{"klatch":{"ask":{}}}`
	// CorpusSeed selects the vocabulary of messages and searches.
	CorpusSeed = 1
)

// Person is an account with a session.
type Person struct {
	ID, Token string
	Blocks    []int
}

// ThreadIDs names a thread and one of its replies.
type ThreadIDs struct{ Root, Reply string }

// Room is a room, with some IDs of its messages.
type Room struct {
	ID      string
	Members []int
	Direct  bool     `json:",omitempty"`
	Last    string   // the newest message
	Older   []string // spread over the history
	Threads []ThreadIDs
	Missed  []string // the messages after Roster.Cursor
}
