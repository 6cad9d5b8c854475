package cli

import (
	"fmt"
	_ "net/http/pprof" // for --ops-addr; no listener serves the default mux
	"os"

	"github.com/urfave/cli/v2"

	"github.com/klatch-chat/klatch/internal/lib/terminal"
	"github.com/klatch-chat/klatch/internal/node"
	"github.com/klatch-chat/klatch/internal/node/config"
)

func serveCommand() *cli.Command {
	flags := append(config.Flags(), &cli.BoolFlag{Name: "check", DisableDefaultText: true,
		Usage: "report what a start with these settings would refuse, and exit; it changes nothing, and works beside the running node"},
		&cli.BoolFlag{Name: "try-sign-on", DisableDefaultText: true,
			Usage: "sign on at the identity provider, refresh, report the claims and what these settings conclude from them, and exit; it changes nothing, and works beside the running node"})
	return &cli.Command{
		Name:      "serve",
		Usage:     "run a node",
		UsageText: "klatch serve [flags]",
		Description: "Every flag is also an environment variable and a key of the file given by --config.\n" +
			"A flag has priority over the environment, that over the file, and that over the default.\n" +
			"A secret can also come from a file: KLATCH_BACKUP_KEY_FILE names that of --backup-key.\n" +
			"SIGHUP reloads the file. These settings change without a restart: " + config.LiveSettings() + ".\n\n" +
			"Examples:\n   klatch serve --addr :8080 --data /var/lib/klatch --registration invite\n" +
			"   KLATCH_CLUSTER_KEY=... klatch serve --addr :8080 --data /var/lib/klatch --join node-b,node-c",
		Flags:              flags,
		CustomHelpTemplate: serveHelp(flags),
		Action:             serve,
	}
}

// serve runs a node until a signal arrives or it fails.
func serve(c *cli.Context) error {
	if err := terminal.NoArguments(c); err != nil {
		return err
	}
	for _, line := range config.Misspelled(os.Environ()) {
		fmt.Fprintf(c.App.ErrWriter, "klatch: warning: %s\n", line)
	}
	if c.Bool("check") {
		return checkSettings(c)
	}
	if c.Bool("try-sign-on") {
		return trySignOn(c)
	}
	return node.Run(c.Context, func() (config.Config, config.Texts, error) { return config.FromContext(c) }, c.App.Writer, c.App.ErrWriter)
}

func checkSettings(c *cli.Context) error {
	settings, written, err := config.FromContext(c)
	if err == nil {
		err = node.Check(c.Context, settings, written, c.App.ErrWriter)
	}
	if err == nil {
		fmt.Fprintln(c.App.Writer, "the settings are valid")
	}
	return err
}

func trySignOn(c *cli.Context) error {
	settings, _, err := config.FromContext(c)
	if err != nil {
		return err
	}
	return node.TrySignOn(c.Context, settings, c.App.Reader, c.App.Writer)
}
