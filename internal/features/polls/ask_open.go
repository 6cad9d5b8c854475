package polls

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/lifecycle"
)

// openAsks has an entry for each ask that may be pending. The key has the version of its text, so that an answer
// on one node cannot remove the entry that an edit has made on another.
var openAsks = engine.RecordType[openEntry]{
	Name: "server.ask-open", Owner: lifecycle.Server, Key: lifecycle.Key{lifecycle.Room, lifecycle.Message},
	Refs: lifecycle.Refs{"author": lifecycle.WeakUser},
}

// An author's open asks have at most maxOpenWeight. Each weighs one, and one more for every peoplePerWeight people.
const (
	maxOpenWeight   = 500
	peoplePerWeight = 200
)

type openEntry struct {
	Author engine.ID `json:"author"`
	Asked  int       `json:"asked"`
	Urgent bool      `json:"urgent,omitempty"`
}

func (t *terms) entry(author engine.ID) openEntry {
	return openEntry{Author: author, Asked: t.Asked, Urgent: t.Urgent}
}

func openKey(of engine.RecordOwner, version string) string {
	return of.Room.String() + "/" + of.Message.String() + "/" + version
}

// openAsk is an entry with the parts of its key.
type openAsk struct {
	openEntry
	of      engine.RecordOwner
	version string
}

// openIndex has all entries of the server.
type openIndex struct {
	byRoom  map[engine.ID][]openAsk
	weights map[engine.ID]int // by author
}

func weightOf(people int) int { return 1 + people/peoplePerWeight }

var openIndexes = engine.Derived[openIndex]{Build: func(e *engine.Engine, _ engine.ID, marks *engine.Marks) (openIndex, error) {
	marks.Add(e, openAsks.Subject())
	all, err := openAsks.List(e.Store(), engine.OfServer)
	if err != nil {
		return openIndex{}, err
	}
	index := openIndex{byRoom: map[engine.ID][]openAsk{}, weights: map[engine.ID]int{}}
	for _, r := range all {
		parts := strings.Split(r.Key, "/")
		if len(parts) != 3 { // an import may contain anything
			continue
		}
		room, _ := engine.ParseID(parts[0])
		message, _ := engine.ParseID(parts[1])
		index.byRoom[room] = append(index.byRoom[room], openAsk{r.Value, engine.RecordOwner{Room: room, Message: message}, parts[2]})
		index.weights[r.Value.Author] += weightOf(r.Value.Asked)
	}
	return index, nil
}}

var errManyOpen = &engine.Error{
	Code:    engine.CodeConflict,
	Message: fmt.Sprintf("you may have %d open asks, or fewer that ask many people: close some first", maxOpenWeight),
}

func admitOpenAsk(e *engine.Engine, author engine.ID, people int) error {
	index, err := openIndexes.Get(e, engine.ID{})
	if err != nil {
		return err
	}
	if index.weights[author]+weightOf(people) > maxOpenWeight {
		return errManyOpen
	}
	return nil
}

// load returns the message and the state of an entry. The state is nil if the message is gone, or has another text.
func (o openAsk) load(e *engine.Engine) (engine.Message, *AskState, error) {
	m, err := e.Store().Message(o.of.Room, o.of.Message, engine.ID{})
	if errors.Is(err, engine.ErrNotFound) {
		return engine.Message{}, nil, nil
	}
	if err != nil || m.Deleted || AskVersion(m.Body) != o.version {
		return engine.Message{}, nil, err
	}
	state, err := AskOf(e, m)
	return m, state, err
}

// OwedBy returns the asks that wait for a user's answer: urgent ones first, and then the newest. It leaves out those
// of authors whom they block. Without open asks it costs one cached lookup, and otherwise a few for each in their rooms.
func OwedBy(ctx context.Context, e *engine.Engine, user engine.ID) ([]engine.Message, error) {
	index, err := openIndexes.Get(e, engine.ID{})
	if err != nil || len(index.byRoom) == 0 {
		return nil, err
	}
	blocked, err := e.BlocksOf(user)
	if err != nil {
		return nil, err
	}
	var open []openAsk
	err = e.EachOpenRoomOf(ctx, user, func(m engine.Membership) error {
		open = append(open, index.byRoom[m.Room]...)
		return nil
	})
	if err != nil {
		return nil, err
	}
	slices.SortFunc(open, compareOwed)

	var owed []engine.Message
	for _, o := range open {
		if blocked.Has(o.Author) {
			continue
		}
		m, state, err := o.load(e)
		if err != nil {
			return nil, err
		}
		if state != nil && state.Owes(user) {
			owed = append(owed, m)
		}
		if len(owed) == maxOwed {
			break
		}
	}
	return owed, nil
}

// maxOwed is the most asks that OwedBy returns.
const maxOwed = 20

func compareOwed(a, b openAsk) int {
	switch {
	case a.Urgent == b.Urgent:
		return b.of.Message.Compare(a.of.Message)
	case a.Urgent:
		return -1
	}
	return 1
}

// Close ends an ask without a decision, unless it has ended. It checks no rights.
func Close(ctx context.Context, e *engine.Engine, m engine.Message) error {
	state, err := AskOf(e, m)
	if err != nil || state == nil || !state.IsPending() {
		return err
	}
	_, err = e.Update(ctx, func(u *engine.Update) error { return storeClosing(u, m, state.terms.ballot(m.Body)) })
	return err
}
