package userimport

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"reflect"
	"slices"
	"strings"

	"golang.org/x/text/unicode/norm"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/features/importer/delimited"
	"github.com/klatch-chat/klatch/internal/features/importer/people"
)

// The limits of a file.
const (
	MaxPeople   = 10_000
	maxFileSize = 16 << 20
)

// File is a list of people.
type File struct {
	Rows    []Row    // a repeated row is there once
	Bad     []BadRow // in order of line
	Ignored []string // the headings of the unknown columns
}

// Row is a person whose values are valid, and agree with those of the other rows.
type Row struct {
	ListedPerson
	Line int // from 1
}

// BadRow is a row that cannot be imported.
type BadRow struct {
	Line   int
	Reason string
}

// ReadFile reads a table of people. An error means that the rest of the file is unreadable.
func ReadFile(file io.Reader) (File, error) {
	limited := &io.LimitedReader{R: file, N: maxFileSize + 1}
	f, err := readRows(limited)
	if limited.N == 0 {
		return File{}, fmt.Errorf("the file is larger than the limit of %d MiB: split it, or remove the columns that klatch ignores", maxFileSize>>20)
	}
	return f, err
}

func readRows(file io.Reader) (File, error) {
	in, err := delimited.NewReader(file, delimited.Syntax{Quotes: true}, isKnown)
	if err == io.EOF || errors.Is(err, delimited.ErrNoHeader) {
		return File{}, errors.New(`there is no header row: add one such as username,name,email,role,groups, and save the file as "CSV UTF-8", not as a workbook`)
	}
	if err != nil {
		return File{}, err
	}
	columns, ignored, err := findColumns(in.Headings)
	if err != nil {
		return File{}, fmt.Errorf("line %d: %w", in.Line, err)
	}
	list := listing{File: File{Ignored: ignored}, claims: map[string]claim{}}
	for {
		cells, err := readCells(in)
		if err == io.EOF {
			break
		}
		if err != nil {
			return File{}, fmt.Errorf("line %d: %w", in.Line, err)
		}
		if slices.Equal(cells, in.Headings) { // files have been joined
			continue
		}
		list.noteUnnamed(in.Headings, cells)
		if err := list.add(Row{columns.person(cells), in.Line}); err != nil {
			list.Bad = append(list.Bad, BadRow{in.Line, err.Error()})
		}
		if len(list.Rows)+len(list.Bad) > MaxPeople {
			return File{}, fmt.Errorf("line %d: the file has more than the limit of %d people: split it", in.Line, MaxPeople)
		}
	}
	if len(list.Rows)+len(list.Bad) == 0 {
		return File{}, errors.New("the file has no people below its header")
	}
	return list.File, nil
}

// readCells returns a text for each heading, with composed accents, and one space for each run of white space.
func readCells(in *delimited.Reader) ([]string, error) {
	cells, err := in.Read()
	if err != nil {
		return nil, err
	}
	texts := make([]string, len(in.Headings))
	for i, c := range cells {
		if err := people.CheckCell(in, c.Text); err != nil {
			return nil, err
		}
		texts[i] = strings.Join(strings.Fields(norm.NFC.String(c.Text)), " ")
	}
	return texts, nil
}

// listing is a File that is being read.
type listing struct {
	File
	claims map[string]claim // by username, address or name of a group
}

// claim is the first use of a name or an address.
type claim struct {
	Row
	group bool
}

// noteUnnamed adds the columns to Ignored that have a text in this row, but no heading.
func (l *listing) noteUnnamed(headings, cells []string) {
	for i, heading := range headings {
		if heading != "" || cells[i] == "" {
			continue
		}
		name := fmt.Sprint("number ", i+1)
		if !slices.Contains(l.Ignored, name) {
			l.Ignored = append(l.Ignored, name)
		}
	}
}

// add adds a row unless it repeats an earlier one, and returns why it is bad, if so.
func (l *listing) add(row Row) error {
	w, err := parse(row.ListedPerson, "")
	if err != nil {
		return errors.New(engine.AsError(err).Message)
	}
	username := w.account.Username
	first, taken := l.claims[username]
	switch {
	case taken && first.group:
		return fmt.Errorf("the username %q is the name of a group in line %d: rename one", username, first.Line)
	case taken && reflect.DeepEqual(first.ListedPerson, row.ListedPerson):
		return nil
	case taken:
		return fmt.Errorf("line %d has the username %q too: merge the rows or, if they are two people, write another username", first.Line, username)
	}
	first, taken = l.claims[w.address.Address]
	if taken {
		return fmt.Errorf("line %d has the address %q too: an address belongs to one account, so merge the rows or leave one address empty", first.Line, row.Email)
	}
	for _, name := range w.groups {
		first, taken = l.claims[name]
		if taken && !first.group {
			return fmt.Errorf("the group %q has the name of the person in line %d: rename one", name, first.Line)
		}
	}
	l.claims[username] = claim{Row: row}
	if w.address.Address != "" {
		l.claims[w.address.Address] = claim{Row: row}
	}
	for _, name := range w.groups {
		l.claims[name] = claim{Row: Row{Line: cmp.Or(l.claims[name].Line, row.Line)}, group: true}
	}
	l.Rows = append(l.Rows, row)
	return nil
}
