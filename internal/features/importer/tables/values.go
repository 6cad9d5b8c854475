package tables

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"github.com/klatch-chat/klatch/internal/features/importer/record"
)

// row is a row of a table. Its methods convert cells, and note the first that is wrong.
type row struct {
	place record.Place
	cells map[string]string // by column; NULL is empty
	fault string
}

func (w *row) fail(column, format string, args ...any) {
	if w.fault == "" {
		w.fault = "column " + column + ": " + fmt.Sprintf(format, args...)
	}
}

func (w *row) err() error {
	if w.fault == "" {
		return nil
	}
	return fmt.Errorf("%s: %s", w.place, w.fault)
}

func (w *row) has(column string) bool {
	_, found := w.cells[column]
	return found
}

func (w *row) columnOr(column, fallback string) string {
	if w.has(column) {
		return column
	}
	return fallback
}

func (w *row) text(column string) string {
	if !utf8.ValidString(w.cells[column]) {
		w.fail(column, "the text is not UTF-8: set the encoding of the database client to UTF-8")
	}
	return w.cells[column]
}

// word returns a cell that no user has written, in which the spellings of NULL therefore mean nothing else.
func (w *row) word(column string) string {
	text := strings.TrimSpace(w.text(column))
	if text == `\N` || strings.EqualFold(text, "null") {
		return ""
	}
	return text
}

// maxID is the engine's limit for a subject or a key, in characters.
const maxID = 255

// rounded matches what spreadsheets and floating-point columns make of a whole number.
var rounded = regexp.MustCompile(`^\d+(\.0|([.,]\d+)?[eE]\+\d+)$`)

// id returns an id, a subject or a key. It corrects nothing: the result could be somebody else's.
func (w *row) id(column string) string {
	switch id := w.text(column); {
	case id == "" || id == `\N`:
		w.fail(column, "it is empty: select a value, or leave the row out")
	case utf8.RuneCountInString(id) > maxID:
		w.fail(column, "it has more than %d characters: select a shorter id", maxID)
	case id != strings.TrimSpace(id) || strings.ContainsFunc(id, unicode.IsControl):
		w.fail(column, "%.40q has spaces around it, or control characters: remove them, and write a binary id in hexadecimal", id)
	case strings.ContainsAny(id, ".+") && rounded.MatchString(id):
		w.fail(column, "%.40q is a floating-point number: cast it to an integer, and do not save the file from a spreadsheet", id)
	}
	return strings.Clone(w.cells[column]) // or it would keep its whole row in memory
}

// unique is id for a value that no other row may have. lines has the values so far.
func (w *row) unique(column string, lines map[string]int) string {
	id := w.id(column)
	if first, found := lines[id]; found {
		w.repeats(column, first)
	}
	lines[id] = w.place.Line
	return id
}

func (w *row) repeats(column string, first int) {
	w.fail(column, "%.40q is also in line %d: give each row a value of its own", w.cells[column], first)
}

func (w *row) flag(column string, ifNull bool) bool {
	switch text := w.word(column); strings.ToLower(text) {
	case "t", "true", "1", "y", "yes":
		return true
	case "f", "false", "0", "n", "no":
		return false
	case "":
	default:
		w.fail(column, "%.40q is neither true nor false: write true, t or 1, or false, f or 0", text)
	}
	return ifNull
}

// parseTime reads a date of ISO 8601 or SQL with its time of day, or a number since 1970. Nothing before 1981
// is accepted: that tells the units of numbers apart, and refuses numbers of days and zero dates.
func parseTime(text string) (at time.Time, zoned, ok bool) {
	const day = len(time.DateOnly)
	if len(text) <= day || text[4] != '-' {
		at, ok = parseEpoch(text)
		return at, true, ok && at.Year() > 1980 && at.Year() < 2200
	}
	if text[day] == ' ' {
		text = text[:day] + "T" + text[day+1:]
	}
	text = strings.Replace(strings.ReplaceAll(text, " ", ""), "UTC", "Z", 1)
	for _, zone := range []string{"Z07", "Z07:00", "", "Z0700"} {
		if at, err := time.Parse("2006-01-02T15:04:05"+zone, text); err == nil {
			return at.UTC(), zone != "", at.Year() > 1980
		}
	}
	return at, false, false
}

// parseEpoch reads seconds, milliseconds, microseconds or nanoseconds, with any decimals.
func parseEpoch(text string) (time.Time, bool) {
	whole, decimals, _ := strings.Cut(text, ".")
	for n := 0; n < 3 && len(whole) > 11; n++ {
		whole, decimals = whole[:len(whole)-3], whole[len(whole)-3:]+decimals
	}
	seconds, err := strconv.ParseInt(whole, 10, 64)
	nanos, _ := strconv.ParseInt((decimals + "000000000")[:9], 10, 64)
	return time.Unix(seconds, nanos).UTC(), err == nil && strings.Trim(decimals, "0123456789") == ""
}
