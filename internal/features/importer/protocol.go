package importer

import (
	"bytes"
	"context"
	"encoding/gob"
	"fmt"
	"io"
	"net/url"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/features/importer/record"
)

// A command sends a plan and custom emoji, then batches in order of time with their files ahead of them, then the end.
// Requests and responses are gob, except the content of a file. The names have a version, because the
// command and the node may be different binaries.
const (
	stepPlan   = "plan-3-data"
	stepEmoji  = "emoji-1"
	stepFile   = "file-1"
	stepBatch  = "batch-3"
	stepFinish = "finish-1"

	// An undo sends a plan, then all messages, then each room, then the end.
	stepUndo     = "undo-2-subjects"
	stepUndoFind = "undo-find-1"
	stepUndoRoom = "undo-room-1"
	stepUndoEnd  = "undo-end-1"
)

// Node sends one step to a Server, and returns the response.
type Node func(ctx context.Context, step string, query url.Values, body io.Reader) (io.ReadCloser, error)

type planRequest struct {
	DryRun         bool
	Mail           bool              // the node must be able to send e-mail
	Oldest, Newest engine.Time       // of the export's messages
	Messages       map[string]uint64 // by the key of a room
	People         []record.Person
	Rooms          []record.Room
	Accounts       map[string]string // usernames that the operator has chosen, by the key of a person
}

type plan struct {
	Run        engine.Origin // zero in a dry run
	People     map[string]Account
	Rooms      map[string]Room
	Now        engine.Time
	MaxMessage int
	MaxUpload  int64
}

// Account is what a person becomes.
type Account struct {
	ID         engine.ID
	Username   string
	New        bool   // this run creates it
	Chosen     bool   // the operator has chosen an existing one for this run
	Deleted    bool   // since an earlier import
	Unclaimed  bool   // an import has created it for a person, who has not signed in yet
	Suggestion string // an existing account with the person's address or name
	Access     string // what the report says about a guest or an outsider
	Inactive   string // what it says about a deactivated person whose account was enabled
	Email      string // of an unclaimed account
	EmailTaken bool   // by another account

	own, shared engine.ID // see idsOfPerson
	ofSubject   bool      // see server_subjects.go
}

// Room is where the messages of a room go.
type Room struct {
	ID       engine.ID   `json:"id"`
	From     string      `json:"from"` // its name in the export; empty for a conversation
	Name     string      `json:"name"`
	Private  bool        `json:"private"`
	New      bool        `json:"new"`
	Merged   bool        `json:"merged"`             // into a room that no import has created
	Refusal  string      `json:"refusal,omitempty"`  // why it is skipped
	Removed  []string    `json:"removed,omitempty"`  // members whom the export no longer lists
	Added    []string    `json:"added,omitempty"`    // to a private room that exists
	Outdated bool        `json:"outdated,omitempty"` // a private room that has its members from a later export
	Unsorted bool        `json:"-"`                  // its category exceeds a limit
	Closed   bool        `json:"closed,omitempty"`   // it was public until this import
	Owner    string      `json:"owner,omitempty"`    // who gets it although the export does not say so
	Guests   bool        `json:"-"`                  // it is Merged, and has guests who are no members in the export
	Former   []engine.ID `json:"-"`                  // the rooms in which undos may have left some of its messages

	Key       string   `json:"key,omitempty"` // record.Room.AppKey
	KeyIsName bool     `json:"-"`             // of another room
	Others    []string `json:"-"`             // it is Merged by its Key, and has these members whom the export does not list

	own     engine.ID // of an existing room: its ID unless it is Merged
	partial bool      // of an existing room: record.Room.Partial
}

// ref finds an imported message in its room.
type ref struct {
	At    engine.Time
	Nonce string
}

type message struct {
	Ref, Parent, Quote ref
	Room, Author       engine.ID
	Parts              []part // one, unless the text is too long for that
	Data               string // of its first post
	Broadcast          bool
	Edited             bool
	Pinned             bool
	Reactions          []reaction
	Files              []file

	Title       string // these are as in record.Message
	Aliases     []ref
	OtherParent ref
	Former      []engine.ID // of its Room
	Row         rowKeys     // zero unless it has a UniqueKey
}

type file struct {
	Note   string             // the line that names it in the message if it is lost
	Stored *engine.Attachment // nil: this run has not stored it
}

type part struct {
	Body     string
	Mentions []engine.ID
}

type reaction struct {
	User  engine.ID
	Emoji string
}

type batch struct {
	Run      engine.Origin // zero: store nothing
	Messages []message
	More     bool // others follow. Then the node may respond before it has stored them; an error is then that of the next step
}

// fate is what becomes of a message, a reaction or a pin.
type fate uint8

const (
	added fate = iota
	present
	expired
	unknownEmoji
	overLimit
)

// outcome is the response for one message of a batch.
type outcome struct {
	Message, Pin fate
	Reactions    []fate
	Orphan       bool   // its thread is not there
	Lacks        []bool // for each of its files
	Stranded     bool   // it is there under an alias and without files, which cannot be added to that
	OtherZone    bool   // it is there under an alias, with another time
}

type finishRequest struct {
	Run   engine.Origin
	Rooms []engine.ID
}

type undoRequest struct {
	Run      engine.Origin
	Messages []message // with only Ref, Room and Row
	Room     string    // a key
	Emoji    []string  // names, at the end
}

type emojiRequest struct {
	Name   string
	Image  []byte
	DryRun bool
}

type emojiOutcome struct {
	New     bool
	Refusal string
}

type savedFile struct {
	File    engine.Attachment
	Refusal string
}

func call[T any](ctx context.Context, node Node, step string, request any) (response T, err error) {
	var body bytes.Buffer
	if err := gob.NewEncoder(&body).Encode(request); err != nil {
		return response, err
	}
	return send[T](ctx, node, step, nil, &body)
}

func send[T any](ctx context.Context, node Node, step string, query url.Values, body io.Reader) (response T, err error) {
	r, err := node(ctx, step, query, body)
	if err != nil {
		return response, err
	}
	defer r.Close()
	if err := gob.NewDecoder(r).Decode(&response); err != nil {
		return response, fmt.Errorf("read the node's response: %w", err)
	}
	return response, nil
}
