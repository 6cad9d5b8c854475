package admin

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/url"
	"os/signal"
	"strings"
	"syscall"
	"time"

	"github.com/urfave/cli/v2"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/features/polls"
	"github.com/klatch-chat/klatch/internal/lib/retry"
	"github.com/klatch-chat/klatch/internal/lib/terminal"
)

const (
	askPoll = time.Second
	// askOutage is how long --wait outlasts a node that does not respond, as during a restart.
	askOutage    = 10 * time.Minute
	closeTimeout = 5 * time.Second
)

func askCommand() *cli.Command {
	return newCommand(&cli.Command{
		Name: "ask", Usage: "ask people for an approval or an acknowledgement, and wait for it", ArgsUsage: "ROOM TEXT",
		Description: "Posts a system message that only the people named by --approve or --acknowledge can answer. Names in TEXT mention nobody.\n" +
			"With --wait, the exit code is 0 only if they approve or acknowledge this text. It is 1 after a refusal, an edit or the end of the ask. " +
			"Interrupting the command closes the ask.\n\n" +
			"Examples:\n   klatch admin ask general \"Deploy?\" --approve @ada --for 1h --wait && ./deploy\n" +
			"   klatch admin ask general \"Please read the new policy.\" --acknowledge @room",
		Flags: []cli.Flag{
			&cli.StringSliceFlag{Name: "approve", Usage: "ask this `NAME` for approval: a user, a group or @room; may be repeated"},
			&cli.StringSliceFlag{Name: "acknowledge", Usage: "ask this `NAME` for acknowledgement instead; may be repeated"},
			&cli.StringFlag{Name: "need", Usage: "how `MANY` must agree: one or all", DefaultText: "one for an approval or with --urgent, otherwise all"},
			&cli.BoolFlag{Name: "urgent", Usage: "repeat the notification every five minutes, six times; at most 20 people"},
			&cli.StringFlag{Name: "for", Usage: "the `TIME` after which it expires, at most 90d", DefaultText: "30d, or 1d with --urgent"},
			&cli.BoolFlag{Name: "wait", Usage: "wait for the outcome"},
		},
	}, ask)
}

func ask(e *adminCommand) error {
	in, err := typedAsk(e)
	if err != nil {
		return err
	}
	ctx, stop := interruptible(e.Context)
	defer stop()
	if !signal.Ignored(syscall.SIGHUP) { // as it is under nohup
		ctx, stop = signal.NotifyContext(ctx, syscall.SIGHUP)
		defer stop()
	}
	m, response, err := exchange[engine.Message](ctx, e.node, "POST", resource("room", e.Args().First()).part("asks"), in)
	if err != nil {
		return err
	}
	if !e.Bool("wait") {
		return printResult(e, response, func(w io.Writer, m *engine.Message) error { return terminal.WriteFields(w, "id", m.ID.String()) })
	}

	fmt.Fprintf(e.App.ErrWriter, "waiting for an answer to %s\n", m.ID)
	poll := resource("message", m.ID.String()).part("poll")
	version := polls.AskVersion(m.Body)
	result, response, err := awaitOutcome(ctx, e, poll, version)
	if err != nil {
		return errors.Join(err, closeAsk(ctx, e, poll))
	}
	if err := printResult(e, response, writeDetails[*polls.Poll]); err != nil {
		return err
	}
	if outcome := result.Ask.Outcome; outcome != polls.Approved && outcome != polls.Acknowledged {
		return errors.New("the outcome is " + outcome)
	}
	return nil
}

func typedAsk(e *adminCommand) (polls.NewAsk, error) {
	if e.IsSet("approve") == e.IsSet("acknowledge") {
		return polls.NewAsk{}, terminal.UsageErrorf(e.Context, "say whom to ask, with either --approve or --acknowledge")
	}
	in := polls.NewAsk{Text: e.Args().Get(1), Kind: polls.Acknowledge, Need: e.String("need"), Urgent: e.Bool("urgent")}
	if e.IsSet("approve") {
		in.Kind = polls.Approve
	}
	if in.Need != "" && in.Need != polls.NeedOne && in.Need != polls.NeedAll {
		return polls.NewAsk{}, terminal.UsageErrorf(e.Context, "--need must be one or all")
	}
	in.People = strings.Fields(strings.ReplaceAll(strings.Join(e.StringSlice(in.Kind), " "), ",", " "))
	if e.IsSet("for") {
		span, err := spanFlag(e.Context, "for")
		if err != nil {
			return polls.NewAsk{}, err
		}
		if span > polls.MaxAskTime {
			return polls.NewAsk{}, terminal.UsageErrorf(e.Context, "--for may be at most 90d")
		}
		in.Seconds = max(1, int(span.Seconds()))
	}
	return in, nil
}

// awaitOutcome returns an ask once it has ended with the text of a version.
func awaitOutcome(ctx context.Context, e *adminCommand, poll target, version string) (polls.Poll, []byte, error) {
	confirmed := poll.query(url.Values{"confirmed": {"true"}})
	responded := time.Now()
	for {
		if retry.Sleep(ctx, askPoll) != nil {
			return polls.Poll{}, nil, errors.New("interrupted before the answer")
		}
		result, response, err := exchange[polls.Poll](ctx, e.node, "GET", confirmed, nil)
		if err != nil {
			if isFinal(err) || time.Since(responded) > askOutage {
				return polls.Poll{}, nil, err
			}
			continue
		}
		responded = time.Now()
		if result.Ask == nil || result.Version != version {
			return polls.Poll{}, nil, errors.New("the message was edited, so an answer would not be to this question")
		}
		if result.Ask.Outcome != polls.Pending {
			return result, response, nil
		}
	}
}

// isFinal reports whether a node has refused a request for a reason that will not pass.
func isFinal(err error) bool {
	refusal, refused := errors.AsType[*nodeRefusal](err)
	return refused && (refusal.code == engine.CodeNotFound || refusal.code == engine.CodeForbidden || refusal.code == engine.CodeUnauthorized)
}

// closeAsk keeps people from answering an ask that nothing waits for.
func closeAsk(ctx context.Context, e *adminCommand, poll target) error {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), closeTimeout)
	defer cancel()
	if _, err := e.node.call(ctx, "POST", poll.part("close"), nil); err != nil && !isFinal(err) {
		return fmt.Errorf("the ask is still open: %w", err)
	}
	return nil
}
