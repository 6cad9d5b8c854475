package admin

import (
	"io"
	"strings"

	"github.com/urfave/cli/v2"

	"github.com/klatch-chat/klatch/internal/features/roomadmin"
	"github.com/klatch-chat/klatch/internal/lib/terminal"
)

func roomRoleCommand() *cli.Command {
	return newCommand(&cli.Command{
		Name: "role", Usage: "set a user's role in a room; adds the user if necessary, and none removes them",
		ArgsUsage:   "ROOM USER owner|moderator|member|none",
		Description: "Examples:\n   klatch admin room role lobby ada owner\n   klatch admin room role lobby mallory none",
	}, func(e *adminCommand) error {
		room, user, role := e.Args().Get(0), e.Args().Get(1), e.Args().Get(2)
		member := resource("room", room).part("members").item("user", user)
		if role == "none" {
			return e.change("DELETE", member, nil, "%s is not in %s", user, room)
		}
		return e.change("PUT", member, map[string]string{"role": role}, "%s is %s of %s", user, role, room)
	})
}

func roomRenameCommand() *cli.Command {
	return newCommand(&cli.Command{
		Name: "rename", Usage: "change a room's title or name", ArgsUsage: "ROOM NEW",
		Description: "If NEW has only a-z, 0-9, - _ and ., it becomes the room's name, and people see that instead of a title. Any other text becomes its title. " +
			"A name that was derived from the old title then follows, and a chosen one stays. Programs that use the old name no longer find the room.\n\n" +
			"Examples:\n   klatch admin room rename lobby \"Front Hall\"\n   klatch admin room rename lobby hall\n   klatch admin room rename lobby \"Front Hall\" --name hall",
		Flags: []cli.Flag{&cli.StringFlag{Name: "name", Usage: "also set the `NAME` for links and commands; NEW is then the title"}},
	}, renameRoom)
}

func renameRoom(e *adminCommand) error {
	text := strings.TrimSpace(e.Args().Get(1))
	if text == "" {
		return terminal.UsageErrorf(e.Context, "NEW is empty: give a title or a name")
	}
	change := map[string]string{"title": text}
	if e.IsSet("name") {
		change["name"] = e.String("name")
	} else if !strings.ContainsFunc(text, notInNames) {
		change["name"] = text
	}
	return show(e, "PATCH", resource("room", e.Args().First()), change, func(_ io.Writer, r *adminRoom) error {
		if r.Title == "" {
			return e.printf("the room's name is %s", r.Name)
		}
		return e.printf("the room's title is %s, and its name is %s", r.Title, r.Name)
	})
}

func roomDefaultCommand() *cli.Command {
	return newCommand(&cli.Command{
		Name: "default", Usage: "decide whether new accounts join a public room", ArgsUsage: "ROOM yes|no",
		Description: "Existing accounts stay where they are, unless --add-existing says otherwise. Bots join no room.\n\nExample:\n   klatch admin room default lobby yes --add-existing",
		Flags:       []cli.Flag{&cli.BoolFlag{Name: "add-existing", Usage: "with yes: also add all existing accounts"}},
	}, func(e *adminCommand) error {
		yes := e.Args().Get(1) == "yes"
		if !yes && e.Bool("add-existing") {
			return terminal.UsageErrorf(e.Context, "--add-existing needs yes")
		}
		answer, err := e.node.call(e.Context.Context, "PATCH", resource("room", e.Args().First()), map[string]bool{"default": yes})
		if err != nil {
			return err
		}
		added := 0
		if e.Bool("add-existing") {
			if added, err = addEveryone(e, resource("room", e.Args().First())); err != nil {
				return err
			}
		}
		return printResult(e, answer, func(w io.Writer, r *adminRoom) error {
			if e.Bool("add-existing") {
				return e.printf("new accounts join %s; existing accounts added: %d", r.title(), added)
			}
			if !yes {
				return e.printf("new accounts do not join %s", r.title())
			}
			return e.printf("new accounts join %s", r.title())
		})
	})
}

// addEveryone adds all accounts to a room, and returns how many were not in it.
func addEveryone(e *adminCommand, room target) (added int, err error) {
	for in := map[string]string{}; ; {
		step, _, err := exchange[roomadmin.AddStep](e.Context.Context, e.node, "POST", room.part("members/all"), in)
		if added += step.Added; err != nil || step.Next == nil {
			return added, err
		}
		in["cursor"] = *step.Next
	}
}

func roomDeleteCommand() *cli.Command {
	return newCommand(&cli.Command{
		Name: "delete", Usage: "delete a room with all its messages", ArgsUsage: "ROOM",
		Description: "To keep the messages, use archive instead.\n\nExample:\n   klatch admin room delete lobby --dry-run",
		Flags:       destroyFlags(),
	}, func(e *adminCommand) error {
		r, err := fetch[adminRoom](e, resource("room", e.Args().First()))
		if err != nil {
			return err
		}
		e.warnOfHolds(r.title())
		yes, err := e.confirm("delete the room %s (%s, %s, %d members) with all its messages", r.title(), r.ID, r.Kind(), r.Members)
		if err != nil || !yes {
			return err
		}
		return e.change("DELETE", resource("room", r.ID.String()), nil, "%s is deleted", r.title())
	})
}
