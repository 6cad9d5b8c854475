package admin

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/signal"
	"syscall"

	"github.com/urfave/cli/v2"

	"github.com/klatch-chat/klatch/internal/lib/terminal"
	"github.com/klatch-chat/klatch/internal/node/config"
	"github.com/klatch-chat/klatch/internal/node/control"
	"github.com/klatch-chat/klatch/storage"
)

// standardStream names standard input or output in place of a file.
const standardStream = "-"

// storeCommand adds what all commands for the whole store have. The running node executes
// them. If none runs, the command opens the directory itself.
func storeCommand(c *cli.Command, do func(context.Context, *cli.Context) error) *cli.Command {
	c.Flags = append(c.Flags, control.DataFlag())
	return longCommand(c, do)
}

// longCommand is for commands that take long and can be interrupted.
func longCommand(c *cli.Command, do func(context.Context, *cli.Context) error) *cli.Command {
	c.Flags = append(c.Flags, terminal.JSONFlag())
	c.Action = func(at *cli.Context) error {
		if err := terminal.CheckArguments(at); err != nil {
			return err
		}
		ctx, stop := interruptible(at)
		defer stop()
		return interrupted(do(ctx, at))
	}
	return c
}

// interruptible returns a context that ends with the first Ctrl-C, so that the command can
// still report a result. The second Ctrl-C ends the process, because reading from a
// terminal does not end with the context.
func interruptible(c *cli.Context) (context.Context, context.CancelFunc) {
	ctx, stop := signal.NotifyContext(c.Context, os.Interrupt, syscall.SIGTERM)
	context.AfterFunc(ctx, stop)
	return ctx, stop
}

// interrupted adds to an error that the command was interrupted.
func interrupted(err error) error {
	if !errors.Is(err, context.Canceled) {
		return err
	}
	return fmt.Errorf("interrupted: %w", err)
}

// nodeOrDirectory calls byNode if a node runs in the data directory. Otherwise it calls
// onDirectory, if there is a store.
func nodeOrDirectory[T any](ctx context.Context, data string, byNode func(*control.Client) (T, error), onDirectory func() (T, error)) (nothing T, err error) {
	o := control.NewClient(data, 0)
	runs, err := o.Runs(ctx)
	if err != nil {
		return nothing, err
	}
	if runs {
		return byNode(o)
	}
	if err := storage.MustExist(data, config.Disk); errors.Is(err, storage.ErrNoStore) {
		return nothing, fmt.Errorf("no node runs in %s, and no store is there: name a node's directory with --data", data)
	} else if err != nil {
		return nothing, err
	}
	return onDirectory()
}

// toolMemory is the memory for the caches of a store that a command opens: the default of a
// node.
const toolMemory = 256 << 20

// toolOptions are the options of a store that a command opens.
func toolOptions() storage.Options {
	return storage.Options{Memory: toolMemory, FS: config.Disk, Now: config.Clock}
}

// openStopped opens the store of a stopped node.
func openStopped(data string) (*storage.Store, error) { return storage.Open(data, toolOptions()) }

// readStopped opens the store of a node that does not run for reading only, which also works on a
// disk that is full or read-only.
func readStopped(data string) (*storage.Store, error) {
	options := toolOptions()
	options.ReadOnly = true
	return storage.Open(data, options)
}
