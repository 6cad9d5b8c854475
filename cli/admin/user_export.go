package admin

import (
	"fmt"

	"github.com/urfave/cli/v2"

	"github.com/klatch-chat/klatch/internal/lib/terminal"
)

func userExportCommand() *cli.Command {
	return newCommand(&cli.Command{
		Name: "export", Usage: "save one person's data as a zip archive that they can read", ArgsUsage: "USER FILE",
		Description: "The archive has the profile, sessions, memberships, settings, and the person's own messages, reactions and files, as HTML and JSON. " +
			"With --url it lacks the settings, and the rooms that the administrator may not read. If files cannot be read, the command keeps the archive without them and exits with 1.\n\n" +
			"Example:\n   klatch admin user export ada ada.zip",
	}, exportUser)
}

// archiveContents is the part of an archive's contents.json that the command prints.
type archiveContents struct {
	File         string `json:"file"`
	Limited      bool   `json:"limited"`
	Messages     int    `json:"messages"`
	Reactions    int    `json:"reactions"`
	MissingFiles int    `json:"missing_files"`
}

func exportUser(e *adminCommand) error {
	a, err := fetch[adminAccount](e, resource("user", e.Args().First()))
	if err != nil {
		return err
	}
	path := e.Args().Get(1)
	var c archiveContents
	if err := e.saveArchive(resource("user", a.ID.String()).part("export"), path, &c); err != nil {
		return err
	}
	if c.File = path; e.Bool("json") {
		err = terminal.WriteJSON(e.App.Writer, c)
	} else {
		err = e.printf("%s has the data of %s, with %s and %s", path, a.Username, numberOf(c.Messages, "message"), numberOf(c.Reactions, "reaction"))
	}
	if c.Limited {
		fmt.Fprintln(e.App.ErrWriter, "klatch: the archive lacks settings, and rooms that you may not read: for all of it, use --data on the node's machine")
	}
	if err != nil {
		return err
	}
	return missingFilesError(c.MissingFiles)
}
