package incoming

import (
	"context"
	"slices"
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/feature"
	"github.com/klatch-chat/klatch/internal/text/markup"
)

func find(e *engine.Engine, token string) (engine.ID, error) {
	id := idOf(token)
	_, err := load(e.Store(), id)
	return id, err
}

// refusals has the error for each state but active.
var refusals = map[string]error{
	roomArchived: &engine.Error{Code: engine.CodeConflict, Message: "the room of this webhook is archived"},
	botRemoved:   &engine.Error{Code: engine.CodeForbidden, Message: "the bot of this webhook was removed from the room: add it again"},
	botDisabled:  &engine.Error{Code: engine.CodeForbidden, Message: "the bot of this webhook is disabled or banned"},
}

// poster is an active webhook during one request.
type poster struct {
	IncomingWebhook
	engine *engine.Engine
}

func post(ctx context.Context, e *engine.Engine, id engine.ID, request feature.Delivery) error {
	r, err := load(e.Store(), id)
	if err != nil {
		return err
	}
	w, err := describe(e, id, r)
	if err != nil {
		return err
	}
	if w.State != active {
		return refusals[w.State]
	}
	p := poster{w, e}
	if event := findEvent(request.Header, request.Body); event != nil {
		return p.postEvent(ctx, request.Header, event)
	}
	c, err := readRequest(request.Header, request.Body)
	if err != nil {
		return err
	}
	if err := p.chooseRoom(&c); err != nil {
		return err
	}
	if _, err := c.message(p.engine.MaxMessage()); err != nil { // a request with nothing to show takes no token
		return err
	}
	if err := feature.Throttle(p.engine.Writes().Take(p.ID)); err != nil {
		return err
	}
	a := alertOf(c, request.Query)
	if err := p.noteUnknownNames(&c, a); err != nil {
		return err
	}
	return p.postAlert(ctx, c, a)
}

var tooManyNames = engine.FieldError{Field: "body", Code: "too_long"} // the body itself always fits

// postContent posts a content. It may be a reply, which only its thread shows unless it asks for an answer.
func (p poster) postContent(ctx context.Context, c content, root engine.ID) (engine.Message, error) {
	most := p.engine.MaxMessage()
	m, err := c.message(most)
	if err != nil {
		return engine.Message{}, err
	}
	m.ReplyTo = root
	m.ThreadOnly = !root.IsZero() && c.ask == nil
	stored, err := p.store(ctx, m)
	if c.ask != nil && isRefusal(err) && c.names != "" && !c.onlyNames { // its mentions may be too many for a page
		c.onlyNames = true
		return p.postContent(ctx, c, root)
	}
	if c.ask != nil && isRefusal(err) { // the alert must arrive, even if it pages nobody
		c.ask = nil
		c.onlyNames = false
		c.omitted = slices.Concat([]string{"the request for an answer, so nobody is asked: " + engine.AsError(err).Message}, c.omitted)
		return p.postContent(ctx, c, root)
	}
	if hasField(err, tooManyNames) {
		note := omissionNote([]string{"the mentions, which are too many"})
		m.Body = markup.Shorten(markup.Unmentioned(m.Body), max(most-len(note), most/2)) + note
		stored, err = p.store(ctx, m)
	}
	if err != nil {
		return engine.Message{}, err
	}
	p.watchMentions(c, m.Body)
	return stored, nil
}

// isRefusal reports whether a post has broken a rule, so that repeating it would not help.
func isRefusal(err error) bool {
	return err != nil && slices.Contains([]engine.Code{engine.CodeInvalidField, engine.CodeForbidden, engine.CodeConflict}, engine.AsError(err).Code)
}

func (p poster) bot() *engine.Identity { return &engine.Identity{User: p.Bot} }

// store posts a message as the webhook's bot.
func (p poster) store(ctx context.Context, m engine.NewMessage) (engine.Message, error) {
	m.Room = p.Room
	stored, _, err := p.engine.Post(ctx, p.bot(), m)
	if hasField(err, feature.Unchecked) { // after 403 a sender would drop its alert
		return engine.Message{}, &engine.Error{Code: engine.CodeUnavailable, Message: engine.AsError(err).Message, RetryAfter: 5 * time.Second}
	}
	return stored, err
}

func hasField(err error, field engine.FieldError) bool {
	return err != nil && slices.Contains(engine.AsError(err).Fields, field)
}

// stateOf returns the engine's one value of a type, which starts as the zero value.
func stateOf[T any](e *engine.Engine) *T {
	slot := engine.Slot[T](e)
	if slot.Load() == nil {
		slot.CompareAndSwap(nil, new(T))
	}
	return slot.Load()
}
