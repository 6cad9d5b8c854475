package interactions

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/feature"
)

const maxOpen = 4 * waitingPerBot // of one listener, from all nodes

// InteractionNotice is a press or a command, for one of the bot's connections that have sent listen. Send answer
// within 10 seconds. It is not replayed.
type InteractionNotice struct {
	Type string `json:"type"` // interaction
	Interaction
}

// Listener is a connection on which a bot receives interactions, and answers them.
type Listener struct {
	dispatcher *dispatcher
	who        *engine.Identity
	send       func(*InteractionNotice) bool

	mu   sync.Mutex
	open map[engine.ID]delivery // without an answer yet; nil after Close
}

type delivery struct {
	at     time.Time
	remote bool // another node waits for it
}

// MayListen returns why a caller who has passed feature.RoomWrite receives no interactions.
func MayListen(e *engine.Engine, who *engine.Identity) error { return requireBot(e, who.User) }

// Listen adds a connection of a caller who may listen. send must not block, and returns false if the client is too far behind.
func Listen(e *engine.Engine, who *engine.Identity, send func(*InteractionNotice) bool) *Listener {
	d := dispatcherOf(e)
	l := &Listener{dispatcher: d, who: who, send: send, open: map[engine.ID]delivery{}}
	d.mu.Lock()
	defer d.mu.Unlock()
	for _, bot := range l.bots() {
		d.listeners[bot] = append(slices.Clip(d.listeners[bot]), l)
	}
	return l
}

// bots returns the accounts for which the listener answers.
func (l *Listener) bots() []engine.ID {
	if scope := engine.ScopeOf(l.who); scope != nil && scope.Backend {
		return []engine.ID{l.who.User, engine.SystemUserID}
	}
	return []engine.ID{l.who.User}
}

// Close removes the listener. Its interactions keep waiting: a bot that renews its token answers on a new connection.
func (l *Listener) Close() {
	d := l.dispatcher
	d.mu.Lock()
	for _, bot := range l.bots() {
		d.listeners[bot] = slices.DeleteFunc(slices.Clone(d.listeners[bot]), func(other *Listener) bool { return other == l })
		if len(d.listeners[bot]) == 0 {
			delete(d.listeners, bot)
		}
	}
	d.mu.Unlock()
	l.mu.Lock()
	defer l.mu.Unlock()
	l.open = nil
}

// listenerFor chooses a listener by an interaction's ID, so that a repeat reaches the same replica. It returns
// nil if this node has none.
func (d *dispatcher) listenerFor(id, bot, room engine.ID) *Listener {
	d.mu.Lock()
	all := d.listeners[bot]
	d.mu.Unlock()
	for n := range all {
		if l := all[(int(id[len(id)-1])+n)%len(all)]; l.covers(bot, room) {
			return l
		}
	}
	return nil
}

// covers reports whether the listener's token is valid now, for a bot in a room.
func (l *Listener) covers(bot, room engine.ID) bool {
	e, scope := l.dispatcher.engine, engine.ScopeOf(l.who)
	switch {
	case scope.HasRooms() && !slices.Contains(scope.Rooms, room):
		return false
	case !l.who.Expires.IsZero() && !e.Now().Before(l.who.Expires):
		return false
	}
	return e.CheckIdentity(l.who) == nil && (bot == l.who.User || feature.IsBackend(e, l.who))
}

func (l *Listener) deliver(i Interaction, remote bool) {
	e := l.dispatcher.engine
	if !e.Config().ShowSubjects && e.Administers(l.who) != nil {
		i.User.Subject = ""
	}
	if failure := l.admit(i.ID, remote); failure != "" {
		l.dispatcher.settle(i.ID, outcome{Failure: failure}, remote)
	} else if !l.send(&InteractionNotice{"interaction", i}) {
		l.settle(i.ID, outcome{Failure: busy})
	}
}

func (l *Listener) admit(id engine.ID, remote bool) (failure string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if len(l.open) >= maxOpen {
		l.expireLocked()
	}
	switch {
	case l.open == nil:
		return offline
	case len(l.open) >= maxOpen:
		return busy
	}
	l.open[id] = delivery{time.Now(), remote || l.open[id].remote}
	return ""
}

func (l *Listener) expireLocked() {
	limit := time.Now().Add(-answerTimeout)
	maps.DeleteFunc(l.open, func(_ engine.ID, sent delivery) bool { return !sent.at.After(limit) })
}

// Owes reports whether the listener has received an interaction, and has not answered it.
func (l *Listener) Owes(id engine.ID) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	_, open := l.open[id]
	return open
}

var errLongAnswer = feature.Invalid("body", "too_long", fmt.Sprintf("an answer may have at most %d bytes", maxAnswer))

// Answer ends an interaction of the listener's bot, and ignores any other. A token for some rooms answers only what this
// listener owes. body is for its user alone, and may be empty.
func (l *Listener) Answer(id engine.ID, body string, hasFailed bool) error {
	o, err := answerOf(body)
	if hasFailed {
		o = outcome{Failure: failed}
	}
	l.settle(id, o)
	return err
}

func answerOf(body string) (outcome, error) {
	if len(body) > maxAnswer {
		return outcome{Failure: failed}, errLongAnswer
	}
	return outcome{Body: strings.TrimSpace(body)}, nil
}

func (l *Listener) settle(id engine.ID, o outcome) {
	l.mu.Lock()
	sent, open := l.open[id]
	delete(l.open, id)
	l.mu.Unlock()
	if open {
		l.dispatcher.settle(id, o, sent.remote)
		return
	}
	for _, bot := range l.bots() {
		if l.covers(bot, engine.ID{}) {
			o.Bot = bot
			l.dispatcher.settle(id, o, true)
		}
	}
}
