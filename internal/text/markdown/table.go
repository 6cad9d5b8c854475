package markdown

import (
	"regexp"
	"strings"
)

// maxColumns is the most cells in a row. The last one has the rest of its line.
const maxColumns = 40

func (p *blockParser) table(at int) (int, bool) {
	if at+1 == len(p.lines) {
		return 0, false
	}
	align := alignments(p.lines[at], p.lines[at+1])
	if align == nil {
		return 0, false
	}
	p.endParagraph()
	rows := [][][]Inline{p.row(p.lines[at], len(align))}
	next := at + 2
	for next < len(p.lines) && strings.Contains(p.lines[next], "|") {
		rows = append(rows, p.row(p.lines[next], len(align)))
		next++
	}
	p.add(Block{Kind: Table, Align: align, Rows: rows})
	return next, true
}

// alignments returns the alignment of each column if two lines begin a table, or nil.
func alignments(header, below string) []string {
	if !strings.Contains(header, "|") || !strings.Contains(below, "|") {
		return nil
	}
	if !strings.Contains(below, "-") || strings.Trim(below, " \t|:-") != "" {
		return nil
	}
	columns := len(splitRow(header))
	marks := splitRow(below)
	// Between outer bars, the second line may be miscounted or still be arriving.
	barred := first(trimSpace(header)) == '|' && first(trimSpace(below)) == '|'
	if len(marks) != columns && !barred {
		return nil
	}
	align := make([]string, columns)
	for i, mark := range marks[:min(len(marks), columns)] {
		mark = trimSpace(mark)
		switch {
		case !strings.HasSuffix(mark, "-:"):
		case strings.HasPrefix(mark, ":"):
			align[i] = "center"
		default:
			align[i] = "end"
		}
	}
	return align
}

var (
	codeInRow   = regexp.MustCompile("`[^`]*`")
	codeOrBreak = regexp.MustCompile("`[^`]*`|<br ?/?>")
	escapeBars  = strings.NewReplacer(`\|`, `\|`, "|", `\|`)
)

// row parses each cell as a text of its own. Bars in code separate cells, unless that makes too many.
func (p *blockParser) row(line string, columns int) [][]Inline {
	cells := splitRow(line)
	if len(cells) > columns {
		cells = splitRow(codeInRow.ReplaceAllStringFunc(line, escapeBars.Replace))
	}
	row := make([][]Inline, len(cells))
	for i, cell := range cells {
		text := strings.ReplaceAll(trimSpace(cell), `\|`, "|")
		row[i] = p.inlines(withLineBreaks(text))
	}
	return row
}

// withLineBreaks replaces each <br> outside code.
func withLineBreaks(cell string) string {
	if !strings.Contains(cell, "<br") {
		return cell
	}
	return codeOrBreak.ReplaceAllStringFunc(cell, func(found string) string {
		if found[0] == '<' {
			return "\n"
		}
		return found
	})
}

// splitRow splits a line at the bars without a backslash. Those at its ends begin no cell.
func splitRow(line string) []string {
	line = strings.TrimPrefix(trimSpace(line), "|")
	if !strings.HasSuffix(line, `\|`) {
		line = strings.TrimSuffix(line, "|")
	}
	var cells []string
	start := 0
	for i := 0; i < len(line) && len(cells) < maxColumns-1; i++ {
		if line[i] == '|' && last(line[:i]) != '\\' {
			cells = append(cells, line[start:i])
			start = i + 1
		}
	}
	return append(cells, line[start:])
}
