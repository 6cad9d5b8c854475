package admin

import (
	"context"
	"errors"
	"time"

	"github.com/urfave/cli/v2"

	"github.com/klatch-chat/klatch/engine/api"
	"github.com/klatch-chat/klatch/internal/lib/terminal"
)

// seenStats are the node's statistics at one moment.
type seenStats struct{ api.NodeStats }

func statsCommand() *cli.Command {
	return newCommand(&cli.Command{
		Name: "stats", Usage: "show a node's statistics",
		Description: "The last section covers the last minute, and shows why a node is slow. Above it, with --watch, rates and hit ratios are for the last interval; without it they are averages since the node started. The quantiles there always cover the time since the start. BEHIND is the number of this node's events that a member lacks, AHEAD the number of the member's events that this node lacks. " +
			"Ctrl-C ends --watch. If the output is not a terminal, --watch prints one line for each interval.\n\n" +
			"Examples:\n   klatch admin stats\n   klatch admin stats --watch --interval 1s\n   klatch admin stats --watch --count 10 --json",
		Flags: []cli.Flag{
			&cli.BoolFlag{Name: "watch", Usage: "update continuously"},
			&cli.DurationFlag{Name: "interval", Usage: "time between updates", Value: 2 * time.Second},
			&cli.IntFlag{Name: "count", Usage: "end after `N` updates; 0 is never"},
		},
	}, func(e *adminCommand) error {
		if !e.Bool("watch") {
			return e.statsOnce()
		}
		return e.watchStats()
	})
}

// minInterval keeps the load of a watcher small.
const minInterval = 100 * time.Millisecond

func (e *adminCommand) statsOnce() error {
	if e.IsSet("interval") || e.IsSet("count") {
		return terminal.UsageErrorf(e.Context, "--interval and --count need --watch")
	}
	return show(e, "GET", collection("stats"), nil, writeStats)
}

func (e *adminCommand) watchStats() error {
	switch {
	case e.Duration("interval") < minInterval:
		return terminal.UsageErrorf(e.Context, "--interval: %s is too short: at least %s", e.Duration("interval"), minInterval)
	case e.Int("count") < 0:
		return terminal.UsageErrorf(e.Context, "--count: %d is negative", e.Int("count"))
	}
	ctx, stop := interruptible(e.Context)
	defer stop()
	view := e.statsView()
	defer view.end()
	ticks := time.NewTicker(e.Duration("interval"))
	defer ticks.Stop()
	for looks := 1; ; looks++ {
		if err := e.look(ctx, view); err != nil {
			return err
		}
		if looks == e.Int("count") {
			return nil
		}
		select {
		case <-ctx.Done():
			return nil
		case <-ticks.C:
		}
	}
}

// look requests the statistics once and shows them. An interrupt is not an error.
func (e *adminCommand) look(ctx context.Context, view statsView) error {
	now, answer, err := exchange[seenStats](ctx, e.node, "GET", collection("stats"), nil)
	switch {
	case errors.Is(err, context.Canceled):
		return nil
	case err != nil:
		return err
	}
	return view.show(answer, &now, time.Now())
}

// statsView shows the statistics of successive moments.
type statsView interface {
	show(answer []byte, now *seenStats, at time.Time) error
	end()
}

func (e *adminCommand) statsView() statsView {
	if e.Bool("json") {
		return jsonView{terminal.JSONWriter(e.App.Writer)}
	}
	if screen := terminal.Of(e.App.Writer); screen != nil {
		return &screenView{w: screen, size: sizeOf(screen)}
	}
	return &lineView{w: e.App.Writer}
}
