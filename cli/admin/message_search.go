package admin

import (
	"net/url"

	"github.com/urfave/cli/v2"

	"github.com/klatch-chat/klatch/engine"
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
		return writeList(e, list, messageColumns(e, func(m *engine.SearchResult) *engine.Message { return &m.Message }))
	})
}
