package admin

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"

	"github.com/urfave/cli/v2"

	"github.com/klatch-chat/klatch/internal/features/importer/archive"
	"github.com/klatch-chat/klatch/internal/features/importer/record"
	"github.com/klatch-chat/klatch/internal/features/importer/tables"
	"github.com/klatch-chat/klatch/internal/lib/terminal"
	"github.com/klatch-chat/klatch/internal/lib/timezone"
)

// tablesFormat is the format of an app's own chat. Its people sign in with tokens, so they need no mappings or links.
// The name is in the JSON report and in the identities of stored accounts, so it stays, whatever the database is.
const tablesFormat = "SQL"

// formatTitle returns the name of a format in a sentence.
func formatTitle(format string) string {
	if format == tablesFormat {
		return "database"
	}
	return format
}

// tableFlags say what an app's own tables cannot tell.
func tableFlags() []cli.Flag {
	return []cli.Flag{
		&cli.StringFlag{Name: "time-zone", Usage: "`ZONE` of the times in your own tables that have none, such as UTC or Europe/Berlin"},
		&cli.StringFlag{Name: "null", Usage: "the unquoted `WORD` that stands for NULL in your own CSV files, or none (default: detected)"},
		&cli.StringFlag{Name: "escapes", Usage: "the `KIND` of escapes in your own CSV or TSV files: backslash or none (default: detected)"},
		&cli.BoolFlag{Name: "verbatim-ids", Usage: "take the ids in your own tables as they are written, even ObjectId(...)"},
	}
}

func refuseTableFlags(c *cli.Context) error {
	for _, f := range tableFlags() {
		if flag := f.Names()[0]; c.IsSet(flag) {
			return terminal.UsageErrorf(c, "--%s is for the tables of your own chat: leave it out", flag)
		}
	}
	return nil
}

// prepareTables gives an export of tables its reader, and the folder of its attachments.
func (e *chatExport) prepareTables(c *cli.Context, name string) error {
	for _, flag := range []string{"people", "members", "links", "send-links"} {
		if c.IsSet(flag) {
			return terminal.UsageErrorf(c, "the users of a database export sign in with your tokens, and each gets the account of their sub: leave out --%s", flag)
		}
	}
	o := tables.Options{Null: c.String("null"), Escapes: c.String("escapes"), VerbatimIDs: c.Bool("verbatim-ids"), Undo: c.Bool("undo")}
	if !slices.Contains([]string{"", tables.EscapesBackslash, tables.EscapesNone}, o.Escapes) {
		return terminal.UsageErrorf(c, "--escapes: %q is not a kind of escapes: write backslash or none", o.Escapes)
	}
	if zone := c.String("time-zone"); zone != "" {
		o.Zone = timezone.Named(zone)
		if o.Zone == nil {
			return terminal.UsageErrorf(c, "--time-zone: %q is not a time zone: write a name such as Europe/Berlin or UTC", zone)
		}
	}
	if dir := c.String("files"); dir != "" {
		uploads, err := openUploads(dir, name, c.String("data"))
		if err != nil {
			return fmt.Errorf("--files: %w", err)
		}
		e.uploads = uploads
		o.Files = uploads
		absolute, _ := filepath.Abs(dir) // openUploads has resolved it
		o.FilesName = filepath.Base(absolute)
		o.FilesPath = absolute
	}
	warn := func(text string) { fmt.Fprintf(c.App.ErrWriter, "klatch: %s\n", text) }
	e.read = func(ctx context.Context, s record.Sink) error { return tables.Read(ctx, e.Archive, o, s, warn) }
	return nil
}

// openUploads refuses a folder that has one of some private paths. Users of the old chat may have chosen the
// paths of their attachments.
func openUploads(dir string, private ...string) (*archive.Archive, error) {
	root, err := resolvedPath(dir)
	if err != nil {
		return nil, err
	}
	for _, name := range private {
		path, err := resolvedPath(name)
		if err != nil { // then nothing is there to protect
			continue
		}
		if below, err := filepath.Rel(root, path); err == nil && filepath.IsLocal(below) {
			return nil, errors.New("the folder contains " + name + ", which a message could then attach: name a folder that has only the uploads")
		}
	}
	return archive.OpenFolder(root)
}

func resolvedPath(name string) (string, error) {
	absolute, err := filepath.Abs(name)
	if err != nil {
		return "", err
	}
	return filepath.EvalSymlinks(absolute)
}
