package incoming

import (
	"context"
	"encoding/json"
	"errors"
	"strings"
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/features/polls"
	"github.com/klatch-chat/klatch/internal/lifecycle"
	"github.com/klatch-chat/klatch/internal/text/markup"
)

// Requests with the same key share a thread, until one says that the alert is resolved. The root's data has the
// newest state. Its body stays, because an edit would void the answers.
//
// Two requests that arrive at once may each start a thread, and each pages. That is better than none.

// alertThreads have the hash of the webhook and the key as their key.
var alertThreads = engine.RecordType[alertThread]{
	Name: "webhook.alert", Owner: lifecycle.Room, Key: lifecycle.Key{lifecycle.Other}, NoCopy: true,
	Refs: lifecycle.Refs{"root": lifecycle.Message, "ask": lifecycle.WeakMessage},
}

const (
	// threadLapse is the silence after which a key starts a new thread. Many tools never report that an alert is resolved.
	threadLapse = 24 * time.Hour
	// askAgainAfter is how long further requests of an alert ask nobody. For the same reason, an answer does not extend it.
	askAgainAfter = time.Hour
	stateLength   = 120 // characters
)

type alertThread struct {
	Root engine.ID   `json:"root"`
	Ask  engine.ID   `json:"ask,omitzero"` // the newest message that has asked for an answer
	At   engine.Time `json:"at"`           // of the last request

	Urgent bool `json:"urgent,omitempty"` // Ask is
	Firing int  `json:"firing,omitempty"` // as of the last request
}

// hasAskedFor reports whether a request has nothing new for the people whom the thread has asked.
func (t alertThread) hasAskedFor(a alert, now time.Time) bool {
	isRecent := !t.Ask.IsZero() && now.Sub(t.Ask.Time().Std()) < askAgainAfter
	isWorse := a.firing > t.Firing || a.ask != nil && a.ask.Urgent && !t.Urgent
	return isRecent && !isWorse
}

// alertState is data.klatch.alert of a root.
type alertState struct {
	Resolved bool        `json:"resolved"`
	Text     string      `json:"text"`
	At       engine.Time `json:"at"`
}

// postAlert posts a content, in the thread of its alert if it has one.
func (p poster) postAlert(ctx context.Context, c content, a alert) error {
	if a.key == "" {
		_, err := p.postContent(ctx, c.asking(a), engine.ID{})
		return err
	}
	key := engine.DerivedID("alert of "+p.ID.String(), a.key).String()
	thread, root, err := p.findThread(key)
	if err != nil {
		return err
	}
	if thread.hasAskedFor(a, p.engine.Now()) {
		a.ask = nil
	}
	if a.resolved || a.ask != nil {
		if err := p.closeAsk(ctx, thread.Ask); err != nil {
			return err
		}
	}
	m, err := p.postContent(ctx, c.asking(a), thread.Root)
	if err != nil {
		return err
	}
	if err := p.storeThread(ctx, key, thread, m, a); err != nil {
		return err
	}
	if thread.Root.IsZero() {
		return nil
	}
	return p.showState(ctx, root, m, a)
}

// findThread returns the thread that a key continues, and its root; zero if it starts a new one.
func (p poster) findThread(key string) (alertThread, engine.Message, error) {
	thread, found, err := alertThreads.Get(p.engine.Store(), engine.OfRoom(p.Room), key)
	if err != nil || !found || p.engine.Now().Sub(thread.At.Std()) > threadLapse {
		return alertThread{}, engine.Message{}, err
	}
	root, err := p.engine.Store().Message(p.Room, thread.Root, engine.ID{})
	if errors.Is(err, engine.ErrNotFound) || root.Deleted {
		return alertThread{}, engine.Message{}, nil
	}
	if err != nil {
		return alertThread{}, engine.Message{}, err
	}
	return thread, root, nil
}

// closeAsk ends the paging of a message, if there is one.
func (p poster) closeAsk(ctx context.Context, id engine.ID) error {
	if id.IsZero() {
		return nil
	}
	m, err := p.engine.Store().Message(p.Room, id, engine.ID{})
	if err != nil {
		return engine.IgnoreNotFound(err)
	}
	return engine.IgnoreNotFound(polls.Close(ctx, p.engine, m))
}

// storeThread notes that a thread has a new message, which may be its root.
func (p poster) storeThread(ctx context.Context, key string, thread alertThread, m engine.Message, a alert) error {
	if thread.Root.IsZero() {
		thread.Root = m.ID
	}
	if polls.LooksLikeAsk(m) {
		thread.Ask = m.ID
		thread.Urgent = a.ask.Urgent
	}
	thread.At = m.At
	thread.Firing = a.firing
	_, err := p.engine.Update(ctx, func(u *engine.Update) error {
		if a.resolved {
			return alertThreads.Remove(u, engine.OfRoom(p.Room), key)
		}
		return alertThreads.Set(u, engine.OfRoom(p.Room), key, thread)
	})
	return err
}

// showState puts the first line of the newest reply into the data of a root.
func (p poster) showState(ctx context.Context, root, reply engine.Message, a alert) error {
	var data struct {
		Own object `json:"klatch"`
	}
	if err := json.Unmarshal(root.Data, &data); err != nil || data.Own == nil { // it has none, or an administrator has replaced it
		data.Own = object{}
	}
	line, _, _ := strings.Cut(strings.TrimPrefix(reply.Body, content{}.asking(a).names), "\n")
	data.Own["alert"] = alertState{Resolved: a.resolved, Text: markup.Summary(line, stateLength), At: reply.At}
	text, err := json.Marshal(data)
	if err != nil {
		return err
	}
	_, _, err = p.engine.ChangeMessage(ctx, p.bot(), p.Room, root.ID, engine.MessageChange{Data: engine.AppData(text)})
	if isRefusal(err) { // the reply is stored, and a repeat would only post it twice
		return nil
	}
	return engine.IgnoreNotFound(err)
}
