package outgoing

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"sync/atomic"
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/feature"
	"github.com/klatch-chat/klatch/internal/lib/outbound"
	"github.com/klatch-chat/klatch/internal/lib/ratelimit"
)

// Hook is the type of engine.Config.BeforePost.
type Hook = func(context.Context, engine.MessageDetails) (string, error)

// BeforePostConfig configures the webhook that checks posts and edits.
type BeforePostConfig struct {
	URL        string
	Secret     []byte
	Timeout    time.Duration
	FailOpen   bool // a message that cannot be checked is stored, not rejected
	MaxMessage int  // bytes of a body
}

// BeforePost asks a receiver about each post and edit, with one attempt. The node that accepts the
// post asks, so it needs no consumer and no state.
type BeforePost struct {
	config   BeforePostConfig
	client   *outbound.Client
	log      *slog.Logger
	warnings *ratelimit.Limiter[struct{}]

	allowed, replaced, rejected, failed atomic.Uint64
	attempts                            feature.Attempts
}

// NewBeforePost returns the webhook.
func NewBeforePost(c BeforePostConfig, client *outbound.Client, log *slog.Logger) *BeforePost {
	return &BeforePost{config: c, client: client, log: log, warnings: ratelimit.NewLimiter[struct{}](ratelimit.Rate{PerSecond: .1, Burst: 1}, time.Now)}
}

// After returns a hook that runs first, if that is not nil, and then the webhook. So the receiver sees
// the text that would be stored, and never a post that first has rejected.
func (b *BeforePost) After(first Hook) Hook {
	if first == nil {
		return b.check
	}
	return func(ctx context.Context, d engine.MessageDetails) (body string, err error) {
		if d.Body, err = first(ctx, d); err != nil {
			return "", err
		}
		return b.check(ctx, d)
	}
}

// draft is a message that is not stored yet.
type draft struct {
	ID      engine.ID           `json:"id,omitzero"` // of an edited message
	Body    string              `json:"body"`
	ReplyTo engine.ID           `json:"reply_to,omitzero"`
	Files   []engine.Attachment `json:"attachments,omitempty"`
	Data    json.RawMessage     `json:"data,omitempty"`
	Stream  engine.StreamState  `json:"stream,omitempty"`
}

// decision is the body of a response.
type decision struct {
	Action string  `json:"action"`
	Reason string  `json:"reason"`
	Body   *string `json:"body"`
}

const (
	allow   = "allow"
	replace = "replace"
	reject  = "reject"
)

// errUnchecked is not CodeUnavailable: clients would repeat the post, and their later ones would wait.
var errUnchecked = &engine.Error{Code: engine.CodeForbidden, Message: "the message could not be checked by moderation: try again later",
	Fields: []engine.FieldError{feature.Unchecked}}

func (b *BeforePost) check(ctx context.Context, d engine.MessageDetails) (string, error) {
	answer, err := b.ask(ctx, d)
	if ctx.Err() == nil {
		b.attempts.Note(time.Now(), err)
	}
	switch {
	case ctx.Err() != nil: // not a failure of the receiver: an author must not get past it by hanging up
		return "", ctx.Err()
	case err != nil:
		b.failed.Add(1)
		if _, ok := b.warnings.Allow(struct{}{}); ok {
			b.log.Warn("the before-post webhook failed", "allowed", b.config.FailOpen, "err", err)
		}
		if !b.config.FailOpen {
			return "", errUnchecked
		}
	case answer.Action == reject:
		b.rejected.Add(1)
		return "", &engine.Error{Code: engine.CodeForbidden, Message: fmt.Sprintf("%.500s", cmp.Or(strings.TrimSpace(answer.Reason), "the message was rejected"))}
	case answer.Action == replace:
		b.replaced.Add(1)
		return *answer.Body, nil
	default:
		b.allowed.Add(1)
	}
	return d.Body, nil
}

func (b *BeforePost) ask(ctx context.Context, d engine.MessageDetails) (decision, error) {
	p := &payload{Type: "message.before_post", Timestamp: now(), Data: payloadData{
		Room: &room{Room: d.InRoom, Key: d.RoomKey}, Author: &user{User: d.Author.User, Subject: d.Author.Subject},
		Message: draft{d.ID, d.Body, d.ReplyTo, d.Files, d.Data, d.Stream},
	}}
	if !d.ID.IsZero() {
		p.Type = "message.before_edit"
	}
	request, err := signed(b.config.URL, newID(), p, b.config.Secret)
	if err != nil {
		return decision{}, err
	}
	request.Timeout, request.Limit = b.config.Timeout, 6*b.config.MaxMessage+drainLimit // JSON may use six bytes for one
	body, err := wholeBody(ctx, b.client, request)
	if err != nil {
		return decision{}, err
	}
	return parseDecision(body)
}

var errDecision = errors.New(`the response must be empty, {"action":"allow"}, {"action":"reject","reason":"..."} or {"action":"replace","body":"..."}`)

func parseDecision(body []byte) (d decision, err error) {
	if len(body) == 0 {
		return decision{Action: allow}, nil
	}
	if json.Unmarshal(body, &d) != nil || d.Action != allow && d.Action != reject && (d.Action != replace || d.Body == nil) {
		return decision{}, errDecision
	}
	return d, nil
}

// BeforePostStats counts the checks by their result.
type BeforePostStats struct{ Allowed, Replaced, Rejected, Failed uint64 }

// Stats returns the counters.
func (b *BeforePost) Stats() BeforePostStats {
	return BeforePostStats{b.allowed.Load(), b.replaced.Load(), b.rejected.Load(), b.failed.Load()}
}
