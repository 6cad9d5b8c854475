package push

import (
	"fmt"
	"testing/synctest"
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/features/accounts"
	"github.com/klatch-chat/klatch/internal/features/later"
	"github.com/klatch-chat/klatch/internal/features/renewal"
	"github.com/klatch-chat/klatch/internal/features/seen"
	"github.com/klatch-chat/klatch/internal/lib/timezone"
)

// These people act as the web client does. Its own tests check that.

const sessionLifetime = 30 * 24 * time.Hour

type person struct {
	*world
	name           string
	id             *engine.Identity
	desktop, phone *gadget
	zone           string
	muted          map[engine.ID]bool

	shown     engine.ID // the room on the desktop's screen; zero while the page is closed
	lastInput time.Time
}

// gadget is a signed-in browser.
type gadget struct {
	*browser
	token    string
	ends     time.Time // its session
	warned   bool
	refusals func() []time.Time
	shownAt  map[string]time.Time // by message
}

func (p *person) devices() []*gadget { return []*gadget{p.desktop, p.phone} }

func (p *person) signIn() *gadget {
	n := p.node()
	_, token, err := accounts.Login(bg, n.Engine, p.name, "password-"+p.name, "Mozilla/5.0")
	n.Must(err)
	d := &gadget{browser: n.subscribe(n.Identify(token)), token: token, ends: time.Now().Add(sessionLifetime), shownAt: map[string]time.Time{}}
	d.applyFailure(p.failure)
	return d
}

// use renews a device's session, or signs in again if that has ended.
func (p *person) use(d *gadget) *gadget {
	if time.Now().After(d.ends) {
		return p.signIn()
	}
	n := p.node()
	result, err := renewal.Renew(bg, n.Engine, n.Identify(d.token))
	n.Must(err)
	synctest.Wait()
	if left := time.Until(result.Expires.Std()); left < sessionLifetime-24*time.Hour {
		p.fatalf("a session that %s uses ends in %s", p.name, left)
	}
	if result.Token != "" {
		d.token, d.ends, d.warned = result.Token, result.Expires.Std(), false
	}
	return d
}

func (p *person) open(room engine.ID) {
	p.shown = room
	p.touch()
}

// touch confirms what the desktop shows.
func (p *person) touch() {
	if p.shown.IsZero() {
		return
	}
	p.desktop = p.use(p.desktop)
	p.lastInput = time.Now()
	p.read(func(d *debt) bool { return d.conversation == p.shown })
}

func (p *person) closePage() { p.shown = engine.ID{} }

// checkPhone reads everything. Dan's phone lies in a drawer for longer than its session lasts.
func (p *person) checkPhone() {
	if p.name == "dan" && p.day > 5 && p.day < 50 {
		return
	}
	p.phone = p.use(p.phone)
	p.read(func(*debt) bool { return true })
}

func (p *person) read(shows func(*debt) bool) {
	n := p.node()
	for _, d := range p.debts {
		if d.to != p || !d.seenAt.IsZero() || !shows(d) {
			continue
		}
		d.seenAt = time.Now()
		if d.ThreadOnly {
			n.Succeeds(seen.ReadThread(bg, n.Engine, p.id, d.Room, d.ID))
		} else {
			n.Succeeds(n.MoveMarker(bg, p.id, d.Room, d.ID, false))
		}
	}
	synctest.Wait()
}

func (p *person) mute(room engine.ID, on bool) {
	p.muted[room] = on
	p.node().do(p.id, "changeRoomPreferences", room, fmt.Sprintf(`{"muted":%t}`, on))
}

// travel moves the quiet hours. Dan has none, so that their phone is warned in every run.
func (p *person) travel() {
	if p.name == "dan" {
		return
	}
	p.zone = pick(p.rng, "Europe/Berlin", "America/New_York", "Asia/Tokyo")
	p.node().do(p.id, "setNotificationSettings", engine.ID{}, fmt.Sprintf(`{"quiet_hours":{"from":"23:00","to":"06:00","time_zone":%q}}`, p.zone))
}

func (p *person) isQuiet(t time.Time) bool {
	if p.zone == "" {
		return false
	}
	hour := t.In(timezone.Named(p.zone)).Hour()
	return hour >= 23 || hour < 6
}

// post sends a message that should notify. The page cannot know whether its person has left.
func (w *world) post(from, to *person, n engine.NewMessage) *debt {
	from.read(func(d *debt) bool { return d.conversation == n.Room }) // they are in that room
	node := w.node()
	m, _, err := node.Post(bg, from.id, n)
	node.Must(err)
	synctest.Wait()
	d := &debt{Message: m, to: to, conversation: n.Room, posted: time.Now(), open: to.devices()}
	if n.ThreadOnly {
		d.conversation = n.ReplyTo
	}
	w.debts = append(w.debts, d)
	idle := time.Since(to.lastInput)
	if !to.shown.IsZero() && (idle < 2*time.Minute || to.shown == d.conversation && idle < 30*time.Minute) {
		d.note = " after postponing"
		w.node().do(to.id, "postponeNotifications", engine.ID{}, "")
	}
	return d
}

// mentionBeforeScheduledReply lets a reply of the mentioned person be sent before the mention is due.
func (w *world) mentionBeforeScheduledReply(from, to *person) {
	n := w.node()
	root := n.AddPost(from.id, w.hall, "a thread").ID
	n.do(to.id, "addLater", engine.ID{}, fmt.Sprintf(`{"kind":"message","room":"%s","message":"%s","thread_only":true,"in_s":60,"body":"later"}`, w.hall, root))
	n.Succeeds(n.FollowThread(bg, from.id, w.hall, root, false))
	w.pass(time.Minute)
	w.post(from, to, engine.NewMessage{Room: w.hall, Body: "@" + to.name, ReplyTo: root, ThreadOnly: true}).note = " after a scheduled reply"
	w.pass(2 * time.Second)
	n.Must(later.FireDue(bg, n.Engine, func() bool { return true }))
	if m, err := n.Store().Message(w.hall, root, engine.ID{}); err != nil || m.Thread.Replies != 2 {
		w.fatalf("the scheduled reply was not sent: %+v, %v", m.Thread, err)
	}
}
