package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"os/signal"
	"runtime/debug"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/urfave/cli/v2"

	"github.com/klatch-chat/klatch/bench"
	"github.com/klatch-chat/klatch/bench/company"
	"github.com/klatch-chat/klatch/bench/company/seed"
	"github.com/klatch-chat/klatch/internal/lib/terminal"
	"github.com/klatch-chat/klatch/internal/node"
)

func companyCommand() *cli.Command {
	return &cli.Command{
		Name:      "company",
		Usage:     "simulate the web clients of a whole company",
		UsageText: "klatch bench company [flags]",
		Description: "It seeds a store, starts its own nodes, and plays a morning rush, steady work, a restart and an all-hands meeting over TLS.\n" +
			"The exit code is 1 if the run failed or exceeded a bound.\n\n" +
			"Examples:\n   klatch bench company --stores stores\n   klatch bench company --users 2000 --phases table",
		Flags: []cli.Flag{
			&cli.IntFlag{Name: "users", Usage: "`N` people, each with one web client", Value: 10_000},
			&cli.IntFlag{Name: "messages", Usage: "`N` messages in the store", Value: 1_000_000},
			&cli.StringFlag{Name: "age", Usage: "`AGE`, old or young: a company that also has private, large and direct rooms; by default 1,000 people with 5,000 or 200 messages each, a warm-up and an erasure"},
			&cli.StringFlag{Name: "stores", Usage: "keep seeded stores in `DIR` for later runs"},
			&cli.StringFlag{Name: "phases", Usage: "`NAMES` of phases, also warm-up, costs, crash, raid, crawl and erasure; or table, which measures an unrelated room beside one action of the crowd at a time", Value: strings.Join(company.Phases, ",")},
			&cli.Float64Flag{Name: "length", Usage: "play this `SHARE` of each phase, such as 0.25, at the same rates", Value: 1},
			&cli.IntFlag{Name: "calls", Usage: "`N` calls in progress on a fake LiveKit, one of them in the room of everybody"},
			&cli.IntFlag{Name: "http-connections", Usage: "all clients together keep at most `N` HTTP connections", DefaultText: "six each, within the descriptor limit"},
			&cli.StringFlag{Name: "binary", Usage: "the `FILE` of klatch to measure", DefaultText: "this one"},
			&cli.IntFlag{Name: "nodes", Usage: "spread the clients over `N` nodes", Value: 1},
			&cli.BoolFlag{Name: "spare-node", Usage: "add a node without clients, which --profiles then covers: its CPU is the work that more nodes cannot divide"},
			&cli.StringFlag{Name: "nats", Usage: "`URL` of NATS servers without a stream of klatch, for stateless nodes"},
			&cli.StringFlag{Name: "files-bucket", Usage: "`URL` of an empty bucket, for --nats"},
			&cli.StringFlag{Name: "profiles", Usage: "write the first node's CPU and heap profile of each phase to `DIR`"},
			stallsFlag(),
			&cli.DurationFlag{Name: "max-p99", Usage: "fail if p99 of a phase's acks, reads or deliveries is above this", Value: 100 * time.Millisecond},
			&cli.DurationFlag{Name: "max-opening", Usage: "fail if p99 of a phase's openings is above this, or five times this after a restart", DefaultText: "1s with --age, else not checked"},
			&cli.StringFlag{Name: "baseline", Usage: "fail if an action costs over 1.5 times as much CPU as in `FILE`, the JSON of a run with the phase costs"},
			&cli.BoolFlag{Name: "find-max", Usage: "search for the largest company that keeps all bounds, beginning at --users"},
			&cli.BoolFlag{Name: "json", Usage: "print JSON"},
		},
		Action: runCompany,
	}
}

func checkCompanyFlags(c *cli.Context) error {
	unknown := func(phase string) bool { return !slices.Contains(company.AllPhases, phase) }
	switch phases, length := c.String("phases"), c.Float64("length"); {
	case c.NArg() > 0:
		return terminal.NoArguments(c)
	case c.Int("users") < 10 || c.Int("nodes") < 1 || c.Int("messages") < 0 || c.Int("calls") < 0 || c.Int("http-connections") < 0 || c.Duration("max-opening") < 0:
		return terminal.UsageErrorf(c, "--users must be at least 10, --nodes at least 1, and no number negative")
	case !(length >= 0.01 && length <= 1):
		return terminal.UsageErrorf(c, "--length must be from 0.01 to 1")
	case phases != company.Table && slices.ContainsFunc(strings.Split(phases, ","), unknown):
		return terminal.UsageErrorf(c, "--phases must be table, or some of %s", strings.Join(company.AllPhases, ","))
	case phases == company.WarmUp:
		return terminal.UsageErrorf(c, "--phases needs another phase after warm-up")
	case !slices.Contains([]company.Age{"", company.Young, company.Old}, company.Age(c.String("age"))):
		return terminal.UsageErrorf(c, "--age must be old or young")
	case c.IsSet("baseline") && !strings.Contains(phases, company.Costs):
		return terminal.UsageErrorf(c, "--baseline needs --phases with costs")
	case c.IsSet("nats") != c.IsSet("files-bucket"):
		return terminal.UsageErrorf(c, "--nats and --files-bucket need each other")
	case c.IsSet("nats") && c.Bool("find-max"):
		return terminal.UsageErrorf(c, "--find-max does not work with --nats: each run needs an unused stream")
	}
	return enoughDescriptors(c.Int("users"))
}

// setAgedDefaults applies the defaults that --age changes.
func setAgedDefaults(c *cli.Context) (err error) {
	for name, value := range map[string]string{"users": "1000", "phases": strings.Join(company.AgedPhases, ","), "max-opening": "1s"} {
		if c.String("age") != "" && !c.IsSet(name) {
			err = errors.Join(err, c.Set(name, value))
		}
	}
	return err
}

func runCompany(c *cli.Context) error {
	if err := cmp.Or(setAgedDefaults(c), checkCompanyFlags(c)); err != nil {
		return err
	}
	limit, err := node.RaiseDescriptors()
	if err != nil {
		return err
	}
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	defer debug.SetGCPercent(debug.SetGCPercent(400)) // the generator shares its cores with the nodes
	connections := node.ConnectionsFor(limit) * 19 / 20
	try := func(people int) (bool, error) { return tryCompany(ctx, c, people, connections) }
	var ok bool
	if c.Bool("find-max") {
		var people int
		people, err = company.Largest(c.Int("users"), connections/100*100, try)
		if ok = people > 0; ok {
			fmt.Fprintf(c.App.ErrWriter, "the largest company that kept all bounds has %d people\n", people)
		}
	} else {
		ok, err = try(c.Int("users"))
	}
	switch {
	case ctx.Err() != nil:
		return errInterrupted
	case err == nil && !ok:
		return errors.New("the run exceeded a bound")
	}
	return err
}

// tryCompany prints the report of one run, and returns whether it kept all bounds.
func tryCompany(ctx context.Context, c *cli.Context, people, connections int) (ok bool, err error) {
	self, err := os.Executable()
	if err != nil {
		return false, err
	}
	stores, log := c.String("stores"), &tail{}
	if stores == "" {
		if stores, err = os.MkdirTemp("", "klatch-bench-"); err != nil {
			return false, err
		}
		defer os.RemoveAll(stores)
	}
	cfg := company.Config{
		Binary: cmp.Or(c.String("binary"), self), Nodes: c.Int("nodes"), Spare: c.Bool("spare-node"),
		Phases: strings.Split(c.String("phases"), ","), Length: c.Float64("length"), Calls: c.Int("calls"),
		IdleHTTP: cmp.Or(c.Int("http-connections"), connections-people), Profiles: c.String("profiles"), Stalls: c.String("stalls"), Log: log,
		Progress: func(phase string) { fmt.Fprintf(c.App.ErrWriter, "%d people: %s\n", people, phase) },
	}
	if c.IsSet("nats") {
		cfg.NATS = []string{"--nats", c.String("nats"), "--files-bucket", c.String("files-bucket")}
	}
	var baseline []company.Cost
	if c.IsSet("baseline") {
		if baseline, err = company.ReadCosts(c.String("baseline")); err != nil {
			return false, err
		}
	}
	age, messages := company.Age(c.String("age")), c.Int("messages")
	if age != "" && !c.IsSet("messages") {
		messages = age.Messages(people)
	}
	cfg.Progress("preparing")
	if cfg.Store, cfg.Roster, err = seed.Open(ctx, stores, age, people, messages); err != nil {
		return false, err
	}
	machine, err := company.Calibrate()
	if err != nil {
		return false, err
	}
	report, err := bench.PlayCompany(ctx, cfg)
	report.Machine = machine
	report.Compare(baseline)
	report.Judge(c.Duration("max-p99"), c.Duration("max-opening"))
	if err != nil && ctx.Err() == nil {
		log.print(c.App.ErrWriter)
	}
	switch {
	case errors.Is(err, company.ErrOverloaded):
		report.Misses, err = append(report.Misses, err.Error()), nil
	case len(report.Phases) == 0:
		return false, err
	}
	if c.Bool("json") {
		return len(report.Misses) == 0, errors.Join(err, terminal.WriteJSON(c.App.Writer, report))
	}
	return len(report.Misses) == 0, errors.Join(err, report.WriteTable(c.App.Writer))
}
