package schema

import (
	"fmt"
	"strings"
)

// Row returns a row of a Markdown table.
func Row(cells ...string) string {
	row := "|"
	for _, cell := range cells {
		row += " " + strings.ReplaceAll(cell, "|", `\|`) + " |"
	}
	return row + "\n"
}

// Header returns the first two lines of a Markdown table.
func Header(cells ...string) string {
	return Row(cells...) + strings.Repeat("| --- ", len(cells)) + "|\n"
}

// Link returns a link to the section of a schema in a page; page is "" for the same page.
func Link(page, name string) string {
	return fmt.Sprintf("[%s](%s#%s)", name, page, strings.ToLower(name))
}

// Label returns the name of an object's field as Markdown, with ? if the field is optional.
func (s *Schema) Label(field string) string {
	if !s.Requires(field) {
		field += "?"
	}
	return "`" + field + "`"
}

// Words describes the valid values in Markdown. References link to their sections in page.
func (s *Schema) Words(page string) string {
	var choices []string
	for _, value := range s.Enum {
		if value == "" {
			value = `""`
		}
		choices = append(choices, "`"+value+"`")
	}
	for _, alternative := range s.alternatives() {
		choices = append(choices, alternative.Words(page))
	}
	var kind string
	switch {
	case s.Ref != "":
		kind = Link(page, s.Name())
	case s.Const != nil:
		kind = fmt.Sprintf("`%v`", s.Const)
	case len(choices) > 0:
		kind = strings.Join(choices, " or ")
	case s.Items != nil:
		kind = "array of " + s.Items.Words(page)
	case s.Format == "date-time" && s.Pattern == "":
		kind = "time (RFC 3339)"
	case len(s.Type) == 0:
		kind = "any"
	default:
		kind = strings.Join(s.Type, " or ")
	}
	kind += span(s.MinLength, s.MaxLength, " characters") + span(s.MinItems, s.MaxItems, " items")
	switch {
	case s.Minimum != nil && s.Maximum != nil:
		kind += fmt.Sprintf(", %d to %d", *s.Minimum, *s.Maximum)
	case s.Minimum != nil:
		kind += fmt.Sprintf(" ≥ %d", *s.Minimum)
	case s.Maximum != nil:
		kind += fmt.Sprintf(" ≤ %d", *s.Maximum)
	}
	if s.Pattern != "" {
		kind += ", `" + s.Pattern + "`"
	}
	if s.Default != nil {
		kind += fmt.Sprintf(", default `%v`", s.Default)
	}
	return kind
}

// span describes bounds of which zero means none.
func span(least, most int, unit string) string {
	switch {
	case most == 0 && least == 0:
		return ""
	case most == 0 && least == 1:
		return ", not empty"
	case most == 0:
		return fmt.Sprintf(", at least %d%s", least, unit)
	case least == 0:
		return fmt.Sprintf(", at most %d%s", most, unit)
	case least == most:
		return fmt.Sprintf(", %d%s", most, unit)
	}
	return fmt.Sprintf(", %d to %d%s", least, most, unit)
}
