package engine

import (
	"context"
	"errors"
	"fmt"
	"runtime/debug"
	"time"
)

// Config.BeforePost runs between the checks of a post or edit and its submission to the committer.
// The caller waits for it, which keeps the posts of one connection in order. No lock is held, so it
// delays nobody else. Everything is checked again afterwards: the body may be new, and the author
// may have lost the right to post in the meantime.
//
// A post that repeats a nonce skips the hook, because a second run could return another body or
// reject a message that is already stored. The log has only the changed body, so with a hook a
// repeat is recognised by its nonce, parent, data and files, and its body is not compared.

// hookTimeout limits how long a request waits for Config.BeforePost.
const hookTimeout = 5 * time.Second

// MessageDetails is a message with its author and room.
type MessageDetails struct {
	Message
	Author  Account
	InRoom  Room
	RoomKey string // empty if the room has none
}

// Details looks up the author and the room of a message. It checks no permissions, and skips
// IDs that are zero.
func (e *Engine) Details(m Message) (d MessageDetails, err error) {
	d.Message = m
	if !m.User.IsZero() {
		d.Author, err = e.LoadAccount(m.User)
	}
	if err != nil || m.Room.IsZero() {
		return d, err
	}
	if d.InRoom, err = e.store.Room(m.Room); err != nil {
		return d, err
	}
	d.RoomKey, err = e.KeyOf(m.Room)
	return d, err
}

// hookPost passes the result of newPost through Config.BeforePost.
func (e *Engine) hookPost(ctx context.Context, who *Identity, n NewMessage, p post) (post, error) {
	var err error
	if p.repeats, err = e.nonceUsed(who.User, n); err != nil || p.repeats {
		return p, err
	}
	if n.Body, err = e.runHook(ctx, draftOf(p.event)); err != nil {
		return p, err
	}
	return e.newPost(who, n)
}

func draftOf(ev *Event) Message {
	p := ev.Payload.(*Posted)
	m := Message{Room: ev.Room, User: ev.User, Body: p.Body, ReplyTo: p.ReplyTo, Data: p.AppData(), Files: p.Files}
	if p.Stream {
		m.Stream = StreamOpen
	}
	return m
}

// nonceUsed reports whether the store has a message that the committer will return for a post.
func (e *Engine) nonceUsed(user ID, n NewMessage) (bool, error) {
	if n.Nonce == "" {
		return false, nil
	}
	refs, _, err := e.store.Nonce(user, n.Nonce)
	if refs = inRoom(refs, n.Room); err != nil || len(refs) == 0 {
		return false, err
	}
	return e.now().Sub(refs[len(refs)-1].Message.Time().Std()) < nonceWindow, nil
}

// runHook returns the body that Config.BeforePost wants for a message. The hook has its own
// goroutine, so that one that ignores its context cannot hold the request.
func (e *Engine) runHook(ctx context.Context, m Message) (string, error) {
	d, err := e.Details(m)
	if err != nil {
		return "", err
	}
	ctx, cancel := context.WithTimeout(ctx, hookTimeout)
	defer cancel()
	var body string
	done := make(chan error, 1)
	go func() {
		err := errors.New("its goroutine exited")
		defer func() {
			if p := recover(); p != nil {
				err = fmt.Errorf("panic: %v\n%s", p, debug.Stack())
			}
			done <- err
		}()
		body, err = e.cfg.BeforePost(ctx, d)
	}()
	select {
	case err = <-done:
		if err == nil {
			return body, nil
		}
	case <-ctx.Done():
		err = fmt.Errorf("no result within %s: %w", hookTimeout, ctx.Err())
	}
	if AsError(err).Code == CodeForbidden {
		return "", err
	}
	// Not CodeUnavailable: clients would repeat the post, and all their later posts would wait.
	return "", &Error{Code: CodeInternal, Message: "the BeforePost hook failed", Err: err}
}
