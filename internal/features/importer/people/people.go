// Package people writes and reads the CSV file that maps the people of an export to accounts.
//
// Administrators edit the file in a spreadsheet, which runs cells that look like formulas, and
// rewrites those that look like numbers, dates or truth values. Write puts an apostrophe before such
// cells, and Read removes it. Read accepts the encodings and separators that spreadsheets save.
package people

import (
	"encoding/csv"
	"io"
	"regexp"
	"strconv"
	"strings"
	"unicode"
)

// Row is one person.
type Row struct {
	ID, Username, Name, Email string // in the export
	Messages                  int
	Account                   string // the username of the account that gets their history
	Suggestion                string // an account that may be theirs
	Link                      string // with which they claim a new account
	Line                      int    // where Read found the row, from 1
}

// bom makes Excel read a file as UTF-8.
const bom = "\uFEFF"

// Write writes the mapping.
func Write(w io.Writer, rows []Row) error {
	return write(w, rows, []string{"id", "username", "name", "email", "messages", "account", "suggestion"}, func(r Row) []string {
		return []string{asText(r.ID), asText(r.Username), asText(r.Name), asText(r.Email),
			strconv.Itoa(r.Messages), asText(r.Account), asText(r.Suggestion)}
	})
}

// WriteLinks writes the links with which people claim their accounts.
func WriteLinks(w io.Writer, rows []Row) error {
	return write(w, rows, []string{"account", "name", "email", "link", "id", "username"}, func(r Row) []string {
		return []string{asText(r.Account), asText(r.Name), asText(r.Email), asText(r.Link), asText(r.ID), asText(r.Username)}
	})
}

func write(w io.Writer, rows []Row, header []string, cells func(Row) []string) error {
	if _, err := io.WriteString(w, bom); err != nil {
		return err
	}
	table := [][]string{header}
	for _, r := range rows {
		table = append(table, cells(r))
	}
	return csv.NewWriter(w).WriteAll(table)
}

var (
	// converted matches the text that a spreadsheet would not keep: formulas, numbers, dates such as
	// "mar-3", truth values, and text that begins with an apostrophe.
	converted = regexp.MustCompile(`(?i)^(?:[-=+@'＝＋－＠]|[.,(#$]?\d|(?:true|false)$|(?:jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec)[a-z]*[-./ ]?\d+$)`)
	// A spreadsheet that splits lines at semicolons begins a cell in the middle of ours.
	innerFormula = regexp.MustCompile(`;([\s"]*[-=+@'])`)
	innerDefused = regexp.MustCompile(`;'([\s"]*[-=+@'])`)
)

// Clean returns a text as the file has it. Runs of white space become one space. Characters that control a
// terminal or override the direction of text become U+FFFD.
func Clean(s string) string {
	return strings.Map(func(r rune) rune {
		if unicode.IsControl(r) || r >= '\u202A' && r <= '\u202E' || r >= '\u2066' && r <= '\u2069' {
			return unicode.ReplacementChar
		}
		return r
	}, strings.Join(strings.Fields(strings.ToValidUTF8(strings.ReplaceAll(s, "\x00", ""), "\uFFFD")), " "))
}

// asText returns a cell that a spreadsheet treats as text.
func asText(s string) string {
	if s = Clean(s); converted.MatchString(s) {
		s = "'" + s
	}
	return innerFormula.ReplaceAllString(s, ";'$1")
}

// fromText undoes asText.
func fromText(s string) string {
	return innerDefused.ReplaceAllString(strings.TrimPrefix(strings.TrimSpace(s), "'"), ";$1")
}
