package admin

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net/url"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/urfave/cli/v2"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/features/erasure"
	"github.com/klatch-chat/klatch/internal/features/importer"
	"github.com/klatch-chat/klatch/internal/features/importer/archive"
	"github.com/klatch-chat/klatch/internal/features/importer/discord"
	"github.com/klatch-chat/klatch/internal/features/importer/mattermost"
	"github.com/klatch-chat/klatch/internal/features/importer/record"
	"github.com/klatch-chat/klatch/internal/features/importer/slack"
	"github.com/klatch-chat/klatch/internal/features/importer/tables"
	"github.com/klatch-chat/klatch/internal/lib/outbound"
	"github.com/klatch-chat/klatch/internal/lib/secretenv"
	"github.com/klatch-chat/klatch/internal/lib/terminal"
	"github.com/klatch-chat/klatch/internal/node/config"
	"github.com/klatch-chat/klatch/internal/node/control"
)

// chatFlags are the flags of import that apply only to exports of other chats.
func chatFlags() []cli.Flag {
	return []cli.Flag{
		&cli.StringFlag{Name: "people", Usage: "CSV `FILE` that maps people to existing accounts; --dry-run creates it (default: " + defaultPeople + ")"},
		&cli.StringFlag{Name: "links", Usage: "CSV `FILE` to write, with a link for each new account's owner (default: " + defaultLinks + ")"},
		&cli.StringFlag{Name: "members", Usage: "CSV `FILE` of Slack's member list, for the e-mail addresses that an export lacks"},
		&cli.BoolFlag{Name: "send-links", Usage: "also send each unclaimed account's link by e-mail, unless an earlier run has; the node needs --smtp"},
		&cli.StringFlag{Name: "public", Usage: "channels, categories or teams, as `NAME,...`, that become public although the export cannot tell; also CATEGORY/CHANNEL, an id, or * for all"},
		&cli.BoolFlag{Name: "undo", Usage: "remove what imports of this export have stored"},
		&cli.BoolFlag{Name: "download-files", Usage: "download the files that the export only links to"},
		&cli.StringFlag{Name: "outbound-allow", Usage: "networks, as `CIDR,...`, that downloads may reach besides public ones"},
		&cli.BoolFlag{Name: "yes", Usage: "do not ask after a warning, or before an undo"},
		&cli.BoolFlag{Name: "verbose", Usage: "list every skipped or changed record, not only the first few"},
	}
}

// chatExport is an export of another chat.
type chatExport struct {
	*archive.Archive
	format  string
	read    func(context.Context, record.Sink) error
	uploads *archive.Archive // has the attachments of tables; may be nil
}

// Close implements io.Closer.
func (e *chatExport) Close() error {
	if e.uploads == nil {
		return e.Archive.Close()
	}
	return errors.Join(e.Archive.Close(), e.uploads.Close())
}

// applyFlags refuses the flags of other formats.
func (e *chatExport) applyFlags(c *cli.Context, name string) error {
	if e.format == tablesFormat {
		return e.prepareTables(c, name)
	}
	if c.IsSet("files") {
		return terminal.UsageErrorf(c, "--files is for exports of klatch and for your own tables: the files of a %s export belong in its zip or folder", e.format)
	}
	return refuseTableFlags(c)
}

func openChatExport(name string) (*chatExport, error) {
	a, err := archive.Open(name)
	if err != nil {
		return nil, err
	}
	if file, ok := mattermost.Detect(a, a.File); ok {
		return &chatExport{Archive: a, format: "Mattermost", read: func(ctx context.Context, s record.Sink) error {
			err := mattermost.Read(ctx, a, file, s)
			if a.File == "" {
				for _, other := range mattermost.Others(a, file) {
					err = cmp.Or(err, s.Skip(record.Place{File: other}, record.KindOther, "is another export: import that file by its name", ""))
				}
			}
			return err
		}}, nil
	}
	if a.File == "" && slack.Detect(a) {
		return &chatExport{Archive: a, format: "Slack", read: func(ctx context.Context, s record.Sink) error { return slack.Read(ctx, a, s) }}, nil
	}
	if files := discord.Detect(a, a.File); files != nil {
		return &chatExport{Archive: a, format: "Discord", read: func(ctx context.Context, s record.Sink) error { return discord.Read(ctx, a, files, s) }}, nil
	}
	if tables.Detect(a, a.File) {
		if a.File != "" {
			return nil, errors.Join(errors.New("this is one table of several: import the folder that has users, rooms, memberships and messages"), a.Close())
		}
		return &chatExport{Archive: a, format: tablesFormat}, nil
	}
	return nil, errors.Join(errors.New("this is not a klatch export, a Slack export (a zip or folder with channels.json), DiscordChatExporter's JSON or a Mattermost bulk export "+
		"(a .jsonl file that begins with its version, or a zip or folder with one). docs/run/import-tables.md describes how to import an app's own tables, and docs/run/backup.md#export describes a format to convert others to"), a.Close())
}

// importChat brings the export of another chat into a running node.
func importChat(ctx context.Context, c *cli.Context, name string) (err error) {
	source, err := openChatExport(name)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, source.Close()) }()
	if err := source.applyFlags(c, name); err != nil {
		return err
	}
	node := control.NewClient(c.String("data"), 0)
	if runs, err := node.Runs(ctx); err != nil {
		return err
	} else if !runs {
		return fmt.Errorf("no node runs in %s: a %s export is imported into a running node, so start it first", node.Data, formatTitle(source.format))
	}
	if c.Bool("undo") {
		return undoChat(ctx, c, source, node.Import)
	}
	socketNode(node.Data, changeTimeout).warnOfOlderMembers(ctx, c.App.ErrWriter) // an import creates guests
	table := new(peopleTable)
	if source.format != tablesFormat {
		table, err = readPeople(c)
	}
	if err != nil {
		return err
	}
	to := importer.Target{Node: node.Import, DryRun: c.Bool("dry-run"), Mail: c.Bool("send-links")}
	if to.Download, err = downloader(c); err != nil {
		return err
	}
	if to.Retention, err = retentionByRoom(node); err != nil {
		return err
	}
	progress := newProgress(c.App.ErrWriter)
	defer progress.End()
	to.Confirm = func(r importer.Risks) error { progress.End(); return confirmRisks(c, r) }
	x, err := importer.NewExport(chatOptions(c, source, progress))
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, x.Close()) }()
	if err := source.readInto(ctx, x); err != nil {
		return err
	}
	progress.End()
	printDates(c, &x.Report)
	if public := strings.ReplaceAll(c.String("public"), ", ", ","); public != "" {
		if err := x.Open(strings.Split(public, ",")); err != nil {
			return fmt.Errorf("--public: %w", err)
		}
	}
	if to.Accounts, err = table.apply(x); err != nil {
		return err
	}
	accounts, err := x.Run(ctx, to)
	if progress.End(); err != nil {
		if len(x.Report.Rooms) > 0 && !to.DryRun {
			err = fmt.Errorf("%w. Run the same command again to continue", plainInterruption(ctx, err))
		}
		return err
	}
	result := chatResult{Format: source.format, DryRun: to.DryRun, Report: &x.Report}
	switch {
	case source.format == tablesFormat:
	case to.DryRun:
		result.People, err = table.write(x, accounts)
	default:
		err = result.deliverLinks(ctx, c, x.People(), accounts)
	}
	return errors.Join(result.print(c, table), err, result.failure())
}

// printDates lets the operator notice a wrong unit, zone or export before anything is stored.
func printDates(c *cli.Context, r *importer.Report) {
	const layout = "2006-01-02 15:04"
	if !r.First.IsZero() && !c.Bool("json") {
		fmt.Fprintf(c.App.Writer, "The messages are dated from %s to %s UTC.\n", r.First.Format(layout), r.Last.Format(layout))
	}
}

// failure returns the problems for which the exit code is 1. A dry run fails only for those of the export itself.
func (r chatResult) failure() error {
	var ofExport, ofRooms []error
	for _, p := range r.Problems {
		switch p.Reason {
		case importer.StaysPrivate:
			ofRooms = append(ofRooms, fmt.Errorf("the history is imported, but --public has not opened %d of the rooms: they are already here as private rooms", p.Count))
		case importer.PublicHere, importer.MergedHere, importer.OtherMembers, importer.KeyOfOthers, importer.RoomDeleted:
			if p.Kind == record.KindRoom {
				ofRooms = append(ofRooms, fmt.Errorf("the history of %d of the rooms is not imported: each %s", p.Count, p.Reason))
			}
		case tables.BadValue, importer.BadData:
			ofExport = append(ofExport, fmt.Errorf("%d of the messages cannot be read, first at %s", p.Count, terminal.Printable(p.Examples[0])))
		case importer.InFuture:
			if r.Format == tablesFormat {
				ofExport = append(ofExport, fmt.Errorf("%d of the messages are dated in the future, first at %s: check --time-zone, the query and the node's clock. If all times are wrong, undo the import before you correct them", p.Count, terminal.Printable(p.Examples[0])))
			}
		case slack.Unreadable:
			ofExport = append(ofExport, fmt.Errorf("%d messages are in folders whose names cannot be read: use the zip as Slack made it, or rename the folders after their channels", p.Count))
		case record.NotUTF8:
			ofExport = append(ofExport, fmt.Errorf("%d of the records are not UTF-8 and lose characters, first at %s: use the export as it was downloaded, or save the file as UTF-8. If it is already imported, undo the import first", p.Count, terminal.Printable(p.Examples[0])))
		case discord.ManyDeleted:
			ofExport = append(ofExport, fmt.Errorf("%d messages are skipped because a newer export lacks them: check whether it was filtered or interrupted", p.Count))
		case record.NotJSON, record.NotList, record.Truncated, record.DamagedRest:
			ofExport = append(ofExport, fmt.Errorf("history may be missing, because %s %s: import a complete copy in UTF-8", terminal.Printable(p.Examples[0]), p.Reason))
		}
	}
	if n := r.Counts[record.KindMessage]; n != nil && n.Skipped > 0 && n.Imported+n.Present == 0 && len(ofExport)+len(ofRooms) == 0 {
		return errors.New("every message is skipped: the report says why")
	}
	if r.DryRun {
		return errors.Join(ofExport...)
	}
	return errors.Join(slices.Concat(ofExport, ofRooms)...)
}

// plainInterruption rewords the errors of Ctrl-C and of a node that has gone.
func plainInterruption(ctx context.Context, err error) error {
	if ctx.Err() != nil {
		return rewordedError{"not everything is stored yet", err}
	}
	if _, gone := errors.AsType[*url.Error](err); gone {
		return rewordedError{"the node no longer responds: start it again, or use another node of its cluster", err}
	}
	return err
}

type rewordedError struct {
	text  string
	cause error
}

func (e rewordedError) Error() string { return e.text }
func (e rewordedError) Unwrap() error { return e.cause }

// confirmRisks warns, and asks if somebody is at the terminal.
func confirmRisks(c *cli.Context, r importer.Risks) error {
	if r.Expiring {
		fmt.Fprintln(c.App.ErrWriter, "klatch: messages that are older than the retention expire at once, and cannot be imported again. "+keepRemedy)
	}
	if len(r.Namesakes) > 0 {
		fmt.Fprintf(c.App.ErrWriter, "klatch: people of the export get new accounts, although accounts here have their names or addresses: %s. "+
			"If they are the same people, first map them in the table that --dry-run writes\n", terminal.Clipped(strings.Join(r.Namesakes, ", ")))
	}
	for _, m := range r.Doubts {
		fmt.Fprintf(c.App.ErrWriter, "klatch: check the table of people: %s\n", mappingLine(m))
	}
	if c.Bool("yes") || terminal.Of(c.App.Reader) == nil {
		return nil
	}
	return terminal.Confirm(c, "Import all the same?")
}

func mappingLine(m importer.Mapping) string {
	return terminal.Printable(strings.TrimSuffix(fmt.Sprintf("%s goes into the account %s, %s", m.Person, m.Account, m.Doubt), ", "))
}

const keepRemedy = "To keep them, first run: klatch admin retention set forever"

func chatOptions(c *cli.Context, source *chatExport, p *progress) importer.Options {
	o := importer.Options{Format: source.format, Files: source, Dir: c.String("data"), Progress: func(what string, done, total uint64) {
		p.Show(terminal.Reached{What: what, Done: done, Total: total, Unit: "messages"})
	}}
	if source.uploads != nil {
		o.Files = source.uploads
	}
	if c.Bool("verbose") {
		o.Problem = func(p *importer.Problem, where string) {
			fmt.Fprintf(c.App.ErrWriter, "%s: %s: %s\n", terminal.Printable(where), problemTitle(p), p.Reason)
		}
	}
	return o
}

func (e *chatExport) readInto(ctx context.Context, sink record.Sink) error {
	for _, name := range e.Ignored {
		if err := sink.Skip(record.Place{File: name}, record.KindOther, "is a link, or a path outside the archive", ""); err != nil {
			return err
		}
	}
	return e.read(ctx, sink)
}

func downloader(c *cli.Context) (importer.Downloader, error) {
	allow, err := config.ParseNetworks(cmp.Or(c.String("outbound-allow"), "none"))
	if err != nil {
		return nil, terminal.UsageErrorf(c, "--outbound-allow: %v", err)
	}
	if !c.Bool("download-files") {
		return nil, nil
	}
	proxy, err := outboundProxy()
	if err != nil {
		return nil, err
	}
	token, err := secretenv.Get(os.Getenv, config.EnvName("slack-token"))
	if err != nil {
		return nil, err
	}
	return importer.NewDownloader(outbound.New(outbound.Config{Allow: allow, UserAgent: agent(), Proxy: proxy}), token), nil
}

// retentionByRoom returns how long the node's rooms keep messages, also those that do not exist yet.
func retentionByRoom(node *control.Client) (func(engine.ID) time.Duration, error) {
	var r erasure.Retention
	if err := node.Get("/api/v1/admin/retention", &r); err != nil {
		return nil, fmt.Errorf("read the node's retention: %w", err)
	}
	own := map[engine.ID]*int64{}
	for _, room := range r.Rooms {
		if own[room.Room] = room.Keep; room.Hold != nil {
			own[room.Room] = new(int64)
		}
	}
	return func(room engine.ID) time.Duration { return time.Duration(*cmp.Or(own[room], &r.Keep)) * time.Second }, nil
}

// chatResult is the result in JSON.
type chatResult struct {
	Format string `json:"format"`
	DryRun bool   `json:"dry_run,omitempty"`
	*importer.Report
	People    string `json:"people_file,omitempty"` // if it has been written
	Links     string `json:"links_file,omitempty"`
	Unclaimed int    `json:"unclaimed,omitempty"`
	linkCounts
}

func problemTitle(p *importer.Problem) string {
	if p.Skipped {
		return "skipped " + string(p.Kind)
	}
	return "changed " + string(p.Kind)
}

func (r chatResult) print(c *cli.Context, table *peopleTable) error {
	if r.Expiring > 0 && r.DryRun {
		fmt.Fprintf(c.App.ErrWriter, "klatch: %d of the messages are older than the retention, and would expire at once. %s\n", r.Expiring, keepRemedy)
	} else if r.Expiring > 0 {
		fmt.Fprintf(c.App.ErrWriter, "klatch: %d of the messages are older than the retention, and expire at once\n", r.Expiring)
	}
	if r.Unaddressed > 0 {
		remedy := "Enter their addresses in the table of people"
		if members := c.String("members"); members != "" && table.matched == 0 {
			remedy = members + " has no address for anybody in this export: check that it is the member list of the same workspace"
		} else if members == "" && r.Format == "Slack" {
			remedy = "Add Slack's member list with --members FILE"
		}
		fmt.Fprintf(c.App.ErrWriter, "klatch: %d of the new accounts have no e-mail address to send a link to. %s\n", r.Unaddressed, remedy)
	}
	if c.Bool("json") {
		return terminal.WriteJSON(c.App.Writer, r)
	}
	w, title, column := c.App.Writer, "Imported the %s export.\n\n", "IMPORTED"
	if r.DryRun {
		title, column = "Dry run of the %s export: nothing is stored.\n\n", "TO IMPORT"
	}
	fmt.Fprintf(w, title, formatTitle(r.Format))
	t := terminal.NewTabwriter(w)
	fmt.Fprintf(t, "RECORD\tFOUND\t%s\tALREADY THERE\tSKIPPED\n", column)
	for _, kind := range []record.Kind{record.KindPerson, record.KindRoom, record.KindMessage, record.KindReaction, record.KindPin, record.KindFile, record.KindEmoji, record.KindOther} {
		if n := r.Counts[kind]; n != nil {
			fmt.Fprintf(t, "%s\t%d\t%d\t%d\t%d\n", kind, n.Imported+n.Present+n.Skipped, n.Imported, n.Present, n.Skipped)
		}
	}
	if err := t.Flush(); err != nil {
		return err
	}
	if len(r.Mappings) > 0 {
		fmt.Fprintln(w)
	}
	for _, m := range r.Mappings {
		fmt.Fprintln(w, mappingLine(m))
	}
	r.printRooms(w)
	r.printOpened(w)
	if r.printProblems(w); r.Closed > 0 {
		fmt.Fprintf(w, "\n%d of the channels count as private unless --public names them, or their category or team. --public '*' names all. The flag opens only rooms that are not imported yet.\n", r.Closed)
	}
	if r.Format != tablesFormat {
		r.printUnlinked(w)
	}
	switch {
	case r.People != "":
		fmt.Fprintf(w, "\nWrote %s. For people who have an account here, enter its username in the column \"account\". Then import with --people %[1]s\n", r.People)
	case r.DryRun && table.exists:
		fmt.Fprintf(w, "\nRead %s, and left it unchanged. Import with --people %[1]s\n", table.path)
	case r.linkCounts != linkCounts{}:
		r.printMailed(w)
	case r.Links != "":
		fmt.Fprintf(w, "\nWrote %s with %d links, valid for 30 days. Each opens one account: send it to its owner alone, then delete the file.\n", r.Links, r.Unclaimed)
	}
	return nil
}

// printUnlinked says why there are fewer links than people.
func (r chatResult) printUnlinked(w io.Writer) {
	title := "\nPeople who get no link:\n"
	line := func(why string, n int) {
		if n > 0 {
			fmt.Fprintf(w, "%s  %s: %d\n", title, why, n)
			title = ""
		}
	}
	line("bots", r.Unlinked.Bots)
	line("deactivated, unlisted or of another organisation", r.Unlinked.Inactive)
	line("with an account that is claimed, mapped, disabled or deleted", r.Unlinked.Settled)
}

// printRooms lists the rooms that do not simply arrive under their name.
func (r chatResult) printRooms(w io.Writer) {
	gap := "\n"
	for _, room := range r.Rooms {
		what := "becomes"
		if !room.New {
			what = "goes into the existing room"
		}
		if room.Name != "" && room.Refusal == "" && (room.Merged || room.Name != room.From && room.Key == "") {
			fmt.Fprintf(w, "%s%s %s %s\n", gap, terminal.Printable(room.From), what, room.Name)
			gap = ""
		}
	}
}

// printOpened lists every room that --public opens.
func (r chatResult) printOpened(w io.Writer) {
	if len(r.Opened) == 0 {
		return
	}
	fmt.Fprintln(w, "\nWith --public, everybody but guests can read these channels:")
	t := terminal.NewTabwriter(w)
	fmt.Fprintln(t, "  CHANNEL\tID\tROOM")
	for _, o := range r.Opened {
		fmt.Fprintf(t, "  %s\t%s\t%s\n", terminal.Printable(o.Path), terminal.Printable(o.ID), o.Room)
	}
	_ = t.Flush()
}

func (r chatResult) printProblems(w io.Writer) {
	for _, p := range r.Problems {
		fmt.Fprintf(w, "\n%s (%d): %s\n", problemTitle(p), p.Count, p.Reason)
		for _, where := range p.Examples {
			fmt.Fprintf(w, "  %s\n", terminal.Printable(where))
		}
		if more := p.Count - len(p.Examples); more > 0 {
			fmt.Fprintf(w, "  and %d more: --verbose lists them\n", more)
		}
		switch p.Reason {
		case importer.StaysDisabled:
			fmt.Fprintln(w, "  To enable one, run: klatch admin user enable NAME")
		case importer.StaysEnabled:
			fmt.Fprintln(w, "  To disable one, run: klatch admin user disable NAME")
		case importer.StaysPrivate:
			fmt.Fprintln(w, "  People may have written there in confidence. If nobody has written there, import with --undo, then again with --public.\n"+
				"  Otherwise an owner can make the room public in its settings. To name one, run: klatch admin room role ROOM USER owner")
		case importer.KeyOfOthers:
			fmt.Fprintln(w, "  If it is another room, select another key. If it is the same, add one of its members here to the memberships.")
		case importer.PublicHere, importer.MergedHere:
			if r.Format == tablesFormat {
				fmt.Fprintln(w, "  If it is meant to be public, correct the column private. Otherwise make the room private here, check its members, and import again.")
			} else {
				fmt.Fprintln(w, "  If it is meant to be public, name it with --public. To make it private, import with --undo, then again.")
			}
		case importer.RoomDeleted:
			if p.Kind == record.KindRoom {
				fmt.Fprintln(w, "  To get a channel back, import with --undo, then again.")
			}
		case discord.Deleted, discord.ManyDeleted:
			fmt.Fprintln(w, "  To get them, import again without the newer file.")
		case importer.KeepsTime:
			fmt.Fprintln(w, "  An earlier import had another --time-zone, or other times. To correct the times, import with --undo, then again.")
		case tables.NotInFolder:
			fmt.Fprintln(w, "  A path must begin in that folder, or contain its name. Links that lead out of it, and names that begin with a dot, do not count.")
		case importer.NotDownloaded:
			if r.Format == tablesFormat {
				fmt.Fprintln(w, "  Each new message has the link as its last line instead.")
			}
			fmt.Fprintln(w, "  To get them, import with --download-files.")
		}
	}
}
