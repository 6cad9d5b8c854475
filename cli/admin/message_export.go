package admin

import (
	"fmt"

	"github.com/urfave/cli/v2"

	"github.com/klatch-chat/klatch/internal/features/transcript"
	"github.com/klatch-chat/klatch/internal/lib/terminal"
	"github.com/klatch-chat/klatch/internal/lib/timezone"
)

func messageExportCommand() *cli.Command {
	return newCommand(&cli.Command{
		Name: "export", Usage: "save whole conversations as a transcript: pages to print, CSV and files", ArgsUsage: "FILE",
		Description: "With --user, the zip archive has everybody's messages in that person's private and direct rooms, and the threads of public rooms in which they wrote. " +
			"An administrator (--url) gets only the rooms that they may read. If files cannot be read, the command keeps the archive without them and exits with 1.\n\n" +
			"Examples:\n   klatch admin message export case.zip --user ada --after 2026-01-01 --time-zone Europe/Berlin\n   klatch admin message export board.zip --room board --everything",
		Flags: append(selectFlags(),
			&cli.StringFlag{Name: "time-zone", Value: "UTC", Usage: "show times in this `ZONE`, such as Europe/Berlin. Times in --after and --before are in it too, unless they name their own"},
			&cli.BoolFlag{Name: "everything", Usage: "add earlier versions, deleted messages and deleted rooms that are still stored; not with --url"}),
	}, exportTranscript)
}

// savedTranscript is the output of message export.
type savedTranscript struct {
	File string `json:"file"`
	transcript.Contents
}

func exportTranscript(e *adminCommand) error {
	zone := timezone.Named(e.String("time-zone"))
	if zone == nil {
		return terminal.UsageErrorf(e.Context, "--time-zone: %q is not a time zone: write one like Europe/Berlin", e.String("time-zone"))
	}
	in, err := purgeOf(e, zone)
	if err != nil {
		return err
	}
	query := in.query()
	query.Set("time_zone", zone.String())
	if !e.IsSet("before") { // the node's clock decides, because this one may be behind
		query.Del("until")
	}
	if e.Bool("everything") {
		query.Set("everything", "true")
	}
	saved := savedTranscript{File: e.Args().First()}
	t := collection("transcript").part("export").naming("user", in.User).naming("room", in.Room).query(query)
	if err := e.saveArchive(t, saved.File, &saved.Contents); err != nil {
		return err
	}
	if e.Bool("json") {
		err = terminal.WriteJSON(e.App.Writer, saved)
	} else {
		err = e.printf("%s has %s and %s of %s", saved.File,
			numberOf(saved.Messages, "message"), numberOf(saved.Files, "file"), numberOf(saved.Conversations, "conversation"))
	}
	if err != nil {
		return err
	}
	if saved.Limited {
		fmt.Fprintln(e.App.ErrWriter, "klatch: the transcript lacks the rooms that you may not read: for all of them, use --data on the node's machine")
	}
	return missingFilesError(saved.MissingFiles)
}

// numberOf returns a number with its noun, whose plural ends in s.
func numberOf(n int, noun string) string {
	if n == 1 {
		return "1 " + noun
	}
	return fmt.Sprintf("%d %ss", n, noun)
}
