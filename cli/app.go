// Package cli is the command line: the commands as klatch --help lists them. Its parts are
// packages below it, which import each other in one direction: terminal, config, control,
// then node and admin, then cli.
//
// Its names may change in any release.
//
// Scripts may rely on this: results go to standard output, progress and errors to standard
// error; the exit code is 0 for success, 1 for a failure and 2 for wrong usage. A flag has
// priority over the environment, that over the file, and that over the default.
//
// The commands use urfave/cli. Package config reads the settings of serve by itself.
package cli

import (
	"errors"
	"fmt"
	"io"
	"strings"

	"github.com/urfave/cli/v2"

	"github.com/klatch-chat/klatch/cli/admin"
	"github.com/klatch-chat/klatch/internal/lib/terminal"
	"github.com/klatch-chat/klatch/internal/node/config"
)

// The exit codes.
const (
	exitDone   = 0
	exitFailed = 1
	exitUsage  = 2
)

// Main runs a command line, in which args[0] is the program, and returns its exit code.
func Main(args []string, stdout, stderr io.Writer) int {
	app := newApp(stdout, stderr)
	err := app.Run(terminal.FlagsFirst(app, asked(args)))
	if err == nil {
		return exitDone
	}
	for line := range strings.SplitSeq("klatch: "+err.Error(), "\n") { // an error may quote a file, such as an export
		fmt.Fprintln(stderr, terminal.Printable(line))
	}
	if usage, ok := errors.AsType[*terminal.UsageError](err); ok {
		fmt.Fprintf(stderr, "See %s --help.\n", usage.Command)
		return exitUsage
	}
	return exitFailed
}

// asked translates how other programs are asked for their version or help: klatch --version, and
// klatch help admin user.
func asked(args []string) []string {
	if len(args) < 2 {
		return args
	}
	switch args[1] {
	case "--version", "-version", "-v", "-V":
		return append([]string{args[0], "version"}, args[2:]...)
	case "help":
		return append(append([]string{args[0]}, args[2:]...), "--help")
	}
	return args
}

func newApp(stdout, stderr io.Writer) *cli.App {
	app := &cli.App{
		Name:            "klatch",
		Usage:           "a chat engine in one binary",
		UsageText:       "klatch COMMAND [flags]",
		Description:     "Example:\n   klatch serve --data ./klatch-data",
		Writer:          stdout,
		ErrWriter:       stderr,
		HideVersion:     true,
		HideHelpCommand: true,
		Commands: []*cli.Command{
			serveCommand(), healthCommand(), clusterCommand(), admin.Command(), benchCommand(),
			completionCommand(), completeCommand(), manCommand(), versionCommand(),
		},
		Action:         noSuchCommand,
		OnUsageError:   wrongFlag,
		ExitErrHandler: func(*cli.Context, error) {}, // Main alone decides the exit code
	}
	adopt(app.Commands)
	return app
}

// adopt sets what all commands have in common.
func adopt(commands []*cli.Command) {
	for _, c := range commands {
		c.HideHelpCommand = true
		c.OnUsageError = wrongFlag
		adopt(c.Subcommands)
	}
}

// noSuchCommand runs if the first argument is not a command. It may be one of klatch admin's or cluster's.
func noSuchCommand(c *cli.Context) error {
	word := c.Args().First()
	for _, group := range c.App.Commands {
		if sub := group.Command(word); sub != nil {
			return terminal.UsageErrorf(c, "unknown command %q: did you mean \"%s %s\"?", word, group.Name, sub.Name)
		}
	}
	return terminal.NoSuchCommand(c, c.App.Commands)
}

// wrongFlag is terminal.WrongFlag, with a remedy for flags that no longer exist.
func wrongFlag(c *cli.Context, err error, isSubcommand bool) error {
	name := terminal.UnknownFlag(err)
	if name == "format-only" { // to leave out only the flag would enable retention
		return terminal.UsageErrorf(c, "--format-only is not a flag any more, because the store switches to format 2 by itself: do not run this command, unless you want to enable retention")
	}
	if remedy := config.Removed(name); remedy != "" {
		return terminal.UsageErrorf(c, "--%s is not a setting%s", name, remedy)
	}
	return terminal.WrongFlag(c, err, isSubcommand)
}
