package cli

import (
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"

	"github.com/urfave/cli/v2"

	"github.com/klatch-chat/klatch/bench"
	"github.com/klatch-chat/klatch/internal/lib/secretenv"
	"github.com/klatch-chat/klatch/internal/lib/terminal"
	"github.com/klatch-chat/klatch/internal/node/config"
)

// ofScenario is the default of most flags in --help.
const ofScenario = "the scenario's"

// searches are the scenarios that repeat another one at different rates.
var searches = map[string]func(bench.Config) bench.Config{
	"find-max": bench.Config.ToFindMax,
	"curve":    bench.Config.ToCurve,
}

func benchDescription() string {
	var b strings.Builder
	b.WriteString("Scenarios:\n")
	for _, name := range bench.ScenarioNames() {
		fmt.Fprintf(&b, "   %-10s %s\n", name, bench.Scenarios[name].Summary)
	}
	fmt.Fprintf(&b, "   %-10s the highest rate of rooms (or pairs, or hall) that keeps p99 within --max-p99\n", "find-max")
	fmt.Fprintf(&b, "   %-10s latency and CPU of rooms (or pairs, or hall) at each rate, from 1,000 deliveries a second up to that one\n\n", "curve")
	b.WriteString("Without --url it starts its own server on a new data directory, and removes both.\n" +
		"The exit code is 1 if the run failed or exceeded a bound.\n\n" +
		"Examples:\n   klatch bench --rate 400 --duration 30s rooms\n" +
		"   klatch bench --max-p99 5ms --max-lost 0 --report rooms.html rooms\n" +
		"   klatch bench --report hall.html find-max hall\n   klatch bench --rates 4000,30000,45000 curve rooms\n   klatch bench --protocol socketio storm\n" +
		"   klatch bench --url http://127.0.0.1:8080,http://127.0.0.1:8090 --metrics 127.0.0.1:8081,127.0.0.1:8091 rooms")
	return b.String()
}

func benchFlags() []cli.Flag {
	return []cli.Flag{
		&cli.StringSliceFlag{Name: "url", Usage: "base `ADDRESS` of a running node, http://IP:PORT or https://IP:PORT (the certificate is not verified); may repeat, to spread the users of each room over several nodes"},
		&cli.StringSliceFlag{Name: "metrics", Usage: "`ADDRESS` of a node's metrics (its --ops-addr), to measure its CPU and memory; may repeat, for the sum of all"},
		&cli.StringFlag{Name: "auth-jwt-secret", Usage: "the `SECRET` of the nodes of --url", EnvVars: []string{config.EnvName("auth-jwt-secret")}},
		&cli.BoolFlag{Name: "tls", Usage: "start the server with a self-signed certificate, and connect over TLS"},
		&cli.StringFlag{Name: "protocol", Usage: "`FORMAT` of the users' frames: json, cbor or socketio (klatch's protocol over Socket.IO)", Value: "json"},
		&cli.IntFlag{Name: "users", Usage: "connections", DefaultText: ofScenario},
		&cli.IntFlag{Name: "rooms", Usage: "number of rooms", DefaultText: ofScenario},
		&cli.Float64Flag{Name: "rate", Usage: "posts a second in all rooms (history, pages: pages a second); find-max starts here", DefaultText: ofScenario},
		&cli.Float64SliceFlag{Name: "rates", Usage: "curve: `DELIVERIES` a second to measure, such as 4000,30000", DefaultText: "from 1,000 to the highest that keeps --max-p99"},
		&cli.IntFlag{Name: "body", Usage: "`BYTES` of a message", DefaultText: ofScenario},
		&cli.IntFlag{Name: "stalled", Usage: "users that stop reading when the load starts"},
		&cli.IntFlag{Name: "messages", Usage: "storm: posts in each room during the storm; others: messages stored in each room first", DefaultText: ofScenario},
		&cli.BoolFlag{Name: "no-cache", Usage: "pages: send Cache-Control: no-cache, so that the node does not use its caches"},
		&cli.DurationFlag{Name: "warmup", Usage: "duration of the load before the measurement, such as 2s", DefaultText: ofScenario},
		&cli.DurationFlag{Name: "duration", Usage: "duration of the measurement, such as 30s; find-max: of each rate, after a search in steps of 4s if it is longer", DefaultText: ofScenario},
		&cli.DurationFlag{Name: "max-p99", Usage: "fail if p99 is above this, such as 5ms (storm: p99 of the time to connect; readers, community: also of their requests); find-max, curve: the bound for the search", DefaultText: "100ms for find-max and curve, else not checked"},
		&cli.IntFlag{Name: "max-lost", Usage: "fail if more than `N` messages are lost, duplicated or out of order, or pages are lost or stale", DefaultText: "not checked"},
		stallsFlag(),
		&cli.BoolFlag{Name: "json", Usage: "print JSON"},
		&cli.StringFlag{Name: "report", Usage: "write a report with plots to `FILE`, such as rooms.html"},
	}
}

func stallsFlag() cli.Flag {
	return &cli.StringFlag{Name: "stalls", Usage: "after a latency above 100 ms, write each node's last five seconds to `DIR`, for go tool trace; recording costs the nodes some CPU"}
}

// unused lists the flags that have no effect on a kind of scenario.
var unused = map[bench.Kind][]string{
	bench.Fanout:  {"no-cache", "rates"},
	bench.FindMax: {"no-cache", "stalled", "max-lost", "rates", "stalls"}, // a rate with losses is never accepted
	bench.Curve:   {"no-cache", "stalled", "max-lost", "rate", "stalls"},
	bench.Idle:    {"rates", "rate", "body", "stalled", "messages", "no-cache", "warmup", "max-p99", "max-lost", "stalls"},
	bench.Storm:   {"rates", "rate", "stalled", "no-cache", "warmup"},
	bench.History: {"rates", "stalled", "no-cache"},
	bench.Pages:   {"rates", "stalled", "protocol"}, // pages are HTTP requests
	bench.Readers: {"rates", "stalled", "no-cache", "protocol"},
}

// benchConfig returns the scenario in the arguments, changed by the flags.
func benchConfig(c *cli.Context) (name string, cfg bench.Config, err error) {
	if name, cfg, err = benchScenario(c); err != nil {
		return name, cfg, err
	}
	for _, flag := range unused[cfg.Kind] {
		if c.IsSet(flag) {
			return name, cfg, terminal.UsageErrorf(c, "--%s does not apply to %s", flag, name)
		}
	}
	for flag, field := range map[string]*int{
		"users": &cfg.Users, "rooms": &cfg.Rooms, "body": &cfg.Body, "stalled": &cfg.Stalled, "messages": &cfg.Messages,
	} {
		if c.IsSet(flag) {
			*field = c.Int(flag)
		}
	}
	if c.IsSet("rate") {
		cfg.Rate = c.Float64("rate")
	}
	if c.IsSet("duration") {
		cfg.Duration = c.Duration("duration")
	}
	if c.IsSet("warmup") {
		cfg.Warmup = c.Duration("warmup")
	}
	if c.IsSet("max-p99") {
		cfg.MaxP99 = c.Duration("max-p99")
	}
	cfg.Rates = c.Float64Slice("rates")
	cfg.Stalls = c.String("stalls")
	cfg.NoCache = c.Bool("no-cache")
	cfg.URLs, cfg.Metrics = c.StringSlice("url"), c.StringSlice("metrics")
	secret, err := secretenv.Or(c.String("auth-jwt-secret"), os.Getenv, config.EnvName("auth-jwt-secret"))
	if err != nil && len(cfg.URLs) > 0 { // without --url the benchmark makes its own
		return name, cfg, terminal.UsageErrorf(c, "%w", err)
	}
	cfg.Secret = []byte(secret)
	return name, cfg, nil
}

// benchScenario reads the arguments.
func benchScenario(c *cli.Context) (name string, cfg bench.Config, err error) {
	args := slices.Clone(c.Args().Slice())
	search := ""
	if len(args) > 0 && searches[args[0]] != nil {
		search, args = args[0], args[1:]
	}
	name = "rooms"
	if len(args) > 0 {
		name, args = args[0], args[1:]
	}
	cfg, ok := bench.Scenarios[name]
	switch {
	case strings.HasPrefix(name, "-"):
		return name, cfg, terminal.UsageErrorf(c, "bench takes one scenario, after the flags, not also %q", name)
	case !ok:
		names := slices.Concat(bench.ScenarioNames(), slices.Sorted(maps.Keys(searches)))
		return name, cfg, terminal.UsageErrorf(c, "unknown scenario %q%s; the scenarios are %s", name, terminal.DidYouMean(name, names), strings.Join(names, ", "))
	case len(args) > 0:
		return name, cfg, terminal.UsageErrorf(c, "bench takes one scenario, after the flags, not also %q", args[0])
	case search != "" && cfg.Kind != bench.Fanout:
		return name, cfg, terminal.UsageErrorf(c, "%s works with pairs, rooms or hall, not %s", search, name)
	case search != "":
		return search + " " + name, searches[search](cfg), nil
	}
	return name, cfg, nil
}
