package realtime

import (
	"bytes"
	"context"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/engine/api"
	"github.com/klatch-chat/klatch/internal/features/accounts"
	"github.com/klatch-chat/klatch/internal/features/bans"
	"github.com/klatch-chat/klatch/internal/features/invites"
	"github.com/klatch-chat/klatch/internal/features/messageadmin"
	"github.com/klatch-chat/klatch/internal/features/roomadmin"
	"github.com/klatch-chat/klatch/internal/features/rooms"
	"github.com/klatch-chat/klatch/internal/testenv/bottest"
	"github.com/klatch-chat/klatch/internal/testenv/calltest"
	"github.com/klatch-chat/klatch/internal/testenv/enginetest"
	"github.com/klatch-chat/klatch/internal/testenv/previewtest"
	"github.com/klatch-chat/klatch/internal/testenv/rig"
	"github.com/klatch-chat/klatch/storage/files"
)

// house is a node with all its doors, and one account for each kind of caller.
type house struct {
	*node
	files    *files.Store
	picture  []byte
	rest     api.Handler
	operator http.Handler
	people   map[string]account
	answerer account // see botFor
	made     int
}

// Variants of calls that more than one row has; they may follow each other.
const (
	ownOnly      = "of one's own"
	archivedRoom = "where it is archived"
)

// secret stands in what callers without the right must not be told.
const secret = "the cake is at eight"

func newHouse(t *testing.T, picture []byte) *house { return newHouseOf(t, picture, nodeConfig{}) }

func newHouseOf(t *testing.T, picture []byte, config nodeConfig) *house {
	t.Helper()
	uploads, err := files.Open(t.TempDir(), files.Options{})
	noError(t, err)
	t.Cleanup(func() { noError(t, uploads.Close()) })
	config.engine.Uploads = uploads
	h := &house{node: newNode(t, config), files: uploads, people: map[string]account{"nobody": {}, "operator": {}}}
	h.rest = h.serveAPI(api.Config{Files: uploads, Version: "test", Figures: func() api.NodeStats { return api.NodeStats{} }})
	h.picture, h.operator = picture, h.rest.Operator()
	enginetest.OpenMailbox(t, h.engine)
	h.fixture.OnStop(calltest.Start(t, h.engine))
	h.people["administrator"] = h.administrator(t)
	h.people["bot"] = h.bot(t)
	for _, name := range []string{"stranger", "member", "moderator", "owner", "author", "mod", "outsider"} {
		h.people[name] = h.register(name)
	}
	return h
}

func (h *house) administrator(t *testing.T) account {
	t.Helper()
	invite, err := invites.SetupInvite(h.engine)
	noError(t, err)
	u, token, _, err := accounts.Register(testContext(t), h.engine, accounts.Registering{Username: "administrator", Password: "correct horse", Invite: invite})
	noError(t, err)
	return account{u, token, &engine.Identity{User: u.ID}}
}

// register also works in app mode, which needs an invitation.
func (h *house) register(name string) account {
	if !h.engine.AppMode() {
		return h.node.register(name)
	}
	invite, _, _, err := invites.Invite(context.Background(), h.engine, engine.TheOperator, invites.NewInvite{})
	noError(h.t, err)
	u, token, who := h.fixture.SignUp(accounts.Registering{Username: name, Password: "correct horse", Invite: invite})
	return account{u, token, who}
}

// fresh is a name that nobody has.
func (h *house) fresh(what string) string {
	h.made++
	return fmt.Sprintf("%s%d", what, h.made)
}

// bot makes one, with a token.
func (h *house) bot(t *testing.T) account {
	t.Helper()
	a, _, err := accounts.AddAccount(testContext(t), h.engine, engine.TheOperator, accounts.NewAccount{Username: h.fresh("bot"), Bot: true})
	noError(t, err)
	return account{a.User, h.botToken(t, a.ID), &engine.Identity{User: a.ID}}
}

func (h *house) botToken(t *testing.T, bot engine.ID) string {
	t.Helper()
	token, _, _, err := accounts.IssueBotToken(testContext(t), h.engine, engine.TheOperator, bot, accounts.BotToken{Label: "test", Lifetime: time.Hour})
	noError(t, err)
	return token
}

func noError(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// scene is a room with people in it, made anew for each cell of the table.
type scene struct {
	*house
	t         *testing.T
	kind, who string // of room; the caller
	caller    account
	author    account
	room      engine.ID
	message   engine.ID       // the author's
	own       engine.ID       // the caller's own, where there is one
	streams   bool            // the messages are open streams
	polls     bool            // or polls
	trouble   func()          // if set, it runs when all is prepared for the call
	before    engine.Position // of the engine, when the call was made
}

func (h *house) scene(t *testing.T, p permission, kind, who string) *scene {
	t.Helper()
	s := &scene{house: h, t: t, kind: kind, who: who, caller: h.people[who], author: h.people["author"]}
	s.streams = p.needsStream()
	s.polls = strings.Contains(p.target, "/poll") || p.target == "vote"
	if s.hasNewCaller() {
		s.caller = s.newCaller()
	}
	if kind == "direct" {
		s.direct(p)
	} else {
		s.group(kind == "private")
	}
	s.replyFor(p)
	s.askFor(p)
	s.botFor(p)
	if strings.HasSuffix(p.target, "/animation") {
		s.operate("PUT", "/admin/link-previews", `{"enabled":true}`)
		s.message = previewtest.PostGIF(t, s.engine, s.author.who, s.room)
	}
	s.equipCaller()
	return s
}

func (p permission) needsStream() bool {
	return strings.HasSuffix(p.target, typeAppend) || strings.HasSuffix(p.target, typeFinish)
}

// replyFor makes the scene's message a reply, if the call needs one.
func (s *scene) replyFor(p permission) {
	if p.target == typeReadThread || strings.HasSuffix(p.target, "{id}/read") {
		reply, _, err := s.engine.Post(testContext(s.t), s.author.who, engine.NewMessage{Room: s.room, Body: secret, ReplyTo: s.message})
		noError(s.t, err)
		s.message = reply.ID
	}
}

// askFor makes the scene's message an ask, if the call needs one.
func (s *scene) askFor(p permission) {
	if !strings.HasSuffix(p.target, "/poll/missing") && !strings.HasSuffix(p.target, "remind") {
		return
	}
	asker := s.author.who
	if s.kind == "direct" && s.caller.Bot && s.isMember() { // a bot cannot be asked
		asker = &engine.Identity{User: s.caller.ID}
	}
	ask, _, err := s.engine.Post(testContext(s.t), asker, engine.NewMessage{Room: s.room, Body: "@room " + secret, Data: `{"klatch":{"ask":{}}}`})
	noError(s.t, err)
	s.message = ask.ID
}

func (p permission) needsBot() bool {
	return p.method == "POST" && (strings.HasSuffix(p.target, "/press") || strings.HasSuffix(p.target, "/commands"))
}

// botFor makes the scene's message that of a bot which answers, if the call needs one.
func (s *scene) botFor(p permission) {
	if !p.needsBot() {
		return
	}
	bot := s.author
	if !bot.Bot {
		if s.answerer.who == nil {
			s.answerer = s.bot(s.t)
		}
		bot = s.answerer
		s.role(bot, engine.RoleMember)
	}
	s.message = bottest.Serve(s.t, s.engine, bot.ID, s.room)
}

// isMember reports whether the caller is in the room, also if that is a direct one.
func (s *scene) isMember() bool {
	return s.who == "member" || s.who == "bot" || s.who == "banned" || s.who == "revoked" || s.who == guestInside || s.who == newcomer || isLimited(s.who)
}

// direct has an author who is new: of two users there is one direct room for ever.
func (s *scene) direct(p permission) {
	if p.needsBot() {
		s.author = s.founder(s.bot(s.t))
	} else {
		s.author = s.founder(s.register(s.fresh("author")))
	}
	other := s.people["outsider"]
	if s.isMember() {
		other = s.caller
	}
	v, _, err := rooms.DirectRoom(testContext(s.t), s.engine, s.author.who, []engine.ID{other.ID})
	noError(s.t, err)
	s.room = v.ID
	s.message = s.say(s.author.who)
	if s.own = s.message; s.isMember() {
		s.own = s.say(other.who)
	}
}

func (s *scene) group(private bool) {
	v, _, err := rooms.CreateRoom(testContext(s.t), s.engine, s.founder(s.people["owner"]).who, rooms.NewRoom{Name: s.fresh("room"), Private: private})
	noError(s.t, err)
	s.room = v.ID
	s.role(s.author, engine.RoleMember)
	s.role(s.people["mod"], engine.RoleModerator)
	s.message = s.say(s.author.who)
	switch s.who {
	case "nobody", "operator":
		s.own = s.message
	case "owner":
		s.own = s.say(s.caller.who)
	default: // has been a member at least, and wrote
		s.role(s.caller, engine.RoleMember)
		s.own = s.say(s.caller.who)
		s.role(s.caller, s.rightRole())
	}
}

func (s *scene) rightRole() engine.Role {
	switch {
	case s.who == "moderator" || s.who == guestInside:
		return engine.RoleModerator
	case s.isMember():
		return engine.RoleMember
	}
	return engine.RoleNone
}

func (s *scene) as(name string) *engine.Identity { return s.people[name].who }

func (s *scene) role(whose account, role engine.Role) {
	s.t.Helper()
	var err error
	if role == engine.RoleNone {
		_, err = rooms.RemoveMember(context.Background(), s.engine, s.as("owner"), s.room, whose.ID)
	} else {
		_, err = roomadmin.AdminSetMember(context.Background(), s.engine, engine.TheOperator, s.room, whose.ID, role)
	}
	noError(s.t, err)
}

func (s *scene) say(who *engine.Identity) engine.ID {
	s.t.Helper()
	post := engine.NewMessage{Room: s.room, Body: secret, Stream: s.streams}
	if s.polls {
		post.Body, post.Data = secret+"\n- yes\n- no", `{"klatch":{"poll":"single"}}`
	}
	m, _, err := s.engine.Post(context.Background(), who, post)
	if s.streams { // people may have only a few
		s.t.Cleanup(func() {
			_, _ = messageadmin.AdminDeleteMessage(context.Background(), s.engine, engine.TheOperator, m.ID)
		})
	}
	noError(s.t, err)
	return m.ID
}

// sayWithFile has the author post a file.
func (s *scene) sayWithFile() engine.ID {
	s.t.Helper()
	file, err := s.files.Save(s.author.ID, engine.NewUpload{Name: "plan", Size: 4 << 20}, bytes.NewReader(s.picture))
	noError(s.t, err)
	m, _, err := s.engine.Post(context.Background(), s.author.who, engine.NewMessage{Room: s.room, Attachments: []engine.NewAttachment{{Upload: file.ID}}})
	noError(s.t, err)
	return m.ID
}

// condemn takes away what the column says. For a frame, the caller's socket is open by now.
func (s *scene) condemn() {
	s.t.Helper()
	var err error
	switch s.who {
	case "banned":
		_, err = bans.Ban(testContext(s.t), s.engine, engine.TheOperator, engine.Ban{User: s.caller.ID, Reason: "test"})
	case noFactor:
		s.operate("PUT", "/admin/two-factor", `{"required_of":"admins"}`)
		s.t.Cleanup(func() { s.operate("PUT", "/admin/two-factor", `{"required_of":"nobody"}`) })
	case "revoked":
		_, err = accounts.Logout(testContext(s.t), s.engine, s.caller.who)
	}
	noError(s.t, err)
}

func (s *scene) notePosition() {
	if s.streams {
		enginetest.EndRevokedStreams(s.t, s.engine, s.message, s.own)
	}
	if s.trouble != nil {
		s.trouble()
	}
	s.before = s.engine.Position()
}

// prepare brings about what a row's variant says of the room.
func (s *scene) prepare(p permission) {
	s.t.Helper()
	if strings.Contains(p.target, "{place}") {
		s.message = s.sayWithFile()
	}
	if strings.Contains(p.target, "/call/") {
		calltest.Open(s.t, s.engine, s.room)
	}
	if strings.HasSuffix(p.variant, archivedRoom) {
		_, err := roomadmin.ArchiveRoom(testContext(s.t), s.engine, engine.TheOperator, s.room, true)
		noError(s.t, err)
	}
	if strings.Contains(p.target, "{emoji_name}") {
		s.operate("PUT", "/admin/emoji/party", smallPicture)
	}
	if p.name() == "GET /api/v1/community/logo" {
		s.operate("PUT", "/admin/community/logo", smallPicture)
	}
	room := "/admin/rooms/" + s.room.String()
	switch {
	case p.variant == "where only administrators may":
		s.operate("PATCH", "/admin/community", `{"create_rooms":"admins"}`)
		s.t.Cleanup(func() { s.operate("PATCH", "/admin/community", `{"create_rooms":"everyone"}`) })
	case p.variant == wasReported:
		s.request(s.rest, s.author.token, "POST", "/rooms/"+s.room.String()+"/messages/"+s.message.String()+"/report", `{}`)
		s.t.Cleanup(func() { s.operate("DELETE", "/admin/messages/"+s.message.String()+"/report", "") })
	case s.kind == "direct": // it has no rules
	case strings.HasSuffix(p.variant, "in an announcement room"):
		s.operate("PATCH", room+"/rules", `{"announcement":true}`)
	case p.variant == "again in slow mode":
		s.operate("PATCH", room+"/rules", `{"slow_mode_s":3600}`)
		if s.caller.who != nil {
			_, _, _ = s.engine.Post(context.Background(), s.caller.who, engine.NewMessage{Room: s.room, Body: "first"}) // not everybody may
		}
	case p.variant == "after a ban from the room" && s.caller.who != nil:
		s.operate("POST", room+"/bans", `{"user":"`+s.caller.Username+`"}`)
	case p.variant == "who is banned from the room":
		s.operate("POST", room+"/bans", `{"user":"outsider"}`)
	}
}

// operate makes a request as the operator, which must succeed.
func (s *scene) operate(method, path, body string) {
	s.t.Helper()
	s.request(s.operator, "", method, path, body)
}

func (s *scene) request(door http.Handler, token, method, path, body string) {
	s.t.Helper()
	rig.Direct(s.t, door).As(token).Call(method, path, body, nil)
}
