package transcript

import (
	"bytes"
	"fmt"
	"regexp"
	"strings"
	"unicode/utf8"

	"github.com/klatch-chat/klatch/internal/features/archive"
)

const (
	sheetBytes    = 4 << 20  // after which the next file begins
	cellBytes     = 16 << 10 // with its apostrophes, such a text fits Excel's 32,767 characters
	byteOrderMark = "\uFEFF" // without it Excel does not read UTF-8
)

// formulaStart matches where a spreadsheet may see a formula. A cell does not only begin at the start of a text: a
// spreadsheet that expects semicolons, as Excel does in much of Europe, ignores the quotes and splits inside them.
var formulaStart = regexp.MustCompile(`(^|[;\t\r\n])([\p{Zs}"]*[-+=@－＋＝＠])`)

// sheet is a table in numbered CSV files (RFC 4180), each with the names of the columns.
type sheet struct {
	out     *archive.Writer
	name    string
	columns []string

	files int // that are written
	rows  bytes.Buffer
}

func (s *sheet) fileName(number int) string { return fmt.Sprintf("%s-%d.csv", s.name, number) }

func (s *sheet) add(cells ...string) error {
	if s.rows.Len() >= sheetBytes {
		if err := s.flush(); err != nil {
			return err
		}
	}
	if s.rows.Len() == 0 {
		s.rows.WriteString(byteOrderMark + strings.Join(s.columns, ",") + "\r\n")
	}
	// Package csv would change the line breaks inside a text.
	for i, cell := range cells {
		if i > 0 {
			s.rows.WriteByte(',')
		}
		s.rows.WriteString(quoteCell(cell))
	}
	s.rows.WriteString("\r\n")
	return nil
}

// flush writes the rows so far as a file.
func (s *sheet) flush() error {
	if s.rows.Len() == 0 {
		return nil
	}
	s.files++
	defer s.rows.Reset()
	return s.out.Add(s.fileName(s.files), s.rows.Bytes())
}

// quoteCell returns a text as a cell that no spreadsheet runs. An apostrophe marks a cell as text.
func quoteCell(text string) string {
	if text == "" {
		return ""
	}
	if mayHaveFormula(text) {
		text = formulaStart.ReplaceAllString(text, "$1'$2")
	}
	return `"` + strings.ReplaceAll(text, `"`, `""`) + `"`
}

// mayHaveFormula spares most cells the regular expression.
func mayHaveFormula(text string) bool {
	return !isAlphanumeric(text[0]) || strings.ContainsAny(text, ";\t\r\n")
}

func isAlphanumeric(c byte) bool {
	return '0' <= c && c <= '9' || 'a' <= c && c <= 'z' || 'A' <= c && c <= 'Z'
}

// cutCell returns the start of a text that fits a cell, and the rest.
func cutCell(text string) (cell, rest string) {
	if len(text) <= cellBytes {
		return text, ""
	}
	end := cellBytes
	for end > cellBytes-utf8.UTFMax && !utf8.RuneStart(text[end]) {
		end--
	}
	return text[:end], text[end:]
}
