package admin

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/urfave/cli/v2"

	"github.com/klatch-chat/klatch/cli/control"
	"github.com/klatch-chat/klatch/internal/features/importer"
	"github.com/klatch-chat/klatch/internal/features/importer/people"
	"github.com/klatch-chat/klatch/internal/features/importer/record"
)

const (
	defaultPeople = "people.csv"
	defaultLinks  = "account-links.csv"
	linkLifetime  = 30 * 24 * time.Hour
)

// peopleTable is the file in which the operator maps people to accounts.
type peopleTable struct {
	path   string
	exists bool
	chosen []people.Row // those with an account
}

// readPeople reads the table, if there is one. It grants access to private history, so an import uses
// it only if the command names it. But a mapping cannot be added later, so forgetting that is an error.
func readPeople(c *cli.Context) (*peopleTable, error) {
	t := &peopleTable{path: cmp.Or(c.String("people"), defaultPeople)}
	named, dry := c.String("people") != "", c.Bool("dry-run")
	f, err := os.Open(t.path)
	if errors.Is(err, fs.ErrNotExist) && (dry || !named) || errors.Is(err, fs.ErrPermission) && !dry && !named {
		return t, nil
	}
	if err != nil {
		return nil, fmt.Errorf("--people: %w", err)
	}
	defer f.Close()
	rows, err := people.Read(f)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", t.path, err)
	}
	t.exists, t.chosen = true, slices.DeleteFunc(rows, func(r people.Row) bool { return r.Account == "" })
	if len(t.chosen) > 0 && !dry && !named {
		return nil, fmt.Errorf("%s maps people to accounts: add --people %[1]s to use it, or move it away", t.path)
	}
	return t, nil
}

// accounts returns the chosen usernames by the keys of people.
func (t *peopleTable) accounts(all []record.Person) (map[string]string, error) {
	keys, accounts := map[string]string{}, map[string]string{}
	for _, p := range all {
		keys[strings.ToLower(people.Clean(p.Key))] = p.Key
	}
	for _, p := range all { // an exact match wins
		keys[p.Key] = p.Key
	}
	for _, row := range t.chosen {
		key := cmp.Or(keys[row.ID], keys[strings.ToLower(row.ID)])
		if key == "" {
			return nil, fmt.Errorf("%s, line %d: the export has nobody with the id %q: correct the row or, if the table is for another export, name a new file with --people", t.path, row.Line, row.ID)
		}
		accounts[key] = row.Account
	}
	return accounts, nil
}

// write creates the table and returns its path, unless it exists: somebody may have worked on it.
func (t *peopleTable) write(x *importer.Export, accounts map[string]importer.Account) (string, error) {
	if t.exists {
		return "", nil
	}
	var rows []people.Row
	for _, p := range x.People() {
		a := accounts[p.Key]
		row := people.Row{ID: p.Key, Username: p.Username, Name: p.Name, Email: p.Email, Messages: x.Posts(p.Key), Suggestion: a.Suggestion}
		if !a.New && !a.Deleted {
			row.Account = a.Username
		}
		rows = append(rows, row)
	}
	if err := writePrivate(t.path, rows, people.Write); err != nil {
		return "", fmt.Errorf("%w: name another file with --people", err)
	}
	return t.path, nil
}

// writeLinks writes a link for each account that its owner has not claimed yet, and returns the path and
// their number.
func writeLinks(ctx context.Context, c *cli.Context, all []record.Person, accounts map[string]importer.Account) (string, int, error) {
	node := socketNode(c.String("data"), changeTimeout)
	var facts control.NodeFacts
	err := node.local.Get("/node", &facts)
	page, _, _ := strings.Cut(facts.InviteURL, "#")
	var rows []people.Row
	for _, p := range all {
		if a := accounts[p.Key]; a.Unclaimed && err == nil {
			var made struct{ Token string }
			made, _, err = exchange[struct{ Token string }](ctx, node, "POST", resource("user", a.ID.String()).part("password-link"), map[string]int64{"expires_in_s": seconds(linkLifetime)})
			rows = append(rows, people.Row{Account: a.Username, Name: p.Name, Email: p.Email, Link: page + "#password=" + made.Token})
		}
	}
	path := cmp.Or(c.String("links"), defaultLinks)
	if err == nil && len(rows) == 0 {
		return "", 0, nil
	}
	if err == nil {
		err = writePrivate(path, rows, people.WriteLinks)
	}
	if err != nil {
		return "", 0, fmt.Errorf("the history is imported, but the links to the accounts are not written: %w. Run the command again, with --links FILE for another place", err)
	}
	return path, len(rows), nil
}

// writePrivate writes a file that only its owner can read.
func writePrivate(path string, rows []people.Row, write func(io.Writer, []people.Row) error) error {
	f, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_TRUNC, 0o600)
	if err != nil {
		return err
	}
	if isRegular(f) {
		err = f.Chmod(0o600)
	}
	if err == nil {
		err = write(f, rows)
	}
	return errors.Join(err, f.Close())
}
