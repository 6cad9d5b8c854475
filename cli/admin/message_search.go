package admin

import (
	"fmt"
	"io"
	"net/url"
	"slices"
	"strings"

	"github.com/urfave/cli/v2"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/lib/terminal"
)

func messageSearchCommand() *cli.Command {
	return newCommand(&cli.Command{
		Name: "search", Usage: "find messages by their words, newest first", ArgsUsage: "SEARCH",
		Description: "The operator finds messages in all rooms, an administrator (--url) in those that they may read. " +
			"Besides words and \"phrases\", SEARCH may have -words to leave out, OR, from:NAME, in:ROOM, has:link, has:file, and before:, after: and during: with a day such as 2026-01-31. " +
			"Write -- before a SEARCH that begins with a hyphen.\n\n" +
			"Examples:\n   klatch admin message search deployment\n   klatch admin message search 'from:ada in:general \"good morning\" -coffee' --limit 20",
		Flags: append(listFlags(),
			&cli.StringFlag{Name: "time-zone", Value: "UTC", Usage: "the `ZONE` in which the days of SEARCH begin, such as Europe/Berlin"},
			&cli.StringFlag{Name: "language", Usage: "also find other forms of the words in this `LANGUAGE`, such as de"},
		),
	}, func(e *adminCommand) error {
		list := collection("search")
		list.search = url.Values{"q": {e.Args().First()}}
		for flag, parameter := range map[string]string{"time-zone": "time_zone", "language": "language"} {
			if e.IsSet(flag) {
				list.search.Set(parameter, e.String(flag))
			}
		}
		var last page
		list.onPage = func(p *page) error { last = *p; return nil }
		if err := writeList(e, list, messageColumns(e, withMatchedFiles)); err != nil {
			return err
		}
		return writeSearchNotes(e.App.ErrWriter, &last)
	})
}

// withMatchedFiles returns a message whose body begins with the names of the files that a search found.
func withMatchedFiles(r *engine.SearchResult) *engine.Message {
	m := r.Message
	for i, f := range slices.Backward(m.Files) {
		if slices.Contains(r.MatchedFiles, i) {
			m.Body = strings.TrimSpace("[" + f.Name + "] " + m.Body)
		}
	}
	return &m
}

// writeSearchNotes says why a search may have found less than its user expects.
func writeSearchNotes(w io.Writer, p *page) error {
	notes := ""
	if len(p.Excluded) > 0 {
		notes = fmt.Sprintf("klatch: %s left messages out; to find it as text, search for: %s\n",
			terminal.Printable(strings.Join(p.Excluded, " ")), terminal.Printable(p.Literal))
	}
	if p.Incomplete {
		notes += "klatch: the node is still indexing its messages, and may have more\n"
	}
	_, err := io.WriteString(w, notes)
	return err
}
