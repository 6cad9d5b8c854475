package feature

import (
	"cmp"
	"context"
	"net/http"
	"regexp"
	"strings"

	"github.com/klatch-chat/klatch/engine"
)

// An operation's entry in the audit log follows from its declaration. The path and the query name its
// objects (this file), the input adds details (audit_input.go), and the engine adds what the write creates.

var wordStart = regexp.MustCompile(`([a-z])([A-Z])`)

// AuditAction returns the name of an operation in the audit log: adminAddBan is add_ban.
func AuditAction(operationID string) string {
	return strings.ToLower(wordStart.ReplaceAllString(strings.TrimPrefix(operationID, "admin"), "${1}_${2}"))
}

// Object is a kind of thing that paths name by its ID, such as a group. It serves the operations of all features.
type Object struct {
	// Path is the part that these paths share, such as /groups/{group}.
	Path string
	// Describe returns what an entry of the audit log says about Call.Object. It runs before the operation, which
	// may delete the object. The log keeps the result permanently, so it has no secrets and no names of rooms.
	Describe func(c *Call) (engine.AuditEntry, error)
}

// DeclareObjects makes an engine describe the Objects of exactly these features.
func DeclareObjects(e *engine.Engine, features ...Feature) {
	var all []Object
	for _, f := range features {
		all = append(all, f.Objects...)
	}
	engine.Slot[[]Object](e).Store(&all)
}

// Detail returns an entry that has only one detail.
func Detail(field, text string) engine.AuditEntry {
	return engine.AuditEntry{Details: map[string]string{field: Clip(text, maxDetail)}}
}

// audited reports whether a call enters the audit log.
func (o *Operation) audited(c *Call) bool {
	return o.AuditAs != "-" && (o.Audited || c.Admin && o.Method != http.MethodGet)
}

// runAudited runs an operation with its entry of the audit log.
func (o *Operation) runAudited(ctx context.Context, c *Call, decode func(input any) error) (any, error) {
	if !c.Admin { // engine/api attaches one to all routes below /admin
		ctx = engine.WithAudit(ctx, &engine.AuditEntry{Action: cmp.Or(o.AuditAs, AuditAction(o.ID)), By: c.Who.User})
	}
	engine.CompleteAudit(ctx, o.describeRequest(c))
	c.Audit = func(input any) {
		var more engine.AuditEntry
		AuditInput(c.Engine, &more, input)
		engine.CompleteAudit(ctx, more)
	}
	output, err := o.Run(ctx, c, func(input any) error {
		if err := decode(input); err != nil {
			return err
		}
		c.Audit(input)
		return nil
	})
	if err != nil {
		c.Engine.AuditFailure(ctx)
	}
	return output, err
}

// describeRequest returns what the path and the query name. It skips what it cannot find, because the
// operation reports that.
func (o *Operation) describeRequest(c *Call) engine.AuditEntry {
	entry := engine.AuditEntry{Room: c.Room, User: c.User}
	for _, p := range o.PathParams(o.Path) {
		switch p.Name {
		case "room":
		case "user":
			entry.Complete(namedUser(c.Engine, c.Path[p.Name]))
		case "id":
			entry.Complete(o.describeMessage(c))
		case o.Object():
			entry.Complete(o.describeObject(c))
		default:
			entry.Object = Clip(c.Path[p.Name], maxDetail)
		}
	}
	for _, p := range o.QueryParams() {
		value := c.Query.Get(p.Name)
		switch {
		case value == "" || strings.Contains(p.Schema, "type=boolean"): // an option names nothing
		case p.Name == "user":
			entry.Complete(namedUser(c.Engine, value))
		default:
			entry.Complete(Detail(p.Name, value))
		}
	}
	return entry
}

func namedUser(e *engine.Engine, ref string) engine.AuditEntry {
	id, err := e.UserID(strings.TrimPrefix(ref, "@"))
	if err != nil {
		return engine.AuditEntry{}
	}
	return engine.AuditEntry{User: id}
}

// describeMessage names the call's message with its room, and with its author unless an input may name a user.
func (o *Operation) describeMessage(c *Call) engine.AuditEntry {
	entry := engine.AuditEntry{Object: c.Message.String(), Room: c.Room}
	if entry.Room.IsZero() {
		room, err := c.Engine.Store().RoomOf(c.Message)
		if err != nil {
			return entry
		}
		entry.Room = room
	}
	m, err := c.Engine.Store().Message(entry.Room, c.Message, engine.ID{})
	if err == nil && o.Input == nil {
		entry.User = m.User
	}
	return entry
}

// describeObject names Call.Object, as the feature that owns it has declared.
func (o *Operation) describeObject(c *Call) engine.AuditEntry {
	entry := engine.AuditEntry{Object: c.Object.String()}
	declared := engine.Slot[[]Object](c.Engine).Load()
	if declared == nil {
		return entry
	}
	for _, object := range *declared {
		if !strings.Contains(o.Path, object.Path) {
			continue
		}
		more, err := object.Describe(c)
		if err == nil {
			entry.Complete(more)
		}
	}
	return entry
}

// Clip returns at most the first limit bytes of a text, without half a character.
func Clip(text string, limit int) string {
	return strings.ToValidUTF8(text[:min(len(text), limit)], "")
}
