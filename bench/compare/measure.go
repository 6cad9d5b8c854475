package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/klatch-chat/klatch/bench"
)

// scenario is a load that every contender gets.
type scenario struct {
	Name   string
	config bench.Config
	asker  asker // of pages
}

// scenarios are the bench's own, for each fanout the search for its highest rate
// and its curve, and wrk's.
func scenarios(o options) (all []scenario) {
	for _, name := range []string{"pairs", "rooms", "hall", "storm", "readers", "community"} {
		c := bench.Scenarios[name]
		if c.Kind == bench.Readers {
			c.Duration = cmp.Or(o.duration, c.Duration)
		}
		if c.Kind != bench.Fanout {
			all = append(all, scenario{Name: name, config: c})
			continue
		}
		c.Senders = o.senders
		curve := c.ToCurve()
		c.Duration, curve.Duration = cmp.Or(o.duration, c.Duration), cmp.Or(o.duration, curve.Duration)
		curve.Rates = o.rates
		highest := c.ToFindMax()
		highest.Duration = curve.Duration
		all = append(all, scenario{Name: name, config: c}, scenario{Name: name + "-max", config: highest}, scenario{Name: name + "-curve", config: curve})
	}
	// A post to a whole company, once a second.
	everybody := bench.Scenarios["hall"]
	everybody.Users, everybody.Senders, everybody.Rate, everybody.Duration = 10_000, 1, 1, cmp.Or(o.duration, everybody.Duration)
	all = append(all, scenario{Name: "everybody", config: everybody})
	if o.files.tls {
		return all
	}
	c := newestPage
	c.Duration = cmp.Or(o.duration, c.Duration)
	for _, who := range askers {
		all = append(all, scenario{"newest-page" + string(who), c, who})
	}
	return all
}

func (s scenario) fansOut() bool {
	return s.config.Kind == bench.Fanout || s.config.Kind == bench.FindMax || s.config.Kind == bench.Curve
}

// fits reports whether a contender can be put under the load.
func (s scenario) fits(c contender) bool {
	switch s.config.Kind {
	case bench.Pages:
		return c.does.pages
	case bench.Readers:
		return c.does.readers
	}
	return c.does.chat
}

// choose returns the scenarios of these names, or all but the curves and community, which take long.
func choose(all []scenario, names []string) (list []scenario, err error) {
	if len(names) == 0 {
		return slices.DeleteFunc(all, func(s scenario) bool {
			return s.config.Kind == bench.Curve || s.Name == "community" || s.Name == "everybody"
		}), nil
	}
	for _, name := range names {
		name, rate, hasRate := strings.Cut(name, "@")
		i := slices.IndexFunc(all, func(s scenario) bool { return s.Name == name })
		if i < 0 {
			return nil, fmt.Errorf("there is no scenario %q; the scenarios are %s", name, namesOf(all))
		}
		s := all[i]
		if hasRate {
			if s, err = s.at(rate); err != nil {
				return nil, err
			}
		}
		list = append(list, s)
	}
	return list, nil
}

// inPosts reports whether a load's rates and costs are counted in posts. That is so in
// pairs, where a post costs more than its deliveries; other loads count deliveries.
func inPosts(c bench.Config) bool { return c.Users == 2*c.Rooms }

// at returns a fanout at a rate, or a search that begins there.
func (s scenario) at(text string) (scenario, error) {
	c := &s.config
	s.Name += "@" + text
	rate, err := strconv.ParseFloat(text, 64)
	unit := "deliveries"
	if inPosts(*c) {
		unit, rate = "posts", 2*rate
	}
	switch {
	case err != nil || !(rate > 0):
		return s, fmt.Errorf("%s: the %s a second must be a number above 0, such as 4000", s.Name, unit)
	case c.Kind == bench.Fanout:
		c.Rate, c.Warmup = rate*float64(c.Rooms)/float64(c.Users), time.Second
	case c.Kind == bench.FindMax:
		c.Rates = []float64{rate}
	default:
		return s, fmt.Errorf("%s: only pairs, rooms, hall and their -max take a rate", s.Name)
	}
	return s, nil
}

func namesOf(all []scenario) string {
	var names []string
	for _, s := range all {
		names = append(names, s.Name)
	}
	return strings.Join(names, ", ")
}

// comparison is a run of everything: rounds of all scenarios on all contenders.
type comparison struct {
	house      *house
	files      files
	contenders []contender
	scenarios  []scenario
	rounds     int
	stored     int    // messages that klatch has before a fanout
	stores     string // directory of the stores that have them
	progress   io.Writer

	results map[cell][]bench.Result // a round each

	syncedWrites []float64       // milliseconds, in each round
	out          map[string]bool // contenders that could not be started
	errs         []error
}

type cell struct{ scenario, contender string }

// run has the contenders alternate within each round, so that what else the
// machine does affects all of them alike. The failure of one does not end the
// comparison of the others.
func (c *comparison) run(ctx context.Context) error {
	c.results, c.out = map[cell][]bench.Result{}, map[string]bool{}
	for round := range c.rounds {
		ms, err := syncedWrite(c.house.dir)
		if err != nil {
			return err
		}
		c.syncedWrites = append(c.syncedWrites, ms)
		for _, s := range c.scenarios {
			for _, one := range c.contenders {
				if err := c.turn(ctx, round, s, one); err != nil {
					return err
				}
			}
		}
	}
	return nil
}

// turn is one scenario on one contender. Its error ends the comparison.
func (c *comparison) turn(ctx context.Context, round int, s scenario, one contender) error {
	if ctx.Err() != nil {
		return context.Cause(ctx)
	}
	if c.out[one.name] || !s.fits(one) {
		return nil
	}
	fmt.Fprintf(c.progress, "round %d of %d, %s, %s: ", round+1, c.rounds, s.Name, one.name)
	earlier := c.results[cell{s.Name, one.name}]
	if s.config.Kind == bench.FindMax && earlier != nil { // begin at the last round's result
		s.config.Rates = []float64{earlier[len(earlier)-1].DeliveryRate}
	}
	f := c.files
	if s.config.Kind == bench.Readers { // its rooms are filled once for all rounds
		f.data = filepath.Join(c.house.dir, s.Name+"-"+one.name)
		if err := os.MkdirAll(f.data, 0o700); err != nil {
			return err
		}
		if earlier != nil {
			s.config.Messages = 0
		}
	}
	if c.stored > 0 && one.does.stored && s.fansOut() {
		var err error
		if f.store, err = c.store(ctx, s.config); err != nil {
			return err
		}
	}
	r, err := one.run(ctx, c.house, f)
	if err != nil {
		c.out[one.name] = true
		return c.failed(ctx, fmt.Errorf("%s: %w", one.name, err))
	}
	all, err := measure(ctx, r, s, round)
	err = errors.Join(err, r.stop())
	if err != nil {
		return c.failed(ctx, fmt.Errorf("%s on %s: %w", s.Name, one.name, err))
	}
	for _, res := range all {
		res.Scenario, res.Server = s.Name, one.name+variantOf(res)
		key := cell{s.Name, res.Server}
		c.results[key] = append(c.results[key], res)
		if res.Server != one.name {
			fmt.Fprintf(c.progress, "  %s: ", res.Server)
		}
		fmt.Fprintln(c.progress, brief(s.config, res))
	}
	return nil
}

// uncached is what a row's name ends with when the caches were not asked.
const uncached = " no-cache"

func variantOf(r bench.Result) string {
	if r.Pages != nil && r.Pages.NoCache {
		return uncached
	}
	return ""
}

// rows are the names of a scenario's results, in the order of the tables.
func (c *comparison) rows(s scenario) (names []string) {
	for _, one := range c.contenders {
		for _, name := range []string{one.name, one.name + uncached} {
			if c.results[cell{s.Name, name}] != nil {
				names = append(names, name)
			}
		}
	}
	return names
}

// failed notes an error that the comparison goes on after, unless it is over.
func (c *comparison) failed(ctx context.Context, err error) error {
	if ctx.Err() != nil {
		return errors.Join(context.Cause(ctx), err)
	}
	fmt.Fprintln(c.progress, err)
	c.errs = append(c.errs, err)
	return nil
}

// measure puts the load on. A scenario of pages has a result for each way to ask,
// which take turns at being the first.
func measure(ctx context.Context, r *running, s scenario, round int) ([]bench.Result, error) {
	cfg := s.config
	cfg.URLs, cfg.Protocol, cfg.PIDs = r.urls, r.protocol, r.pids
	if cfg.Kind == bench.Pages {
		return r.newestPage(ctx, cfg, s.asker, round%2 == 1)
	}
	if cfg.Kind == bench.Readers {
		cfg.Secret, cfg.Metrics, cfg.Restart = r.secret, []string{r.server.Metrics}, r.restart
	}
	if r.files.store != "" {
		cfg.Restart = r.renew
	}
	res, err := bench.Run(ctx, cfg)
	return []bench.Result{res}, err
}

// checked is a small run in two rooms that says whether a server works at all:
// every message must reach those in its room, once, and nobody else.
var checked = scenario{Name: "check", config: bench.Config{
	Kind: bench.Fanout, Users: 4, Rooms: 2, Rate: 20, Body: 200, Duration: 500 * time.Millisecond,
}}

// check starts each contender, has four clients post ten messages where it is
// for chat, and reads pages where it has them. It says how each did.
func (c *comparison) check(ctx context.Context, out io.Writer) error {
	var errs []error
	for _, one := range c.contenders {
		if err := c.checkOne(ctx, one); err != nil {
			errs = append(errs, fmt.Errorf("%s: %w", one.name, err))
			continue
		}
		fmt.Fprintf(out, "ok    %s\n", one.name)
	}
	return errors.Join(errs...)
}

func (c *comparison) checkOne(ctx context.Context, one contender) error {
	r, err := one.run(ctx, c.house, c.files)
	if err != nil {
		return err
	}
	if one.does.pages && !c.files.tls {
		err = r.checkPages(ctx)
	}
	if one.does.chat {
		err = errors.Join(err, r.checkChat(ctx))
	}
	return errors.Join(err, r.stop())
}

func (r *running) checkChat(ctx context.Context) error {
	all, err := measure(ctx, r, checked, 0)
	if err != nil {
		return err
	}
	res := all[0]
	if bad := wrong(res); bad != "" || res.Posted != 10 || res.Delivered != 20 {
		return fmt.Errorf("%d posts became %d deliveries instead of 10 and 20: %s", res.Posted, res.Delivered, bad)
	}
	return nil
}

// wrong says what a result counts that should not be.
func wrong(r bench.Result) string {
	var list []string
	for _, c := range []struct {
		n    uint64
		what string
	}{
		{r.Lost, "lost"}, {r.Doubled, "doubled"}, {r.Disordered, "out of order"}, {r.Foreign, "foreign"},
		{r.Errors, "errors"}, {uint64(max(0, r.Dropped)), "dropped"}, {r.Unsent, "unsent"},
	} {
		if c.n > 0 {
			list = append(list, fmt.Sprintf("%d %s", c.n, c.what))
		}
	}
	if r.FirstError != "" {
		list = append(list, "first error: "+r.FirstError)
	}
	return strings.Join(list, ", ")
}
