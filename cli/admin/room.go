package admin

import (
	"cmp"
	"fmt"
	"io"

	"github.com/urfave/cli/v2"

	"github.com/klatch-chat/klatch/cli/terminal"
	"github.com/klatch-chat/klatch/internal/features/erasure"
	"github.com/klatch-chat/klatch/internal/features/roomadmin"
)

func roomCommand() *cli.Command {
	return group("room", "rooms, private and direct ones too", "room list",
		roomAddCommand(), declared("list"), roomShowCommand(), declared("members"), roomRoleCommand(), roomArchiveCommand(), roomUnarchiveCommand(), roomDefaultCommand(), declared("hold"), declared("release"), roomDeleteCommand())
}

// adminRoom is a room with what administrators see.
type adminRoom struct{ roomadmin.RoomText }

// title returns the room's name, or its id if it has none.
func (r *adminRoom) title() string { return cmp.Or(r.Name, r.ID.String()) }

func writeRoom(w io.Writer, r *adminRoom, hold *erasure.Hold) error {
	fields := r.Fields("")
	if hold != nil {
		fields = append(fields, "hold", holdText(hold)+" (deleted content stays on the disks)")
	}
	return terminal.WriteFields(w, fields...)
}

func roomShowCommand() *cli.Command {
	return newCommand(&cli.Command{
		Name: "show", Usage: "show a room", ArgsUsage: "ROOM",
		Description: "Example:\n   klatch admin room show lobby",
	}, func(e *adminCommand) error {
		answer, err := e.node.call(e.Context.Context, "GET", resource("room", e.Args().First()), nil)
		if err != nil {
			return err
		}
		return printResult(e, answer, func(w io.Writer, r *adminRoom) error { return writeRoom(w, r, e.holdOf(r.ID.String())) })
	})
}

func roomArchiveCommand() *cli.Command {
	return archiving("archive", "make a room read-only", true, "is archived")
}

func roomUnarchiveCommand() *cli.Command {
	return archiving("unarchive", "allow writing in an archived room again", false, "is no longer archived")
}

func archiving(name, usage string, archived bool, became string) *cli.Command {
	return newCommand(&cli.Command{
		Name: name, Usage: usage, ArgsUsage: "ROOM",
		Description: "Example:\n   klatch admin room " + name + " lobby",
	}, func(e *adminCommand) error {
		answer, err := e.node.call(e.Context.Context, "PATCH", resource("room", e.Args().First()), map[string]bool{"archived": archived})
		if err != nil {
			return err
		}
		return printResult(e, answer, func(w io.Writer, r *adminRoom) error {
			_, err := fmt.Fprintf(w, "%s %s\n", terminal.Printable(r.title()), became)
			return err
		})
	})
}
