package digest

import (
	"context"
	"crypto/subtle"
	"regexp"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/feature"
	"github.com/klatch-chat/klatch/internal/lifecycle"
)

const (
	pathPrefix   = "/unsubscribe/"
	pageFragment = "unsubscribe="
	tokenPrefix  = "digest_"
)

// tokenPattern matches the user's ID and their key.
var tokenPattern = regexp.MustCompile(tokenPrefix + `(\w{26})(\w+)`)

var unsubscribed = engine.RecordType[bool]{Name: "digest.off", Owner: lifecycle.User, Personal: true}

// Feature is the feature. Its endpoint is the one-click URL of RFC 8058.
var Feature = feature.Feature{
	Name: "digest", Summary: "e-mails about missed messages", Start: startService,
	Records: lifecycle.List(sent, unsubscribed),
	Operations: []feature.Operation{{
		ID: "setDigest", Access: feature.Account, Pace: engine.PacePrivate, Summary: "Turn e-mails about your missed mentions and direct messages on or off",
		Method: "PUT", Path: "/me/digest", Example: `{"enabled":false}`, Handler: feature.Handle(set),
	}},
	Endpoints: []feature.Endpoint{{Prefix: pathPrefix, Token: tokenPattern, MaxBody: 4 << 10, Page: pageFragment, Find: find, Serve: unsubscribe}},
	PersonalData: func(_ context.Context, e *engine.Engine, user engine.ID) (any, error) {
		wanted, err := Wanted(e.Store(), user)
		return DigestSetting{wanted}, err
	},
}

// DigestSetting says whether a verified address gets digests.
type DigestSetting struct {
	Enabled bool `json:"enabled"`
}

// Wanted reports whether a user has left digests on.
func Wanted(from engine.Reader, user engine.ID) (bool, error) {
	off, _, err := unsubscribed.GetOf(from, user, "")
	return !off, err
}

func set(ctx context.Context, c *feature.Call, in DigestSetting) (feature.None, error) {
	return c.Done(store(ctx, c.Engine, c.Who.User, in.Enabled))
}

func store(ctx context.Context, e *engine.Engine, user engine.ID, enabled bool) (engine.Receipt, error) {
	return e.Update(ctx, func(u *engine.Update) error {
		if wanted, err := Wanted(u, user); err != nil || !wanted && !enabled {
			return err // repeating a link adds nothing to the log
		}
		return unsubscribed.Set(u, engine.OfUser(user), "", !enabled)
	})
}

// flipped converts between a user and the endpoint's object. They differ, so that requests with a
// forwarded link do not count against the user's own rate limit.
func flipped(id engine.ID) engine.ID {
	id[len(id)-1] ^= 0xFF
	return id
}

func find(e *engine.Engine, token string) (engine.ID, error) {
	parts := tokenPattern.FindStringSubmatch(token)
	if parts == nil {
		return engine.ID{}, engine.ErrNotFound
	}
	user, _ := engine.ParseID(parts[1]) // the zero ID has no key
	p, _, err := sent.GetOf(e.Store(), user, "")
	if err == nil && subtle.ConstantTimeCompare([]byte(p.Key), []byte(parts[2])) != 1 {
		err = engine.ErrNotFound
	}
	return flipped(user), err
}

func unsubscribe(ctx context.Context, e *engine.Engine, object engine.ID, _ feature.Delivery) error {
	if err := feature.Throttle(e.Writes().Take(object)); err != nil {
		return err
	}
	_, err := store(ctx, e, flipped(object), false)
	return err
}
