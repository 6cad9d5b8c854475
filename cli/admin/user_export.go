package admin

import (
	"archive/zip"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"

	"github.com/urfave/cli/v2"

	"github.com/klatch-chat/klatch/internal/lib/terminal"
	"github.com/klatch-chat/klatch/internal/node/config"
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
	ctx, stop := interruptible(e.Context)
	defer stop()
	path := e.Args().Get(1)
	if path == standardStream {
		return terminal.UsageErrorf(e.Context, "the archive cannot be written to standard output: name a file")
	}
	f, err := os.OpenFile(path, os.O_RDWR|os.O_CREATE|os.O_EXCL, 0o600)
	if errors.Is(err, fs.ErrExist) {
		return fmt.Errorf("%s exists: name another file", path)
	}
	if err != nil {
		return err
	}
	c, err := e.downloadArchive(ctx, resource("user", a.ID.String()).part("export"), f)
	if err = errors.Join(err, f.Close()); err != nil {
		return errors.Join(err, os.Remove(path))
	}
	if c.File = path; e.Bool("json") {
		err = terminal.WriteJSON(e.App.Writer, c)
	} else {
		err = e.printf("%s has the data of %s, with %d messages and %d reactions", path, a.Username, c.Messages, c.Reactions)
	}
	if c.Limited {
		fmt.Fprintln(e.App.ErrWriter, "klatch: the archive lacks settings, and rooms that you may not read: for all of it, use --data on the node's machine")
	}
	if err == nil && c.MissingFiles > 0 {
		err = fmt.Errorf("the node could not read %d of the files, which the archive marks: see klatch admin check", c.MissingFiles)
	}
	return err
}

func (e *adminCommand) downloadArchive(ctx context.Context, t target, to *os.File) (c archiveContents, err error) {
	if err := config.KeepOwner(to.Name()); err != nil {
		return c, err
	}
	rest, patient := e.node.rest, *e.node.rest.HTTP
	patient.Timeout, rest.HTTP = 0, &patient // a large store takes long
	body, err := rest.Download(ctx, "api/v1"+t.path)
	if err != nil {
		return c, e.node.explain(err, t)
	}
	defer body.Close()
	size, err := io.Copy(to, body)
	if err != nil {
		return c, fmt.Errorf("the export was interrupted: %w", err)
	}
	archive, err := zip.NewReader(to, size)
	if err != nil {
		return c, fmt.Errorf("read the archive: %w", err)
	}
	text, err := fs.ReadFile(archive, "contents.json")
	if err == nil {
		err = json.Unmarshal(text, &c)
	}
	if err != nil {
		return c, fmt.Errorf("read the archive: %w", err)
	}
	return c, to.Sync()
}
