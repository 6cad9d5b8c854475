package admin

import (
	"fmt"
	"io"

	"github.com/urfave/cli/v2"

	"github.com/klatch-chat/klatch/cli/terminal"
	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/features/erasure"
)

func roomCommand() *cli.Command {
	return group("room", "rooms, private and direct ones too", "room list",
		roomAddCommand(), roomListCommand(), roomShowCommand(), roomMembersCommand(), roomRoleCommand(), roomArchiveCommand(), roomUnarchiveCommand(), roomDefaultCommand(), roomHoldCommand(), roomReleaseCommand(), roomDeleteCommand())
}

// adminRoom is a room with what administrators see.
type adminRoom struct{ engine.AdminRoom }

func (r *adminRoom) kind() string {
	kind := "public"
	switch {
	case r.Direct:
		kind = "direct"
	case r.Private:
		kind = "private"
	}
	if r.Archived {
		kind += ", archived"
	}
	if r.Default {
		kind += ", default"
	}
	return kind
}

func (r *adminRoom) lastAt() string {
	if r.Last == nil {
		return "-"
	}
	return timeText(r.Last.At)
}

// title returns the room's name, or a description if it has none.
func (r *adminRoom) title() string {
	if r.Name == "" {
		return r.ID.String()
	}
	return r.Name
}

var roomColumns = []terminal.Column[adminRoom]{
	{Title: "ID", Cell: func(r *adminRoom) string { return r.ID.String() }},
	{Title: "NAME", Cell: func(r *adminRoom) string { return r.Name }},
	{Title: "KIND", Cell: (*adminRoom).kind},
	{Title: "MEMBERS", Cell: func(r *adminRoom) string { return fmt.Sprint(r.Members) }},
	{Title: "CREATED", Cell: func(r *adminRoom) string { return timeText(r.CreatedAt) }},
	{Title: "LAST MESSAGE", Cell: (*adminRoom).lastAt},
	{Title: "TOPIC", Cell: func(r *adminRoom) string { return r.Topic }},
	{Title: "TITLE", Cell: func(r *adminRoom) string { return r.Title }},
}

var memberColumns = []terminal.Column[engine.Member]{
	{Title: "ID", Cell: func(m *engine.Member) string { return m.ID.String() }},
	{Title: "USERNAME", Cell: func(m *engine.Member) string { return m.Username }},
	{Title: "ROLE", Cell: func(m *engine.Member) string { return m.RoomRole.String() }},
	{Title: "DISPLAY NAME", Cell: func(m *engine.Member) string { return m.DisplayName }},
}

func writeRoom(w io.Writer, r *adminRoom, hold *erasure.Hold) error {
	fields := []string{"id", r.ID.String(), "name", r.Name, "title", r.Title, "kind", r.kind(), "topic", r.Topic,
		"members", fmt.Sprint(r.Members), "created", timeText(r.CreatedAt), "last message", r.lastAt()}
	if r.Key != "" {
		fields = append(fields, "key", r.Key)
	}
	if hold != nil {
		fields = append(fields, "hold", holdText(hold)+" (deleted content stays on the disks)")
	}
	return terminal.WriteFields(w, fields...)
}

func roomListCommand() *cli.Command {
	return newCommand(&cli.Command{
		Name: "list", Usage: "list all rooms",
		Description: "Example:\n   klatch admin room list",
		Flags:       filterFlags("named or direct"),
	}, func(e *adminCommand) error { return writeList(e, filtered(e, collection("rooms")), roomColumns) })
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

func roomMembersCommand() *cli.Command {
	return newCommand(&cli.Command{
		Name: "members", Usage: "list the members of a room", ArgsUsage: "ROOM",
		Description: "Example:\n   klatch admin room members lobby",
		Flags:       listFlags(),
	}, func(e *adminCommand) error {
		return writeList(e, resource("room", e.Args().First()).part("members"), memberColumns)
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
