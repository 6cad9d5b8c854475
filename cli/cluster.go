package cli

import (
	"errors"
	"fmt"
	"strings"

	"github.com/urfave/cli/v2"

	"github.com/klatch-chat/klatch/internal/lib/terminal"
)

func clusterCommand() *cli.Command {
	return &cli.Command{
		Name:        "cluster",
		Usage:       "show and change the members of a cluster",
		UsageText:   "klatch cluster COMMAND [flags]",
		Description: "Connects to the node that runs in --data, through a socket in that directory.\n\nExample:\n   klatch cluster members --data /var/lib/klatch",
		Subcommands: []*cli.Command{membersCommand(), leaveCommand(), recoverCommand(), serveAloneCommand(), keyCommand(), conflictsCommand(), lbCommand()},
		Action:      terminal.NoSuchSubcommand,
	}
}

// nodeIDLength is the length of a node's id: 64 bits in hexadecimal.
const nodeIDLength = 16

func checkNodeID(text string) error {
	if len(text) != nodeIDLength || strings.Trim(text, "0123456789abcdef") != "" {
		return fmt.Errorf("%q is not a valid node id: see the column NODE of klatch cluster members", text)
	}
	return nil
}

var errNoMembers = errors.New("the node knows no members that a load balancer could use")
