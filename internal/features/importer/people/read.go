package people

import (
	"errors"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/klatch-chat/klatch/internal/features/importer/delimited"
)

const maxSize = 64 << 20

// File is a table of people.
type File struct {
	Rows    []Row    // a repeated row is there once
	Ignored []string // the headings of the unknown columns
}

// Read reads a mapping. Only the columns id and account are required.
func Read(r io.Reader) (File, error) { return read(r, "id", "account") }

// ReadMembers reads the ids and addresses of the member list that Slack exports.
func ReadMembers(r io.Reader) ([]Row, error) {
	f, err := read(r, "userid", "email")
	return f.Rows, err
}

// read reads a table that has a column with ids, and another required one.
func read(r io.Reader, idColumn, required string) (File, error) {
	limited := &io.LimitedReader{R: r, N: maxSize + 1}
	t, err := openTable(limited, idColumn, required)
	if err != nil {
		return File{}, err
	}
	rows, err := t.rows()
	if limited.N == 0 {
		return File{}, fmt.Errorf("the file is larger than the limit of %d MiB: keep only the columns id and account, and the rows that have an account", maxSize>>20)
	}
	if err != nil {
		return File{}, err
	}
	return File{rows, t.ignored}, nil
}

// table is the rows below the header.
type table struct {
	*delimited.Reader
	columns []string // "" for one that is ignored
	ignored []string
}

func openTable(r io.Reader, idColumn, required string) (*table, error) {
	known := func(heading string) bool {
		return slices.Contains([]string{idColumn, "username", "name", "email", "messages", "account", "suggestion", "link"}, delimited.Name(heading))
	}
	in, err := delimited.NewReader(r, delimited.Syntax{Quotes: true}, known)
	if err == io.EOF || errors.Is(err, delimited.ErrNoHeader) {
		return nil, fmt.Errorf(`there is no header row with the columns %s and %s: add one, and save the file as "CSV UTF-8", not as a workbook`, idColumn, required)
	}
	if err != nil {
		return nil, err
	}
	t := &table{Reader: in, columns: make([]string, len(in.Headings))}
	for i, heading := range in.Headings {
		name := delimited.Name(heading)
		switch {
		case (name == idColumn || name == required) && slices.Contains(t.columns, name):
			return nil, fmt.Errorf("line %d: two columns are named %s: delete or rename one", in.Line, name)
		case known(heading):
			t.columns[i] = name
		case heading != "":
			t.ignored = append(t.ignored, heading)
		}
	}
	for _, name := range []string{idColumn, required} {
		if !slices.Contains(t.columns, name) {
			return nil, fmt.Errorf("line %d: the column %s is missing: the file needs %s and %s", in.Line, name, idColumn, required)
		}
	}
	return t, nil
}

func (t *table) rows() (rows []Row, _ error) {
	seen := map[string]Row{}
	for {
		row, err := t.next()
		if err == io.EOF {
			return rows, nil
		}
		if err != nil {
			return nil, fmt.Errorf("line %d: %w", t.Line, err)
		}
		id := strings.ToLower(row.ID)
		switch first, repeated := seen[id]; {
		case id == "" && row.Account != "":
			return nil, fmt.Errorf("line %d: the account %q has no id: restore the id, or delete the row", row.Line, row.Account)
		case repeated && !strings.EqualFold(first.Account, row.Account):
			return nil, fmt.Errorf("line %d: the id %q has the account %q here, and %q in line %d: delete one of the rows",
				row.Line, row.ID, row.Account, first.Account, first.Line)
		case id != "" && !repeated:
			seen[id] = row
			rows = append(rows, row)
		}
	}
}

// CheckCell refuses a cell of a table of people that shows that the file is misread.
func CheckCell(in *delimited.Reader, cell string) error {
	if !utf8.ValidString(cell) {
		return errors.New(`the text is not UTF-8: save the file as "CSV UTF-8"`)
	}
	// Two stray quotation marks would hide the rows between them.
	if strings.Contains(cell, "\n") && strings.Count(cell, string(in.Separator)) >= len(in.Headings)-1 {
		return errors.New("a quotation mark is not closed: close or remove it")
	}
	return nil
}

func (t *table) next() (Row, error) {
	cells, err := t.Read()
	if err != nil {
		return Row{}, err
	}
	row := Row{Line: t.Line}
	for i, c := range cells {
		cell := fromText(c.Text)
		if err := CheckCell(t.Reader, cell); err != nil {
			return Row{}, err
		}
		switch t.columns[i] {
		case "id", "userid":
			row.ID = cell
		case "username":
			row.Username = cell
		case "name":
			row.Name = cell
		case "email":
			row.Email = cell
		case "messages":
			row.Messages, _ = strconv.Atoi(cell) // only informative, and perhaps reformatted
		case "account":
			row.Account = strings.TrimPrefix(cell, "@")
		case "suggestion":
			row.Suggestion = cell
		}
	}
	return row, nil
}
