package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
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
}

// scenarios are the bench's fanouts, the search for the highest rate of each, a room of 10,000, and its pages.
func scenarios(o options) (all []scenario) {
	for _, name := range []string{"pairs", "rooms", "hall"} {
		fixed := bench.Scenarios[name]
		fixed.Senders = o.senders
		all = append(all, scenario{name, fixed}, scenario{name + "-max", fixed.ToFindMax()})
	}
	crowd := bench.Scenarios["hall"]
	crowd.Users = 10_000
	crowd.Rate = 1
	crowd.Senders = o.senders
	all = append(all, scenario{"crowd", crowd}, scenario{"pages", bench.Scenarios["pages"]})
	for i := range all {
		all[i].config.Duration = cmp.Or(o.duration, all[i].config.Duration)
	}
	return all
}

func (s scenario) readsPages() bool { return s.config.Kind == bench.Pages }

// fits reports whether a contender can be put under the load.
func (s scenario) fits(c contender) bool {
	if s.readsPages() {
		return c.does.pages
	}
	return c.does.chat
}

// choose returns the scenarios of these names, or all.
func choose(all []scenario, names []string) (list []scenario, err error) {
	if len(names) == 0 {
		return all, nil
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

// at returns a load at a rate, or a search that begins there.
func (s scenario) at(text string) (scenario, error) {
	s.Name += "@" + text
	rate, err := strconv.ParseFloat(text, 64)
	if err != nil || !(rate > 0) {
		return s, fmt.Errorf("%s: the rate must be a number above 0, such as 4000", s.Name)
	}
	c := &s.config
	if inPosts(*c) {
		rate *= 2 // deliveries
	}
	switch c.Kind {
	case bench.Pages:
		c.Rate = rate
	case bench.FindMax:
		c.Rates = []float64{rate}
	default:
		c.Rate = rate * float64(c.Rooms) / float64(c.Users)
		c.Warmup = time.Second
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
	if c.stored > 0 && one.does.stored && !s.readsPages() {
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
	res, err := r.measure(ctx, s.config)
	err = errors.Join(err, r.stop())
	if err != nil {
		return c.failed(ctx, fmt.Errorf("%s on %s: %w", s.Name, one.name, err))
	}
	res.Scenario, res.Server = s.Name, one.name
	c.results[cell{s.Name, one.name}] = append(earlier, res)
	fmt.Fprintln(c.progress, brief(s.config, res))
	return nil
}

// rows are the contenders that have results in a scenario, in the order of the tables.
func (c *comparison) rows(s scenario) (names []string) {
	for _, one := range c.contenders {
		if c.results[cell{s.Name, one.name}] != nil {
			names = append(names, one.name)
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

// measure puts the load on.
func (r *running) measure(ctx context.Context, load bench.Config) (bench.Result, error) {
	load.URLs, load.Protocol, load.PIDs = r.urls, r.protocol, r.pids
	if load.Kind == bench.Pages {
		load.Secret = r.secret
	}
	if r.files.store != "" {
		load.Restart = r.renew
	}
	return bench.Run(ctx, load)
}

// checks are small loads of ten posts or requests, which show whether a server works at all.
var checks = []scenario{
	{"chat", bench.Config{Kind: bench.Fanout, Users: 4, Rooms: 2, Rate: 20, Body: 200, Duration: 500 * time.Millisecond}},
	{"pages", bench.Config{Kind: bench.Pages, Users: 4, Rooms: 2, Rate: 20, Posts: 10, Messages: 50, Body: 200, Duration: 500 * time.Millisecond}},
}

// check starts each contender, runs the checks that fit it, and prints how it did.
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
	for _, s := range checks {
		if s.fits(one) {
			err = errors.Join(err, r.check(ctx, s))
		}
	}
	return errors.Join(err, r.stop())
}

func (r *running) check(ctx context.Context, s scenario) error {
	res, err := r.measure(ctx, s.config)
	if err != nil {
		return fmt.Errorf("%s: %w", s.Name, err)
	}
	if bad := wrong(res); bad != "" || res.Posted != 10 || res.Delivered != res.Expected {
		return fmt.Errorf("%s: %d of 10 were sent, and %d of %d arrived: %s", s.Name, res.Posted, res.Delivered, res.Expected, bad)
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
