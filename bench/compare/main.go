// Command compare puts klatch and other servers under the same load, alternating
// on the same machine, and prints how they compare.
//
//	make bin/compare
//	bin/compare [flags] [SCENARIO ...]
//
// It is a module of its own, so that programs that import klatch do not require
// the servers that klatch is compared with.
//
// It starts each server itself, as processes on loopback with data in a temporary
// directory, and ends them however it ends (guard.go). All run with their defaults and what their
// documentation advises for production, and deliver messages of one size and shape (message.go).
// Package bench measures all of them, with the same clients, schedule and checks. It checks a room's
// order only where the ids tell it. docs/develop/benchmarks.md lists where the servers' work differs.
//
// # Servers
//
//   - klatch, and as baseline another binary of it, such as the last release
//   - floor: one thread reads all ready sockets, writes to a zero-filled log of 64 MiB that it reuses,
//     syncs once, and writes to the receivers. It has no accounts, acks or index
//   - centrifuge-synced: the Centrifuge library, with a file whose writers share syncs
//   - uwebsockets: uwebsockets/server.ts, the fastest of them. It stores nothing
//   - socketio-redis: two processes of socketio/server.mjs, which Redis joins. They store nothing
//   - express: express/server.mjs, with PostgreSQL and a cache in Redis. It serves only the scenario pages
//
// The last two are the stack that klatch replaces. A server belongs here only if it is part of that stack,
// or if docs/reference/performance.md publishes its figures: each one has to be kept working and up to date.
//
// # Sustained runs
//
// --stored fills a store once for each layout of rooms, with the baseline if there is one, and keeps it in
// bin/stores until you delete it. Every run starts from a copy. The other servers start empty. klatch bench
// --messages 2000 pairs stores 2,000 messages in each room first, and keeps nothing.
//
//   - worst second's p99: the highest p99 of any second. series in the JSON has each second's latency,
//     deliveries, CPU and memory
//   - search behind: seconds from the end of the load until a search is no longer incomplete. The server's
//     CPU includes that time
//   - memory: the peak of resident memory during the load
//
// With a --duration above 4 s, a search for the highest rate first uses steps of 4 s, and then steps of the
// full duration, each on a new copy of the store. A rate after @ replaces the short steps; so does the
// previous round's result. A step stops as soon as it can no longer keep the bound.
//
// # The limits of make bench-guard
//
// It runs four short loads five times, and pairs for 18 s three times, on 200,000 stored messages. It fails if
// only the working tree loses or refuses messages, or if a figure is worse in at least 80 % of the rounds and
// its median exceeds a limit:
//
//   - p50: 1.5 times the baseline's, plus 0.5 ms
//   - p99: twice the baseline's, plus 20 ms
//   - CPU for each delivery: 1.25 times the baseline's
//   - search behind: twice the baseline's, plus 1 s
//
// It ends with a short run of a company of 1,000, which must keep its bounds.
package main

import (
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"io"
	"maps"
	"os"
	"os/signal"
	"path/filepath"
	"slices"
	"syscall"
	"time"

	"github.com/klatch-chat/klatch/bench"
)

// roles are what this program runs of itself as further processes.
var roles = map[string]func() error{
	"guard":            func() error { return serveGuard(os.Stdin) },
	"serve-floor":      func() error { return serveFloor(os.Stdout) },
	"serve-centrifuge": func() error { return serveCentrifuge(os.Stdout) },
}

func main() {
	if err := run(os.Args[1:], os.Stdout, os.Stderr); err != nil {
		fmt.Fprintln(os.Stderr, "compare:", err)
		os.Exit(1)
	}
}

type options struct {
	files    files
	servers  string
	rounds   int
	senders  int
	stored   int
	duration time.Duration
	json     bool
	check    bool
	guard    bool
	names    []string // of scenarios
}

func run(args []string, out, progress io.Writer) error {
	if len(args) == 1 && roles[args[0]] != nil {
		return roles[args[0]]()
	}
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	if len(args) > 0 && args[0] == "company-nats" {
		return companyOnNATS(ctx, args[1:], out, progress)
	}
	if len(args) > 0 && args[0] == "plot" {
		return plot(args[1:], out)
	}
	o, err := parse(args, progress)
	if errors.Is(err, flag.ErrHelp) {
		return nil
	}
	if err != nil {
		return err
	}
	return compare(ctx, o, out, progress)
}

func parse(args []string, messages io.Writer) (o options, err error) {
	f := flag.NewFlagSet("compare", flag.ContinueOnError)
	f.SetOutput(messages)
	f.StringVar(&o.servers, "servers", "", "`NAMES` of servers, with commas between (default: all)")
	f.IntVar(&o.rounds, "rounds", 2, "how often everything is measured")
	f.IntVar(&o.senders, "senders", 0, "users of each room who post (default: all, in turn)")
	f.IntVar(&o.stored, "stored", 0, "`MESSAGES` that klatch and the baseline have in the rooms before pairs, rooms and hall; filled once, into bin/stores")
	f.DurationVar(&o.duration, "duration", 0, "how long each rate is measured (default: the scenario's)")
	f.BoolVar(&o.json, "json", false, "print all results as JSON")
	f.BoolVar(&o.check, "check", false, "only see whether every server works")
	f.BoolVar(&o.guard, "no-regression", false, "fail if klatch is clearly worse than the baseline, at fixed rates")
	f.StringVar(&o.files.klatch, "klatch", "", "`BINARY` of klatch (default: make build)")
	f.StringVar(&o.files.baseline, "baseline", "", "another klatch to compare with, the server baseline: a binary, or a version or `COMMIT` that is built into bin")
	f.StringVar(&o.files.socketIO, "socketio", "bench/compare/socketio", "`DIRECTORY` of the Socket.IO server")
	f.StringVar(&o.files.express, "express", "bench/compare/express", "`DIRECTORY` of the Express server")
	f.StringVar(&o.files.uWebSockets, "uwebsockets", "bench/compare/uwebsockets", "`DIRECTORY` of the uWebSockets server")
	f.Usage = func() {
		fmt.Fprintf(messages, "usage: compare [flags] [SCENARIO ...]\n       compare plot RESULTS.json ...\n"+
			"       compare company-nats [flags of klatch bench company]\n\nscenarios: %s\n"+
			"  pairs@5000 is 5,000 posts a second, rooms@45000, hall@45000 and crowd@45000 are 45,000 deliveries a second,\n"+
			"  and pages@5000 is 5,000 requests a second; pairs-max@5000 begins its search there\nservers:\n", namesOf(scenarios(options{})))
		for _, c := range contenders {
			fmt.Fprintf(messages, "  %-17s  %s\n", c.name, c.about)
		}
		fmt.Fprintln(messages, "flags:")
		f.PrintDefaults()
	}
	err = f.Parse(args)
	o.names = f.Args()
	if err == nil && o.rounds < 1 {
		err = errors.New("--rounds must be at least 1")
	}
	if err == nil && o.stored < 0 {
		err = errors.New("--stored must be 0 or more")
	}
	if err == nil && o.guard && o.files.baseline == "" {
		err = errors.New("--no-regression needs --baseline")
	}
	return o, err
}

func compare(ctx context.Context, o options, out, progress io.Writer) (err error) {
	c := &comparison{rounds: o.rounds, stored: o.stored, stores: "bin/stores", progress: progress}
	if c.contenders, err = chosen(o.servers, o.files); err != nil {
		return err
	}
	if c.scenarios, err = choose(scenarios(o), o.names); err != nil {
		return err
	}
	if c.house, err = openHouse(); err != nil {
		return err
	}
	defer func() { err = errors.Join(err, c.house.close()) }()
	if c.files, err = prepared(ctx, c, o.files); err != nil {
		return err
	}
	if o.check {
		return c.check(ctx, out)
	}
	had := versions(ctx, c.contenders, c.files)
	if !o.json {
		writeVersions(out, had)
	}
	err = c.run(ctx)
	if err == nil && o.guard {
		err = c.regressionCheck()
	}
	return errors.Join(err, c.report(out, o.json, had), errors.Join(c.errs...))
}

// prepared builds klatch where it is needed and not given.
func prepared(ctx context.Context, c *comparison, f files) (_ files, err error) {
	for _, dir := range []*string{&f.socketIO, &f.express, &f.uWebSockets} {
		if *dir, err = filepath.Abs(*dir); err != nil {
			return f, err
		}
	}
	needs := func(tool string) bool {
		return slices.ContainsFunc(c.contenders, func(one contender) bool { return slices.Contains(one.tools, tool) })
	}
	if needs("klatch") && f.klatch == "" {
		if f.klatch, err = buildWorkingTree(ctx); err != nil {
			return f, err
		}
	}
	if needs("baseline") || needs("klatch") && f.baseline != "" { // it also fills the store for klatch
		f.baseline, err = baselineBinary(ctx, f.baseline, c.house.dir)
	}
	return f, err
}

func (c *comparison) report(out io.Writer, asJSON bool, had map[string]string) error {
	if !asJSON {
		if len(c.syncedWrites) > 0 {
			fmt.Fprintf(out, "one synced write of 4 KiB to this disk: %s ms\n", spreadOf("%.2f", c.syncedWrites))
		}
		return c.write(out)
	}
	var all []bench.Result
	for _, s := range c.scenarios {
		for _, name := range c.rows(s) {
			all = append(all, c.results[cell{s.Name, name}]...)
		}
	}
	return json.NewEncoder(out).Encode(struct {
		Machine     string            `json:"machine"`
		Versions    map[string]string `json:"versions"`
		SyncedWrite []float64         `json:"synced_write_ms"` // in each round
		Stored      int               `json:"stored_messages"`
		Results     []bench.Result    `json:"results"`
	}{machine(), had, c.syncedWrites, c.stored, all})
}

func writeVersions(out io.Writer, had map[string]string) {
	fmt.Fprintln(out, machine())
	for _, tool := range slices.Sorted(maps.Keys(had)) {
		fmt.Fprintf(out, "%s %s\n", tool, had[tool])
	}
}
