package admin

import (
	"cmp"
	"io"

	"github.com/urfave/cli/v2"

	"github.com/klatch-chat/klatch/internal/features/roomadmin"
	"github.com/klatch-chat/klatch/internal/lib/terminal"
)

func roomCommand() *cli.Command {
	return group("room", "rooms, private and direct ones too", "room list",
		roomAddCommand(), declared("list"), roomShowCommand(), declared("members"), roomRoleCommand(), roomRenameCommand(),
		archiving("archive", "make a room read-only", true, "is archived"),
		archiving("unarchive", "allow writing in an archived room again", false, "is no longer archived"),
		roomDefaultCommand(), declared("publish"), declared("unpublish"), declared("published"), declared("hold"), declared("release"), roomDeleteCommand())
}

// adminRoom is a room with what administrators see.
type adminRoom struct{ roomadmin.RoomText }

// title returns the room's name, or its id if it has none.
func (r *adminRoom) title() string { return cmp.Or(r.Name, r.ID.String()) }

func (e *adminCommand) writeRoom(w io.Writer, r *adminRoom) error {
	fields := r.Fields("")
	if hold := e.holdOf(r.ID.String()); hold != nil {
		fields = append(fields, "hold", holdText(hold)+" (deleted content stays on the disks)")
	}
	return terminal.WriteFields(w, fields...)
}

func roomShowCommand() *cli.Command {
	return newCommand(&cli.Command{
		Name: "show", Usage: "show a room", ArgsUsage: "ROOM",
		Description: "Example:\n   klatch admin room show lobby",
	}, func(e *adminCommand) error {
		return show(e, "GET", resource("room", e.Args().First()), nil, e.writeRoom)
	})
}

func archiving(name, usage string, archived bool, became string) *cli.Command {
	return newCommand(&cli.Command{
		Name: name, Usage: usage, ArgsUsage: "ROOM",
		Description: "Example:\n   klatch admin room " + name + " lobby",
	}, func(e *adminCommand) error {
		return show(e, "PATCH", resource("room", e.Args().First()), map[string]bool{"archived": archived}, func(_ io.Writer, r *adminRoom) error {
			return e.printf("%s %s", r.title(), became)
		})
	})
}
