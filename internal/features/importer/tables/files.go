package tables

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"encoding/csv"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"path"
	"slices"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"

	"github.com/klatch-chat/klatch/internal/features/importer/record"
)

// maxRow bounds the memory for one row, also if a quotation mark is never closed.
const maxRow = 32 << 20

var errLongRow = fmt.Errorf("a row is larger than %d MiB: close its quotation marks, shorten its text, or write one row a line", maxRow>>20)

// file is a table that is being read.
type file struct {
	table
	row
	from    io.Reader
	pending int // bytes read since the last row
	add     func() error
}

// read calls add for each row of the table's file, if there is one, and returns their number.
func (t table) read(ctx context.Context, fsys fs.FS, add func(*row) error, warn func(string)) (rows int, err error) {
	names := t.files(fsys)
	if len(names) == 0 {
		return 0, nil
	} else if len(names) > 1 {
		return 0, fmt.Errorf("there are both %s and %s: remove one", names[0], names[1])
	}
	in, err := fsys.Open(names[0])
	if err != nil {
		return 0, err
	}
	defer in.Close()
	f := &file{table: t, row: row{place: record.Place{File: names[0]}, cells: map[string]string{}}}
	f.from = transform.NewReader(in, unicode.BOMOverride(transform.Nop)) // PowerShell redirects output as UTF-16
	f.add = func() error {
		err := add(&f.row)
		rows, f.pending, f.fault = rows+1, 0, ""
		clear(f.cells)
		return cmp.Or(err, ctx.Err())
	}
	if buffered := bufio.NewReader(f); strings.EqualFold(path.Ext(names[0]), ".csv") {
		err = f.readCSV(buffered)
	} else {
		err = f.readJSON(buffered, warn)
	}
	return rows, err
}

// Read implements io.Reader.
func (f *file) Read(p []byte) (int, error) {
	if f.pending > maxRow {
		return 0, errLongRow
	}
	n, err := f.from.Read(p)
	f.pending += n
	return n, err
}

func (f *file) errorf(format string, args ...any) error {
	return fmt.Errorf("%s: %w", f.place, fmt.Errorf(format, args...))
}

// columnsOf returns the table's column for each heading. roomId and ROOM_ID are both room_id.
func (f *file) columnsOf(headings []string) (columns []string, _ error) {
	known := slices.Concat(f.required, f.optional)
	bare := func(name string) string { return strings.ReplaceAll(strings.TrimSpace(name), "_", "") }
	for _, heading := range headings {
		i := slices.IndexFunc(known, func(column string) bool { return strings.EqualFold(bare(column), bare(heading)) })
		switch {
		case i < 0:
			return nil, f.errorf("column %.40q is unknown: leave it out of the query, or rename it with AS to one of %s. CSV must begin with these names", heading, strings.Join(known, ", "))
		case slices.Contains(columns, known[i]):
			return nil, f.errorf("column %s is there twice: leave one out of the query", known[i])
		}
		columns = append(columns, known[i])
	}
	for _, column := range f.required {
		if !slices.Contains(columns, column) {
			return nil, f.errorf("column %s is missing: add it to the query", column)
		}
	}
	return columns, nil
}

func (f *file) readCSV(in *bufio.Reader) error {
	start, _ := in.Peek(256) // an error returns with the first row
	header, _, _ := bytes.Cut(bytes.TrimSpace(start), []byte("\n"))
	if f.place.Line = 1; bytes.ContainsAny(header, "\t|") { // such output does not quote, so a user's text could pass for rows
		return f.errorf("the columns are not separated by commas: use psql --csv or sqlite3 -csv -header, or JSON lines for MySQL and MariaDB")
	}
	r := csv.NewReader(in)
	if r.FieldsPerRecord, r.ReuseRecord = -1, true; bytes.ContainsRune(header, ';') {
		r.Comma = ';'
	}
	var columns []string
	for {
		cells, err := r.Read()
		if bad, ok := errors.AsType[*csv.ParseError](err); ok {
			if f.place.Line = bad.StartLine; len(cells) >= len(columns) {
				return f.errorf("%s", badQuote)
			}
			return f.errorf("column %s: %s", columns[len(cells)], badQuote)
		}
		if len(cells) > 0 {
			f.place.Line, _ = r.FieldPos(0)
		}
		switch {
		case err == io.EOF:
			return nil
		case err != nil:
			return f.errorf("%w", err)
		case !slices.ContainsFunc(cells, func(cell string) bool { return strings.TrimSpace(cell) != "" }):
		case columns == nil:
			columns, err = f.columnsOf(cells)
		case len(cells) != len(columns):
			err = f.errorf("the header has %d columns, and this row has %d: check that the file is complete, and that texts are in quotation marks", len(columns), len(cells))
		default:
			for i, column := range columns {
				f.cells[column] = cells[i]
			}
			err = f.add()
		}
		if err != nil {
			return err
		}
	}
}

const (
	badQuote      = `a quotation mark is misplaced or not closed: check that the file is complete, and that one in a text is written as "", not as \"`
	doubledRemedy = `write JSON with psql -At -c instead of \copy, or with mysql --raw`
)

// readJSON reads an object a line. The lines may form a list, as those of sqlite3 -json do.
func (f *file) readJSON(in *bufio.Reader, warn func(string)) error {
	var (
		headings, columns []string
		inList, escapes   bool
		doubled           record.Place // the first \\n
	)
	for end := false; !end; {
		f.place.Line++
		line, err := in.ReadBytes('\n')
		if end = err == io.EOF; err != nil && !end {
			return f.errorf("%w", err)
		}
		line, opens := bytes.CutPrefix(bytes.TrimSpace(line), []byte("["))
		line, closes := bytes.CutSuffix(bytes.TrimSuffix(line, []byte(",")), []byte("]"))
		if inList = (inList || opens) && !closes; len(line) == 0 {
			continue
		}
		var object map[string]json.RawMessage
		if err := json.Unmarshal(line, &object); err != nil {
			if !json.Valid(line) && json.Valid(bytes.ReplaceAll(line, []byte(`\\`), []byte(`\`))) {
				return f.errorf("the backslashes are doubled: %s", doubledRemedy)
			}
			return f.errorf("the line is not a JSON object: check that the file is complete, and write one object a line without a header, as psql -At or mysql -N --raw does")
		}
		escapes = escapes || bytes.Count(line, []byte(`\`)) > 2*bytes.Count(line, []byte(`\\`))
		if bytes.Contains(line, []byte(`\\n`)) {
			doubled = cmp.Or(doubled, f.place)
		}
		if names := slices.Sorted(maps.Keys(object)); columns == nil || !slices.Equal(names, headings) {
			before := columns
			if columns, err = f.columnsOf(names); err != nil {
				return err
			}
			for _, column := range []string{"sub", "key"} { // in place of a missing one, the id could be somebody else's
				if before != nil && slices.Contains(before, column) != slices.Contains(columns, column) {
					return f.errorf("column %s is only in some rows: write it in all of them", column)
				}
			}
			headings = names
		}
		for i, column := range columns {
			f.cells[column] = f.scalar(column, object[headings[i]])
		}
		if err := f.add(); err != nil {
			return err
		}
	}
	if inList {
		return f.errorf("the list does not end: write the file again")
	}
	if doubled.Line > 0 && !escapes {
		warn(fmt.Sprintf(`%s: all backslashes of the file are doubled, so line breaks may arrive as \n. If so, %s`, doubled, doubledRemedy))
	}
	return nil
}

// scalar returns a valid JSON value as CSV would have it. A number keeps all its digits.
func (f *file) scalar(column string, value json.RawMessage) (text string) {
	switch {
	case value[0] == '{' || value[0] == '[':
		f.fail(column, "it is a JSON object or list: select a string or a number")
	case value[0] == '"' && utf8.Valid(value):
		_ = json.Unmarshal(value, &text)
	case value[0] != 'n':
		text = string(value)
	}
	return text
}
