package search

import (
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"unicode/utf16"

	"github.com/clipperhouse/uax29/v2/words"

	"github.com/klatch-chat/klatch/engine"
)

// find matches a text with clauses as people write them: "quoted", -without.
func find(body string, clauses ...string) (marked []string, ok bool) {
	q := Compile(&engine.SearchQuery{Words: parse(clauses)})
	if q == nil {
		return nil, false
	}
	marks, ok := q.Match(&engine.Message{Body: body})
	units := utf16.Encode([]rune(body))
	for _, m := range marks {
		marked = append(marked, string(utf16.Decode(units[m[0]:m[1]])))
	}
	return marked, ok
}

func parse(clauses []string) (list []engine.SearchWords) {
	for _, c := range clauses {
		w := engine.SearchWords{}
		c, w.Not = strings.CutPrefix(c, "-")
		c, w.Exact = strings.CutPrefix(c, `"`)
		w.Text = strings.TrimSuffix(c, `"`)
		list = append(list, w)
	}
	return list
}

func TestMatch(t *testing.T) {
	for _, c := range []struct{ body, query, marked string }{
		{"We meet at noon", "NOON", "noon"},
		{"Über allem", "uber", "Über"},
		{"uber", "Über", "uber"},
		{"The deployment failed", "deploy", "deployment"},
		{"The deployment failed", `"deploy"`, ""},
		{"The deployment failed", "ployment", ""},
		{"Straße 5, Łódź, Søren, cœur", "strasse|lodz|soren|coeur", "Straße|Łódź|Søren|cœur"},
		{"cafe\u0301 noir", "café", "cafe\u0301"},
		{"ΟΔΥΣΣΕΎΣ", "οδυσσευς", "ΟΔΥΣΣΕΎΣ"},
		{"Ещё ёлка", "елка", "ёлка"},
		{"שָׁלוֹם", "שלום", "שָׁלוֹם"},
		{"مُحَمَّد أحمد", "محمد|احمد", "مُحَمَّد|أحمد"},
		{"हिन्दी भाषा", "हिन्दी", "हिन्दी"},
		{"हिन्दी भाषा", "हन्द", ""}, // a vowel sign makes another word
		{"東京都に住む", "東京", "東京"},
		{"東京都に住む", "京都に", "京都に"},
		{"東京都に住む", "都", "都"},
		{"東京 大阪", "京大", ""},
		{"か行", "が", ""}, // and so does a voicing mark
		{"か\u3099行", "が行", "か\u3099行"},
		{"サーバーを再起動", "サーバー", "サーバー"},
		{"ｻｰﾊﾞｰ", "サーバー", "ｻｰﾊﾞｰ"},
		{"안녕하세요 여러분", "하세", "하세"},
		{"สวัสดีครับ", "ครับ", "ครับ"},
		{"see example.org/a_page now", "example.org", "example.org"},
		{"see example.org/a_page now", "org/a", "org/a"},
		{"see example.org/a_page now", "page", "page"},
		{"call foo_bar()", "foo_bar|bar", "foo_bar"},
		{"call getUserName()", "username", "UserName"},
		{"call getUserName()", "getuser", "getUserName"},
		{"our HTTPServer on GitHub", "server|github|hub", "Server|GitHub"},
		{"Ship it 🎉🎉", "🎉", "🎉🎉"},
		{"👩🏽‍💻 works", "💻", "💻"},
		{"a good morning to you", `"good morning"`, "good morning"},
		{"morning, good one", `"good morning"`, ""},
		{"good mornings", `"good morning"`, ""},
		{"can't stop", "can't", "can't"},
		{"l’uomo è qui", "uomo|e", "uomo|è"},
		{"red green", "red|-green", ""},
		{"red blue", "red|-green", "red"},
		{"😀 after emoji", "after", "after"},
		{"v2.7.0 is out", "2.7", ""},
		{"v2.7.0 is out", "v2.7", "v2.7"},
		{"nothing", "!?", ""},
	} {
		marked, ok := find(c.body, strings.Split(c.query, "|")...)
		if got := strings.Join(marked, "|"); got != c.marked || ok != (c.marked != "") {
			t.Errorf("%q in %q: %q, %v; want %q", c.query, c.body, got, ok, c.marked)
		}
	}
}

// alphabet has what texts are made of: letters with and without accents, scripts without spaces,
// marks, signs, capitals in the middle.
var alphabet = []rune("aabcdeABCé\u0301ßøбвё京都東がか\u3099서울ไทยा.,_-' /'’🎉👩\u200d💻123ａ")

func randomText(rng *rand.Rand, n int) string {
	r := make([]rune, 1+rng.IntN(n))
	for i := range r {
		r[i] = alphabet[rng.IntN(len(alphabet))]
	}
	return string(r)
}

// checkTerms fails if a text matches a query and its terms do not: then the index would miss it.
func checkTerms(t *testing.T, body, query string, exact bool) (matched bool) {
	q := Compile(&engine.SearchQuery{Words: []engine.SearchWords{{Text: query, Exact: exact}}})
	if q == nil {
		return false
	}
	marks, ok := q.Match(&engine.Message{Body: body})
	if !ok {
		return false
	}
	size := len(utf16.Encode([]rune(body)))
	for i, m := range marks {
		if m[0] >= m[1] || m[1] > size || i > 0 && m[0] <= marks[i-1][1] {
			t.Fatalf("%q in %q: marks %v", query, body, marks)
		}
	}
	tail := NewTail()
	tail.Add(&Document{Body: body})
	if !tail.satisfies(0, q.patterns) {
		t.Fatalf("%q matches %q (exact: %v), but the index would not find it: %x in %x", query, body, exact, q.patterns, tail.terms)
	}
	return true
}

func TestTermsFindWhatMatches(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 2))
	matched := 0
	for range 100_000 {
		body := randomText(rng, 30)
		query := randomText(rng, 4)
		if r := []rune(body); rng.IntN(2) == 0 {
			from := rng.IntN(len(r))
			query = string(r[from : from+rng.IntN(len(r)-from)+1])
		}
		if checkTerms(t, body, query, rng.IntN(2) == 0) {
			matched++
		}
	}
	if matched < 10_000 {
		t.Errorf("only %d queries matched: the test shows little", matched)
	}
}

func FuzzTermsFindWhatMatches(f *testing.F) {
	f.Add("see example.org/a_page", "org/a", false)
	f.Add("東京都に住む", "京都", true)
	f.Fuzz(func(t *testing.T, body, query string, exact bool) { checkTerms(t, body, query, exact) })
}

func BenchmarkTerms(b *testing.B) {
	for name, body := range map[string]string{
		"English": "I have just deployed the new version to staging, could somebody look at the dashboard please?",
		"Russian": "Я только что выложил новую версию, может кто-нибудь посмотреть на графики?",
		"Chinese": "我刚刚把新版本部署到测试环境，有人可以看一下仪表盘吗？",
	} {
		b.Run(name, func(b *testing.B) {
			var t Text
			var terms []term
			for b.Loop() {
				t.Set(body)
				terms = t.terms(terms[:0])
			}
		})
	}
}

// TestLettersAreWords: the short way through ordinary words gives what the general rules give.
func TestLettersAreWords(t *testing.T) {
	rng := rand.New(rand.NewPCG(3, 3))
	short := 0
	for range 20_000 {
		var b strings.Builder
		for range 1 + rng.IntN(8) {
			if rng.IntN(4) == 0 {
				b.WriteByte("aZ09"[rng.IntN(4)])
			} else {
				b.WriteRune(rune(0x80 + rng.IntN(0x800-0x80)))
			}
		}
		s := b.String()
		var quick, general Text
		if !quick.addLetters(s, 0, len(s)) {
			continue
		}
		short++
		for it := words.FromString(s); it.Next(); {
			general.addSegment(s, it.Start(), it.End())
		}
		if !slices.Equal(quick.words, general.words) || string(quick.folded) != string(general.folded) {
			t.Fatalf("%q: %v %q, and by the rules %v %q", s, quick.words, quick.folded, general.words, general.folded)
		}
	}
	if short < 1000 {
		t.Errorf("only %d of the texts went the short way", short)
	}
}
