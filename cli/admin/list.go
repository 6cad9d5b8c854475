package admin

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/url"
	"slices"
	"strconv"

	"github.com/urfave/cli/v2"

	"github.com/klatch-chat/klatch/internal/feature"
	"github.com/klatch-chat/klatch/internal/lib/terminal"
)

// pageSize is the largest page of the API.
const pageSize = 200

func listFlags() []cli.Flag {
	return []cli.Flag{
		&cli.IntFlag{Name: "limit", Usage: "list at most `N`; 0 is all"},
		&cli.StringFlag{Name: "after", Usage: "continue at a `CURSOR`: the value of next in the output of --json"},
	}
}

// page is one page of a list.
type page struct {
	Items []json.RawMessage `json:"items"`
	Next  *string           `json:"next"`

	// Of a search.
	Incomplete bool     `json:"incomplete"`
	Excluded   []string `json:"excluded"`
	Literal    string   `json:"literal"`

	raw json.RawMessage // the whole response
}

var errNoProgress = errors.New("the node keeps returning the same page")

// pages reads a list from a cursor until its end, or until it has limit items. It returns
// the next cursor, or "" at the end.
func (n *adminNode) pages(ctx context.Context, list target, after string, limit int, each func(json.RawMessage) error) (next string, err error) {
	for seen := 0; ; {
		p, err := n.page(ctx, list, after, limit-seen)
		if err != nil {
			return "", err
		}
		if list.onPage != nil {
			if err := list.onPage(&p); err != nil {
				return "", err
			}
		}
		for _, item := range p.Items {
			if err := each(item); err != nil {
				return "", err
			}
		}
		seen += len(p.Items)
		switch {
		case p.Next == nil:
			return "", nil
		case *p.Next == after:
			return "", errNoProgress
		case limit > 0 && seen >= limit:
			return *p.Next, nil
		}
		after = *p.Next
	}
}

// page requests one page, with at most limit items if limit is above 0.
func (n *adminNode) page(ctx context.Context, list target, after string, limit int) (page, error) {
	size := pageSize
	if limit > 0 {
		size = min(size, limit)
	}
	q := url.Values{"limit": {strconv.Itoa(size)}}
	if after != "" {
		q.Set("after", after)
	}
	if list.single {
		clear(q)
	}
	maps.Copy(q, list.search)
	p, raw, err := exchange[page](ctx, n, "GET", list.query(q), nil)
	p.raw = raw
	return p, err
}

// writeList prints a list page by page: as a table, or as the API returns it with --json.
func writeList[T any](e *adminCommand, list target, columns []terminal.Column[T]) error {
	if e.Bool("json") {
		return e.writeItems(terminal.JSONWriter(e.App.Writer), list)
	}
	return writeTable(e, list, columns, func(p *page) ([]T, error) {
		var l feature.List[T]
		err := json.Unmarshal(p.raw, &l)
		return l.Items, err
	})
}

// writeTable prints the rows of each page of a list.
func writeTable[T any](e *adminCommand, list target, columns []terminal.Column[T], rowsOf func(*page) ([]T, error)) error {
	t, see := terminal.NewTable(e.App.Writer, columns), list.onPage
	list.onPage = func(p *page) error {
		rows, err := rowsOf(p)
		if err != nil {
			return fmt.Errorf("read the node's response: %w", err)
		}
		for i := 0; i < len(rows) && err == nil; i++ {
			err = t.Add(&rows[i])
		}
		if see != nil && err == nil {
			err = see(p)
		}
		return err
	}
	next, err := e.pages(list, func(json.RawMessage) error { return nil })
	if err != nil {
		return err
	}
	if err := t.End(); err != nil || next == "" {
		return err
	}
	_, err = fmt.Fprintf(e.App.ErrWriter, "klatch: more results: --%s %s\n", e.cursorFlag(), terminal.Printable(next))
	return err
}

func (e *adminCommand) pages(list target, each func(json.RawMessage) error) (string, error) {
	if e.Int("limit") < 0 {
		return "", terminal.UsageErrorf(e.Context, "--limit: %d is negative", e.Int("limit"))
	}
	return e.node.pages(e.Context.Context, list, e.String(e.cursorFlag()), e.Int("limit"), each)
}

// cursorFlag names the flag at whose value a list continues. That of messages has --after for a time.
func (e *adminCommand) cursorFlag() string {
	isCursor := func(f cli.Flag) bool { return slices.Contains(f.Names(), "cursor") }
	if slices.ContainsFunc(e.Command.Flags, isCursor) {
		return "cursor"
	}
	return "after"
}

func (e *adminCommand) writeItems(w io.Writer, list target) error {
	begun := `{"items":[`
	next, err := e.pages(list, func(item json.RawMessage) error {
		_, err := fmt.Fprintf(w, "%s%s", begun, item)
		begun = ",\n"
		return err
	})
	if err != nil {
		return err
	}
	if begun != ",\n" {
		fmt.Fprint(w, begun)
	}
	cursor := []byte("null")
	if next != "" {
		if cursor, err = json.Marshal(next); err != nil {
			return err
		}
	}
	_, err = fmt.Fprintf(w, "],\"next\":%s}\n", cursor)
	return err
}
