package cli

import (
	"fmt"

	"github.com/urfave/cli/v2"

	"github.com/klatch-chat/klatch/internal/lib/terminal"
	"github.com/klatch-chat/klatch/internal/node/control"
)

func recoverCommand() *cli.Command {
	return &cli.Command{
		Name:      "recover",
		Usage:     "continue on NATS without the events that the stream has lost",
		UsageText: "klatch cluster recover [--data DIR] --accept-loss",
		Description: "Nodes on NATS repair a damaged stream by themselves if one of them has the events. Otherwise they stay unready, and klatch cluster members says what is missing.\n" +
			"This command gives those events up. The node in --data takes the newest snapshot and what the stream still has, and all nodes continue from there.\n" +
			"First start any node whose data directory may have the events, or restore the stream. A continuous backup is usually newer than the snapshot.\n\n" +
			"Example:\n   klatch cluster recover --data /var/lib/klatch --accept-loss",
		Flags:  []cli.Flag{control.DataFlag(), &cli.BoolFlag{Name: "accept-loss", Usage: "confirm that acknowledged writes may be lost"}},
		Action: recoverCluster,
	}
}

func recoverCluster(c *cli.Context) error {
	if err := terminal.NoArguments(c); err != nil {
		return err
	}
	if !c.Bool("accept-loss") {
		return terminal.UsageErrorf(c, "this may lose acknowledged writes: see what is missing with klatch cluster members, then add --accept-loss")
	}
	fmt.Fprintln(c.App.ErrWriter, "After a crash of all nodes, recovery first waits up to a minute for their lease on the bucket to end.")
	if err := control.NewClient(c.String("data"), 0).Post("/cluster/recover", struct{}{}, nil); err != nil {
		return fmt.Errorf("recover: %w", err)
	}
	_, err := fmt.Fprintln(c.App.Writer, "recovered: the node accepts writes, and the others follow")
	return err
}
