package cli

import (
	"os"
	"strings"

	"github.com/urfave/cli/v2"

	"github.com/klatch-chat/klatch/bench"
	"github.com/klatch-chat/klatch/internal/lib/terminal"
	"github.com/klatch-chat/klatch/internal/node/config"
)

// benchPlan is one command line of klatch bench.
type benchPlan struct {
	scenario string
	config   bench.Config
	protocol func(secret []byte) bench.Protocol
	bounds   benchBounds
	server   string // describes the measured server, once it runs
}

var benchProtocols = map[string]func(secret []byte) bench.Protocol{
	"json": bench.Klatch, "cbor": bench.KlatchCBOR, "socketio": bench.KlatchSocketIO,
}

// benchPlanOf reads the command line. It refuses contradictions before anything starts.
func benchPlanOf(c *cli.Context) (p *benchPlan, err error) {
	p = &benchPlan{}
	if p.scenario, p.config, err = benchConfig(c); err != nil {
		return nil, err
	}
	var ok bool
	if p.protocol, ok = benchProtocols[c.String("protocol")]; !ok {
		return nil, terminal.UsageErrorf(c, "--protocol: %q is not json, cbor or socketio", c.String("protocol"))
	}
	if p.bounds, err = benchBoundsOf(c, p.config); err != nil {
		return nil, err
	}
	if _, ok := p.protocol(nil).(bench.Paging); p.config.Kind == bench.History && !ok {
		return nil, terminal.UsageErrorf(c, "history loads its pages in json, not %s", c.String("protocol"))
	}
	own := len(p.config.URLs) == 0
	switch {
	case !own && len(p.config.Secret) == 0:
		return nil, terminal.UsageErrorf(c, "--url needs --auth-jwt-secret: the load's users sign in with tokens made from it")
	case !own && c.Bool("tls"):
		return nil, terminal.UsageErrorf(c, "--tls cannot be used with --url: write https:// in the URL instead")
	case !own && p.config.Stalls != "" && len(p.config.Metrics) == 0:
		return nil, terminal.UsageErrorf(c, "--stalls with --url needs --metrics: the recordings come from that address")
	case own && len(p.config.Metrics) > 0:
		return nil, terminal.UsageErrorf(c, "--metrics requires --url: a server that bench starts is always measured")
	}
	check := p.config
	if own {
		check.URLs = []string{"http://127.0.0.1:1"}
	}
	if err := check.Validate(); err != nil {
		return nil, terminal.UsageErrorf(c, "%w", err)
	}
	for i, address := range p.config.Metrics {
		if !strings.Contains(address, "://") {
			p.config.Metrics[i] = "http://" + address
		}
	}
	return p, nil
}

// runningServer describes nodes whose version is unknown.
func runningServer(urls []string) string { return "klatch at " + strings.Join(urls, ", ") }

// report returns the HTML report of a result.
func (p *benchPlan) report(r bench.Result, broken error) bench.Report {
	report := bench.Report{Result: r, Config: p.config, Command: commandLine(os.Args), Machine: bench.ThisMachine()}
	if broken != nil {
		report.Broken = broken.Error()
	}
	return report
}

// commandLine returns arguments as a user would type them, without the secret.
func commandLine(args []string) string {
	words := []string{"klatch"}
	for _, arg := range config.MaskSecrets(args[1:]) {
		if strings.ContainsAny(arg, " '\"\\$&|;<>()*?!`\t\n") || arg == "" {
			arg = "'" + strings.ReplaceAll(arg, "'", `'\''`) + "'"
		}
		words = append(words, arg)
	}
	return strings.Join(words, " ")
}
