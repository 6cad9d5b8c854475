package terminal

import (
	"fmt"
	"io"
	"strings"
	"text/tabwriter"
)

// Column is a column of a table.
type Column[T any] struct {
	Title string
	Cell  func(*T) string
}

// table writes rows with aligned columns.
type table[T any] struct {
	columns []Column[T]
	w       *tabwriter.Writer
	rows    int
}

// alignedRows are aligned together. A longer table is written in parts.
const alignedRows = 1000

// NewTable writes the titles of the columns.
func NewTable[T any](w io.Writer, columns []Column[T]) *table[T] {
	t := &table[T]{columns: columns, w: NewTabwriter(w)}
	var titles []string
	for _, c := range columns {
		titles = append(titles, c.Title)
	}
	fmt.Fprintln(t.w, strings.Join(titles, "\t"))
	return t
}

// NewTabwriter returns a tabwriter with the alignment of all tables.
func NewTabwriter(w io.Writer) *tabwriter.Writer { return tabwriter.NewWriter(w, 0, 0, 2, ' ', 0) }

// Add writes a row.
func (t *table[T]) Add(v *T) error {
	var cells []string
	for _, c := range t.columns {
		cells = append(cells, OrDash(Clipped(Printable(c.Cell(v)))))
	}
	fmt.Fprintln(t.w, strings.TrimRight(strings.Join(cells, "\t"), "\t"))
	if t.rows++; t.rows%alignedRows == 0 {
		return t.w.Flush()
	}
	return nil
}

// End writes the remaining rows.
func (t *table[T]) End() error { return t.w.Flush() }

// WriteFields writes one item with a field in each line. names alternate with values.
func WriteFields(w io.Writer, fields ...string) error {
	t := NewTabwriter(w)
	for i := 0; i+1 < len(fields); i += 2 {
		fmt.Fprintf(t, "%s\t%s\n", fields[i], OrDash(Printable(fields[i+1])))
	}
	return t.Flush()
}
