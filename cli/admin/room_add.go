package admin

import (
	"strings"

	"github.com/urfave/cli/v2"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/lib/terminal"
)

// newRoom is the request for a room.
type newRoom struct {
	Name    string `json:"name,omitempty"`
	Title   string `json:"title,omitempty"`
	Topic   string `json:"topic,omitempty"`
	Private bool   `json:"private,omitempty"`
	Owner   string `json:"owner,omitempty"`
	Key     string `json:"key,omitempty"`
}

func roomAddCommand() *cli.Command {
	return newCommand(&cli.Command{
		Name: "add", Usage: "create a room", ArgsUsage: "NAME",
		Description: "A NAME with spaces or other characters than a-z, 0-9, - _ and . is the room's title: the name for links and commands is derived from it, and printed.\n\n" +
			"Examples:\n   klatch admin room add \"Team Nord\" --owner ada\n   klatch admin room add lobby --owner ada --topic \"general chat\"\n   klatch admin room add den --owner ada --private\n   klatch admin room add \"Blue bike\" --key order-7",
		Flags: []cli.Flag{
			&cli.StringFlag{Name: "owner", Usage: "the `USER` who becomes its owner and first member"},
			&cli.StringFlag{Name: "topic", Usage: "`TEXT` that describes the room"},
			&cli.BoolFlag{Name: "private", Usage: "only for invited users"},
			&cli.StringFlag{Name: "key", Usage: "your app's own `KEY` for a private room, which needs no owner; other commands then accept key:KEY"},
		},
	}, addRoom)
}

func addRoom(e *adminCommand) error {
	n := newRoom{Name: e.Args().First(), Topic: e.String("topic"), Private: e.Bool("private"), Owner: username(e.String("owner")), Key: e.String("key")}
	if n.Owner == "" && n.Key == "" {
		return terminal.UsageErrorf(e.Context, "--owner is required")
	}
	if strings.ContainsFunc(engine.NormalName(n.Name), notInNames) {
		n.Name, n.Title = "", n.Name
	}
	return show(e, "POST", collection("rooms").naming("owner", n.Owner), n, writeDetails[*adminRoom])
}

// notInNames reports characters that only a title can have.
func notInNames(r rune) bool {
	return (r < 'a' || r > 'z') && (r < '0' || r > '9') && !strings.ContainsRune("-_.~", r)
}
