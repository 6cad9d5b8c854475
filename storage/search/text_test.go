package search

import (
	"hash/crc32"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"unicode"
	"unicode/utf16"
	"unicode/utf8"

	"golang.org/x/text/unicode/norm"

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
		c, w.Or = strings.CutPrefix(c, "OR ")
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
		{"a red dog", "red|cat|OR dog", "red|dog"},
		{"a red cow", "red|cat|OR dog", ""},
		{"😀 after emoji", "after", "after"},
		{"v2.7.0 is out", "2.7", "2.7"},
		{"v2.7.0 is out", "v2.7", "v2.7"},
		{"nothing", "!?", ""},

		// Symbols that are typed must match, but not the punctuation of a sentence.
		{"I like C++, not C", "C++", "C++"},
		{"C is cool + cheap", "C++", ""},
		{"C# and C++", "c#", "C#"},
		{"Ｃ＃ in wide letters", "C#", "Ｃ＃"},
		{"on ASP.NET now", ".NET", ".NET"},
		{"the net. Net profit", ".NET", ""},
		{"a bug, see #bug", "#bug", "#bug"},
		{"bob, and @bob", "@bob", "@bob"},
		{"a+b", "a+b", "a+b"},
		{"a b", "a+b", ""},
		{"f = () => 1", "=>", "=>"},
		{"a = > b", "=>", ""},
		{"x => y", `"x => y"`, "x => y"},
		{"x y", `"x => y"`, ""},
		{"it is 5€ now", "€", "€"},
		{"it is $5 now", "€", ""},
		{"a → b", "→", "→"},
		{"thanks :)", ":)", ":)"},
		{"why?", "?", "?"},
		{"why not", "why?|?", "why"},
		{"hello world", `"(hello, world!)"`, "hello world"},
		{"你好 世界", "你好，世界", "你好 世界"},
		{"run **deploy** now", "deploy", "deploy"},
		{"the deployment", "deploy*", "deployment"},
		{"the deployment", "+deploy", "deployment"},
		{"the deployment", "`deployment`", "deployment"},
		{"budget.pdf", "*.pdf", ".pdf"},
		{"see [our docs](https://example.org/a) now", `"our docs now"`, "our docs](https://example.org/a) now"},
		{"see [our docs](https://example.org/a) now", `"docs example"`, ""},
		{"get_user_name()", "UserName", "user_name"},
		{"getUserName()", "get_user_name", "getUserName"},
		{"1 vote", "+1", ""},
		{"call foo(1)", "foo()", "foo("},

		// Parts of words, in any company.
		{"v1.2.3", "1.2.3", "1.2.3"},
		{"1-2-3", "1.2.3", ""},
		{"pay INV4711 now", "4711", "4711"},
		{"see “getUserName”", "UserName", "UserName"},
		{"größeDerDatei", "datei", "Datei"},
		{"klatch™ rocks", `"klatch"`, "klatch"},
		{"3f9a2c7b1d0e", "7b1", ""},

		// Other spellings.
		{"I don't know", "dont", "don't"},
		{"I don’t know", `"dont know"`, "don’t know"},
		{"I don´t know", "don't", "don´t"},
		{"I dont know", "don't", "dont"},
		{"the Wi-Fi is down", "wifi", "Wi-Fi"},
		{"the wifi is down", "Wi-Fi", "wifi"},
		{"COVID-19", "covid19", "COVID-19"},
		{"2026-12-25", "20261225", ""},
		{"Herr Müller", "mueller", "Müller"},
		{"Herr Mu\u0308ller", "mueller", "Mu\u0308ller"},
		{"der Herr Müller ist da", `"herr mueller ist"`, "Herr Müller ist"},
		{"Herr Mueller", "Müller", "Mueller"},
		{"Århus", "aarhus", "Århus"},
		{"trust me", "true", ""},
		{"👍🏽", "👍", "👍🏽"},
		{"👍", "👍🏽", "👍"},

		// Other forms.
		{"the server", "servers", "server"},
		{"the server", `"servers"`, ""},
		{"a library", "libraries", "library"},
		{"the libraries", "library", "libraries"},
		{"it stopped", "stops", "stopped"},
		{"we deployed", "deploying", "deployed"},
		{"I hope so", "hoping", "hope"},
		{"a new one", "news", ""},
		{"a category", "cats", ""},
		{"новая книга", "книги", "книга"},
		{"الكتاب هنا", "كتاب", "الكتاب"},
		{"والكتاب هنا", "كتاب", "والكتاب"},
		{"كتاب هنا", "الكتاب", "كتاب"},
		{"הספר כאן", "ספר", "הספר"},
		{"ספר כאן", "הספר", "ספר"},
		{"מלכים", "מלך", "מלכים"},
		{"مدرسة", "مدرسه", "مدرسة"},
		{"كتاب", "کتاب", "كتاب"},
		{"على", "علی", "على"},
		{"١٢٣", "123", "١٢٣"},
		{"123", "۱۲۳", "123"},
		{"१२३", "123", "१२३"},
		{"\u095Bरूर", "जरूर", "\u095Bरूर"},
		{"जरूर", "ज\u093Cरूर", "जरूर"},
		{"हिन्दी", "हिंदी", "हिन्दी"},
		{"धन्यवाद", "धन", "धन्यवाद"},
	} {
		marked, ok := find(c.body, strings.Split(c.query, "|")...)
		if got := strings.Join(marked, "|"); got != c.marked || ok != (c.marked != "") {
			t.Errorf("%q in %q: %q, %v; want %q", c.query, c.body, got, ok, c.marked)
		}
		for _, w := range parse(strings.Split(c.query, "|")) {
			checkTerms(t, c.body, w.Text, w.Exact)
		}
	}
}

// alphabet has what texts are made of: letters with and without accents, scripts without spaces,
// marks, signs, capitals in the middle.
var alphabet = []rune("aabcdeABCé\u0301ßøбвё京都東がか\u3099서울ไทยा.,_-' /'’🎉👩\u200d💻123ａ  ü+#€™الהन्ज़١\u200b")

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
	tail := NewTail()
	tail.Add(&Document{Body: body})
	if !ok {
		without := Compile(&engine.SearchQuery{All: true, Words: []engine.SearchWords{{Text: query, Exact: exact, Not: true}}})
		if !tail.satisfies(0, without.conditions) {
			t.Fatalf("%q does not match %q (exact: %v), but the index would leave it out", query, body, exact)
		}
		return false
	}
	size := len(utf16.Encode([]rune(body)))
	for i, m := range marks {
		if m[0] >= m[1] || m[1] > size || i > 0 && m[0] <= marks[i-1][1] {
			t.Fatalf("%q in %q: marks %v", query, body, marks)
		}
	}
	if !tail.satisfies(0, q.conditions) {
		t.Fatalf("%q matches %q (exact: %v), but the index would not find it: %v in %x", query, body, exact, q.conditions, tail.terms.terms)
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
	f.Add("see [our docs](https://example.org/a) now", "docs now", true)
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
			var terms termList
			for b.Loop() {
				t.Set(body)
				terms.reset()
				terms.addText(&t)
			}
		})
	}
}

func TestLanguages(t *testing.T) {
	for _, c := range []struct {
		language, query, body string
		found                 bool
	}{
		{"de-AT", "Häuser", "das Haus", true},
		{"de", "Rechnungen", "die Rechnung", true},
		{"de", "servers", "a server", true},
		{"", "Häuser", "das Haus", false},
		{"", "corner", "corn", false},
		{"fr", "chevaux", "un cheval", true},
		{"es", "canciones", "la canción", true},
		{"it", "libri", "il libro", true},
		{"nl", "boeken", "het boek", true},
		{"pt_BR", "livros", "o livro", true},
		{"tlh", "servers", "a server", true},
	} {
		q := Compile(&engine.SearchQuery{Language: c.language, Words: parse([]string{c.query})})
		if _, found := q.Match(&engine.Message{Body: c.body}); found != c.found {
			t.Errorf("%s: %q finds %q: %v", c.language, c.query, c.body, found)
		}
	}
}

func TestMatchFiles(t *testing.T) {
	m := &engine.Message{Body: "for the board", Files: []engine.Attachment{
		{Name: "notes.txt"}, {Name: "budget-2026.pdf"}, {Name: "IMG_0042.jpg", Description: "a red car"},
	}}
	for query, want := range map[string][]int{
		"budget": {1}, "budget-2026.pdf": {1}, ".pdf": {1}, "board|budget|notes": {0, 1}, `"red car"`: {2}, "0042": {2},
		"board": {}, "board|-budget": nil, `"jpg a"`: nil, "budget|absent": nil,
	} {
		_, files, ok := Compile(&engine.SearchQuery{Words: parse(strings.Split(query, "|"))}).MatchFiles(m)
		if ok != (want != nil) || !slices.Equal(files, want) {
			t.Errorf("%s: %v, %v; want %v", query, files, ok, want)
		}
	}
}

// TestCostOfSymbols: matches in a text without words count, so that a search ends its page, and they are
// not all marked.
func TestCostOfSymbols(t *testing.T) {
	const clauses, symbols = 200, 8000
	q := Compile(&engine.SearchQuery{Words: parse(slices.Repeat([]string{"="}, clauses))})
	marks, ok := q.Match(&engine.Message{Body: strings.Repeat("= ", symbols)})
	if !ok || len(marks) != maxSpans || len(q.spans) > maxSpans+clauses || q.Cost < clauses*symbols {
		t.Errorf("found: %v, with %d marks of %d spans, at a cost of %d", ok, len(marks), len(q.spans), q.Cost)
	}
}

func TestHasLink(t *testing.T) {
	for text, want := range map[string]bool{
		"https://example.org": true, "see HTTP://example.org": true, "www.example.org": true, "(WWW.пример.рф)": true,
		"见www.example.org": true, "mailto:ada@example.org": true, "[a](www.example.org)": true, "<https://example.org>": true,
		"awww.so nice": false, "www.": false, "www. example": false, "https://": false, "http: the protocol": false,
		"example.org": false, "ftp://example.org": false, "": false,
	} {
		if hasLink(text) != want {
			t.Errorf("%q has a link: %v", text, !want)
		}
	}
}

// TestLettersOfLibraries fails when a new version of a library compares Arabic or Hindi letters in another
// way. Then stored indexes are wrong: raise searchVersion in package storage, and note the new sum here.
func TestLettersOfLibraries(t *testing.T) {
	var all []rune
	for r := rune(0); r < 0x100; r++ {
		all = append(all, 0x600+r, ' ', 'न', 0x900+r%0x80, 'क', ' ')
	}
	var text Text
	text.Set(string(all))
	if sum := crc32.ChecksumIEEE(text.folded); sum != 0x4bfb2636 {
		t.Errorf("the sum is %#x", sum)
	}
}

// TestUnicodeVersion fails when Go or golang.org/x/text learn new letters, which stored indexes have skipped as
// symbols. Raise searchVersion in package storage, and note the new version here.
func TestUnicodeVersion(t *testing.T) {
	const indexed = "17.0.0"
	if unicode.Version != indexed || norm.Version != indexed {
		t.Errorf("Go has Unicode %s, and package norm %s", unicode.Version, norm.Version)
	}
}

// TestShortWay: the short way through ordinary words gives what adding each character gives.
func TestShortWay(t *testing.T) {
	rng := rand.New(rand.NewPCG(4, 4))
	var quick Text
	for range 20_000 {
		s := norm.NFKC.String(randomText(rng, 30) + " ab вё " + string(0x80+rng.Int32N(0x780)) + randomText(rng, 5))
		quick.Set(s)
		var slow Text
		for i, r := range s {
			slow.add(letters(), r, i, i+utf8.RuneLen(r))
		}
		slow.endWord()
		slow.addCompounds()
		slow.hideAddresses()
		if string(quick.folded) != string(slow.folded) || len(quick.forms) != len(slow.forms) ||
			norm.NFKC.QuickSpanString(s) == len(s) && !slices.Equal(quick.words, slow.words) {
			t.Fatalf("%+q: %+q %v, and one by one %+q %v", s, quick.folded, quick.words, slow.folded, slow.words)
		}
	}
}

// TestNormalForms: a text has the same words, however its characters are composed.
func TestNormalForms(t *testing.T) {
	rng := rand.New(rand.NewPCG(3, 3))
	var composed, decomposed Text
	for range 20_000 {
		r := make([]rune, 1+rng.IntN(8))
		for i := range r {
			r[i] = 'A' + rng.Int32N([]rune{60, 0x600, 0xE00, 0x2000 - 'A'}[rng.IntN(4)])
		}
		s := norm.NFKC.String(string(r))
		composed.Set(s)
		decomposed.Set(norm.NFD.String(s))
		if string(composed.folded) != string(decomposed.folded) || len(composed.words) != len(decomposed.words) {
			t.Fatalf("%+q: %+q, and decomposed %+q", s, composed.folded, decomposed.folded)
		}
	}
}
