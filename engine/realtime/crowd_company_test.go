package realtime

import (
	"context"
	"encoding/json"
	"fmt"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/engine/client"
	"github.com/klatch-chat/klatch/internal/features/accounts"
	"github.com/klatch-chat/klatch/internal/testenv/pipenet"
)

// company is a permission scene with a crowd in its room. Everybody is connected, and has reacted to the
// scene's message and voted in it. It needs a synctest bubble.
type company struct {
	*scene
	pages  []*crowdPage
	lobby  engine.ID   // the room that new accounts join
	intact engine.Room // the room as it was created
	poll   engine.ID   // zero once a call may have spoiled it
	costs  map[string]crowdCost
}

// What a page has on screen.
const (
	viewRoom    = "watches the room" // and its members, and the callers
	viewNothing = "watches nothing"
	viewOutside = "is not in the room" // but watches it
)

// crowdPage is a watching session without a socket.
type crowdPage struct {
	account
	view    string
	watch   *engine.Watch
	session *engine.Session

	mu     sync.Mutex
	frames []string
}

func (p *crowdPage) FirstWatch() *engine.Watch      { return p.watch }
func (*crowdPage) DirectMarkersOnly() bool          { return true }
func (*crowdPage) Drained(context.Context) error    { return nil }
func (p *crowdPage) Close(engine.CloseCode, string) { p.Send([]byte("close")) }

func (p *crowdPage) Send(frame []byte) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if !strings.HasPrefix(string(frame), "checkpoint") {
		p.frames = append(p.frames, string(frame))
	}
}

func (p *crowdPage) take() (frames []string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	frames, p.frames = p.frames, nil
	return frames
}

// subjectWire reduces a frame to its type and its subject.
type subjectWire struct{}

func (subjectWire) Encode(notice any) []byte {
	var f struct{ Type, ID, Room, Emoji string }
	if err := json.Unmarshal(must(json.Marshal(notice)), &f); err != nil {
		panic(err)
	}
	if f.Type == "guests_changed" {
		f.ID = f.Room
	}
	return []byte(f.Type + " " + f.ID + f.Emoji)
}

func newCompany(t *testing.T, picture []byte, size int) *company {
	h := newHouseOf(t, picture, nodeConfig{pipes: pipenet.Listen(), memory: 256 << 20}) // evictions are random, and a miss counts more reads
	c := &company{scene: &scene{house: h, t: t, kind: "public", author: h.people["author"]}, costs: map[string]crowdCost{}}
	for i := range size + 1 {
		c.pages = append(c.pages, &crowdPage{account: h.register(fmt.Sprint("person", i)), view: []string{viewRoom, viewNothing}[i%2], watch: &engine.Watch{}})
		c.open(c.pages[i], "")
	}
	c.pages[size].view = viewOutside
	c.lobby = must(c.store.RoomsOf(c.author.ID, engine.ID{}, 1))[0].Room
	c.request(c.rest, c.pages[size].token, "POST", "/rooms/"+c.lobby.String()+"/leave", "")
	for _, blocker := range []account{h.people["member"], c.pages[0].account} {
		c.request(c.rest, blocker.token, "PUT", "/me/blocks/person9", "")
	}
	return c
}

func (c *company) members() []*crowdPage { return c.pages[:len(c.pages)-1] }

func (c *company) open(p *crowdPage, cursor string) {
	var err error
	p.session, err = c.fixture.Connect(c.t.Context(), p.who, p, subjectWire{}, cursor)
	noError(c.t, err)
	c.t.Cleanup(p.session.Close)
}

// restore replaces what the last call has changed of the scene.
func (c *company) restore() {
	room, err := c.store.Room(c.room)
	if room.Members = 0; err != nil || room != c.intact {
		c.replaceRoom()
	}
	for name, role := range map[string]engine.Role{
		"author": engine.RoleMember, "member": engine.RoleMember, "mod": engine.RoleModerator, "moderator": engine.RoleModerator,
		"stranger": engine.RoleNone, "outsider": engine.RoleNone,
	} {
		if must(c.store.Role(c.room, c.people[name].ID)) != role {
			c.role(c.people[name], role)
		}
	}
	c.message, c.own = c.poll, c.poll
}

func (c *company) replaceRoom() {
	if _, err := c.store.Room(c.room); err == nil {
		c.operate("DELETE", "/admin/rooms/"+c.room.String(), "")
	}
	c.room, c.poll = c.fixture.AddRoom(c.fresh("room"), c.as("owner")), engine.ID{}
	c.intact = must(c.store.Room(c.room))
	c.intact.Members = 0
	c.forAll(func(b *engine.Batch, p *crowdPage) error { return b.SetRole(c.room, p.ID, engine.RoleMember, p.ID) })
	rooms := []engine.ID{c.room, c.lobby}
	watches := map[string]*engine.Watch{
		viewRoom:    must(engine.NewWatch(rooms, rooms, []engine.ID{c.people["member"].ID, c.author.ID})),
		viewNothing: {}, viewOutside: {Rooms: rooms, Members: rooms},
	}
	for _, p := range c.pages {
		p.watch = watches[p.view]
		p.watch.Details = true
		noError(c.t, engine.SetWatch(p.session, p.watch))
	}
}

// forAll writes something for each member, in one batch.
func (c *company) forAll(write func(*engine.Batch, *crowdPage) error) {
	_, err := c.fixture.Write(c.t.Context(), func(b *engine.Batch) (err error) {
		for _, p := range c.members() {
			err = engine.FirstError(err, write(b, p))
		}
		return err
	})
	noError(c.t, err)
}

func (c *company) postPoll() {
	c.polls = true
	c.poll = c.say(c.author.who)
	c.message, c.own = c.poll, c.poll
}

func (c *company) pollPath() string { return fmt.Sprintf("/rooms/%s/messages/%s", c.room, c.poll) }

// fillPoll posts a poll. Everybody reacts, and votes as its author does.
func (c *company) fillPoll() {
	c.postPoll()
	c.request(c.rest, c.author.token, "PUT", c.pollPath()+"/poll/vote", `{"options":[0]}`)
	first := must(c.store.MessageRecords(c.room, c.poll, "message.poll", ""))[0]
	c.forAll(func(b *engine.Batch, p *crowdPage) error {
		vote := first
		vote.Key = p.ID.String()
		return engine.FirstError(
			b.Append(&engine.Event{Kind: engine.KindRecordSet, Room: c.room, Payload: &vote}),
			b.Append(&engine.Event{Kind: engine.KindReacted, Room: c.room, User: p.ID, Payload: &engine.Reacted{Message: c.poll, Emoji: "👍"}}))
	})
}

// call measures a row of the permission table, as the least privileged caller for whom it succeeds.
func (c *company) call(p permission) {
	c.restore()
	if c.who = p.leastCaller(); c.who == "member" && p.variant == ownOnly {
		c.caller = c.author
	} else {
		c.caller = c.people[c.who]
	}
	if c.caller.token != "" { // some calls need a recent sign-in, and some end all others
		var err error
		_, c.caller.token, err = accounts.Login(c.t.Context(), c.engine, c.caller.Username, "correct horse", "")
		noError(c.t, err)
	}
	c.chooseMessage(p)
	var call func() string
	if p.method != "" {
		send := c.prepareREST(p)
		call = func() string { return fmt.Sprint(send().Code) }
	} else {
		c.prepare(p)
		r := c.raw(client.JSON)
		defer r.conn.NetConn().Close()
		r.hello(c.caller, "")
		call = func() string {
			c.sendFrame(r, p)
			return r.outcome(false)
		}
	}
	c.measure(p.String(), c.who, 1, func() {
		if got, want := call(), p.cells[c.who][0]; got != strings.Fields(want)[0] {
			c.t.Errorf("%s as %s: %s, want %s", p, c.who, got, want)
		}
	})
	if c.streams {
		c.operate("DELETE", "/admin/messages/"+c.message.String(), "")
	}
	m, err := c.store.Message(c.room, c.poll, engine.ID{})
	if c.streams = false; err != nil || m.EditedAt != 0 || len(m.Reactions) == 0 || !strings.Contains(string(m.Data), "poll") || strings.HasSuffix(p.target, "/close") {
		c.poll = engine.ID{}
	}
	if must(c.store.Role(c.room, c.pages[len(c.pages)-1].ID)) != engine.RoleNone {
		c.intact = engine.Room{}
	}
}

func (c *company) chooseMessage(p permission) {
	if c.poll.IsZero() {
		c.fillPoll()
	}
	if c.streams = p.needsStream(); c.streams {
		c.message = c.say(c.author.who)
		c.own = c.message
	}
	c.replyFor(p)
	c.askFor(p)
	c.botFor(p)
}

// When a frame arrives.
const (
	atOnce = iota
	atTimer
	atCheckpoint
	arrivalTimes
)

// arrivals is the frames of one page.
type arrivals [arrivalTimes][]string

// collect lets the timers of presence and folds run, and returns what each page has received.
func (c *company) collect() []arrivals {
	all := make([]arrivals, len(c.pages))
	for when := range arrivalTimes {
		if when == atTimer {
			time.Sleep(3 * time.Second)
		}
		synctest.Wait()
		for i, p := range c.pages {
			if when == atCheckpoint {
				p.session.Checkpoint()
			}
			all[i][when] = p.take()
		}
	}
	return all
}

// reads counts what the store has looked at, also in its cache.
func (c *company) reads() int {
	m := c.store.Metrics()
	return int(m.Seeks + m.Steps + m.RecordHits)
}
