package admin

import (
	"fmt"
	"io"
	"strings"

	"github.com/urfave/cli/v2"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/lib/terminal"
)

func messageCommand() *cli.Command {
	return group("message", "messages: list, find, show, export or delete them", "message show 01K3ZQ3V9XPT7Q2S7ZQX5M8F4D",
		messageListCommand(), messageShowCommand(), messageSearchCommand(), messageExportCommand(), messageDeleteCommand(), messagePurgeCommand())
}

func messageShowCommand() *cli.Command {
	return newCommand(&cli.Command{
		Name: "show", Usage: "show a message", ArgsUsage: "MESSAGE",
		Description: "Example:\n   klatch admin message show 01K3ZQ3V9XPT7Q2S7ZQX5M8F4D",
	}, func(e *adminCommand) error {
		return show(e, "GET", resource("message", e.Args().First()), nil, e.writeMessage)
	})
}

func (e *adminCommand) writeMessage(w io.Writer, m *engine.Message) error {
	fields := []string{"id", m.ID.String(), "room", e.roomName(m.Room), "user", e.userName(m.User), "at", timeText(m.At)}
	if m.EditedAt != 0 {
		fields = append(fields, "edited", timeText(m.EditedAt))
	}
	if !m.ReplyTo.IsZero() {
		fields = append(fields, "reply to", m.ReplyTo.String())
	}
	if m.Deleted {
		fields = append(fields, "deleted", "yes")
	}
	if len(m.Reactions) > 0 {
		fields = append(fields, "reactions", reactionsText(m.Reactions))
	}
	for _, f := range m.Files {
		fields = append(fields, "attachment", fmt.Sprintf("%s (%s, %d bytes)", f.Name, f.Type, f.Size))
	}
	if err := terminal.WriteFields(w, fields...); err != nil || m.Body == "" {
		return err
	}
	_, err := fmt.Fprintf(w, "\n%s\n", strings.TrimSuffix(terminal.Paragraph(m.Body), "\n"))
	return err
}

func reactionsText(list []engine.ReactionCount) string {
	var parts []string
	for _, r := range list {
		parts = append(parts, fmt.Sprintf("%s %d", r.Emoji, r.Count))
	}
	return strings.Join(parts, ", ")
}

func messageDeleteCommand() *cli.Command {
	return newCommand(&cli.Command{
		Name: "delete", Usage: "delete a message", ArgsUsage: "MESSAGE",
		Description: "Example:\n   klatch admin message delete 01K3ZQ3V9XPT7Q2S7ZQX5M8F4D --yes",
		Flags:       destroyFlags(),
	}, func(e *adminCommand) error {
		message := resource("message", e.Args().First())
		if e.Bool("yes") && !e.Bool("dry-run") { // moderators can delete it, but not fetch it below /admin
			return e.change("DELETE", message, nil, "%s is deleted", e.Args().First())
		}
		m, err := fetch[engine.Message](e, message)
		if err != nil {
			return err
		}
		yes, err := e.confirm("delete the message %s of %s: %q", m.ID, timeText(m.At), terminal.Clipped(m.Body))
		if err != nil || !yes {
			return err
		}
		return e.change("DELETE", resource("message", m.ID.String()), nil, "%s is deleted", m.ID)
	})
}
