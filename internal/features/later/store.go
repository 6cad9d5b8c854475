package later

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/lifecycle"
)

const (
	maxItems  = 100
	chunkSize = 3000 // bytes of text that fit into a record as base64
)

// References are weak because the text is its author's until it is sent, also if the room is gone.
var (
	items = engine.RecordType[item]{
		Name: "user.later", Owner: lifecycle.User, Key: lifecycle.Key{lifecycle.Other}, Limit: maxItems,
		Refs: lifecycle.Refs{"id": lifecycle.Other, "version": lifecycle.Other, "nonce": lifecycle.Other, "room": lifecycle.WeakRoom, "message": lifecycle.WeakMessage},
	}
	chunks = engine.RecordType[[]byte]{Name: "user.later-text", Owner: lifecycle.User, Key: lifecycle.Key{lifecycle.Other}}
	// index also finds the text of a version that has lost to another node's.
	index = engine.RecordType[entry]{
		Name: "server.later-due", Owner: lifecycle.Server,
		Refs: lifecycle.Refs{"id": lifecycle.Other, "version": lifecycle.Other, "user": lifecycle.User, "room": lifecycle.WeakRoom},
	}
)

// version names the records of one state of an item.
type version struct {
	ID      engine.ID   `json:"id"`
	Version engine.ID   `json:"version"`
	Due     engine.Time `json:"due"` // of the next attempt; if there is none, of the removal
	Chunks  int         `json:"chunks"`
}

type entry struct {
	version
	User engine.ID `json:"user"`
	Room engine.ID `json:"room,omitzero"` // to which it posts
}

type item struct {
	version
	Kind       string      `json:"kind"`
	At         engine.Time `json:"at"`
	Room       engine.ID   `json:"room,omitzero"`
	Message    engine.ID   `json:"message,omitzero"`
	ThreadOnly bool        `json:"thread_only,omitempty"`
	Link       string      `json:"link,omitempty"` // to the subject of a reminder
	Nonce      engine.ID   `json:"nonce"`          // the same in all versions until it has fired
	Confirmed  engine.Time `json:"confirmed"`      // when the user last changed it
	Failure    string      `json:"failure,omitempty"`
	Keep       bool        `json:"keep,omitempty"`
	Reminded   bool        `json:"reminded,omitempty"`

	body string
}

func (v version) indexKey() string { return fmt.Sprintf("%015d/%s", int64(v.Due), v.Version) }

func (v version) chunkKey(i int) string { return fmt.Sprintf("%s/%d", v.Version, i) }

func after(e *engine.Engine, d time.Duration) engine.Time {
	return engine.Time(e.Now().Add(d).UnixMilli())
}

// load returns an item with its text, or engine.ErrNotFound.
func load(from engine.Reader, user, id engine.ID) (item, error) {
	it, found, err := items.GetOf(from, user, id.String())
	var text []byte
	for i := 0; found && i < it.Chunks; i++ {
		var chunk []byte
		chunk, found, err = chunks.GetOf(from, user, it.chunkKey(i))
		text = append(text, chunk...)
	}
	if !found {
		return item{}, engine.FirstError(err, engine.ErrNotFound)
	}
	it.body = string(text)
	return it, nil
}

// save stores an item as a new version. A node that has its entry then has all the rest.
func (it item) save(u *engine.Update, user, newVersion engine.ID) error {
	owner := engine.OfUser(user)
	old, replaces, err := items.Get(u, owner, it.ID.String())
	it.Version, it.Chunks = newVersion, 0
	for chunk := range slices.Chunk([]byte(it.body), chunkSize) {
		err = cmp.Or(err, chunks.Set(u, owner, it.chunkKey(it.Chunks), chunk))
		it.Chunks++
	}
	due := entry{version: it.version, User: user}
	if it.Kind == kindMessage {
		due.Room = it.Room
	}
	err = cmp.Or(err, items.Set(u, owner, it.ID.String(), it), index.Set(u, engine.OfServer, it.indexKey(), due))
	if err != nil || !replaces {
		return err
	}
	return old.discard(u, user)
}

// discard removes the text and the entry of a version.
func (v version) discard(u *engine.Update, user engine.ID) (err error) {
	for i := range v.Chunks {
		err = cmp.Or(err, chunks.Remove(u, engine.OfUser(user), v.chunkKey(i)))
	}
	return cmp.Or(err, index.Remove(u, engine.OfServer, v.indexKey()))
}

func (v version) remove(u *engine.Update, user engine.ID) error {
	return cmp.Or(items.Remove(u, engine.OfUser(user), v.ID.String()), v.discard(u, user))
}

// removeOldestReminded makes room in a user's list, if that has a reminder that has fired.
func removeOldestReminded(u *engine.Update, user engine.ID) error {
	all, err := items.List(u, engine.OfUser(user))
	all = slices.DeleteFunc(all, func(r engine.Record[item]) bool { return !r.Value.Reminded })
	if err != nil || len(all) == 0 {
		return err
	}
	oldest := slices.MinFunc(all, func(a, b engine.Record[item]) int { return cmp.Compare(a.Value.At, b.Value.At) })
	return oldest.Value.remove(u, user)
}
