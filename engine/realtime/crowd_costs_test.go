package realtime

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/features"
	"github.com/klatch-chat/klatch/internal/testenv/nodetest"
)

// growingReads are the calls that may read in proportion to the company, and why.
var growingReads = map[string]string{
	"delete": "it erases what the crowd has added to the message, once",
	"DELETE /api/v1/rooms/{room}/messages/{id}":            "likewise",
	"DELETE /api/v1/admin/messages/{id}":                   "likewise",
	"DELETE /api/v1/admin/messages/{id} that was reported": "likewise",
	"DELETE /api/v1/rooms/{room}":                          "it ends every membership, once",
	"DELETE /api/v1/admin/rooms/{room}":                    "likewise",
	"PATCH /api/v1/admin/rooms/{room}":                     "archiving moves the room in every member's index, once",
	"PATCH /api/v1/rooms/{room} to archive it":             "likewise",
	"POST /api/v1/admin/rooms/{room}/members/all":          "it adds every account",
	"GET /api/v1/rooms/{room}/namesakes":                   "the first request builds the index of names, which all members share",
	"GET /api/v1/admin/overview":                           "the first request counts the accounts, and all administrators share that",
	"POST /api/v1/admin/rooms/{room}/asks":                 "an ask of the room stores who is in it, once",
	"GET /api/v1/me/export":                                "it scans everybody's votes, and has a limit of its own",
}

// crowdFrames are the only frames that an ordinary member can cause for a whole room at once.
var crowdFrames = strings.Fields(`message message_edited message_data delta message_deleted thread_updated signal ask_reminded`)

const (
	smallCompany = engine.PresenceLimit + 6
	largeCompany = 2 * smallCompany
	// readsDrift allows for the cache of records, which fills in the background.
	readsDrift = (largeCompany - smallCompany) / 4
)

// crowdCost is the cost of one call.
type crowdCost struct {
	reads  int
	frames int // the most that one page has received
}

// TestCrowdCosts makes every call of the permission table in companies of two sizes, and then lets all
// members act together. Neither the reads of a call nor the frames of a page may grow with the company,
// and each frame must arrive as its class says.
func TestCrowdCosts(t *testing.T) {
	t.Parallel()
	picture := nodetest.Picture(t, 600, 400)
	run := func(size int) (costs map[string]crowdCost) {
		synctest.Test(t, func(t *testing.T) {
			c := newCompany(t, picture, size)
			c.meet()
			for _, p := range readPermissions(t) {
				// meet opens sessions. A GIF needs a real site, so package linkpreview tests that readers share its download.
				if p.target != typeHello && !strings.HasSuffix(p.target, "/animation") && !restrictedScene.MatchString(p.variant) {
					c.call(p)
				}
			}
			costs = c.costs
		})
		return costs
	}
	small, large := run(smallCompany), run(largeCompany)
	for _, name := range slices.Sorted(maps.Keys(large)) {
		a, b := small[name], large[name]
		allowed := a.reads + readsDrift
		if growingReads[strings.TrimSuffix(name, " "+ownOnly)] != "" {
			allowed += a.reads * 3 / 2 // twice the people, of whom fewer are cached
		}
		if b.reads > allowed || b.frames > a.frames {
			t.Errorf("%s costs %+v among %d people, and %+v among %d", name, a, smallCompany, b, largeCompany)
		}
	}
	for name := range growingReads {
		if large[name].reads <= small[name].reads+readsDrift {
			t.Errorf("the reads of %s do not grow: remove it from growingReads", name)
		}
	}
}

// restrictedScene matches the rows that repeat a call under a rule or a ban.
var restrictedScene = regexp.MustCompile(`where |announcement|slow mode|from the room|administrator$|it private$|of a (server moderator|bot|network|newcomer)$`)

// leastCaller returns the least privileged caller who succeeds in a public room; a member if nobody does.
func (p permission) leastCaller() string {
	if strings.HasSuffix(p.target, typeJoin) {
		return "stranger"
	}
	for _, who := range []string{"member", "moderator", "owner", "administrator", "operator"} {
		if cell := p.cells[who][0]; cell[0] == '2' || cell == typeAck {
			return who
		}
	}
	return "member"
}

// meet measures what a crowd does at the same time, and the sessions that open and close meanwhile.
func (c *company) meet() {
	c.restore()
	c.postPoll()
	cursor := c.engine.Position().Cursor()
	everybody := func(what, frame string, act func(*crowdPage)) {
		got := c.measure("everybody "+what, "crowd", len(c.members()), func() {
			for _, p := range c.members()[2:] { // one page of each view only listens
				act(p)
			}
		})
		c.wantFrames(what, got[0], frame)
	}
	sends := func(method, path, body string) func(*crowdPage) {
		return func(p *crowdPage) { c.request(c.rest, p.token, method, path, body) }
	}
	everybody("reacts", "reaction_count", sends("PUT", c.pollPath()+"/reactions/%F0%9F%91%8D", ""))
	everybody("votes", "poll_results", sends("PUT", c.pollPath()+"/poll/vote", `{"options":[0]}`))
	everybody("reads", "", sends("PUT", fmt.Sprintf("/rooms/%s/read", c.room), fmt.Sprintf(`{"id":%q}`, c.poll)))
	everybody("sets a status", "", sends("PATCH", "/me/profile", `{"status":"at the meeting"}`))

	reconnect := func(what, cursor, frames string) {
		c.measure("closing", "member", 1, c.pages[0].session.Close)
		c.wantFrames(what, c.measure(what, "self", 1, func() { c.open(c.pages[0], cursor) })[0], frames)
	}
	reconnect("opening", "", "ready")
	reconnect("resuming", cursor, "reaction_count poll_results")
	c.post(c.author, c.room, "thank you") // empties the table of folds
	reconnect("resuming from the log", cursor, "reaction_count poll_results message")

	everybody("closes the page", "presence", func(p *crowdPage) { p.session.Close() })
	everybody("opens the page", "presence", func(p *crowdPage) { c.open(p, "") })
	everybody("changes their name", "names_changed", sends("PATCH", "/me", `{"display_name":"New"}`))
	everybody("types", "typing", func(p *crowdPage) { noError(c.t, p.session.Typing(c.room)) })

	leaver := c.register("leaver") // the permission table has only the refusal
	c.role(leaver, engine.RoleMember)
	c.measure("deleting one's account", "member", 1, func() { c.request(c.rest, leaver.token, "POST", "/me/deletion", `{"username":"leaver"}`) })
}

func (c *company) wantFrames(what string, got arrivals, kinds string) {
	for kind := range strings.FieldsSeq(kinds) {
		if !slices.ContainsFunc(slices.Concat(got[:]...), func(f string) bool { return kindOf(f) == kind }) {
			c.t.Errorf("%s: no %s among %q", what, kind, got)
		}
	}
}

// measure notes the cost of some calls, and checks their frames. who is a caller of the permission table,
// "self" for the first page, or "crowd" for all members but the first two.
func (c *company) measure(name, who string, calls int, act func()) []arrivals {
	c.collect()
	before := c.reads()
	act()
	all := c.collect()
	cost, fault := crowdCost{reads: (c.reads() - before) / calls}, ""
	for i, got := range all {
		view := c.pages[i].view
		frames := slices.Concat(got[:]...)
		if who == "self" { // a replay repeats a total where hashes of users collide; its reads bound that
			frames = slices.Compact(slices.Sorted(slices.Values(frames)))
		}
		cost.frames = max(cost.frames, len(frames))
		if acted := who == "self" && i == 0 || who == "crowd" && i >= 2 && view != viewOutside; !acted && fault == "" {
			if fault = got.fault(view, who); fault != "" {
				c.t.Errorf("%s as %s: a page that %s receives %s: %.300s", name, who, view, fault, fmt.Sprint(got))
			}
		}
	}
	c.costs[name] = cost
	return all
}

func kindOf(frame string) string {
	kind, _, _ := strings.Cut(frame, " ")
	return kind
}

// frameClasses has the declared class of each type of frame.
var frameClasses = func() map[string]engine.NoticeClass {
	classes := map[string]engine.NoticeClass{}
	for _, f := range serverFrames {
		classes[f.name] = f.class
	}
	for _, f := range features.All {
		for _, n := range f.Notices {
			if n.Watched != nil { // only the actor receives the other
				n = *n.Watched
			}
			classes[n.Frame] = n.Class
		}
	}
	return classes
}()

// fault returns what is wrong with the frames that somebody else has caused for a page; "" if nothing is.
func (a arrivals) fault(view, who string) string {
	administers := who == "administrator" || who == "operator"
	moderates := administers || who == "moderator" || who == "owner"
	classOf := func(frame string) engine.NoticeClass {
		if kindOf(frame) == "room_updated" && !moderates { // the number of members
			return engine.Folded
		}
		if kindOf(frame) == "user_updated" && !moderates { // it is prompt only in small rooms
			return engine.Passing
		}
		return frameClasses[kindOf(frame)]
	}
	var earlier []string
	for when, frames := range a {
		sharesWrite := slices.ContainsFunc(frames, func(f string) bool { return classOf(f) == engine.Prompt })
		for _, f := range frames {
			switch class := classOf(f); {
			case class == 0:
				return "a frame without a class"
			case view == viewOutside && !administers: // anybody can own a room
				return "a frame that does not concern it"
			case class == engine.Prompt && !moderates && !slices.Contains(crowdFrames, kindOf(f)):
				return "a prompt frame that is not in crowdFrames"
			case class == engine.Passing && view == viewNothing:
				return "a passing frame"
			case class == engine.Folded && slices.Contains(earlier, f):
				return "a subject twice"
			case class == engine.Folded && !sharesWrite && (when == atOnce || when == atTimer && view == viewNothing):
				return "a folded frame too early"
			case class == engine.Folded && when == atCheckpoint && view == viewRoom:
				return "a folded frame too late"
			}
			earlier = append(earlier, f)
		}
	}
	return ""
}
