package admin

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"strings"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/engine/client"
	"github.com/klatch-chat/klatch/internal/lib/terminal"
)

// passing reports whether the node has done nothing and the same request may work soon.
func passing(no *client.Error) bool {
	code := engine.Code(no.Code)
	return code == engine.CodeRateLimited || code == engine.CodeNotCaughtUp
}

// nodeRefusal is an error that the node has returned.
type nodeRefusal struct {
	code     engine.Code
	sentence string
}

func (r *nodeRefusal) Error() string { return r.sentence }

// explain turns an error of a request into one with advice.
func (n *adminNode) explain(err error, t target) error {
	var no *client.Error
	var foreign *client.StatusError
	var malformed *json.SyntaxError
	switch {
	case errors.As(err, &no):
		no.Message = cmp.Or(no.Message, no.Code)
		return &nodeRefusal{engine.Code(no.Code), terminal.Printable(n.sentence(no, t))}
	case errors.As(err, &foreign):
		return errors.New(terminal.Printable(n.foreign(foreign)))
	case errors.As(err, &malformed):
		return fmt.Errorf("read the node's response: %w", err)
	}
	return n.unreached(err)
}

// unknown returns the fields that name something that does not exist.
func unknown(no *client.Error) (fields []string) {
	for _, f := range no.Fields {
		if f.Code == "unknown" {
			fields = append(fields, f.Field)
		}
	}
	return fields
}

// foreign describes a response that does not come from a node of this version.
func (n *adminNode) foreign(e *client.StatusError) string {
	text := fmt.Sprintf("the server %s returned %s", n.where, e.Status)
	if e.Location != "" {
		return fmt.Sprintf("%s and redirects to %s: use that as --url", text, e.Location)
	}
	return text + ": it is not a klatch node, or runs another version"
}

// missing says what does not exist, or is not visible to this administrator.
func (n *adminNode) missing(t target) string {
	text := t.missing()
	if n.rest.Token != "" && strings.HasPrefix(t.path, collection("messages").path+"/") {
		text += ", or it is in a private or direct room that is not yours: --data on the node's machine shows it"
	}
	return text
}

// noRoute is what a node says about a path that it does not know.
const noRoute = "no route matches this path"

func (n *adminNode) sentence(no *client.Error, t target) string {
	switch detail := no.Message; engine.Code(no.Code) {
	case engine.CodeNotFound:
		if detail == noRoute {
			text := fmt.Sprintf("the node %s runs an older version, which lacks this command: restart it with this one", n.where)
			if n.local == nil {
				text += ", or correct the path in --url"
			}
			return text
		}
		return cmp.Or(n.missing(t), detail)
	case engine.CodeInvalidField:
		if fields := unknown(no); fields != nil {
			return cmp.Or(t.missing(fields...), detail)
		}
	case engine.CodeUnauthorized:
		return fmt.Sprintf("the node %s rejected this token: %s; POST /api/v1/login returns a new one", n.where, detail)
	case engine.CodeForbidden:
		if n.rest.Token != "" && detail == engine.ErrForbidden.Message { // other refusals name their remedy
			return fmt.Sprintf("%s: --url needs the token of an administrator; --data on the node's machine needs none", detail)
		}
	case engine.CodeRateLimited, engine.CodeNotCaughtUp, engine.CodeUnavailable:
		return fmt.Sprintf("%s: try again in a moment", detail)
	}
	return no.Message
}
