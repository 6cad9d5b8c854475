package engine

import (
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/time/rate"

	"github.com/klatch-chat/klatch/internal/lifecycle"
	"github.com/klatch-chat/klatch/internal/text/surrogate"
)

// A streamed message is written in small parts, such as the tokens of a language model. The log gets
// a post when it starts and one edit when it ends, which is all that older clients and nodes see. The
// text in between is in the memory of every node.
//
// # Guarantees
//
//   - A session receives the deltas of a stream after its post, before its end, and without gaps. The
//     first one has offset 0, also for a session that arrives later.
//   - A writer that passes offsets may repeat an append, and send each to any node. A node that lacks
//     text refuses the append; it never guesses.
//   - An acknowledged finish is an edit like any other (I1), and no interruption replaces it.
//   - Every stream ends. After streamTimeout without an append a node stores the text so far as an
//     interruption, also if the writer's node is gone or all nodes have restarted. It does so at once if the
//     author loses the right to post (stream_rights.go).
//   - Of two writers with one nonce and different names, the later one changes nothing, on any node, unless
//     the earlier one is gone (stream_takeover.go).
//
// An append is not durable. If every node that has it crashes, the writer must send it again.
//
// # Data flow
//
// Append adds to the text and relays the new part to the peers (stream_peers.go). Relaying may drop
// parts, so nodes compare lengths and ask for what they lack. A goroutine that runs while there are
// streams sends what is new to the sessions, once a tick (hub_streams.go). A record names each open
// stream, so that a node that starts knows which ones to watch.
//
// # Rejected alternatives
//
// Parts in the log: each costs a sync, and stays on every disk. One owner to which other nodes forward
// appends: the peers have no requests and responses, and the text would die with the owner. An edit
// for each part: readers and the store pay for the square of the length.

// StreamState says how far a streamed message is.
type StreamState string

// The states of a streamed message. A later edit leaves it without one.
const (
	StreamOpen        StreamState = "open"
	StreamFinished    StreamState = "finished"
	StreamInterrupted StreamState = "interrupted"
)

const (
	streamTick    = 50 * time.Millisecond // readers receive one delta of a stream in this time
	streamTimeout = time.Minute           // without an append
	personStream  = 10 * time.Minute      // the longest stream of a user who is no bot or administrator
	streamGrace   = 5 * time.Second       // for which other nodes leave the interruption to the writer's

	appendsPerSecond = 200 // of one stream
	streamsPerPerson = 4
	streamsPerBot    = 1000
	maxStreams       = 10_000
)

// openStreams has the room of each open stream, under the ID of its message. The records belong to a
// user without sessions, because every session that resumes would read those of the server.
var (
	openStreams = RecordType[ID]{
		Name: "stream.open", Owner: lifecycle.User, Key: lifecycle.Key{lifecycle.WeakMessage}, NoCopy: true,
		Refs: lifecycle.Refs{"": lifecycle.WeakRoom},
	}
	streamsOwner = OfUser(DerivedID("system", "streams"))
)

// stream is an open stream.
type stream struct {
	halves surrogate.Joiner

	id, room, author ID
	appends          *rate.Limiter
	appended         atomic.Int64 // bytes of JSON that this node has charged for
	until            time.Time    // zero: it stays open as long as it is written

	// Guarded by streams.mu.
	text      []byte        // only grows, so slices of it stay valid
	posted    int           // bytes that the post contains
	sent      int           // bytes that sessions have been sent; changes under hub.mu too
	changed   chan struct{} // closed when the text grows or the stream ends; nil unless somebody waits
	local     bool          // this node took the last append, or the post
	active    time.Time     // of the last append on any node
	announced time.Time     // when the length was last sent to the peers, or came from the writer's node
	lacking   bool          // a peer may have more text
	ending    bool          // an interruption is being stored
	doubted   bool          // its author may have lost the right to post
	forbidden bool          // they have

	conn      *WriterConn // of its writer; nil if that has none to this node
	heard     time.Time   // when a peer last reported on it
	abandoned bool        // the writer's node has announced that its connection is closed
	claimed   bool        // a writer has taken it over here, and the peers do not know yet
}

// streams holds the open streams of all nodes. Lock hub.mu first if you need both.
type streams struct {
	engine *Engine
	count  atomic.Int64 // len(open), so that a node without streams takes no lock
	ending chan struct{}
	wg     sync.WaitGroup

	mu       sync.Mutex
	open     map[ID]*stream
	byRoom   map[ID][]*stream
	byAuthor map[ID]int
	late     map[*Session][]*stream // of which a session has not been sent the beginning
	stale    []ID                   // streams that have ended, and may have left their record
	running  bool
	closed   bool
}

// interruptionsAtOnce bounds the goroutines that store interruptions.
const interruptionsAtOnce = 32

func newStreams(e *Engine) *streams {
	return &streams{
		engine: e, ending: make(chan struct{}, interruptionsAtOnce),
		open: map[ID]*stream{}, byRoom: map[ID][]*stream{}, byAuthor: map[ID]int{}, late: map[*Session][]*stream{},
	}
}

// load watches the streams that are open according to the store, and no others.
func (s *streams) load() error {
	list, err := openStreams.List(s.engine.store, streamsOwner)
	if err != nil {
		return err
	}
	listed := map[ID]bool{}
	for _, r := range list {
		id, err := ParseID(r.Key)
		if err != nil {
			continue // no node writes this
		}
		m, err := s.engine.store.Message(r.Value, id, ID{})
		if IgnoreNotFound(err) != nil {
			return err
		}
		if listed[id] = m.Stream == StreamOpen; listed[id] {
			s.watch(m, false)
		}
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	for id, st := range s.open {
		if !listed[id] {
			s.removeLocked(st)
		}
	}
	for id, open := range listed {
		if !open {
			s.markStaleLocked(id)
		}
	}
	return nil
}

// markStaleLocked makes the next tick remove the record of a stream, if it is still there.
func (s *streams) markStaleLocked(id ID) {
	s.stale = append(s.stale, id)
	s.startLocked()
}

func (s *streams) startLocked() {
	if !s.running && !s.closed {
		s.running = true
		s.wg.Go(s.run)
	}
}

// removeRecords removes the records of streams that have ended. After an error the next start does.
func (s *streams) removeRecords(ids []ID) {
	_ = s.engine.submit(write{size: len(ids) * WriteOverhead, done: func(Receipt, error) {}, prepare: func(b *Batch) (err error) {
		for i := 0; err == nil && i < len(ids); i++ {
			err = openStreams.RemoveIn(b, streamsOwner, ids[i].String())
		}
		return err
	}})
}

// noteEnd forgets the streams that an event ends. It precedes the event's notices.
func (s *streams) noteEnd(c committed) {
	if s.count.Load() == 0 {
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.doubtLocked(c)
	var ended []*stream
	switch p := c.Payload.(type) {
	case *Edited:
		if c.Origin == s.engine.Writer() { // its batch has removed the record
			s.removeLocked(s.open[p.Message])
		}
		ended = append(ended, s.open[p.Message])
	case *Deleted:
		ended = append(ended, s.open[p.Message])
	case *RoomDeleted:
		ended = slices.Clone(s.byRoom[c.Room])
	case *Expired:
		ended = slices.DeleteFunc(slices.Clone(s.byRoom[c.Room]), func(st *stream) bool { return st.id.Compare(p.Before) >= 0 })
	}
	for _, ref := range c.effects.Hidden {
		ended = append(ended, s.open[ref.Message])
	}
	for _, st := range ended {
		if st != nil && (c.Origin == s.engine.Writer() || st.local) { // a purge leaves the record, for example
			s.markStaleLocked(st.id)
		}
		s.removeLocked(st)
	}
}

// noteStart watches the stream that an event starts. It follows the event's notices.
func (s *streams) noteStart(c committed) {
	e := s.engine
	switch p := c.Payload.(type) {
	case *Posted:
		if !p.Stream {
			return
		}
		m, err := e.store.Message(c.Room, c.ID(), ID{})
		if err == nil && m.Stream == StreamOpen {
			s.watch(m, c.Origin == e.Writer())
		}
		if err == nil && len(c.effects.Hidden) > 0 {
			s.adoptLater(m)
		}
	case *Edited:
		if p.End != StreamFinished {
			return
		}
		if m, err := e.shownTwin(c.User, p.Message); err == nil {
			s.adoptLater(m)
		}
	}
}

// watch adds a stream, unless it is known.
func (s *streams) watch(m Message, local bool) {
	now := s.engine.now()
	st := &stream{
		id: m.ID, room: m.Room, author: m.User, appends: rate.NewLimiter(appendsPerSecond, 2*appendsPerSecond),
		text: []byte(m.Body), posted: len(m.Body), local: local, active: now, announced: now, heard: now,
		doubted: local || s.engine.cfg.Peers == nil,            // another node may know of a membership that this one lacks
		lacking: !local && now.Sub(m.At.Std()) > announceEvery, // else an announcement is due soon
	}
	if u, err := s.engine.store.User(m.User); err == nil && !s.engine.streamsFreely(&u) {
		st.until = now.Add(personStream) // or people could show text that no log, search or webhook has
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.open[m.ID] != nil || s.closed {
		return
	}
	s.open[st.id], s.byRoom[st.room] = st, append(s.byRoom[st.room], st)
	s.byAuthor[st.author]++
	s.count.Add(1)
	s.startLocked()
}

// removeLocked forgets a stream, which may be nil.
func (s *streams) removeLocked(st *stream) {
	if st == nil || s.open[st.id] != st {
		return
	}
	delete(s.open, st.id)
	if s.byRoom[st.room] = remove(s.byRoom[st.room], slices.Index(s.byRoom[st.room], st)); len(s.byRoom[st.room]) == 0 {
		delete(s.byRoom, st.room)
	}
	if s.byAuthor[st.author]--; s.byAuthor[st.author] == 0 {
		delete(s.byAuthor, st.author)
	}
	s.count.Add(-1)
	st.wakeLocked()
}

// touchLocked starts the timeout again, unless it would then end after until.
func (st *stream) touchLocked(now time.Time) {
	if st.until.IsZero() || now.Add(streamTimeout).Before(st.until) {
		st.active = now
	}
}

func (st *stream) wakeLocked() {
	if st.changed != nil {
		close(st.changed)
		st.changed = nil
	}
}

// extendLocked adds the new part of a text that begins at an offset within the stream's. It returns
// false if the two differ where they overlap.
func (st *stream) extendLocked(offset int, text string) bool {
	overlap := min(len(st.text)-offset, len(text))
	if string(st.text[offset:offset+overlap]) != text[:overlap] {
		return false
	}
	if overlap < len(text) {
		st.text = append(st.text, text[overlap:]...)
		st.wakeLocked()
	}
	return true
}

func (s *streams) find(id ID) *stream {
	if s.count.Load() == 0 {
		return nil
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.open[id]
}

// fill gives a message that is being streamed the text so far.
func (s *streams) fill(m *Message) {
	if m.Stream != StreamOpen {
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if st := s.open[m.ID]; st != nil {
		m.Body = string(st.text)
	}
}

func (s *streams) fillPage(p Page, err error) (Page, error) {
	for i := range p.Items {
		s.fill(&p.Items[i])
	}
	return p, err
}

// Streaming reports whether a room has an open stream. Its messages then change without a write, so
// they must not be served from a cache.
func (e *Engine) Streaming(room ID) bool {
	s := e.streams
	if s.count.Load() == 0 {
		return false
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	return len(s.byRoom[room]) > 0
}

// run does the periodic work until no stream is open.
func (s *streams) run() {
	tick := time.NewTicker(streamTick)
	defer tick.Stop()
	for range tick.C {
		s.engine.hub.sendDeltas()
		if stale := s.takeStale(); len(stale) > 0 {
			s.removeRecords(stale)
		}
		s.checkDoubted()
		syncs, idle, more := s.due()
		for _, n := range syncs {
			s.engine.relay(n)
		}
		for _, st := range idle {
			s.wg.Go(func() { s.interrupt(st) })
		}
		if !more {
			return
		}
	}
}

// staleAtOnce is how many records one write removes.
const staleAtOnce = 500

func (s *streams) takeStale() (ids []ID) {
	s.mu.Lock()
	defer s.mu.Unlock()
	n := min(len(s.stale), staleAtOnce)
	ids, s.stale = s.stale[:n], s.stale[n:]
	return ids
}

// due returns what to send to the peers, and the streams to interrupt.
func (s *streams) due() (syncs []*StreamSync, idle []*stream, more bool) {
	e := s.engine
	now, current := e.now(), e.cfg.Peers == nil || e.cfg.Peers.Ready()
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.running = len(s.open)+len(s.stale) > 0 && !s.closed; !s.running {
		clear(s.late)
		return nil, nil, false
	}
	for _, st := range s.open {
		if n := st.syncLocked(now); n != nil {
			syncs = append(syncs, n)
		}
		timeout := streamTimeout
		if !st.local && e.cfg.Peers != nil {
			timeout += streamGrace
		}
		if current && !st.ending && (st.forbidden || now.Sub(st.active) >= timeout) && len(s.ending) < cap(s.ending) {
			s.ending <- struct{}{} // only this goroutine sends, so there is room
			st.ending, idle = true, append(idle, st)
		}
	}
	return syncs, idle, true
}

// close stops the goroutines. The streams stay open in the store, for their writers to continue.
func (s *streams) close() {
	s.mu.Lock()
	s.closed = true
	s.mu.Unlock()
	s.wg.Wait()
}

// FillStream gives a message that is being streamed the text that it has so far.
func (e *Engine) FillStream(m *Message) { e.streams.fill(m) }
