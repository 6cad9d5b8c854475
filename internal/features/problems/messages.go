package problems

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/feature"
	"github.com/klatch-chat/klatch/internal/features/rooms"
	"github.com/klatch-chat/klatch/internal/lifecycle"
)

const (
	election       = "problems"
	maxSubscribers = 50
	// After messageBurst messages, changes wait, and share one message in each messageInterval.
	messageBurst, messageInterval = 12, 30 * time.Minute
	maxAnnounced                  = 16 // open problems, which fit into one record; further ones wait
	maxDescribed                  = 3  // problems with their remedies in one message
)

// subscribers have the user as key and value. A subscription grants nothing: each message checks the role.
var subscribers = engine.RecordType[engine.ID]{
	Name: "problem.subscriber", Owner: lifecycle.Server, Key: lifecycle.Key{lifecycle.User}, Refs: lifecycle.Refs{"": lifecycle.User},
}

var announcements = engine.RecordType[announced]{Name: "problem.announced", Owner: lifecycle.Server}

// announced is what the subscribers know.
type announced struct {
	Open []openProblem `json:"open"`
	// Spent advances by messageInterval with each message, and is in the past when the whole burst is available.
	Spent engine.Time `json:"spent,omitzero"`
}

type openProblem struct {
	Key     string `json:"key"`
	Heading string `json:"heading"`
}

// ProblemSubscription says whether the caller gets direct messages about problems.
type ProblemSubscription struct {
	Subscribed bool `json:"subscribed"`
}

func subscribe(ctx context.Context, c *feature.Call, in ProblemSubscription) (feature.None, error) {
	user := c.Who.User
	return feature.None{}, c.Update(ctx, func(u *engine.Update) error {
		_, found, err1 := subscribers.Get(u, engine.OfServer, user.String())
		all, err2 := subscribers.List(u, engine.OfServer)
		state, _, err3 := announcements.Get(u, engine.OfServer, "")
		switch err := cmp.Or(err1, err2, err3); {
		case err != nil || found == in.Subscribed:
			return err
		case found:
			return subscribers.Remove(u, engine.OfServer, user.String())
		case user.IsZero():
			return &engine.Error{Code: engine.CodeConflict, Message: "the operator has no account that could receive messages"}
		case len(all) >= maxSubscribers:
			return &engine.Error{Code: engine.CodeConflict, Message: "too many administrators get these messages already"}
		case len(all) == 0 && len(state.Open) > 0: // nobody has kept it up to date
			if err := announcements.Set(u, engine.OfServer, "", announced{Spent: state.Spent}); err != nil {
				return err
			}
		}
		return subscribers.Set(u, engine.OfServer, user.String(), user)
	})
}

// Announce tells the subscribers what has changed, if this node is elected among those that can write.
// After an error the next call tries again.
func (m *Monitor) Announce(ctx context.Context, now time.Time, writable bool) error {
	e := m.engine
	recipients, err := subscribers.List(e.Store(), engine.OfServer)
	if !feature.Elected(e, election, writable && len(recipients) > 0) {
		return err
	}
	before, _, err := announcements.Get(e.Store(), engine.OfServer, "")
	if err != nil || before.Spent.Std().Sub(now) > (messageBurst-1)*messageInterval {
		return err
	}
	open, body := m.changes(before.Open)
	if body == "" {
		return nil
	}
	e.CatchUp(ctx) // the node that was elected before may have sent this. A minority continues: it has much to report
	if latest, _, err := announcements.Get(e.Store(), engine.OfServer, ""); err != nil || latest.Spent != before.Spent {
		return err
	}
	if most := e.Config().MaxMessage; len(body) > most {
		body = strings.ToValidUTF8(body[:most], "")
	}
	// A second attempt has the same nonce, also on another node.
	nonce := engine.DerivedID("problems", fmt.Sprint(int64(before.Spent), open)).String()
	for _, r := range recipients {
		if err := send(ctx, e, r.Value, engine.NewMessage{Body: body, Nonce: nonce}); errors.Is(err, engine.ErrUnavailable) {
			return err // other errors concern one recipient, such as a former administrator
		}
	}
	spent := max(before.Spent, engine.Time(now.UnixMilli())) + engine.Time(messageInterval.Milliseconds())
	_, err = e.Update(ctx, func(u *engine.Update) error { return announcements.Set(u, engine.OfServer, "", announced{open, spent}) })
	return err
}

// changes returns the problems that are open now, and the message that says how they differ from before.
func (m *Monitor) changes(before []openProblem) (open []openProblem, body string) {
	reports := m.reports()
	current := m.merge(reports).Problems
	var begun, ended []string
	for _, o := range before {
		if slices.ContainsFunc(current, func(p NodeProblem) bool { return p.key() == o.Key }) || o.mayPersist(reports) {
			open = append(open, o)
		} else {
			ended = append(ended, "**Ended:** "+o.Heading)
		}
	}
	for _, p := range current {
		if len(open) >= maxAnnounced || slices.ContainsFunc(open, func(o openProblem) bool { return o.Key == p.key() }) {
			continue
		}
		heading := p.Title
		if !p.Shared {
			heading += ", " + p.Place()
		}
		text := "**Problem:** " + heading
		if len(begun) < maxDescribed { // as code, because other servers choose parts of the detail
			text += fmt.Sprintf("\n`%s`\n%s %s", strings.ReplaceAll(p.Detail, "`", "'"), p.Consequence, p.Remedy)
		}
		open, begun = append(open, openProblem{p.key(), heading}), append(begun, text)
	}
	return open, strings.Join(append(begun, ended...), "\n\n")
}

// mayPersist reports whether a problem may be missing from the list only because a node has just started, or
// does not report.
func (o openProblem) mayPersist(reports map[string]*Report) bool {
	if _, node, ok := strings.Cut(o.Key, " "); ok {
		r, member := reports[node]
		return member && (r == nil || !r.Settled)
	}
	for _, r := range reports {
		if r != nil && !r.Settled {
			return true
		}
	}
	return false
}

func send(ctx context.Context, e *engine.Engine, user engine.ID, message engine.NewMessage) (err error) {
	if err := cmp.Or(e.Administers(&engine.Identity{User: user}), e.CheckAccount(user)); err != nil {
		return err
	}
	if message.Room, _, err = rooms.OpenOwn(ctx, e, user, rooms.Alerts); err == nil {
		_, _, err = e.PostSystem(ctx, engine.TheOperator, message)
	}
	return err
}
