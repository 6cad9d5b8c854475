package search

import (
	"reflect"
	"testing"
	"time"
	_ "time/tzdata"

	"github.com/klatch-chat/klatch/engine"
)

func TestSplitSearch(t *testing.T) {
	for _, c := range []struct {
		text string
		want []searchPart
	}{
		{"  two  words ", []searchPart{{text: "two"}, {text: "words"}}},
		{`"good morning" -coffee`, []searchPart{{text: "good morning", quoted: true}, {text: "coffee", not: true}}},
		{`“good morning” -"a b"`, []searchPart{{text: "good morning", quoted: true}, {text: "a b", quoted: true, not: true}}},
		{`"good mor`, []searchPart{{text: "good mor"}}},
		{`From:ada in:"the hall" x`, []searchPart{{key: "from", text: "ada"}, {key: "in", text: "the hall", quoted: true}, {text: "x"}}},
		{"error: https://example.org", []searchPart{{text: "error:"}, {text: "https://example.org"}}},
		{"-", []searchPart{{text: "-"}}},
		{"in: on:click on:80 on:8080", []searchPart{{text: "in:"}, {text: "on:click"}, {text: "on:80"}, {text: "on:8080"}}},
		{`a AND in:@"c d"`, []searchPart{{text: "a"}, {key: "in", text: "@c d", quoted: true}}},
		{`"a b", "c"`, []searchPart{{text: "a b", quoted: true}, {text: ","}, {text: "c", quoted: true}}},
		{"on:2026-12-25 -in:ops", []searchPart{{key: "on", text: "2026-12-25"}, {key: "in", text: "ops", not: true}}},
		{"--force -1 -> -#bug", []searchPart{{text: "--force"}, {text: "-1"}, {text: "->"}, {text: "#bug", not: true}}},
		{"«red car» »rot« 「赤い」", []searchPart{{text: "red car", quoted: true}, {text: "rot", quoted: true}, {text: "赤い", quoted: true}}},
		{`"say "-x" now"`, []searchPart{{text: `say "-x" now`, quoted: true}}},
		{`"a b" from:"c d"`, []searchPart{{text: "a b", quoted: true}, {key: "from", text: "c d", quoted: true}}},
		{"OR cat OR dog or OR", []searchPart{{text: "OR"}, {text: "cat"}, {text: "dog", or: true}, {text: "or"}, {text: "OR"}}},
		{`"`, []searchPart{{}}},
		{"", nil},
	} {
		got := splitSearch(c.text)
		for i := range got {
			got[i].raw = ""
		}
		if !reflect.DeepEqual(got, c.want) {
			t.Errorf("%q: %+v, want %+v", c.text, got, c.want)
		}
	}
}

func FuzzSplitSearch(f *testing.F) {
	f.Add(`from:ada -"x y" in:#hall`)
	f.Add(`rm -rf OR «a» on:3/4/2026 during:٢٠٢٦`)
	f.Fuzz(func(t *testing.T, s string) {
		parts := splitSearch(s)
		if len(parts) > len(s) {
			t.Errorf("%q has %d parts", s, len(parts))
		}
		literalSearch(parts)
		for _, p := range parts {
			if first, after, err := period(p, time.Unix(0, 0)); err == nil && !first.Before(after) {
				t.Errorf("%q is from %v to %v", p.text, first, after)
			}
		}
	})
}

// TestDayStart checks every day of some zones, among them those whose clocks change at midnight.
func TestDayStart(t *testing.T) {
	for _, name := range []string{"Europe/Berlin", "America/Santiago", "America/Havana", "Asia/Beirut", "Atlantic/Azores", "Australia/Lord_Howe"} {
		zone, err := time.LoadLocation(name)
		if err != nil {
			t.Fatal(err)
		}
		for day := date(2026, 1, 1); day.Year() == 2026; day = day.AddDate(0, 0, 1) {
			if start := dayStart(day, zone); start.Day() != day.Day() || start.Add(-time.Nanosecond).Day() == day.Day() {
				t.Errorf("%s: %s begins at %v", name, day.Format(time.DateOnly), start)
			}
		}
	}
}

func TestSearchPeriod(t *testing.T) {
	zone := time.FixedZone("", 2*3600)
	now := time.Date(2026, 3, 10, 1, 0, 0, 0, zone)
	for _, c := range []struct{ key, text, from, to string }{
		{"during", "2026-01-31", "01-31T00 2026", "02-01T00 2026"},
		{"during", "2026-1", "01-01T00 2026", "02-01T00 2026"},
		{"during", "2025", "01-01T00 2025", "01-01T00 2026"},
		{"during", "March", "03-01T00 2026", "04-01T00 2026"},
		{"during", "apr", "04-01T00 2025", "05-01T00 2025"},
		{"during", "today", "03-10T00 2026", "03-11T00 2026"},
		{"before", "yesterday", "", "03-09T00 2026"},
		{"after", "yesterday", "03-10T00 2026", ""},
		{"on", "25.12.2026", "12-25T00 2026", "12-26T00 2026"},
		{"on", "1.2.2026", "02-01T00 2026", "02-02T00 2026"},
		{"on", "25/12/2026", "12-25T00 2026", "12-26T00 2026"},
		{"on", "12/25/2026", "12-25T00 2026", "12-26T00 2026"},
		{"on", "4/4/2026", "04-04T00 2026", "04-05T00 2026"},
		{"on", "2026/12/25", "12-25T00 2026", "12-26T00 2026"},
		{"on", "２０２６年12月25日", "12-25T00 2026", "12-26T00 2026"},
		{"on", "٢٠٢٦-١٢-٢٥", "12-25T00 2026", "12-26T00 2026"},
		{"during", "12/2026", "12-01T00 2026", "01-01T00 2027"},
		{"on", "Friday", "03-06T00 2026", "03-07T00 2026"},
		{"on", "tuesday", "03-10T00 2026", "03-11T00 2026"},
		{"on", "3/4/2026", "ambiguous", ""},
		{"on", "25.12.26", "ambiguous", ""},
		{"on", "2026-02-30", "malformed", ""},
		{"on", "2026-13", "malformed", ""},
		{"after", "soon", "malformed", ""},
		{"before", "", "malformed", ""},
	} {
		q := &engine.SearchQuery{}
		err := searchPeriod(q, searchPart{key: c.key, text: c.text}, now, zone)
		from, to := "", ""
		if !q.After.IsZero() {
			from = q.After.Time().Std().Add(time.Millisecond).In(zone).Format("01-02T15 2006")
		}
		if !q.Before.IsZero() {
			to = q.Before.Time().Std().In(zone).Format("01-02T15 2006")
		}
		if err != nil {
			from = engine.AsError(err).Fields[0].Code
		}
		if from != c.from || to != c.to {
			t.Errorf("%s:%s is from %s to %s (%v), want %s to %s", c.key, c.text, from, to, err, c.from, c.to)
		}
	}
}
