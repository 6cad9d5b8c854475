package search

import (
	"strings"
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/text/fold"
)

// zone returns where the days of a search begin.
func (r *SearchRequest) zone() (*time.Location, error) {
	if r.TimeZone != "" {
		if zone, err := time.LoadLocation(r.TimeZone); err == nil && r.TimeZone != "Local" {
			return zone, nil
		}
		if r.Zone == nil {
			return nil, engine.InvalidField("time_zone", "unknown", "time_zone must be a name such as Europe/Berlin or UTC")
		}
	}
	if r.Zone == nil {
		return time.UTC, nil
	}
	return r.Zone, nil
}

// searchPeriod narrows a query to a period, or to what is before or after it.
func searchPeriod(q *engine.SearchQuery, p searchPart, now time.Time, zone *time.Location) error {
	first, after, err := period(p, now.In(zone))
	if err != nil {
		return err
	}
	from, to := dayStart(first, zone), dayStart(after, zone)
	if p.key != "after" { // before its end, or its beginning
		end := to
		if p.key == "before" {
			end = from
		}
		if id := engine.MakeID(max(1, engine.StampAt(end)), 0); q.Before.IsZero() || id.Compare(q.Before) < 0 {
			q.Before = id
		}
	}
	if p.key != "before" {
		start := from
		if p.key == "after" {
			start = to
		}
		if id := engine.MakeID(max(1, engine.StampAt(start))-1, ^engine.Origin(0)); id.Compare(q.After) > 0 {
			q.After = id
		}
	}
	return nil
}

// date is a day of the calendar, as its midnight in UTC.
func date(year, month, day int) time.Time {
	return time.Date(year, time.Month(month), day, 0, 0, 0, 0, time.UTC)
}

// dayStart returns the first moment of a date in a zone. Where clocks change at midnight, a day may have
// no midnight, or two.
func dayStart(day time.Time, zone *time.Location) time.Time {
	begun := func(t time.Time) bool { return !date(t.Year(), int(t.Month()), t.Day()).Before(day) }
	t := time.Date(day.Year(), day.Month(), day.Day(), 0, 0, 0, 0, zone)
	if _, end := t.ZoneBounds(); !begun(t) {
		return end
	}
	if earlier := t.Add(-time.Hour); begun(earlier) {
		return earlier
	}
	return t
}

// looksLikePeriod reports whether a text is meant as a period, even if it is ambiguous.
func looksLikePeriod(text string) bool {
	text = fold.String(text)
	if text == "today" || text == "yesterday" || monthNamed(text) > 0 || weekdayNamed(text) >= 0 {
		return true
	}
	ymd, err := dateNumbers("", text)
	if err != nil {
		return engine.AsError(err).Fields[0].Code == "ambiguous"
	}
	return 1970 <= ymd[0] && ymd[0] < 2100
}

// monthNamed returns the month whose English name begins with three letters or more; else 0.
func monthNamed(text string) int {
	for m := time.January; m <= time.December && len(text) >= 3; m++ {
		if strings.HasPrefix(strings.ToLower(m.String()), text) {
			return int(m)
		}
	}
	return 0
}

// weekdayNamed returns the day of the week that has an English name; else -1.
func weekdayNamed(text string) time.Weekday {
	for d := time.Sunday; d <= time.Saturday; d++ {
		if strings.EqualFold(d.String(), text) {
			return d
		}
	}
	return -1
}

// period returns the first date of a filter's period, and the first one after it.
func period(p searchPart, now time.Time) (first, after time.Time, err error) {
	text, today := fold.String(strings.TrimSpace(p.text)), date(now.Year(), int(now.Month()), now.Day())
	switch month := monthNamed(text); {
	case text == "today":
		return today, today.AddDate(0, 0, 1), nil
	case text == "yesterday":
		return today.AddDate(0, 0, -1), today, nil
	case weekdayNamed(text) >= 0: // the last one
		first = today.AddDate(0, 0, -int(7+today.Weekday()-weekdayNamed(text))%7)
		return first, first.AddDate(0, 0, 1), nil
	case month > 0:
		if first = date(now.Year(), month, 1); first.After(today) { // the last one
			first = first.AddDate(-1, 0, 0)
		}
		return first, first.AddDate(0, 1, 0), nil
	}
	ymd, err := dateNumbers(p.key, text)
	if err != nil {
		return first, after, err
	}
	length := [3]int{}
	length[len(ymd)-1] = 1
	ymd = append(ymd, 1, 1)
	if first = date(ymd[0], ymd[1], ymd[2]); int(first.Month()) != ymd[1] || first.Day() != ymd[2] {
		return first, after, searchError("malformed", "%s: the calendar has no %s", p.key, p.text)
	}
	return first, first.AddDate(length[0], length[1], length[2]), nil
}

// dateNumbers returns the year of a date and, as far as it has them, its month and day.
func dateNumbers(key, text string) ([]int, error) {
	malformed := searchError("malformed", "%s: needs a day such as 2026-01-31 or 31.01.2026, a month, a year, today or yesterday", key)
	var n, digits []int
	for _, field := range strings.FieldsFunc(text, func(r rune) bool { return strings.ContainsRune("-./ 年月日년월일", r) }) {
		value, count := 0, 0
		for _, r := range field {
			digit, ok := fold.Digit(r)
			if count++; !ok || count > 4 {
				return nil, malformed
			}
			value = value*10 + digit
		}
		n, digits = append(n, value), append(digits, count)
	}
	switch {
	case len(n) == 0 || len(n) > 3 || len(n) == 1 && digits[0] != 4:
		return nil, malformed
	case digits[0] == 4:
		return n, nil
	case digits[len(n)-1] != 4:
		return nil, searchError("ambiguous", "%s:%s needs a year with four digits, as in 2026-01-31", key, text)
	case len(n) == 2:
		return []int{n[1], n[0]}, nil
	case n[1] > 12 && !strings.Contains(text, "."):
		return []int{n[2], n[0], n[1]}, nil
	case n[0] > 12 || n[0] == n[1] || strings.Contains(text, "."): // who writes dots puts the day first
		return []int{n[2], n[1], n[0]}, nil
	}
	return nil, searchError("ambiguous", "%s:%s may have the day or the month first: write %d-%02d-%02d or %d-%02d-%02d",
		key, text, n[2], n[1], n[0], n[2], n[0], n[1])
}
