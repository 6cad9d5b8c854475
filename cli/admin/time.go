package admin

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"time"

	"github.com/urfave/cli/v2"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/feature"
	"github.com/klatch-chat/klatch/internal/lib/terminal"
)

// longestSpan keeps times in the range of RFC 3339.
const longestSpan = 200 * 365 * 24 * time.Hour

// spanUnits are the units of a duration besides Go's. A month and a year have no fixed length,
// and M could be a month.
var spanUnits = map[string]time.Duration{
	"s": time.Second, "second": time.Second, "sec": time.Second, "minute": time.Minute, "min": time.Minute, "h": time.Hour, "hour": time.Hour,
	"d": 24 * time.Hour, "day": 24 * time.Hour, "w": 7 * 24 * time.Hour, "week": 7 * 24 * time.Hour,
}

var spanPattern = regexp.MustCompile(`^([0-9]{1,7}) *([a-z]+)$`)

// parseSpan reads a duration as Go writes it, or a number and a unit: 90m, 12h, 30d, 2 weeks.
func parseSpan(text string) (time.Duration, error) {
	d, err := time.ParseDuration(text)
	if m := spanPattern.FindStringSubmatch(strings.ToLower(text)); err != nil && m != nil {
		unit := spanUnits[m[2]]
		if unit == 0 {
			unit = spanUnits[strings.TrimSuffix(m[2], "s")]
		}
		if n, nerr := strconv.Atoi(m[1]); nerr == nil && unit > 0 {
			d, err = longestSpan+1, nil
			if time.Duration(n) <= longestSpan/unit {
				d = time.Duration(n) * unit
			}
		}
	}
	if err != nil || d <= 0 || d > longestSpan {
		return 0, fmt.Errorf("%q is not a valid duration: write 90m, 12h, 30d or 2w", text)
	}
	return d, nil
}

// momentLayouts are the forms of a time. Without a zone it is in UTC by default, and a day stands for its start.
var momentLayouts = []string{time.RFC3339Nano, time.DateOnly, time.DateTime, "2006-01-02 15:04", "2006-01-02T15:04:05", "2006-01-02T15:04",
	"2006-01-02 15:04:05Z07:00", "2006-01-02 15:04Z07:00", "2006-01-02T15:04Z07:00"}

// parseMoment reads a time, or a duration before now.
func parseMoment(text string, now time.Time) (time.Time, error) {
	return parseMomentIn(text, now, time.UTC)
}

func parseMomentIn(text string, now time.Time, zone *time.Location) (time.Time, error) {
	for _, layout := range momentLayouts {
		if t, err := time.ParseInLocation(layout, text, zone); err == nil {
			return t.UTC(), nil
		}
	}
	d, err := parseSpan(text)
	if err != nil {
		return time.Time{}, fmt.Errorf("%q is not a valid time: write 2026-01-31, \"2026-01-31 12:00\" (%s), 2026-01-31T12:00:00+01:00, or how long ago: 90m, 12h, 30d", text, zone)
	}
	return now.Add(-d).UTC(), nil
}

// spanFlag returns a flag's duration, or 0 if it is not set.
func spanFlag(c *cli.Context, name string) (time.Duration, error) {
	if !c.IsSet(name) {
		return 0, nil
	}
	d, err := parseSpan(c.String(name))
	if err != nil {
		return 0, terminal.UsageErrorf(c, "--%s: %w", name, err)
	}
	return d, nil
}

// momentFlag returns a flag's time, or 0 if it is not set.
func momentFlag(c *cli.Context, name string, zone *time.Location) (engine.Time, error) {
	if !c.IsSet(name) {
		return 0, nil
	}
	t, err := parseMomentIn(c.String(name), time.Now(), zone)
	if err != nil {
		return 0, terminal.UsageErrorf(c, "--%s: %w", name, err)
	}
	return engine.Time(t.UnixMilli()), nil
}

func seconds(d time.Duration) int64 { return int64(d / time.Second) }

var timeText = feature.TimeText
