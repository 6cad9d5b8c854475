package bench

import (
	"bytes"
	"cmp"
	"fmt"
	"math/rand/v2"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/klatch-chat/klatch/bench/company"
)

// task is an action in progress: it follows the steps of company.Traffic.
type task struct {
	action company.Action
	at     int64 // latency counts from here
	room   *membership
	id     string // of the message or user that it concerns
	text   string
	post   *trackedPost
	done   func() // may be nil

	page     *webPage
	steps    []string // not started yet
	waiting  int      // for responses
	measured bool
}

// call is a frame or an HTTP request that awaits its response.
type call struct {
	task       *task // nil: the response is ignored
	connection uint16
	verb       string // a frame's type, or a method
	paths      []string
	refusals   int
}

const maxRefusals = 3 // of one call, after which the page gives up

func temporary(status int) bool {
	return status == http.StatusTooManyRequests || status == http.StatusServiceUnavailable
}

func (p *webPage) begin(t *task) {
	t.page, t.steps, t.waiting = p, company.Current[t.action], 0
	if t.action == company.Reply && p.frugal() {
		p.repliedTo = append(p.repliedTo, t.id)
	}
	p.tasks = append(p.tasks, t)
	p.run.running.Add(1)
	p.advance(t)
}

func (p *webPage) forget(t *task) {
	p.tasks = slices.DeleteFunc(p.tasks, func(other *task) bool { return other == t })
	p.run.running.Add(-1)
}

func (p *webPage) advance(t *task) {
	for ; len(t.steps) > 0; t.steps = t.steps[1:] {
		if step := t.steps[0]; step != company.Then {
			p.start(t, step)
		} else if t.waiting > 0 {
			break
		}
	}
	if t.waiting > 0 {
		return
	}
	if t.done != nil {
		t.done()
	}
	p.forget(t)
	p.opened()
}

// stepDone takes a response. An action's latency ends with the responses before its first Then.
func (p *webPage) stepDone(t *task) {
	if t.waiting--; t.waiting > 0 {
		return
	}
	if took := p.run.since() - t.at; !t.measured && t != p.opening {
		t.measured = true
		switch t.action {
		case company.Post, company.Reply, company.Edit, company.React, company.Vote, company.Status:
			if p.client.Index >= p.run.size {
				p.shard.observe(company.Unrelated, "", took)
			} else if t.post != nil && t.post.everybody {
				p.shard.observe(company.Everybody+", ack", "", took)
			} else {
				p.shard.observe(company.Acks, t.action, took)
			}
		default:
			p.shard.observe(company.Reads, t.action, took)
		}
	}
	p.advance(t)
}

func (p *webPage) start(t *task, step string) {
	switch verb, paths, _ := strings.Cut(company.InRoom(step, t.room.large()), " "); verb {
	case "read":
		p.markRead(t.room)
	case "postpone":
		p.send(verb, "")
	case "hello":
		t.waiting++
		fallthrough
	case "watch", "typing", "signal":
		p.send(verb, p.fields(t, verb))
	default:
		t.waiting++
		p.request(&call{task: t, connection: p.connection, verb: verb, paths: strings.Fields(p.expand(t, paths))})
	}
}

// expand replaces the placeholders of paths.
func (p *webPage) expand(t *task, paths string) string {
	if strings.Contains(paths, "{authors}") {
		paths = strings.ReplaceAll(paths, "{authors}", strings.Join(p.idsOf(t.room.authors()), ","))
	}
	for _, v := range [...][2]string{{"{room}", t.room.ID}, {"{id}", t.id}, {"{me}", p.ID}, {"{word}", t.text}} {
		paths = strings.ReplaceAll(paths, v[0], v[1])
	}
	return paths
}

func (p *webPage) idsOf(people []int) (ids []string) {
	for _, person := range people {
		ids = append(ids, p.run.Roster.People[person].ID)
	}
	return ids
}

func jsonList(plain ...string) string { return `["` + strings.Join(plain, `","`) + `"]` }

// fields returns those of a frame, each after a comma.
func (p *webPage) fields(t *task, kind string) (fields string) {
	switch kind {
	case "hello":
		if len(p.cursor) > 0 {
			fields = `,"cursor":"` + string(p.cursor) + `"`
		}
		fields += fmt.Sprintf(`,"archived":%s,"max_replay":%d,"first_room":%q`, jsonList(p.open.ID), company.MaxReplay, p.open.ID)
		if t.action == company.FirstOpen {
			return fields + `,"watch":{"watched_signals":true}`
		}
		return fields + p.fields(t, "watch")
	case "watch":
		return `,"watch":{"rooms":` + jsonList(p.open.ID) + `,"details":true,"watched_signals":true}`
	case "typing":
		return `,"room":"` + t.room.ID + `"`
	case "signal":
		return `,"room":"` + t.room.ID + `","name":"klatch.typing","data":"` + t.id + `"`
	case "activity":
		if t.action == company.MoreActivity {
			return `,"limit":50`
		}
		return `,"limit":50,"brief":true`
	case "post":
		if t.action == company.Reply {
			fields = `,"reply_to":"` + t.id + `","thread_only":true`
		} else if t.text == company.PollBody {
			fields = `,"data":` + company.PollData
		} else if t.text == company.AskBody {
			fields = `,"data":` + company.AskData
		}
		return fmt.Sprintf(`,"room":%q,"body":%q,"nonce":"%026d"%s`, t.room.ID, t.post.body, t.post.number, fields)
	case "react":
		fields = `,"emoji":"` + company.Emoji + `"`
	case "vote":
		fields = `,"data":` + p.body(t)
	case "read_thread":
		if t.post != nil {
			return `,"id":"` + t.post.ID() + `"`
		}
		return `,"id":"` + t.text + `"`
	}
	return `,"id":"` + t.id + `"` + fields
}

// body returns the input of an action's write.
func (p *webPage) body(t *task) string {
	switch t.action {
	case company.Vote:
		return fmt.Sprintf(`{"options":[%d]}`, p.run.optionOf(p.client.Index))
	case company.Edit:
		return fmt.Sprintf(`{"body":%q}`, t.text)
	case company.Status:
		return fmt.Sprintf(`{"status":"In meeting %d","expires_in_s":3600}`, p.run.since()/1e6)
	}
	return ""
}

func (p *webPage) send(kind, fields string) {
	p.shard.requests[kind]++
	p.client.Send(false, []byte(`{"type":"`+kind+`"`+fields+`}`)) // the loop reports a broken connection
}

func (p *webPage) request(c *call) {
	var fields string
	switch {
	case c.verb == "get":
		fields = `,"paths":` + jsonList(c.paths...) + p.validators(c) + `,"interactive":true`
	case len(c.paths) > 0:
		p.fetch(c)
		return
	default:
		fields = p.fields(c.task, c.verb)
	}
	p.ref++
	p.calls[p.ref] = c
	if p.live && p.shard.urgent != nil {
		p.shard.urgent[p.client] = struct{}{}
	}
	p.send(c.verb, `,"ref":`+strconv.FormatInt(p.ref, 10)+fields)
}

// validators returns the field etags of a get, if the page sends it.
func (p *webPage) validators(c *call) string {
	early := c.task.action == company.FirstOpen && slices.Contains(c.task.steps, company.Then)
	if early || !slices.ContainsFunc(c.paths, company.Revalidates) {
		return ""
	}
	etags := make([]string, len(c.paths))
	for i, path := range c.paths {
		etags[i] = cmp.Or(p.etags[path], `""`)
	}
	return `,"etags":[` + strings.Join(etags, ",") + `]`
}

// keep takes a response with status 200, from its status to the end of the ack.
func (p *webPage) keep(t *task, path string, response []byte) {
	delete(p.etags, path)
	if rest, ok := bytes.CutPrefix(response, []byte(`200,"etag":`)); ok && company.Revalidates(path) && t.action != company.Vote { // its totals are not kept
		etag, _, _ := bytes.Cut(rest, []byte(`,"body":`))
		p.etags[path] = string(etag)
	}
}

// awaits reports whether a call's task still runs.
func (p *webPage) awaits(c *call) bool {
	return c.task != nil && p.connected && c.connection == p.connection
}

func retryHint(data []byte) time.Duration {
	return time.Duration(integer(after(data, `"retry_after_ms":`))) * time.Millisecond
}

// responded takes an ack or an error.
func (p *webPage) responded(ok bool, data []byte) {
	ref := integer(after(data, `"ref":`))
	c := p.calls[ref]
	if delete(p.calls, ref); len(p.calls) == 0 {
		delete(p.shard.urgent, p.client)
	}
	refused := !ok && (retryHint(data) > 0 || bytes.Contains(data, []byte(`"code":"unavailable"`)))
	switch {
	case c == nil && refused:
		if !bytes.Contains(data, []byte("the node is leaving")) {
			p.shard.problems[company.Refused]++
		}
		p.hint = retryHint(data)
	case refused:
		p.retry(c, retryHint(data))
		return
	case !ok:
		p.shard.fail("%s", data)
	case c == nil:
	case c.verb == "post":
		p.acknowledged(c.task, text(after(data, `"id":"`)))
	case c.verb == "get":
		if c.paths = p.refusedPaths(c, data); len(c.paths) > 0 {
			p.retry(c, retryHint(data))
			return
		}
		if bytes.Contains(data, []byte(`"body":`)) {
			p.loaded(c.task, data)
		}
	}
	if c != nil {
		p.stepDone(c.task)
	}
}

// refusedPaths checks the statuses in the ack of a get. No body has an object that begins with a status.
func (p *webPage) refusedPaths(c *call, data []byte) (refused []string) {
	for _, path := range c.paths {
		data = after(data, `{"status":`)
		if status := int(integer(data)); temporary(status) {
			refused = append(refused, path)
		} else if status == http.StatusOK {
			p.keep(c.task, path, data)
		} else if status != http.StatusNotModified {
			p.shard.fail("get %s: %s", path, upTo(data, 200))
		}
	}
	return refused
}

func (p *webPage) retry(c *call, hint time.Duration) {
	p.shard.problems[company.Refused]++
	if c.refusals++; c.refusals > maxRefusals {
		p.shard.fail("%s %v was refused %d times", c.verb, c.paths, c.refusals)
		p.stepDone(c.task)
		return
	}
	if hint <= 0 {
		hint = time.Second
	}
	p.shard.after(hint+rand.N(hint/2), func() {
		if p.awaits(c) {
			p.request(c)
		}
	})
}
