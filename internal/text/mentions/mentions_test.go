package mentions

import (
	"encoding/json"
	"math/rand/v2"
	"os"
	"slices"
	"strings"
	"testing"
)

// TestNamesIn reads the table that the browser client's parser is tested by too:
// whom the server calls is whom the page marks.
func TestNamesIn(t *testing.T) {
	data, err := os.ReadFile("testdata/mentions.json")
	if err != nil {
		t.Fatal(err)
	}
	var cases []struct {
		Body  string
		Names []string
	}
	if err := json.Unmarshal(data, &cases); err != nil {
		t.Fatal(err)
	}
	if len(cases) < 50 {
		t.Fatalf("the table has %d cases", len(cases))
	}
	for _, c := range cases {
		if got := Names(c.Body); !slices.Equal(got, c.Names) {
			t.Errorf("%q mentions %q, not %q", c.Body, c.Names, got)
		}
	}
}

// TestPastedTextMentionsNobody reads what the web client makes of random HTML that is full of names.
// web/test/markdown/from-html-property.test.ts writes the file, and fails if it is stale.
func TestPastedTextMentionsNobody(t *testing.T) {
	data, err := os.ReadFile("testdata/pasted.json")
	if err != nil {
		t.Fatal(err)
	}
	var bodies []string
	if err := json.Unmarshal(data, &bodies); err != nil {
		t.Fatal(err)
	}
	if len(bodies) < 100 {
		t.Fatalf("the file has %d bodies", len(bodies))
	}
	for _, body := range bodies {
		if names := Names(body); len(names) > 0 {
			t.Errorf("%q mentions %q", body, names)
		}
	}
}

// FuzzNamesIn looks for bodies that make the parser panic, or invent a name.
func FuzzNamesIn(f *testing.F) {
	for _, s := range []string{"`@a` ```\n@b", "> @a\n- [x](https://a.b/@c \"d\")", "\\@a <https://b/@c>", "1. ```x\n@y``` @z", "## @a\n|`b|@c`|\n|-|\n- [x] ```\n\n@d"} {
		f.Add(s)
	}
	f.Fuzz(func(t *testing.T, body string) {
		for _, name := range Names(body) {
			if !strings.Contains(strings.ToLower(body), "@"+name) {
				t.Errorf("%q does not mention %q", body, name)
			}
		}
		checkSigns(t, body)
	})
}

// checkSigns checks that Signs accounts for every @, and agrees with Names.
func checkSigns(t *testing.T, body string) {
	t.Helper()
	signs, names := Signs(body), Names(body)
	after := strings.Split(body, "@")[1:]
	if len(signs) != len(after) {
		t.Fatalf("%q has %d signs, not %d", body, len(after), len(signs))
	}
	for i, mentions := range signs {
		if !mentions {
			continue
		}
		if len(names) == 0 || !strings.HasPrefix(strings.ToLower(after[i]), names[0]) {
			t.Fatalf("%q: sign %d does not begin the first of %q", body, i, names)
		}
		names = names[1:]
	}
	if len(names) > 0 {
		t.Fatalf("%q: no sign begins %q", body, names)
	}
}

func TestSigns(t *testing.T) {
	parts := strings.Split("@a¦@b¦@c¦@¦ ¦\n¦\n¦\r\n¦`¦```¦> ¦- ¦  ¦[x] ¦## ¦|¦\n|-|\n¦\\¦[¦](¦)¦https://x.test/¦<br>¦<¦>¦](www.x.test/@¦ \"@\")¦mailto:¦**", "¦")
	for seed := range uint64(5000) {
		random := rand.New(rand.NewPCG(seed, 1))
		var body strings.Builder
		for range random.IntN(25) {
			body.WriteString(parts[random.IntN(len(parts))])
		}
		checkSigns(t, body.String())
	}
}

// BenchmarkNames reads usual posts. BenchmarkWorstCases in package markdown has those made to be slow.
func BenchmarkNames(b *testing.B) {
	const answer = "## Plan\n\nThe build is **slow** because `make` runs twice, see https://example.org/ci/41.\n\n" +
		"1. Build:\n   ```sh\n   make test\n   ```\n2. Ship it when the tests have passed\n\n"
	for _, c := range []struct{ name, body string }{
		{"none", "Good morning, who has the key to the meeting room today?"},
		{"short", "Good morning @ada, who has the key to the meeting room today?"},
		{"first", "@ada @grace **please** review [the fix](https://example.org/pull/41) of `parse`, thanks!"},
		{"last", "**Please** review [the fix](https://example.org/pull/41) of `parse`, thanks! @ada @grace"},
		{"long", strings.Repeat(answer, 10) + "What do you think, @ada?"},
	} {
		b.Run(c.name, func(b *testing.B) {
			b.ReportAllocs()
			for b.Loop() {
				Names(c.body)
			}
		})
	}
}
