package providers_test

import (
	"context"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/feature"
	"github.com/klatch-chat/klatch/internal/features/accounts"
	"github.com/klatch-chat/klatch/internal/features/groups"
	"github.com/klatch-chat/klatch/internal/features/later"
	"github.com/klatch-chat/klatch/internal/features/providers"
	"github.com/klatch-chat/klatch/internal/features/rooms"
	"github.com/klatch-chat/klatch/internal/lib/oidc"
	"github.com/klatch-chat/klatch/internal/testenv"
	"github.com/klatch-chat/klatch/internal/testenv/enginetest"
)

// The times of docs/run/sign-in.md#when-people-leave.
const (
	every      = 2 * time.Hour
	sweepEvery = 5 * time.Minute
	slack      = 10 * time.Minute
)

// trouble is what a provider does wrong for a while.
type trouble string

const (
	none          trouble = ""
	rejectsAll    trouble = "invalid_grant for everybody"
	failsButOne   trouble = "500 for all but a local account"
	losesAll      trouble = "504 after each rotation"
	losesOne      trouble = "504 after one rotation"
	hidesClaims   trouble = "userinfo returns 403"
	dropsClaims   trouble = "groups are missing"
	expiresAToken trouble = "one token expires"
)

var troubles = []trouble{rejectsAll, failsButOne, losesAll, losesOne, hidesClaims, dropsClaims, expiresAToken}

type employee struct {
	name           string
	session, agent *engine.Identity // the second is a grant to an MCP client
	serial         int              // of the newest refresh token

	left    time.Time
	demoted bool      // they left only the group that admits them
	lost    time.Time // of the first response that was lost since the last one arrived
	expired bool      // their token has

	suspended        bool
	suspensions, got int // notices
}

func (p *employee) token() string { return fmt.Sprint(p.name, "/", p.serial) }

// company has a provider with some habits, and nodes that take turns to sweep.
type company struct {
	t         *testing.T
	rng       *rand.Rand
	clock     *enginetest.Clock
	nodes     []*enginetest.Node
	refresher providers.Refresher
	people    []*employee

	rotates, likeDex, groupsAtSignOn bool

	trouble, next trouble
	changeIn      int       // requests until next begins, so that this happens within sweeps
	clear         time.Time // since when nothing has hidden a leaver
}

func TestCompanyModel(t *testing.T) {
	for _, nodes := range []int{1, 3} {
		for seed := range testenv.Seeds(t, testenv.Rounds(4, 20)) {
			t.Run(fmt.Sprintf("%d nodes, seed %d", nodes, seed), func(t *testing.T) {
				t.Parallel()
				c := newCompany(t, nodes, seed)
				for _, i := range c.rng.Perm(len(troubles)) {
					c.episode(troubles[i])
				}
				c.checkNothingIsLost()
				c.layOff()
			})
		}
	}
}

func newCompany(t *testing.T, nodes int, seed uint64) *company {
	rng := rand.New(rand.NewPCG(seed, uint64(nodes)))
	c := &company{t: t, rng: rng, clock: enginetest.NewClock(), rotates: rng.IntN(4) > 0, likeDex: rng.IntN(2) == 0, groupsAtSignOn: rng.IntN(3) == 0}
	c.refresher = providers.Refresher{Issuer: issuer, Every: every, Ask: c.ask, PrepareNotice: c.prepareNotice}
	for range nodes {
		n := enginetest.Open(t, engine.Config{Now: c.clock.Now})
		engine.Slot[providers.Refresher](n.Engine).Store(&c.refresher)
		c.nodes = append(c.nodes, n)
	}
	c.nodes[0].AddAdmin("root")
	c.call(groups.Feature, "adminSetGroup", engine.TheOperator, `{"name":"eng","claim":"groups=eng"}`)
	for range []int{3, 4, 8, 12, 25}[rng.IntN(5)] {
		c.hire()
		c.clock.Forward(time.Duration(rng.Int64N(int64(every / 8))))
	}
	c.pass(every + slack)
	return c
}

// node returns any node, after it has caught up.
func (c *company) node() *enginetest.Node {
	n := c.nodes[c.rng.IntN(len(c.nodes))]
	for _, other := range c.nodes {
		n.Learn(other)
	}
	return n
}

func (c *company) call(f feature.Feature, id string, who *engine.Identity, input string) {
	op := f.Operations[slices.IndexFunc(f.Operations, func(op feature.Operation) bool { return op.ID == id })]
	n := c.node()
	call := feature.Call{Engine: n.Engine, Who: who, Admin: who.Operator}
	n.Succeeds(op.Serve(c.t.Context(), &call, func(in any) error { return json.Unmarshal([]byte(input), in) }))
}

func (c *company) describe(p *employee, groups oidc.Result) providers.ProvidedUser {
	user := providers.ProvidedUser{Issuer: issuer, Subject: p.name, Username: p.name}
	user.Claims = oidc.Results{"groups=staff": groups, "groups=eng": groups}
	user.Rules = providers.Rules{Admission: [][]string{{"groups=staff"}}}
	user.RefreshToken = p.token()
	return user
}

func (c *company) signOn(p *employee) *engine.Identity {
	p.serial++
	p.lost, p.expired, p.suspended = time.Time{}, false, false
	n := c.node()
	token, _, err := providers.SignInProvided(c.t.Context(), n.Engine, c.describe(p, oidc.Has), "")
	n.Must(err)
	return n.Identify(token)
}

func (c *company) hire() {
	p := &employee{name: fmt.Sprint("user", len(c.people))}
	c.people = append(c.people, p)
	p.agent = c.signOn(p)
	n := c.node()
	n.Succeeds(n.Update(c.t.Context(), func(u *engine.Update) error {
		return accounts.Grants.Set(u, engine.OfUser(p.agent.User), p.agent.Token.String(), struct{}{})
	}))
	p.session = c.signOn(p)
	c.call(later.Feature, "addLater", p.session, fmt.Sprintf(`{"kind":"reminder","body":"call home","in_s":%d}`, 1+c.rng.IntN(48*3600)))
}

func (c *company) staff() []*employee {
	return slices.DeleteFunc(slices.Clone(c.people), func(p *employee) bool { return !p.left.IsZero() })
}

// leaver returns the one whose suspension is still to come, or nil.
func (c *company) leaver() *employee {
	for _, p := range c.people {
		if !p.left.IsZero() && !p.suspended {
			return p
		}
	}
	return nil
}

func (c *company) ask(_ context.Context, subject, token string) (providers.ProvidedUser, error) {
	if c.changeIn--; c.changeIn == 0 {
		c.trouble = c.next
	}
	i := slices.IndexFunc(c.people, func(p *employee) bool { return p.name == subject })
	if i < 0 {
		return providers.ProvidedUser{}, providers.ErrBadRequest
	}
	p := c.people[i]
	invalid := !p.left.IsZero() && !p.demoted || p.expired || token != p.token()
	switch {
	case c.trouble == rejectsAll, invalid && !c.likeDex:
		return providers.ProvidedUser{}, providers.ErrRevoked
	case c.trouble == failsButOne && i > 0, invalid:
		return providers.ProvidedUser{}, errInternal
	}
	if c.rotates {
		p.serial++
	}
	if c.trouble == losesAll || c.trouble == losesOne {
		if c.trouble == losesOne {
			c.trouble = none
		}
		if p.lost.IsZero() {
			p.lost = c.clock.Now()
		}
		return providers.ProvidedUser{}, providers.ErrLost
	}
	p.lost = time.Time{}
	switch {
	case c.trouble == hidesClaims:
		return c.describe(p, oidc.Unknown), nil
	case c.trouble == dropsClaims, c.groupsAtSignOn, p.demoted:
		return c.describe(p, oidc.Missing), nil
	}
	return c.describe(p, oidc.Has), nil
}

func (c *company) prepareNotice(_ *engine.Engine, user engine.ID) (func(context.Context) bool, error) {
	p := c.people[slices.IndexFunc(c.people, func(p *employee) bool { return p.session.User == user })]
	return func(context.Context) bool { p.got++; return true }, nil
}

// episode plays one trouble and the calm after it. Somebody may leave at any time of that.
func (c *company) episode(what trouble) {
	staff := c.staff()
	leave := func() {
		p := staff[1+c.rng.IntN(len(staff)-1)]
		if c.trouble == failsButOne && len(c.staff()) <= 3 {
			return // one victim would remain, and nothing tells them from a leaver
		}
		if what != expiresAToken && c.leaver() == nil && c.rng.IntN(3) == 0 && p.left.IsZero() && !p.suspended {
			p.left, p.demoted = c.clock.Now(), !c.groupsAtSignOn && c.rng.IntN(3) == 0
			staff = []*employee{p, p} // at most one
			if c.trouble == none {
				c.hire()
			}
		}
	}
	c.next, c.changeIn = what, 1+c.rng.IntN(len(staff))
	if what == expiresAToken {
		c.next = none
		staff[c.rng.IntN(len(staff))].expired = true
	}
	c.pass(every)
	leave()
	c.pass(time.Duration(c.rng.Int64N(int64(3 * every))))
	c.next, c.changeIn = none, 1+c.rng.IntN(len(staff))
	for c.trouble != none {
		c.pass(sweepEvery)
	}
	leave()
	c.pass(2*every + time.Duration(c.rng.Int64N(int64(6*every))))
	for _, p := range c.staff() {
		if p.suspended || p.expired || !p.lost.IsZero() {
			p.session = c.signOn(p)
		}
	}
	for c.leaver() != nil { // check bounds this
		c.pass(sweepEvery)
	}
	for len(c.staff()) < 3 {
		c.hire()
	}
	c.pass(every + slack)
	if found := c.problem(); found != "" {
		c.t.Fatalf("after %q the problem stays: %s", what, found)
	}
}

func (c *company) problem() string {
	return providers.Feature.Problems[0].Find(c.node().Engine, c.clock.Now())
}

func (c *company) sweep() {
	c.clock.Forward(sweepEvery)
	n, leads := c.node(), func() bool { return true }
	if err := c.refresher.Sweep(c.t.Context(), n.Engine, leads); err != nil && c.problem() == "" {
		c.t.Fatal(err)
	}
	n = c.node()
	n.Must(later.FireDue(c.t.Context(), n.Engine, leads))
}

func (c *company) pass(d time.Duration) {
	c.t.Helper()
	for ; d > 0; d -= sweepEvery {
		if c.trouble != none {
			c.clear = c.clock.Now().Add(sweepEvery)
		}
		c.sweep()
		n := c.node()
		for _, p := range c.people {
			c.check(n, p)
		}
	}
}

func (c *company) check(n *enginetest.Node, p *employee) {
	c.t.Helper()
	now := c.clock.Now()
	st, err := n.Store().Standing(p.session.User)
	n.Must(err)
	if st.Suspended && !p.suspended {
		p.suspensions++
	}
	if p.suspended = st.Suspended; p.got != p.suspensions || n.Refuses(p.session) != p.suspended || n.Refuses(p.agent) != p.suspended {
		c.t.Fatalf("%+v: session refused %t, grant refused %t", p, n.Refuses(p.session), n.Refuses(p.agent))
	}
	if p.left.IsZero() {
		excused := p.expired || !p.lost.IsZero() && now.Sub(p.lost) >= 6*every
		inGroup, err := groups.WouldLeave(n.Engine, n.Store(), p.session.User, oidc.Results{"groups=eng": oidc.Lacks})
		if n.Must(err); p.suspended && !excused || !inGroup {
			c.t.Fatalf("during %q, %s of %d is suspended: %t; is in the group: %t", c.trouble, p.name, len(c.staff()), p.suspended, inGroup)
		}
		return
	}
	if !slices.ContainsFunc(c.staff(), func(other *employee) bool { return other.lost.IsZero() }) && c.likeDex {
		c.clear = now // the provider confirms nobody
	}
	limit := slices.MaxFunc([]time.Time{p.left, c.clear}, time.Time.Compare).Add(every + slack)
	if c.likeDex {
		limit = limit.Add(time.Hour)
	}
	if !p.lost.IsZero() {
		if slices.ContainsFunc(c.staff(), func(other *employee) bool { return !other.lost.IsZero() }) {
			c.clear = now // they are one of many, perhaps
		}
		limit = slices.MaxFunc([]time.Time{limit, p.lost.Add(6*every + slack)}, time.Time.Compare)
	}
	if !p.suspended && now.After(limit) {
		c.t.Fatalf("%+v still has access after %v: %s", p, now.Sub(p.left), c.problem())
	}
}

func (c *company) checkNothingIsLost() {
	c.clock.Forward(48 * time.Hour)
	c.pass(sweepEvery)
	n := c.node()
	for _, p := range c.staff() {
		notes, _, err := rooms.OpenOwn(c.t.Context(), n.Engine, p.session.User, rooms.Notes)
		n.Must(err)
		page, err := n.Store().History(notes, engine.Range{Limit: engine.MaxPage}, engine.ID{})
		if n.Must(err); len(page.Items) != 2 || page.Items[0].Body != "call home" {
			c.t.Errorf("the notes of %s have %+v, not one reminder", p.name, page.Items)
		}
	}
}

// layOff removes half of the people. They keep access until an administrator applies that.
func (c *company) layOff() {
	staff := c.staff()
	gone := staff[len(staff)/2:]
	for _, p := range gone {
		p.left = c.clock.Now()
	}
	expect := func(applied bool) {
		n := c.node()
		for _, p := range staff {
			if want := applied && slices.Contains(gone, p); n.Refuses(p.session) != want {
				c.t.Fatalf("applied: %t; %s is refused: %t", applied, p.name, !want)
			}
		}
		if found := c.problem(); (found == "") != applied {
			c.t.Fatalf("applied: %t; the problem is %q", applied, found)
		}
	}
	for range 3 * every / sweepEvery {
		c.sweep()
	}
	expect(false)
	c.call(providers.Feature, "adminApplyProviderChanges", engine.TheOperator, "")
	c.sweep()
	expect(true)
}
