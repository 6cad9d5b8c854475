package groups

import (
	"cmp"
	"strings"

	"github.com/klatch-chat/klatch/internal/claimcheck"
	"github.com/klatch-chat/klatch/internal/core"
	"github.com/klatch-chat/klatch/internal/feature"
	"github.com/klatch-chat/klatch/internal/lifecycle"
)

const maxClaim = 500

// claims has the NAME=VALUE that a group follows, by group.key.
var claims = core.RecordType[string]{Name: "server.group-claim", Owner: lifecycle.Server, Key: lifecycle.Key{lifecycle.Other, lifecycle.Other}}

func parseClaim(text *string) (string, error) {
	if text == nil || *text == "" {
		return "", nil
	}
	name, value, _ := strings.Cut(*text, "=")
	if name, value = strings.TrimSpace(name), strings.TrimSpace(value); name == "" || value == "" || strings.Contains(value, ","+name+"=") {
		return "", feature.Invalid("claim", "malformed", "claim must be one NAME=VALUE, such as groups=design")
	}
	return name + "=" + value, core.CheckText("claim", *text, 1, maxClaim)
}

// Claims returns the claims that groups follow, with unknown results.
func Claims(e *core.Engine) (claimcheck.Results, error) {
	if e.AppMode() {
		return nil, nil
	}
	all, err := claims.List(e.Store(), core.OfServer)
	results := claimcheck.Results{}
	for _, r := range all {
		results[r.Value] = claimcheck.Unknown
	}
	return results, err
}

// Follow updates a person's groups and rooms at a sign-on. A person who is not admitted only leaves.
//
// It never writes a group's own record, whose notice goes to everybody.
func Follow(b *core.Batch, user core.ID, results claimcheck.Results, admitted bool) error {
	all, err := claims.List(b.Tx, core.OfServer)
	var changed []group
	for i := 0; err == nil && i < len(all); i++ {
		g, missing := load(b.Tx, idAt(all[i].Key, 0))
		in, failed := g.has(b.Tx, user)
		switch err = cmp.Or(core.IgnoreNotFound(missing), failed); {
		case err != nil || g.key != all[i].Key:
		case !in && results[all[i].Value] == claimcheck.Has && admitted:
			changed, err = append(changed, g), cmp.Or(g.add(b, user, false), g.auditClaim(b, "provider_join_group", user))
		case in && results[all[i].Value] == claimcheck.Lacks:
			changed, err = append(changed, g), cmp.Or(g.remove(b, user), g.auditClaim(b, "provider_leave_group", user))
		}
	}
	if err != nil {
		return err
	}
	return applyToUser(b, user, changed)
}

func (g *group) auditClaim(b *core.Batch, action string, user core.ID) error {
	return core.AuditIn(b, core.AuditEntry{Action: action, User: user, Object: g.ID.String(), Details: map[string]string{"name": g.Name}})
}
