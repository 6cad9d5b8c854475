package groups

import (
	"cmp"
	"strings"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/feature"
	"github.com/klatch-chat/klatch/internal/lib/oidc"
	"github.com/klatch-chat/klatch/internal/lifecycle"
)

const maxClaim = 500

// claims has the NAME=VALUE that a group follows, by group.key.
var claims = engine.RecordType[string]{Name: "server.group-claim", Owner: lifecycle.Server, Key: lifecycle.Key{lifecycle.Other, lifecycle.Other}}

func parseClaim(text *string) (string, error) {
	if text == nil || *text == "" {
		return "", nil
	}
	name, value, _ := strings.Cut(*text, "=")
	if name, value = strings.TrimSpace(name), strings.TrimSpace(value); name == "" || value == "" || strings.Contains(value, ","+name+"=") {
		return "", feature.Invalid("claim", "malformed", "claim must be one NAME=VALUE, such as groups=design")
	}
	return name + "=" + value, engine.CheckText("claim", *text, 1, maxClaim)
}

// follower is a group that follows a claim.
type follower struct {
	group
	claim string
}

// followers leaves a sign-on one read for each of them.
var followers = engine.Derived[[]follower]{Build: func(e *engine.Engine, _ engine.ID, marks *engine.Marks) (list []follower, err error) {
	for _, s := range []engine.Subject{records.Subject(), generations.Subject(), claims.Subject()} {
		marks.Add(e, s)
	}
	all, err := claims.List(e.Store(), engine.OfServer)
	for _, r := range all {
		g, failed := load(e.Store(), idAt(r.Key, 0))
		if err = cmp.Or(err, engine.IgnoreNotFound(failed)); g.key == r.Key {
			list = append(list, follower{g, r.Value})
		}
	}
	return list, err
}}

// Claims returns the claims that groups follow.
func Claims(e *engine.Engine) ([]string, error) {
	if e.AppMode() {
		return nil, nil
	}
	all, err := followers.Get(e, engine.ID{})
	if err != nil {
		return nil, err
	}
	var claims []string
	for _, f := range all {
		claims = append(claims, f.claim)
	}
	return claims, nil
}

// WouldLeave reports whether Follow would remove a person from a group.
func WouldLeave(e *engine.Engine, from engine.Reader, user engine.ID, results oidc.Results) (bool, error) {
	if len(results) == 0 {
		return false, nil
	}
	all, err := followers.Get(e, engine.ID{})
	if err != nil {
		return false, err
	}
	for _, f := range all {
		if results[f.claim] != oidc.Lacks {
			continue
		}
		if in, err := f.has(from, user); err != nil || in {
			return in, err
		}
	}
	return false, nil
}

// Follow updates a person's groups and rooms at a sign-on. A person who is not admitted only leaves.
//
// It never writes a group's own record, whose notice goes to everybody.
func Follow(e *engine.Engine, b *engine.Batch, user engine.ID, results oidc.Results, admitted bool) error {
	all, err := followers.Get(e, engine.ID{})
	var changed []group
	for i := 0; err == nil && i < len(all); i++ {
		var in bool
		in, err = all[i].has(b.Tx, user)
		result := results[all[i].claim]
		joins, leaves := !in && result == oidc.Has && admitted, in && result == oidc.Lacks
		if err != nil || !joins && !leaves {
			continue
		}
		g, missing := load(b.Tx, all[i].ID) // the batch may have changed it
		switch err = engine.IgnoreNotFound(missing); {
		case err != nil || g.key != all[i].key:
		case joins:
			changed, err = append(changed, g), cmp.Or(g.add(b, user, false), g.audit(b, engine.ID{}, "provider_join_group", user))
		default:
			changed, err = append(changed, g), cmp.Or(g.remove(b, user), g.audit(b, engine.ID{}, "provider_leave_group", user))
		}
	}
	if err != nil {
		return err
	}
	return applyToUser(b, user, changed)
}

func (g *group) audit(b *engine.Batch, by engine.ID, action string, user engine.ID) error {
	return engine.AuditIn(b, engine.AuditEntry{Action: action, By: by, User: user, Object: g.ID.String(), Details: map[string]string{"name": g.Name}})
}
