package accounts

import (
	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/feature"
)

var objects = []feature.Object{{Path: "/sessions/{session}", Describe: describeSession}}

// describeSession names a bot's token by its label. A person's session has only its ID, which says when it
// began: an erasure removes the name of their browser once the session has ended.
func describeSession(c *feature.Call) (engine.AuditEntry, error) {
	u, err := c.Engine.Store().User(c.User)
	if err != nil || !u.Bot {
		return engine.AuditEntry{}, err
	}
	tokens, err := c.Engine.Store().SignIns(c.User)
	if err != nil {
		return engine.AuditEntry{}, err
	}
	for _, token := range tokens {
		if token.ID == c.Object {
			return feature.Detail("label", token.Agent), nil
		}
	}
	return engine.AuditEntry{}, nil
}
