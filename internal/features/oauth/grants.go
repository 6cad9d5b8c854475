package oauth

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/feature"
	"github.com/klatch-chat/klatch/internal/features/accounts"
)

const (
	maxGrants = 20  // of a user; one more ends the oldest
	maxRooms  = 100 // keeps a record below engine.MaxRecordValue
)

// terms are what a person has consented to.
type terms struct {
	Name    string      `json:"name"` // the client's own claim; may be empty
	Host    string      `json:"host"` // of its redirect URI
	Write   bool        `json:"write"`
	Rooms   []engine.ID `json:"rooms,omitempty"` // absent: all that the user may read
	Expires engine.Time `json:"expires_at"`
}

func (t *terms) scope() string {
	if t.Write {
		return scopeRead + " " + scopeWrite
	}
	return scopeRead
}

// storedGrant counts only while the sign-in with its ID does.
type storedGrant struct {
	terms
	Exchange exchange `json:"exchange"`
}

var grants = engine.RecordType[storedGrant](accounts.Grants)

// OAuthGrant is the access that a person has given to an MCP client. Sessions list it too, with the same id.
type OAuthGrant struct {
	ID engine.ID   `json:"id"`
	At engine.Time `json:"at"`
	terms
}

// OAuthGrantList is all grants of a user.
type OAuthGrantList feature.WholeList[OAuthGrant]

// Rows implements feature.Table.
func (l *OAuthGrantList) Rows() [][]string {
	return feature.Rows("ID,SINCE,EXPIRES,HOST,NAME,SCOPE,ROOMS", l.Items, func(g OAuthGrant) []string {
		var rooms []string
		for _, room := range g.Rooms {
			rooms = append(rooms, room.String())
		}
		return []string{g.ID.String(), feature.TimeText(g.At), feature.TimeText(g.Expires), g.Host, g.Name, g.scope(), cmp.Or(strings.Join(rooms, ","), "all")}
	})
}

// grantsOf returns the grants that have not ended, newest first.
func grantsOf(e *engine.Engine, from engine.Reader, user engine.ID) (list []OAuthGrant, _ error) {
	records, err := grants.List(from, engine.OfUser(user))
	if err != nil || len(records) == 0 {
		return nil, err
	}
	signIns, err := accounts.SignIns(e, from, user)
	for _, s := range slices.Backward(signIns) {
		key := s.ID.String()
		if i := slices.IndexFunc(records, func(r engine.Record[storedGrant]) bool { return r.Key == key }); i >= 0 {
			list = append(list, OAuthGrant{s.ID, s.At, records[i].Value.terms})
		}
	}
	return list, err
}

// pruneGrants makes room for a new grant, and removes the records of those that have ended.
func pruneGrants(e *engine.Engine, b *engine.Batch, user engine.ID) error {
	live, err1 := grantsOf(e, b.Tx, user)
	records, err2 := grants.List(b.Tx, engine.OfUser(user))
	err := engine.FirstError(err1, err2)
	for _, r := range records {
		switch i := slices.IndexFunc(live, func(g OAuthGrant) bool { return g.ID.String() == r.Key }); {
		case err != nil:
			return err
		case i < 0:
			err = grants.RemoveIn(b, r.Owner, r.Key)
		case i >= maxGrants-1:
			err = accounts.Revoke(b, user, live[i].ID, live[i].Expires)
		}
	}
	return err
}

func waysIn(e *engine.Engine, from engine.Reader, user engine.ID) (ways []feature.WayIn, _ error) {
	list, err := grantsOf(e, from, user)
	for _, g := range list {
		ways = append(ways, feature.WayIn{
			Kind: "grant", Name: strings.TrimSpace(g.Host + " " + g.Name), Since: g.At, Recovery: feature.Ends, Version: g.ID.String(),
			End: func(b *engine.Batch) error { return accounts.Revoke(b, user, g.ID, g.Expires) },
		})
	}
	return ways, err
}

func list(_ context.Context, c *feature.Call, _ feature.None) (OAuthGrantList, error) {
	return feature.All(grantsOf(c.Engine, c.Engine.Store(), cmp.Or(c.User, c.Who.User)))
}

func revoke(ctx context.Context, c *feature.Call, _ feature.None) (feature.None, error) {
	if c.Admin {
		return c.Done(c.Engine.Manage(ctx, c.Who, engine.WriteOverhead, func(b *engine.Batch) error { return endGrant(b, c.User, c.Object) }))
	}
	return c.Done(c.Engine.Write(ctx, func(b *engine.Batch) error { return endOwnGrant(b, c.Who.User, c.Object) }))
}

// endOwnGrant is endGrant by its user or its client. The audit log's rate must not refuse that, and
// already bounds the grants.
func endOwnGrant(b *engine.Batch, user, id engine.ID) error {
	entry, err := describeGrant(b.Tx, user, id)
	if err != nil {
		return err
	}
	if err := endGrant(b, user, id); err != nil {
		return err
	}
	entry.Action = "revoke_grant"
	entry.By = user
	return engine.AuditIn(b, entry)
}

// describeGrant returns what the audit log says about a grant.
func describeGrant(from engine.Reader, user, id engine.ID) (engine.AuditEntry, error) {
	g, _, err := grants.GetOf(from, user, id.String())
	if err != nil {
		return engine.AuditEntry{}, err
	}
	return engine.AuditEntry{User: user, Object: id.String(), Details: map[string]string{"host": g.Host}}, nil
}

var objects = []feature.Object{{Path: "/grants/{grant}", Describe: func(c *feature.Call) (engine.AuditEntry, error) {
	return describeGrant(c.Engine.Store(), c.User, c.Object)
}}}

func endGrant(b *engine.Batch, user, id engine.ID) error {
	g, found, err := grants.GetOf(b.Tx, user, id.String())
	if !found {
		return engine.FirstError(err, engine.ErrNotFound)
	}
	return accounts.Revoke(b, user, id, g.Expires)
}
