package linkpreview

import (
	"strings"
	"testing"
	"unicode/utf8"
)

func TestFirstLink(t *testing.T) {
	for body, want := range map[string]string{
		"no link, ftp://a.invalid, http://":                    "",
		"see https://a.invalid/x?y=1, and https://b.invalid":   "https://a.invalid/x?y=1",
		"(**www.a.invalid/Tea_(drink)**).":                     "https://www.a.invalid/Tea_(drink)",
		`[tea](https://a.invalid/x "title")`:                   "https://a.invalid/x",
		"[https://a.invalid](https://b.invalid)":               "https://b.invalid",
		"`http://a.invalid` ```\nhttp://b.invalid\n```":        "",
		"https://ann:secret@a.invalid":                         "",
		"https://a.invalid/#/room/R/M https://b.invalid/#part": "https://b.invalid/#part",
		"<https://a.invalid> [b](<https://b.invalid>)":         "",
		"||see https://a.invalid|| https://b.invalid":          "https://b.invalid",
		"<www.a.invalid> ||b|| *www.c.invalid* ||d||":          "https://www.c.invalid",
		"```\nhttps://a.invalid":                               "",
		"> - [a](mailto:a@b.invalid) https://c.invalid":        "https://c.invalid",
		"https://a.invalid/#invite=secret":                     "",
		"見てhttps://a.invalid/茶。どう":                             "https://a.invalid/茶",
	} {
		if got := firstLink(body); got != want {
			t.Errorf("%q has the link %q, want %q", body, got, want)
		}
	}
}

func FuzzFirstLink(f *testing.F) {
	f.Add("`a` [b](http://a.invalid/(c)), www.d.invalid")
	f.Fuzz(func(t *testing.T, body string) {
		link := firstLink(body)
		typed, _, _ := strings.Cut(strings.TrimPrefix(link, "https://"), "|") // in a table, a bar has a backslash
		if len(link) > maxLink || !strings.Contains(body, typed) || link != "" && !mayHaveLink(body) {
			t.Errorf("%q has the link %q", body, link)
		}
	})
}

func FuzzParsePage(f *testing.F) {
	f.Add([]byte(openGraph), "text/html")
	f.Add([]byte("<title>\xff\u202e\n"+strings.Repeat("ä", 300)), "text/html; charset=utf-8")
	f.Fuzz(func(t *testing.T, body []byte, contentType string) {
		p := parsePage(body, contentType)
		all := p.Title + p.Description + p.Site
		if len(p.Title) > maxTitle || len(p.Description) > maxDescription || len(p.Site) > maxSite || !utf8.ValidString(all) || strings.ContainsAny(all, "\x00\n\u202e") {
			t.Errorf("%+v", p)
		}
	})
}
