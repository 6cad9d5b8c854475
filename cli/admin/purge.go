package admin

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/urfave/cli/v2"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/features/messageadmin"
	"github.com/klatch-chat/klatch/internal/lib/terminal"
)

// purgeRequest is one step of a purge: the messages, and where to continue.
type purgeRequest struct {
	User   string      `json:"user,omitempty"`
	Room   string      `json:"room,omitempty"`
	After  engine.Time `json:"after,omitzero"`
	Before engine.Time `json:"before,omitzero"`
	DryRun bool        `json:"dry_run,omitempty"`
	Cursor string      `json:"cursor,omitempty"`
}

func messagePurgeCommand() *cli.Command {
	return newCommand(&cli.Command{
		Name: "purge", Usage: "delete messages by user, room or time",
		Description: "Deletes the messages that match all given flags. Messages posted while the command runs are kept, unless --before is later. " +
			"If it is interrupted, run the same command again to continue.\n\n" +
			"Examples:\n   klatch admin message purge --user mallory --after 2026-01-31 --dry-run\n   klatch admin message purge --room lobby --before 365d --yes",
		Flags: append(selectFlags(), destroyFlags()...),
	}, purgeMessages)
}

func purgeMessages(e *adminCommand) error {
	in, err := purgeOf(e, time.UTC)
	if err != nil {
		return err
	}
	e.warnOfHolds(in.Room)
	yes, err := e.confirm("delete all messages %s", in)
	if err != nil || !yes && !in.DryRun {
		return err
	}
	done, err := e.purge(in)
	if err != nil {
		return err
	}
	if e.Bool("json") {
		return terminal.WriteJSON(e.App.Writer, done)
	}
	if in.DryRun {
		return e.printf("%d messages would be deleted", done.Deleted)
	}
	return e.printf("%d messages are deleted", done.Deleted)
}

// purgeOf reads selectFlags. zone is that of times without one.
func purgeOf(e *adminCommand, zone *time.Location) (in purgeRequest, err error) {
	in = purgeRequest{User: username(e.String("user")), Room: e.String("room"), DryRun: e.Bool("dry-run")}
	if in.After, err = momentFlag(e.Context, "after", zone); err != nil {
		return in, err
	}
	if in.Before, err = momentFlag(e.Context, "before", zone); err != nil {
		return in, err
	}
	switch {
	case e.IsSet("user") && in.User == "", e.IsSet("room") && in.Room == "":
		return in, terminal.UsageErrorf(e.Context, "--user or --room is empty: omit it, or give a name")
	case in == purgeRequest{DryRun: in.DryRun}:
		return in, terminal.UsageErrorf(e.Context, "select messages with --user, --room, --after, --before")
	case in.After != 0 && in.Before != 0 && in.After >= in.Before:
		return in, terminal.UsageErrorf(e.Context, "--after is not earlier than --before: no message can match")
	case in.Before == 0:
		in.Before = engine.Time(time.Now().UnixMilli())
	}
	return in, nil
}

// String describes the purge in a question to the user.
func (p purgeRequest) String() string {
	var s string
	if p.User != "" {
		s += "of " + p.User + " "
	}
	if p.Room != "" {
		s += "in " + p.Room + " "
	}
	if p.After != 0 {
		s += "since " + timeText(p.After) + " "
	}
	return s + "before " + timeText(p.Before)
}

// purgeEnd is the result of all steps.
type purgeEnd struct {
	Scanned int `json:"scanned"`
	Deleted int `json:"deleted"`
}

// purge repeats steps until no messages are left.
func (e *adminCommand) purge(in purgeRequest) (done purgeEnd, err error) {
	ctx, stop := interruptible(e.Context)
	defer stop()
	progress := newProgress(e.App.ErrWriter)
	defer progress.End()
	for {
		step, _, err := exchange[messageadmin.PurgeStep](ctx, e.node, "POST", collection("purge").naming("user", in.User).naming("room", in.Room), in)
		if errors.Is(err, context.Canceled) {
			return done, fmt.Errorf("interrupted after %d messages: run the same command again to continue", done.Deleted)
		}
		if err != nil && done.Scanned > 0 {
			err = fmt.Errorf("after %d messages: %w", done.Deleted, err)
		}
		if err != nil {
			return done, err
		}
		done.Scanned += step.Scanned
		done.Deleted += step.Deleted
		progress.Show(terminal.Reached{What: fmt.Sprintf("purge, %d to delete", done.Deleted), Done: uint64(done.Scanned), Unit: "messages"})
		switch {
		case step.Next == nil:
			return done, nil
		case *step.Next == in.Cursor:
			return done, errNoProgress
		}
		in.Cursor = *step.Next
	}
}
