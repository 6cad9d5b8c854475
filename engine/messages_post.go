package engine

import (
	"context"
	"errors"
	"strings"
	"time"
)

// NewMessage is a message to post.
type NewMessage struct {
	Room    ID
	Body    string
	Nonce   string // makes repeating the post safe; unique for each user and room within a day
	ReplyTo ID
	Data    string // of the app: any JSON value; empty or null for none
	// Attachments are uploads of the author.
	Attachments []NewAttachment
	// Stream starts a streamed message: Append continues Body, which may be empty, until Finish.
	Stream bool
	// ThreadOnly keeps a reply out of the room's timeline and counts.
	ThreadOnly bool
	// Writer names the process that writes a stream. A start with the nonce of another writer's is a conflict,
	// unless that writer is gone and has not finished.
	Writer string
	// Unattended says that the author is not at a screen. A first post in a direct room then does not
	// move their read marker.
	Unattended bool
	// EventLine permits a message of package eventline. The caller knows that it is true.
	EventLine bool
}

// Post stores a message. It returns when the message is durable and published, and its
// write concern holds.
func (e *Engine) Post(ctx context.Context, who *Identity, n NewMessage) (Message, Receipt, error) {
	return awaitPost(ctx, func(done func(Message, Receipt, error)) { e.post(ctx, who, n, done) })
}

// awaitPost starts a post, and waits for its result.
func awaitPost(ctx context.Context, start func(done func(Message, Receipt, error))) (Message, Receipt, error) {
	type answer struct {
		m       Message
		receipt Receipt
		err     error
	}
	done := make(chan answer, 1)
	start(func(m Message, receipt Receipt, err error) { done <- answer{m, receipt, err} })
	select {
	case a := <-done:
		return a.m, a.receipt, a.err
	case <-ctx.Done():
		return Message{}, Receipt{}, &Error{Code: CodeUnavailable, Message: "timed out or cancelled; repeat the post with its nonce", Err: ctx.Err()}
	}
}

// PostAsync is Post without waiting. It calls done once: before it returns, or later from
// any goroutine, when the message is published and its write concern holds. done must not
// block. In a cluster, a post with files does wait until other nodes have confirmed those.
// Every post waits for Config.BeforePost.
func (e *Engine) PostAsync(who *Identity, n NewMessage, done func(Message, Receipt, error)) {
	e.post(context.Background(), who, n, done)
}

// post is a checked post, ready for the committer.
type post struct {
	event   *Event
	known   bool          // its author has taken part in the room before
	direct  bool          // it is for a direct room, which it may reopen
	repeats bool          // it has skipped a check, such as Config.BeforePost, so it must not be stored
	streams int           // how many open ones its author may have, if it starts a stream
	slow    time.Duration // how long its author must wait between posts
	pace    *Pace         // nil unless its author is a newcomer
	begun   time.Time     // zero: it is not measured
	records []PostRecords
}

// post checks a message, and queues it for the committer.
func (e *Engine) post(ctx context.Context, who *Identity, n NewMessage, done func(Message, Receipt, error)) {
	p, err := e.admitPost(ctx, who, n)
	if err != nil {
		done(Message{}, Receipt{}, err)
		return
	}
	files := p.event.Payload.(*Posted).Files
	if len(files) == 0 {
		e.submitPost(p, done)
		return
	}
	level, err := e.securePost(who.User, n, files)
	if err != nil {
		done(Message{}, Receipt{}, err)
		return
	}
	e.submitPost(p, func(m Message, r Receipt, err error) { done(m, AtMost(r, level), err) })
}

// admitPost is newPost, followed by Config.BeforePost and the rules that it could affect.
func (e *Engine) admitPost(ctx context.Context, who *Identity, n NewMessage) (post, error) {
	begun := time.Now()
	p, err := e.newPost(who, n)
	if err != nil {
		return post{}, err
	}
	if e.cfg.BeforePost != nil {
		p, err = e.hookPost(ctx, who, n, p)
		if err != nil {
			return post{}, err
		}
	}
	if p.event.Payload.(*Posted).isEventLine() {
		if !n.EventLine {
			return post{}, errEventLine
		}
		p.slow = 0
	}
	if err := e.addPostRecords(who, n, &p); err != nil {
		return post{}, err
	}
	if n.Unattended {
		p.known = true
	}
	p.begun = begun
	return p, nil
}

// submitPost gives the result of newPost to the committer.
func (e *Engine) submitPost(p post, done func(Message, Receipt, error)) {
	ev := p.event
	begun := p.begun
	var first *Message // the earlier post with the same nonce
	err := e.submit(write{
		size: WriteOverhead + len(ev.Data),
		prepare: func(b *Batch) error {
			earlier, err := e.repeatedPost(b, ev)
			if err != nil {
				return err
			}
			if earlier != nil {
				first = earlier
				return nil
			}
			return e.appendPost(b, p)
		},
		done: func(r Receipt, err error) {
			if !begun.IsZero() {
				e.commits.postTime.Observe(time.Since(begun).Seconds())
			}
			switch {
			case err != nil:
				done(Message{}, Receipt{}, err)
			case first != nil:
				done(*first, r, nil)
			default:
				done(e.shownMessage(ev, ev.Payload.(*Posted)), r, nil)
			}
		},
	})
	if err != nil {
		done(Message{}, Receipt{}, err)
	}
}

// repeatedPost returns the message that was posted with the same nonce, or nil. It runs in the committer.
func (e *Engine) repeatedPost(b *Batch, ev *Event) (*Message, error) {
	if ev.Payload.(*Posted).Nonce == "" {
		return nil, nil
	}
	sameBody := e.cfg.BeforePost == nil || ev.User == SystemUserID // the hook may have changed the first one
	return e.firstOf(b, ev, sameBody)
}

// appendPost checks the limits that depend on earlier writes, and adds a post's events to the batch. It runs
// in the committer.
func (e *Engine) appendPost(b *Batch, p post) error {
	ev := p.event
	if p.repeats { // the nonce has just expired: the next attempt runs the hook
		return ErrUnavailable
	}
	if p.slow > 0 {
		if err := e.admitSlow(b, ev, p.slow); err != nil {
			return err
		}
	}
	if p.streams > 0 {
		if err := e.streams.admit(b, ev.User, p.streams); err != nil {
			return err
		}
	}
	newcomer, err := e.admitNewcomerPost(b, ev, p.pace)
	if err != nil {
		return err
	}

	if p.direct {
		if err := b.reopenBy(ev.Room, ev.User); err != nil {
			return err
		}
	}
	if err := b.Append(ev); err != nil {
		return err
	}
	files := attached(ev)
	if files != nil {
		if err := b.Append(files); err != nil {
			return err
		}
	}
	for _, store := range p.records {
		if err := store(b, ev); err != nil {
			return err
		}
	}
	if ev.Payload.(*Posted).Stream {
		if err := openStreams.SetIn(b, streamsOwner, ev.ID().String(), ev.Room); err != nil {
			return err
		}
	}
	if p.slow > 0 {
		if err := slowPosts.SetIn(b, OfUser(ev.User), ev.Room.String(), Time(e.now().UnixMilli())); err != nil {
			return err
		}
	}
	if err := newcomer.store(b, ev); err != nil {
		return err
	}
	if p.known {
		return nil
	}
	return b.Append(&Event{Kind: KindRead, Room: ev.Room, User: ev.User, Payload: &Read{Message: ev.ID()}})
}

// newPost checks a post and its author's rights.
func (e *Engine) newPost(who *Identity, n NewMessage) (post, error) {
	data, err := e.checkPost(n)
	if err != nil {
		return post{}, err
	}
	act := ActPost
	if n.ThreadOnly && !n.Stream {
		act = ActReply
	}
	room, role, err := e.Enter(who, n.Room, act)
	if err != nil {
		return post{}, err
	}
	if err := e.acceptsNewPost(who.User, room); err != nil {
		return post{}, err
	}

	p := post{direct: room.Direct}
	p.slow, err = e.slowModeOf(who, room, role)
	if err != nil {
		return post{}, err
	}
	p.pace, err = e.paceOfPost(who.User, room, &n)
	if err != nil {
		return post{}, err
	}
	if n.Stream {
		p.streams, err = e.streamLimit(who.User)
		if err != nil {
			return post{}, err
		}
	}
	p.event, err = e.postEvent(who, n, data)
	if err != nil {
		return post{}, err
	}
	if err := e.chargePost(who, p.event); err != nil {
		return post{}, err
	}
	p.known, err = e.takesPart(room, who.User)
	if err != nil {
		return post{}, err
	}
	return p, nil
}

var errNoRecipient = &Error{Code: CodeConflict, Message: "nobody would read this message: the other accounts of this direct room are deleted"}

// acceptsNewPost is acceptsPost, and also refuses a post whose recipients are all deleted.
// A deletion ends their memberships, so it reads accounts only if the author is the last member.
func (e *Engine) acceptsNewPost(author ID, r Room) error {
	if !r.Direct || r.Members > 1 {
		return e.acceptsPost(author, r)
	}
	users, err := e.partiesOf(r)
	if err != nil {
		return err
	}
	deleted := 0
	for _, user := range users {
		if user == author {
			continue
		}
		standing, err := e.store.Standing(user)
		if IgnoreNotFound(err) != nil {
			return err
		}
		if standing.Deleted {
			deleted++
		}
	}
	if deleted > 0 && deleted == len(users)-1 {
		return errNoRecipient
	}
	return e.acceptedBy(users, author, r)
}

func (n *NewMessage) hasFiles() bool { return len(n.Attachments) > 0 }

// checkPost checks the form of a post, and returns its data as it is stored.
func (e *Engine) checkPost(n NewMessage) (string, error) {
	blankStart := n.Stream && len(n.Body) <= e.cfg.MaxMessage && strings.TrimSpace(n.Body) == "" // a first token may be a space
	if !blankStart {
		if err := e.checkBody(n.Body, n.hasFiles() || n.Stream); err != nil {
			return "", err
		}
	}
	if err := CheckText("nonce", n.Nonce, 0, maxNonce); err != nil {
		return "", err
	}
	data, err := CompactData(n.Data)
	if err != nil {
		return "", err
	}
	if n.ThreadOnly && n.ReplyTo.IsZero() {
		return "", InvalidField("reply_to", "required", "thread_only needs reply_to: the root of the thread")
	}
	if n.Writer == "" {
		return data, nil
	}
	if !n.Stream {
		return "", InvalidField("stream", "required", "writer needs stream")
	}
	if err := CheckText("writer", n.Writer, 1, maxNonce); err != nil {
		return "", err
	}
	return data, nil
}

// postEvent returns the event of a post. It encodes it here, so that the committer need not.
func (e *Engine) postEvent(who *Identity, n NewMessage, data string) (*Event, error) {
	if err := e.checkData(who.User, data); err != nil {
		return nil, err
	}
	if !n.ReplyTo.IsZero() {
		_, err := e.ThreadRoot(n.Room, n.ReplyTo, ID{})
		if errors.Is(err, ErrNotFound) {
			return nil, InvalidField("reply_to", "unknown", "the room has no such message")
		}
		if err != nil {
			return nil, err
		}
	}

	p := &Posted{Body: n.Body, Nonce: n.Nonce, ReplyTo: n.ReplyTo, Data: data, Stream: n.Stream, ThreadOnly: n.ThreadOnly, Writer: n.Writer}
	var err error
	if n.hasFiles() {
		p.Files, err = e.attachments(who, n)
		if err != nil {
			return nil, err
		}
	}
	p.Mentions, p.Everyone, err = e.postedMentions(who, n.Room, n.Body)
	if err != nil {
		return nil, err
	}
	if p.isEventLine() { // its one name is a user's, even if a group or the whole room has it too
		p.Mentions = p.Mentions[:min(1, len(p.Mentions))]
		p.Everyone = false
	}

	encoded, err := e.store.EncodePayload(p)
	if err != nil {
		return nil, err
	}
	return &Event{Kind: KindPosted, Room: n.Room, User: who.User, Payload: p, Data: encoded}, nil
}
