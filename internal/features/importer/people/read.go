package people

import (
	"bytes"
	"encoding/csv"
	"errors"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
)

const (
	maxSize      = 64 << 20
	maxTitleRows = 100 // lines that are searched for the header
)

// Read reads a mapping. Only the columns id and account are required. A repeated row is returned once.
func Read(r io.Reader) ([]Row, error) { return read(r, "id", "account") }

// ReadMembers reads the ids and addresses of the member list that Slack exports.
func ReadMembers(r io.Reader) ([]Row, error) { return read(r, "userid", "email") }

// read reads a table that has a column with ids, and another required one.
func read(r io.Reader, idColumn, required string) ([]Row, error) {
	b, err := io.ReadAll(io.LimitReader(r, maxSize+1))
	if err != nil {
		return nil, err
	}
	if len(b) > maxSize {
		return nil, fmt.Errorf("the file is larger than the limit of %d MiB: keep only the columns id and account, and the rows that have an account", maxSize>>20)
	}
	text, err := decode(b)
	if err != nil {
		return nil, err
	}
	t, err := findTable(text, idColumn, required)
	if err != nil {
		return nil, err
	}
	var rows []Row
	seen := map[string]Row{}
	for {
		row, err := t.next()
		if err == io.EOF {
			return rows, nil
		}
		if err != nil {
			return nil, err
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

// decode returns the text of a file, with \n for each line ending. The file is UTF-8, unless a byte order
// mark says UTF-16, as in Excel's "Unicode text".
func decode(b []byte) (string, error) {
	if bytes.HasPrefix(b, []byte("PK\x03\x04")) || bytes.HasPrefix(b, []byte("\xd0\xcf\x11\xe0")) {
		return "", errors.New("the file is a workbook (.xlsx, .ods or .xls): save it as CSV")
	}
	b, _, err := transform.Bytes(unicode.BOMOverride(transform.Nop), b)
	if err != nil {
		return "", err
	}
	text := strings.NewReplacer("\r\n", "\n", "\r", "\n").Replace(string(b))
	number := 0
	for line := range strings.Lines(text) {
		number++
		if !utf8.ValidString(line) || strings.Contains(line, "\x00") { // UTF-16 without its mark has NULs
			return "", fmt.Errorf(`line %d is not UTF-8: save the file as "CSV UTF-8"`, number)
		}
	}
	return strings.TrimRight(strings.TrimLeft(text, bom), "\x1a"), nil // DOS ends a file with Ctrl-Z
}

// table is the rows below the header.
type table struct {
	columns []string
	line    int // of the header
	rows    *csv.Reader
}

// findTable looks for the header, which also tells the separator. Lines above it are ignored.
func findTable(text, idColumn, required string) (*table, error) {
	separators := ",;\t|"
	problem := errors.New("there is no header row with the columns id and account: start from the file that --dry-run writes")
	for number := 1; number <= maxTitleRows && text != ""; number++ {
		var line string
		line, text, _ = strings.Cut(text, "\n")
		if declared, ok := strings.CutPrefix(strings.ToLower(strings.Trim(line, `"`)), "sep="); ok && declared != "" {
			separators = declared[:1] + separators
			continue
		}
		for _, separator := range separators {
			columns := headings(line, separator)
			id, account := slices.Index(columns, idColumn), slices.Index(columns, required)
			switch {
			case id >= 0 && account >= 0:
				if slices.Contains(columns[id+1:], idColumn) || slices.Contains(columns[account+1:], required) {
					return nil, fmt.Errorf("line %d: two columns are named %s, or two %s: delete or rename one", number, idColumn, required)
				}
				columns[id] = "id"
				return &table{columns, number, newReader(text, separator)}, nil
			case id >= 0:
				problem = fmt.Errorf("line %d: the column account is missing: add it, with the usernames on this server", number)
			case account >= 0:
				problem = fmt.Errorf("line %d: the column id is missing: take it from the file that --dry-run writes", number)
			}
		}
	}
	if idColumn != "id" {
		problem = fmt.Errorf("there is no header row with the columns %s and %s", idColumn, required)
	}
	return nil, problem
}

func newReader(text string, separator rune) *csv.Reader {
	r := csv.NewReader(strings.NewReader(text))
	r.Comma, r.FieldsPerRecord, r.LazyQuotes = separator, -1, true
	r.TrimLeadingSpace = separator != '\t' // it would skip empty cells
	return r
}

func headings(line string, separator rune) []string {
	cells, _ := newReader(line, separator).Read() // a line that is not CSV is not the header
	for i, cell := range cells {
		cells[i] = strings.ReplaceAll(strings.ToLower(strings.TrimSpace(cell)), "e-mail", "email")
	}
	return cells
}

func (t *table) next() (row Row, err error) {
	cells, err := t.rows.Read()
	if err != nil {
		return row, err
	}
	row.Line, _ = t.rows.FieldPos(0)
	row.Line += t.line
	for i, cell := range cells {
		cell = fromText(cell)
		// Both mistakes would move a cell into the column account, or hide rows.
		if strings.Contains(cell, "\n") && strings.Count(cell, string(t.rows.Comma)) >= len(t.columns)-1 {
			return row, fmt.Errorf("line %d: a quotation mark is not closed: close or remove it", row.Line)
		}
		if i >= len(t.columns) {
			if cell != "" {
				return row, fmt.Errorf("line %d has more cells than the header: put quotation marks around text that contains %q", row.Line, t.rows.Comma)
			}
			continue
		}
		switch t.columns[i] {
		case "id":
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
