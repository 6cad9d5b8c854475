package web_test

import (
	"encoding/base64"
	"flag"
	"fmt"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/chromedp/chromedp"

	"github.com/klatch-chat/klatch/web/browsertest"
)

var untouchedSeed = flag.Uint64("untouched.seed", 1, "the seed of TestUntouchedPage")

// screenText describes the room's header, its last messages, the first members and the list of rooms. It
// leaves out the line above unread messages, and so which rows repeat their author.
const screenText = `(() => {
	const all = (s, from = document) => [...from.querySelectorAll(s)];
	const describe = (e) => {
		const copy = e.cloneNode(true);
		all("time, .hidden, .fresh, .day, .meta, .gutter, .message > .avatar", copy).forEach((part) => part.remove());
		return [copy.textContent, ...all("img", e).map((i) => i.src), ...all("[aria-pressed]", e).map((b) => b.ariaPressed)].join(" ");
	};
	const authors = new Set(all("[data-testid=message]").slice(-24).map((row) => row.querySelector(".meta .name")?.textContent ?? ""));
	return [...authors].sort() + [...all(".room > header, [data-testid=room-link], [data-testid=members] h2"), ...all("[data-testid=message]").slice(-24),
		...all("[data-testid=members] li").slice(0, 12)].map(describe).join("\n");
})()`

// scene is a room in which others act while bob only looks.
type scene struct {
	t               *testing.T
	node            *node
	random          *rand.Rand
	ada, bob        *caller
	viewer          *caller // bob, at the address that can be cut off
	admin           *window
	room, elsewhere string
	count           int
}

func (s *scene) name(prefix string) string {
	s.count++
	return fmt.Sprint(prefix, s.count)
}

func (s *scene) path(message string) string { return "/rooms/" + s.room + "/messages/" + message }

func (s *scene) post(fields map[string]any) string {
	var m message
	s.ada.call("POST", "/rooms/"+s.room+"/messages", fields, &m)
	return m.ID
}

func (s *scene) newAuthor() (_ *caller, username string) {
	username = s.name("author")
	c := s.node.register(s.t, username, s.name("Author "))
	c.call("POST", "/rooms/"+s.room+"/join", nil, nil)
	say(c, s.room, "hello")
	return c, username
}

// changes puts subjects on the screen, and returns the operations that change them, in a random order.
func (s *scene) changes() []func() {
	type fields = map[string]any
	later := func(c *caller, method, path string, body any) func() {
		return func() { c.call(method, path, body, nil) }
	}
	forward := func(id string) { say(s.ada, s.room, "@room\n"+s.viewer.base+"/#/room/"+s.elsewhere+"/"+id) }
	renamed, _ := s.newAuthor()
	leaver, _ := s.newAuthor()
	_, deleted := s.newAuthor()
	busy, promoted := s.newAuthor()
	emoji, original := s.name("blob"), say(s.ada, s.elsewhere, s.name("original "))
	forward(original)
	text, doomed := say(s.ada, s.room, "look :"+emoji+":"), say(s.ada, s.room, "a mistake")
	poll := s.path(s.post(fields{"body": "Lunch?\n- soup\n- salad", "data": fields{"klatch": fields{"poll": "multiple"}}})) + "/poll"
	s.bob.call("PUT", poll+"/vote", fields{"options": []int{0, 1}}, nil)
	all := []func(){
		later(renamed, "PATCH", "/me", fields{"display_name": s.name("Abe ")}),
		later(leaver, "POST", "/rooms/"+s.room+"/leave", nil),
		later(s.ada, "DELETE", "/admin/users/"+deleted, nil),
		later(s.ada, "PUT", "/rooms/"+s.room+"/members/"+promoted, fields{"role": "moderator"}),
		later(s.ada, "PATCH", "/me/profile", fields{"status": s.name("status ")}),
		later(s.ada, "PATCH", "/rooms/"+s.room, fields{"topic": s.name("topic ")}),
		later(s.ada, "PATCH", "/rooms/"+s.elsewhere, fields{"name": s.name("tea")}),
		later(s.ada, "PATCH", "/rooms/"+s.elsewhere+"/messages/"+original, fields{"body": s.name("corrected ")}),
		later(s.ada, "PATCH", s.path(text), fields{"body": "see :" + emoji + ": @" + promoted}),
		later(s.ada, "DELETE", s.path(doomed), nil),
		later(s.ada, "PUT", s.path(text)+"/pin", nil),
		later(busy, "PUT", s.path(text)+"/reactions/👍", nil),
		later(s.bob, "PUT", s.path(text)+"/reactions/🎉", nil),
		later(s.ada, "PUT", poll, fields{"options": []string{"soup", "salad", "pie"}}),
		later(busy, "PUT", poll+"/vote", fields{"options": []int{1}}),
		later(s.ada, "POST", s.path(askPoll(s.ada, s.room))+"/poll/close", nil),
		func() { s.post(fields{"body": "a reply", "reply_to": text, "thread_only": s.random.IntN(2) == 0}) },
		func() { forward(say(s.ada, s.elsewhere, s.name("news "))) },
		func() {
			s.admin.Until("add an emoji", `fetch("/api/v1/admin/emoji/%s", { method: "PUT", headers: { "Content-Type": "image/png" },
				body: Uint8Array.from(atob(%q), (c) => c.charCodeAt(0)) }).then((r) => r.ok)`, emoji, base64.StdEncoding.EncodeToString(picture(s.t, 32, 32)))
		},
	}
	s.random.Shuffle(len(all), func(i, j int) { all[i], all[j] = all[j], all[i] })
	return all
}

// awaitNames returns when the server has sent the new names, which it collects for a second.
func (s *scene) awaitNames() {
	name := s.name("Ada ")
	s.ada.call("PATCH", "/me", map[string]string{"display_name": name}, nil)
	s.admin.reads("sidebar", name)
}

// compare waits until a window shows what a new profile does.
func (s *scene) compare(w *window, when string) {
	equal := s.t.Run(when, func(t *testing.T) {
		begun := time.Now()
		fresh := openWindow(t, "fresh", "about:blank")
		fresh.Size(1280, 3000, "light")
		fresh.Run(s.viewer.cookies(), chromedp.Navigate(s.viewer.base+"/#/room/"+s.room))
		fresh.Until("list the members", `document.querySelector("[data-testid=members] li")`)
		for {
			fresh.Settle()
			got, want := browsertest.Value[string](w.Window, screenText), browsertest.Value[string](fresh.Window, screenText)
			if got == want {
				t.Logf("equal after %v", time.Since(begun))
				return
			}
			if time.Since(begun) > 20*time.Second { // for a busy machine; crowd.test.tsx checks the deadline with a fake clock
				t.Fatalf("seed %d: the untouched page shows\n%s\n\nbut a fresh one\n%s", *untouchedSeed, got, want)
			}
		}
	})
	if !equal {
		s.t.FailNow()
	}
}

func TestUntouchedPage(t *testing.T) {
	t.Parallel()
	for _, members := range []int{20, 260} {
		t.Run(fmt.Sprint(members), func(t *testing.T) {
			n := newNode(t)
			n.flags = []string{"--auth-jwt-secret", another}
			n.start(t)
			s := &scene{t: t, node: n, random: rand.New(rand.NewPCG(*untouchedSeed, 0)), ada: n.setUp(t)}
			s.admin, s.bob = s.ada.open("ada", "/#/activity"), n.register(t, "bob", "Bob Kahn")
			s.ada.call("DELETE", "/rooms/general", nil, nil) // it would bring the names
			var tea struct{ ID string }
			s.ada.call("POST", "/rooms", map[string]string{"name": "tea"}, &tea)
			s.bob.call("POST", "/rooms/"+tea.ID+"/join", nil, nil)
			s.room, s.elsewhere = openCafe(s.ada, s.bob), tea.ID
			check(t, atOnce(members, func(i int) error { return n.enter(fmt.Sprint("user", i), "coffee") }))

			door, w := newBalancer([]*node{n}).door(t), openWindow(t, "bob", "about:blank")
			open := func() { w.Run(chromedp.Navigate(door.url() + "/#/room/" + s.room)) }
			w.Size(1280, 3000, "light")
			s.viewer = login(t, door.url(), "bob", password)
			w.Run(s.viewer.cookies())
			open()
			for _, absence := range []struct {
				name       string
				begin, end func()
			}{
				{"present", func() {}, func() {}},
				{"hidden", func() { w.Eval(fmt.Sprintf(setVisibility, "hidden")) }, func() { w.Eval(fmt.Sprintf(setVisibility, "visible")) }},
				{"offline", door.cut, door.open},
				{"closed", func() { w.Run(chromedp.Navigate("about:blank")) }, open},
			} {
				changes, last := s.changes(), s.name("ready ")
				say(s.ada, s.room, last)
				w.settled(last)
				absence.begin()
				for _, change := range changes {
					change()
				}
				s.awaitNames()
				absence.end()
				s.compare(w, absence.name)
			}

			w.Focus(`document.querySelector("[data-testid=members] input")`)
			w.Run(chromedp.KeyEvent(fmt.Sprint(members-1, " USER")))
			w.Until("find a member", `[...document.querySelectorAll("[data-testid=members] li strong")].map((e) => e.textContent).join() === "user%d"`, members-1)
			w.Size(1280, 800, "light")
			w.review("member-search")
		})
	}
}
