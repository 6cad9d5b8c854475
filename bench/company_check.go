package bench

import (
	"bytes"
	"fmt"
	"strings"
	"sync/atomic"

	"github.com/klatch-chat/klatch/bench/company"
)

// trackedPost is a post of the run. Its body begins with its number.
type trackedPost struct {
	number           int64
	body             string
	room             *company.Room
	at, sent         int64
	everybody, reply bool

	id    atomic.Pointer[string]
	acked atomic.Bool
	// received has the connection on which each member last received it, or 0. The member's loop owns the entry.
	received []uint16
}

// ID is empty until a page has learnt it.
func (t *trackedPost) ID() string {
	if id := t.id.Load(); id != nil {
		return *id
	}
	return ""
}

// identify reports false if the post already has another ID, and so was stored twice.
func (t *trackedPost) identify(id []byte) bool {
	if t.id.Load() == nil {
		t.id.CompareAndSwap(nil, new(string(id)))
	}
	return t.ID() == string(id)
}

func (r *companyRun) postNumbered(n int64) *trackedPost {
	v, _ := r.posts.Load(n)
	t, _ := v.(*trackedPost)
	return t
}

// publish begins a post or a reply.
func (p *webPage) publish(t *task) *trackedPost {
	r, n := p.run, p.run.posted.Add(1)
	t.post = &trackedPost{number: n, body: fmt.Sprint(n, " ", t.text), room: t.room.Room, at: t.at, sent: r.since(),
		everybody: t.room.Room == &r.Roster.Rooms[company.Hall], reply: t.action == company.Reply, received: make([]uint16, len(t.room.Members))}
	r.posts.Store(n, t.post)
	p.begin(t)
	return t.post
}

func (p *webPage) acknowledged(t *task, id []byte) {
	if !t.post.identify(id) {
		p.shard.problems[company.Duplicated]++
	}
	if t.post.acked.Store(true); !t.post.everybody {
		p.shard.lastPost = t
	}
}

// delivered takes a message. A replay may repeat those of an earlier connection.
func (p *webPage) delivered(data []byte) {
	fields := after(data, `"id":"`)
	id, t := upTo(fields, idLength), p.run.postNumbered(integer(bodyAfter(fields)))
	for i := range p.rooms {
		switch m := &p.rooms[i]; {
		case t == nil && len(m.owed) > 0 && m.owed[0] == string(id):
			m.owed = m.owed[1:]
			return
		case t == nil || m.Room != t.room:
		case !t.identify(id) || t.received[m.place] == p.connection:
			p.shard.problems[company.Duplicated]++
			return
		default:
			if t.reply && p.replaying {
				p.replyReplayed()
			}
			if t.received[m.place] == 0 {
				p.display(m, t)
			}
			t.received[m.place] = p.connection
			return
		}
	}
	if after(data, raidText) != nil {
		return
	}
	if t != nil || p.owedFrom > 0 && after(data, `"event":"call"`) == nil { // only a page with a cache receives seeded messages
		p.shard.fail("a page received a message that it should not: %s", upTo(data, 200))
	}
}

func (p *webPage) display(m *membership, t *trackedPost) {
	if class := company.Deliveries; p.live && t.at >= p.liveAt {
		if t.everybody {
			class = company.Everybody
		}
		p.shard.observe(class, "", p.run.since()-t.at)
	}
	if !t.reply {
		p.arrived(m, t.ID())
	}
}

// undelivered counts the missing deliveries of the night, and of the acknowledged posts since the last phase.
func (r *companyRun) undelivered() (n int) {
	r.eachShard(func(s *shard) {
		for _, p := range s.pages {
			for i := range p.rooms {
				n += len(p.rooms[i].owed)
			}
		}
		for number := r.checked + 1; number <= r.posted.Load(); number++ {
			t := r.postNumbered(number)
			if t == nil || !t.acked.Load() {
				continue
			}
			for place, m := range t.room.Members {
				if p := r.pages[m]; p.shard == s && t.received[place] == 0 && t.sent >= p.owedFrom && !p.hasSkipped(t) {
					n++
				}
			}
		}
	})
	return n
}

// forgetUndelivered keeps a loss out of later phases.
func (r *companyRun) forgetUndelivered() {
	r.checked = r.posted.Load()
	r.eachShard(func(s *shard) {
		for _, p := range s.pages {
			for i := range p.rooms {
				p.rooms[i].owed = nil
			}
		}
	})
}

// totals is what a page shows of the run's subject.
type totals struct {
	reactions int64
	votes     [company.PollOptions]int64
}

// isAsking reports whether the run's subject is an ask.
func (r *companyRun) isAsking() bool {
	subject := r.subject.Load()
	return subject != nil && strings.HasSuffix(subject.body, company.AskBody)
}

func (r *companyRun) optionOf(person int) int {
	if r.isAsking() {
		return 0
	}
	return person % company.PollOptions
}

func (t *totals) add(action company.Action, option int, n int64) {
	if action == company.React {
		t.reactions += n
	} else {
		t.votes[option] += n
	}
}

func (p *webPage) totalsChanged(kind, data []byte) {
	subject := p.run.subject.Load()
	if subject == nil || subject.ID() != string(upTo(after(data, `"id":"`), idLength)) {
		return
	}
	switch string(kind) {
	case "poll_changed":
		if p.run.refetchesPolls() {
			p.refetchPoll(subject.ID(), firstPollPause)
		}
	case "poll_results":
		data, _, _ = bytes.Cut(after(data, `"votes":[`), []byte("]"))
		for i := range p.totals.votes {
			p.totals.votes[i], data = integer(data), after(data, ",")
		}
	default:
		p.totals.reactions = integer(after(data, `"count":`))
	}
}

func (r *companyRun) refetchesPolls() bool { return r.size <= largeRoom }

// loaded takes the body of a response.
func (p *webPage) loaded(t *task, body []byte) {
	if t.action == company.RefetchPoll {
		for i := range p.totals.votes {
			body = after(body, `"votes":`)
			p.totals.votes[i] = integer(body)
		}
	}
}

// wrongTotals counts the live pages that do not show the reactions or votes of the actors whom they do not block.
func (r *companyRun) wrongTotals(action company.Action, actors []*webPage) (n int) {
	var all totals
	acted := make([]int64, r.size)
	for _, p := range actors {
		all.add(action, r.optionOf(p.client.Index), 1)
		acted[p.client.Index] = 1
	}
	r.eachShard(func(s *shard) {
		for _, p := range s.pages {
			want := all
			for _, blocked := range p.Blocks {
				if !r.isAsking() { // an ask counts all answers
					want.add(action, r.optionOf(blocked), -acted[blocked])
				}
			}
			if p.live && p.totals != want {
				n++
			}
		}
	})
	return n
}
