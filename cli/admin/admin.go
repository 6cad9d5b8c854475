package admin

import (
	"slices"
	"strings"

	"github.com/urfave/cli/v2"

	"github.com/klatch-chat/klatch/internal/lib/terminal"
)

// Command returns klatch admin.
func Command() *cli.Command {
	return withUsage("klatch", withTopics(withHoldChecks(withDeclared(&cli.Command{
		Name:      "admin",
		Usage:     "administer a node: users, rooms, messages, the store",
		UsageText: "klatch admin COMMAND [flags]",
		Description: "Connects to the node that runs in --data, through a socket in that directory. Only root and the node's own user may open the socket. It needs no token and allows everything.\n" +
			"Commands with --url also work from another machine, with an administrator's token in KLATCH_TOKEN. Administrators cannot read private and direct rooms that they are not members of.\n" +
			"The commands of the last section also work on the directory of a stopped node.\n" +
			"Users and rooms are given by name or id. Flags may come before or after other arguments.\n\n" +
			"Examples:\n   klatch admin user list --data /var/lib/klatch\n" +
			"   KLATCH_TOKEN=... klatch admin user list --url https://chat.example.org\n" +
			"   klatch admin check --data /var/lib/klatch\n" +
			"   klatch admin compact --data /var/lib/klatch\n" +
			"   klatch admin backup /var/backups/klatch/monday --data /var/lib/klatch\n" +
			"   klatch admin restore /var/backups/klatch/monday --data ./new\n" +
			"   klatch admin export chat.jsonl --data /var/lib/klatch\n" +
			"   klatch admin import chat.jsonl --data ./new",
		Subcommands: []*cli.Command{
			userCommand(), roomCommand(), messageCommand(), declared("invite"), tokenCommand(), banCommand(), providerCommand(), communityCommand(), emojiCommand(),
			declared("newcomer"), askCommand(), // in this order, a --wait before the command takes a value
			callsCommand(), retentionCommand(), declared("audit"), declared("overview"), statsCommand(), checkCommand(), eraseCommand(), compactCommand(), backupCommand(), restoreCommand(), exportCommand(), importCommand(),
		},
		Action: terminal.NoSuchSubcommand,
	}))))
}

// topics are the sections of klatch admin --help. The library sorts them by title.
var topics = map[string]string{
	"Accounts and access":     "user invite group provider two-factor email self-service permission ban",
	"Chat and moderation":     "room message ask pin poll moderation newcomer community emoji link-preview holds retention",
	"Integrations":            "token grant incoming-webhook outgoing-webhook calls",
	"Monitoring":              "problem overview stats audit",
	"Store, backup and moves": "check erase compact backup restore export import",
}

// withTopics puts each command into its section.
func withTopics(admin *cli.Command) *cli.Command {
	for title, names := range topics {
		for _, c := range admin.Subcommands {
			if slices.Contains(strings.Fields(names), c.Name) {
				c.Category = title
			}
		}
	}
	return admin
}

// withUsage sets the usage line of a command and of its subcommands.
func withUsage(path string, c *cli.Command) *cli.Command {
	path += " " + c.Name
	if c.UsageText == "" {
		c.UsageText = strings.TrimRight(path+" [flags] "+c.ArgsUsage, " ")
	}
	for _, sub := range c.Subcommands {
		withUsage(path, sub)
	}
	return c
}

// group returns a command that only has subcommands.
func group(name, usage, example string, commands ...*cli.Command) *cli.Command {
	return &cli.Command{
		Name:        name,
		Usage:       usage,
		UsageText:   "klatch admin " + name + " COMMAND [flags]",
		Description: "Example:\n   klatch admin " + example,
		Subcommands: commands,
		Action:      terminal.NoSuchSubcommand,
	}
}
