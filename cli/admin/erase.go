package admin

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/urfave/cli/v2"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/features/erasure"
	"github.com/klatch-chat/klatch/internal/lib/retry"
	"github.com/klatch-chat/klatch/internal/lib/terminal"
	"github.com/klatch-chat/klatch/internal/node/control"
	"github.com/klatch-chat/klatch/storage"
)

const (
	erasePoll = 250 * time.Millisecond
	// eraseTimeout is how long the command waits for a node that does not start.
	eraseTimeout = 30 * time.Second
)

func eraseCommand() *cli.Command {
	return newCommand(&cli.Command{
		Name: "erase", Usage: "remove deleted and replaced content from the disks of all nodes now",
		Description: "Nodes do this by themselves every --erase-every. They continue to serve, and they continue to erase if the command is interrupted. " +
			"The exit code is 1 if a node has not finished: it is away, runs an older version, or has failed. It erases as soon as it can.\n" +
			"Rooms on hold, and the private and direct rooms of persons on hold, are left alone. Backups and exports keep what they have.\n" +
			"In the directory of a stopped node the command erases only that store, with the holds that it knows.\n\n" +
			"Examples:\n   klatch admin erase --data /var/lib/klatch\n   klatch admin erase --status",
		Flags: []cli.Flag{&cli.BoolFlag{Name: "status", Usage: "only show how far each node is with the last order; the exit code is 1 until all are done"}},
	}, erase)
}

func erase(e *adminCommand) error {
	ctx, stop := interruptible(e.Context)
	defer stop()
	if e.Bool("status") {
		state, response, err := exchange[erasure.Erasure](ctx, e.node, "GET", collection("erasure"), nil)
		if err != nil {
			return err
		}
		if err := printResult(e, response, writeErasure); err != nil {
			return err
		}
		switch {
		case state.OrderedAt != 0 || slices.ContainsFunc(state.Nodes, func(n erasure.ErasureNode) bool { return n.Error != "" }):
			return checkErased(state)
		case state.NextAt == 0:
			return e.printf("no erasure has been ordered yet, and only klatch admin erase orders one")
		}
		return e.printf("no erasure has been ordered yet: the first is due at %s", timeText(state.NextAt))
	}
	if e.node.local == nil {
		return eraseByNode(ctx, e)
	}
	_, err := nodeOrDirectory(ctx, e.String("data"),
		func(*control.Client) (any, error) { return nil, eraseByNode(ctx, e) },
		func() (any, error) { return nil, interrupted(eraseStopped(ctx, e)) })
	return err
}

func eraseByNode(ctx context.Context, e *adminCommand) error {
	response, state, err := followErasure(ctx, e)
	if errors.Is(err, context.Canceled) {
		return errors.New("interrupted: the nodes continue, and klatch admin erase --status shows how far they are")
	}
	if err == nil {
		err = printResult(e, response, writeErasure)
	}
	return cmp.Or(err, checkErased(state))
}

// checkErased returns an error unless every node is done.
func checkErased(state erasure.Erasure) error {
	left := slices.DeleteFunc(slices.Clone(state.Nodes), func(n erasure.ErasureNode) bool { return n.State == erasure.StateDone })
	if len(left) > 0 {
		return fmt.Errorf("%d of %d nodes may still have deleted content: they erase as soon as they can, and klatch admin erase --status shows when", len(left), len(state.Nodes))
	}
	return nil
}

// followErasure orders an erasure, and returns its state when no node works on it any more.
func followErasure(ctx context.Context, e *adminCommand) (response []byte, state erasure.Erasure, err error) {
	progress := newProgress(e.App.ErrWriter)
	defer progress.End()
	reasons := map[string]string{} // by node, the last one printed
	for method, active := "POST", time.Now(); ; method = "GET" {
		if state, response, err = exchange[erasure.Erasure](ctx, e.node, method, collection("erasure"), nil); err != nil {
			return nil, state, err
		}
		var busy []string
		done := 0
		for _, n := range state.Nodes {
			switch n.State {
			case erasure.StateDone:
				done++
			case erasure.StateErasing:
				active = time.Now()
				busy = append(busy, n.Name+" "+phaseText(n))
			case erasure.StateWaiting:
				busy = append(busy, n.Name+" waits")
				if n.Error != "" && n.Error != reasons[n.ID] {
					reasons[n.ID] = n.Error
					progress.End()
					fmt.Fprintln(e.App.ErrWriter, terminal.Printable(n.Name+" waits: "+n.Error))
				}
			}
		}
		if len(busy) == 0 && len(state.Nodes) > 0 || time.Since(active) > eraseTimeout {
			return response, state, nil
		}
		progress.Show(terminal.Reached{What: "erase, " + terminal.Printable(strings.Join(busy, ", ")), Done: uint64(done), Total: uint64(len(state.Nodes)), Unit: "nodes"})
		if err := retry.Sleep(ctx, erasePoll); err != nil {
			return nil, state, err
		}
	}
}

func phaseText(n erasure.ErasureNode) string {
	switch {
	case n.Phase == "":
		return "starts"
	case n.Phase == "waiting":
		return "waits for a backup or export"
	case n.Total == 0:
		return n.Phase
	}
	return fmt.Sprintf("%s %d %%", n.Phase, 100*min(n.Done, n.Total)/n.Total)
}

func writeErasure(w io.Writer, state *erasure.Erasure) error {
	next := "only by klatch admin erase"
	if state.NextAt != 0 {
		next = timeText(state.NextAt) + ", if anything has changed"
	}
	if err := terminal.WriteFields(w, "ordered", timeText(state.OrderedAt), "next order", next); err != nil {
		return err
	}
	table := terminal.NewTabwriter(w)
	fmt.Fprintln(table, "\nNODE\tNAME\tSTATE\tLAST FINISHED\tDETAILS")
	for _, n := range state.Nodes {
		details := n.Error
		switch n.State {
		case erasure.StateErasing:
			details = phaseText(n)
		case erasure.StateAway:
			details = "erases when it is back; if it is gone for good, wipe its disk and run klatch cluster leave --node " + n.ID
		}
		fmt.Fprintf(table, "%s\t%s\t%s\t%s\t%s\n", terminal.Printable(n.ID), terminal.Printable(n.Name), terminal.Printable(n.State), timeText(n.FinishedAt), terminal.OrDash(terminal.Printable(details)))
	}
	if err := table.Flush(); err != nil {
		return err
	}
	return writeHeld(w, state.HeldRooms, state.HeldPersons)
}

func writeHeld(w io.Writer, rooms []erasure.HeldRoom, persons int) (err error) {
	if persons > 0 {
		_, err = fmt.Fprintf(w, "persons on hold, whose private and direct rooms are not erased: %d\n", persons)
	}
	for _, r := range rooms {
		_, err = fmt.Fprintf(w, "%s is on hold, and is not erased\n", terminal.Printable(roomText(r.Room, r.Name, r.Deleted)))
	}
	return err
}

func roomText(id engine.ID, name string, deleted bool) string {
	if deleted {
		return id.String() + " (deleted)"
	} else if name == "" {
		return id.String()
	}
	return name
}

// erasedStore is the result for a stopped node.
type erasedStore struct {
	storage.Erased
	HeldRooms   []erasure.HeldRoom `json:"held_rooms"`
	HeldPersons int                `json:"held_persons,omitempty"`
}

func eraseStopped(ctx context.Context, e *adminCommand) error {
	store, err := openStopped(e.String("data"))
	if err != nil {
		return err
	}
	progress := newProgress(e.App.ErrWriter)
	var result erasedStore
	order, err := erasure.OfflineOrder(store)
	if err == nil {
		result.Erased, err = store.Erase(ctx, order, func(at storage.CheckProgress) {
			progress.Show(terminal.Reached{What: "erase, " + phaseText(erasure.ErasureNode{Phase: at.Phase, Done: at.Done, Total: at.Total}), Total: 1, Unit: "nodes"})
		})
	}
	if progress.End(); err == nil {
		result.HeldRooms, err = erasure.HeldRooms(store)
	}
	if err == nil {
		result.HeldPersons, err = erasure.CountHeldPersons(store, &engine.Identity{Operator: true})
	}
	if err := errors.Join(err, store.Close()); err != nil {
		return err
	}
	if e.Bool("json") {
		return terminal.WriteJSON(e.App.Writer, result)
	}
	fmt.Fprintf(e.App.Writer, "the store is erased: %d events have lost content, %d have left the log\n", result.Blanked, result.Dropped)
	fmt.Fprintln(e.App.Writer, "attachments and other nodes are not: run the command again while the node runs")
	return writeHeld(e.App.Writer, result.HeldRooms, result.HeldPersons)
}
