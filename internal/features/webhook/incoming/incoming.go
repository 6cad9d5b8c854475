// Package incoming lets tools that can write to Slack or Mattermost post to a room, and shows the events of GitHub.
//
// # Guarantees
//
//   - A webhook posts as one bot account, with that account's rights. So it works in private rooms and in
//     app mode. A payload chooses only among the rooms that an administrator has given it (rooms.go).
//   - It is suspended while its bot is not a member, is disabled or is banned, and while its room is
//     archived. It ends when the room or the bot is deleted.
//   - The token is stored nowhere: a webhook's id is the hash of its token.
//   - A response of 200 means that the message is stored, or that it is one of GitHub's events that
//     need none. The message names content that it cannot show. Only a request with nothing to show is refused.
//   - The work is linear in the payload, and no URL of a payload is fetched.
//
// # Data flow
//
// A webhook is a record of the server (this file). engine/api serves /hooks/TOKEN, limits
// requests, and catches up with the other nodes, so that creation and revocation hold everywhere at
// once. post.go checks the bot and its rate, payload.go and charset.go read the request, content.go brings it
// into Slack's format, and message.go lets internal/text/markup write Markdown. GitHub's events go through
// github.go and github_burst.go instead. alert.go reads whom a request pages, and alert_thread.go keeps the
// requests of one alert together.
//
// # Rejected alternatives
//
// A record of the room: it would be deleted with the room, but finding and listing webhooks would need
// a second record as an index, and a restored copy of a room would have the same tokens. Instead
// the records of deleted rooms and bots count as absent, and creating a webhook removes them.
//
// Posting as the system account: a room's moderators could not stop a webhook, and administrators
// could not purge the messages of one tool.
package incoming

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/feature"
	"github.com/klatch-chat/klatch/internal/features/accounts"
	"github.com/klatch-chat/klatch/internal/features/roomadmin"
	"github.com/klatch-chat/klatch/internal/lifecycle"
)

const (
	limit      = 1000 // webhooks of a server
	maxLabel   = 100  // characters
	defaultBot = "webhook"

	pathPrefix = "/hooks/"
	// tokenPrefix lets logs and secret scanners recognise a token. With it a token has 32 letters and
	// digits, which is the most that some clients of Mattermost accept.
	tokenPrefix = "klatch"
)

// records have the webhook's id as their key.
var records = engine.RecordType[record]{
	Name: "webhook.incoming", Owner: lifecycle.Server, Limit: limit, NoCopy: true,
	Refs: lifecycle.Refs{"room": lifecycle.WeakRoom, "bot": lifecycle.WeakUser, "by": lifecycle.WeakUser},
}

var ofServer engine.RecordOwner

type record struct {
	Room  engine.ID   `json:"room"`
	Bot   engine.ID   `json:"bot"`
	Label string      `json:"label,omitempty"`
	By    engine.ID   `json:"by,omitzero"`
	At    engine.Time `json:"at"`
}

// idOf hashes a token. A token has 128 random bits, so it needs neither a salt nor a slow hash.
func idOf(token string) engine.ID { return engine.DerivedID("incoming webhook", token) }

// Feature is the feature.
var Feature = feature.Feature{
	Name: "incoming-webhook", Summary: "URLs at which tools post to a room, as they would to Slack", CatchUp: true,
	Records: lifecycle.List(records, otherRooms, alertThreads), Problems: []feature.Problem{silentMentionProblem},
	Objects: []feature.Object{{Path: "/incoming-webhooks/{webhook}", Describe: describeInAudit}},
	Operations: []feature.Operation{{
		ID: "adminAddIncomingWebhook", Access: feature.Admin, Summary: "Create an incoming webhook, and add its bot to the room",
		Method: "POST", Path: "/admin/incoming-webhooks", Creates: true, Command: "add", Secret: "url",
		Help:    "The URL is a secret and is not shown again. Give it to a tool as its Slack or Mattermost webhook.",
		Samples: []string{`general --as alerts --label "Alertmanager"`, "--quiet general"},
		Example: `{"room":"{room}"}`, Errors: []engine.Code{engine.CodeConflict}, Handler: feature.Handle(add),
	}, {
		ID: "adminListIncomingWebhooks", Access: feature.Admin, Summary: "List the incoming webhooks, oldest first, without their tokens",
		Method: "GET", Path: "/admin/incoming-webhooks", Command: "list", Handler: feature.Handle(list),
	}, {
		ID: "adminSetIncomingWebhookRooms", Access: feature.Admin, Summary: "Set the other rooms that a payload's channel may choose, and add the webhook's bot to them",
		Method: "PUT", Path: "/admin/incoming-webhooks/{webhook}/rooms", Command: "rooms", Names: true,
		Help:    "The list replaces the earlier one. Without a ROOM, the webhook posts only to its own room.",
		Samples: []string{"01K3ZQ3V9XPT7Q2S7ZQX5M8F4D eng ops"},
		Example: `{"rooms":["{room}"]}`, Errors: feature.Conflict, Handler: feature.Handle(setRooms),
	}, {
		ID: "adminRevokeIncomingWebhook", Access: feature.Admin, Revokes: true, Summary: "Revoke an incoming webhook, on every node",
		Method: "DELETE", Path: "/admin/incoming-webhooks/{webhook}", Command: "revoke",
		Help:    "WEBHOOK is an id from klatch admin incoming-webhook list. Its messages stay, and its bot stays in the room.",
		Handler: feature.Handle(revoke),
	}},
	Endpoints: []feature.Endpoint{{
		Prefix: pathPrefix, Token: regexp.MustCompile(`(?i)` + tokenPrefix + `[a-z2-7]{20,}`), MaxBody: maxEvent,
		Find: find, Serve: post,
	}},
}

// NewIncomingWebhook is an incoming webhook to create.
type NewIncomingWebhook struct {
	// Room is where it posts: an id, a name, or `key:` and a key.
	Room string `json:"room" schema:"Ref" arg:"ROOM"`
	// Bot is the account that it posts as; by default `webhook`. A name that nobody has creates a bot.
	Bot   string `json:"bot,omitempty" schema:"Ref" flag:"as" usage:"post as this BOT, which is created if nobody has the name (default: webhook)"`
	Label string `json:"label,omitempty" schema:"maxLength=100" flag:"label" usage:"TEXT for the list"`
}

// IncomingWebhook is a URL at which a tool posts to a room.
type IncomingWebhook struct {
	ID       engine.ID   `json:"id"`
	Room     engine.ID   `json:"room"`
	RoomName string      `json:"room_name"` // empty for a direct room
	Others   []OtherRoom `json:"other_rooms,omitempty"`
	Bot      engine.ID   `json:"bot"`
	BotName  string      `json:"bot_name"`
	Label    string      `json:"label,omitempty"`
	// State is active, or why the webhook refuses posts. bot_disabled includes a ban.
	State     string      `json:"state" schema:"enum=active|room_archived|bot_removed|bot_disabled"`
	CreatedAt engine.Time `json:"created_at"`
	// By is the administrator who created it; absent for the operator.
	By engine.ID `json:"by,omitzero"`
}

const (
	active       = "active"
	roomArchived = "room_archived"
	botRemoved   = "bot_removed"
	botDisabled  = "bot_disabled"
)

// CreatedIncomingWebhook is a new incoming webhook with its token, which is not shown again.
type CreatedIncomingWebhook struct {
	IncomingWebhook
	Token string `json:"token"`
	// Path is `/hooks/` and the token. The server's address, with its base path, goes before it.
	Path string `json:"path"`
}

// IncomingWebhookList is all incoming webhooks.
type IncomingWebhookList struct {
	Items []IncomingWebhook `json:"items"`
}

// errEnded is for a webhook whose room or bot is deleted.
var errEnded = &engine.Error{Code: engine.CodeNotFound, Message: "the room or the bot of this webhook is deleted: create another webhook"}

// describe returns a webhook with its present state. It returns engine.ErrNotCaughtUp if the room or
// bot is still on its way from another node.
func describe(e *engine.Engine, id engine.ID, r record) (IncomingWebhook, error) {
	store := e.Store()
	known, err := store.RoomExists(r.Room) // also if it is deleted
	if err != nil {
		return IncomingWebhook{}, err
	}
	bot, err := store.Account(r.Bot)
	if !known || errors.Is(err, engine.ErrNotFound) {
		return IncomingWebhook{}, engine.ErrNotCaughtUp
	}
	room, roomErr := store.Room(r.Room)
	if bot.Deleted || errors.Is(roomErr, engine.ErrNotFound) {
		return IncomingWebhook{}, errEnded
	}
	role, roleErr := store.Role(r.Room, r.Bot)
	w := IncomingWebhook{
		ID: id, Room: r.Room, RoomName: room.Name, Bot: r.Bot, BotName: bot.Username,
		Label: r.Label, State: active, CreatedAt: r.At, By: r.By,
	}
	switch {
	case e.Refuses(&engine.Identity{User: r.Bot}):
		w.State = botDisabled
	case role == engine.RoleNone:
		w.State = botRemoved
	case room.Archived:
		w.State = roomArchived
	}
	if err := cmp.Or(err, roomErr, roleErr); err != nil {
		return IncomingWebhook{}, err
	}
	w.Others, err = describeOthers(store, id)
	return w, err
}

// readAll returns the webhooks, and the keys of those that have ended.
func readAll(e *engine.Engine) (live []IncomingWebhook, ended []string, err error) {
	all, err := records.List(e.Store(), ofServer)
	if err != nil {
		return nil, nil, err
	}
	live = make([]IncomingWebhook, 0, len(all))
	for _, r := range all {
		id, err := engine.ParseID(r.Key)
		if err != nil {
			return nil, nil, fmt.Errorf("read the id of an incoming webhook: %w", err)
		}
		switch w, err := describe(e, id, r.Value); err {
		case nil:
			live = append(live, w)
		case errEnded:
			ended = append(ended, r.Key)
		case engine.ErrNotCaughtUp:
		default:
			return nil, nil, err
		}
	}
	return live, ended, nil
}

func list(_ context.Context, c *feature.Call, _ feature.None) (IncomingWebhookList, error) {
	live, _, err := readAll(c.Engine)
	slices.SortStableFunc(live, func(a, b IncomingWebhook) int { return cmp.Compare(a.CreatedAt, b.CreatedAt) })
	return IncomingWebhookList{live}, err
}

func conflict(format string, args ...any) error {
	return &engine.Error{Code: engine.CodeConflict, Message: fmt.Sprintf(format, args...)}
}

func add(ctx context.Context, c *feature.Call, in NewIncomingWebhook) (made CreatedIncomingWebhook, err error) {
	if utf8.RuneCountInString(in.Label) > maxLabel || strings.ContainsFunc(in.Label, unicode.IsControl) {
		return made, feature.Invalid("label", "malformed", fmt.Sprintf("label must be one line of at most %d characters", maxLabel))
	}
	room, err := c.FindRoom("room", in.Room)
	if err != nil {
		return made, err
	}
	if room.Archived {
		return made, conflict("the room is archived: open it again first")
	}
	if err := makeSpace(engine.WithoutAudit(ctx), c); err != nil {
		return made, err
	}
	bot, err := botIn(ctx, c, room, cmp.Or(strings.TrimPrefix(in.Bot, "@"), defaultBot))
	if err != nil {
		return made, err
	}
	made.Token = tokenPrefix + strings.ToLower(rand.Text())
	made.Path = pathPrefix + made.Token
	id, r := idOf(made.Token), record{Room: room.ID, Bot: bot, Label: in.Label, By: c.Who.User}
	engine.CompleteAudit(ctx, r.auditEntry(id))
	err = c.Update(ctx, func(u *engine.Update) error {
		r.At = u.Now()
		return records.Set(u, ofServer, id.String(), r)
	})
	if err == nil {
		made.IncomingWebhook, err = describe(c.Engine, id, r)
	}
	return made, err
}

// makeSpace removes the records of webhooks that have ended. It refuses a webhook beyond the limit
// before a bot is created for it.
func makeSpace(ctx context.Context, c *feature.Call) error {
	live, ended, err := readAll(c.Engine)
	if len(live) >= limit {
		return conflict("a server may have %d incoming webhooks: revoke one first", limit)
	}
	if len(ended) == 0 {
		return err
	}
	return c.Update(ctx, func(u *engine.Update) error {
		for _, key := range ended {
			if err := remove(u, key); err != nil {
				return err
			}
		}
		return nil
	})
}

// botIn returns the bot of a name, and makes it a member of a room. The bot and its membership stay if the
// webhook is then refused, so each has its own entry in the audit log.
func botIn(ctx context.Context, c *feature.Call, room engine.Room, name string) (engine.ID, error) {
	bot, err := c.Engine.FindUser(name)
	if errors.Is(err, engine.ErrNotFound) {
		bot, err = createBot(ctx, c, room, name)
	}
	switch {
	case err != nil:
		return bot.ID, err
	case !bot.Bot:
		return bot.ID, conflict("%s is a person's account: choose another name for the bot", bot.Username)
	case c.Engine.Refuses(&engine.Identity{User: bot.ID}):
		return bot.ID, conflict("the bot %s is disabled, banned or deleted: enable it, or choose another", bot.Username)
	}
	role, err := c.Engine.Store().Role(room.ID, bot.ID)
	if err == nil && role == engine.RoleNone {
		entry := engine.AuditEntry{Action: "set_member", By: c.Who.User, Room: room.ID, User: bot.ID, Details: map[string]string{"role": "member"}}
		_, err = roomadmin.AdminSetMember(engine.WithAudit(ctx, &entry), c.Engine, c.Who, room.ID, bot.ID, engine.RoleMember)
	}
	return bot.ID, err
}

func createBot(ctx context.Context, c *feature.Call, room engine.Room, name string) (engine.User, error) {
	if _, err := engine.ParseID(name); err == nil {
		return engine.User{}, feature.Invalid("bot", "unknown", "no account has this id")
	}
	if room.Direct {
		return engine.User{}, conflict("the members of a direct room cannot change: choose a bot that is in it")
	}
	entry := engine.AuditEntry{Action: "add_user", By: c.Who.User, Details: map[string]string{"bot": "true"}}
	account, _, err := accounts.AddAccount(engine.WithAudit(ctx, &entry), c.Engine, c.Who, accounts.NewAccount{Username: name, Bot: true})
	if err == nil {
		return account.User, nil
	}
	switch e := engine.AsError(err); e.Code {
	case engine.CodeConflict: // another request was faster
		return c.Engine.FindUser(name)
	case engine.CodeInvalidField:
		err = feature.Invalid("bot", "malformed", "cannot create the bot: "+e.Message)
	}
	return engine.User{}, err
}

func revoke(ctx context.Context, c *feature.Call, none feature.None) (feature.None, error) {
	return none, c.Update(ctx, func(u *engine.Update) error {
		if _, err := load(u, c.Object); err != nil {
			return err
		}
		return remove(u, c.Object.String())
	})
}

func remove(u *engine.Update, key string) error {
	if err := records.Remove(u, ofServer, key); err != nil {
		return err
	}
	return otherRooms.Remove(u, ofServer, key)
}

// auditEntry returns what the audit log says about a webhook.
func (r record) auditEntry(id engine.ID) engine.AuditEntry {
	entry := engine.AuditEntry{Object: id.String(), Room: r.Room, User: r.Bot}
	if r.Label != "" {
		entry.Complete(feature.Detail("label", r.Label))
	}
	return entry
}

func describeInAudit(c *feature.Call) (engine.AuditEntry, error) {
	r, err := load(c.Engine.Store(), c.Object)
	if err != nil {
		return engine.AuditEntry{}, err
	}
	return r.auditEntry(c.Object), nil
}

func load(from engine.Reader, id engine.ID) (record, error) {
	r, found, err := records.Get(from, ofServer, id.String())
	if err == nil && !found {
		err = &engine.Error{Code: engine.CodeNotFound, Message: "there is no such webhook: it is mistyped or revoked"}
	}
	return r, err
}

// Fields implements feature.Details.
func (w *CreatedIncomingWebhook) Fields(server string) []string {
	return []string{"url", server + w.Path, "id", w.ID.String(), "room", cmp.Or(w.RoomName, w.Room.String()), "bot", w.BotName, "label", w.Label}
}

// Rows implements feature.Table.
func (l *IncomingWebhookList) Rows() [][]string {
	rows := [][]string{{"ID", "ROOM", "BOT", "STATE", "CREATED", "LABEL"}}
	for _, w := range l.Items {
		rows = append(rows, []string{w.ID.String(), w.roomNames(), w.BotName, w.State, w.CreatedAt.Std().UTC().Format(time.RFC3339), w.Label})
	}
	return rows
}
