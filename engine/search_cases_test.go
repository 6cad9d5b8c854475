package engine_test

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"unicode"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/features/accounts"
	"github.com/klatch-chat/klatch/internal/features/rooms"
	"github.com/klatch-chat/klatch/internal/features/search"
	"github.com/klatch-chat/klatch/internal/testenv"
)

// TestSearchPastedText: what people paste from a terminal is found by its own words.
func TestSearchPastedText(t *testing.T) {
	t.Parallel()
	n := openNode(t)
	ada := n.AddUser("ada")
	hall := n.AddRoom("hall", ada)
	long := strings.Repeat("one more word, ", 9) + "and the end"
	texts := []string{"git push --force", "exit code -1", "error in: main", "a => b", "5 €", "<a on:click={go}>", "first line\n\tsecond line", long}
	for _, text := range append([]string{"git push", "exit code 1", "rm -rf", "rm it"}, texts...) {
		n.AddPost(ada, hall, text)
	}
	for _, text := range texts {
		n.finds(ada, text, text)
	}
	n.finds(ada, "=>", "a => b")
	n.finds(ada, "€", "5 €")
	n.finds(ada, "-rf", "rm -rf")
	n.finds(ada, "rm -rf", "rm it")
	page, err := search.Messages(t.Context(), n.Engine, ada, search.SearchRequest{Text: "rm -rf -in:hall", Limit: 5})
	if err != nil || !slices.Equal(page.Excluded, []string{"-rf"}) || page.Literal != `rm "-rf" -in:hall` {
		t.Errorf("excluded %q, literal %q: %v", page.Excluded, page.Literal, err)
	}
	n.finds(ada, `rm "-rf"`, "rm -rf")
	n.refusesSearch(ada, strings.Repeat("a ", 201), "too_long")
	n.refusesSearch(ada, "\u200d", "required")
}

func TestSearchFilters(t *testing.T) {
	t.Parallel()
	n := openNode(t)
	ada, bob, cleo := n.AddUser("ada"), n.AddUser("bob"), n.AddUser("cleo")
	hall, ops, garden := n.AddRoom("hall", ada, bob), n.AddRoom("ops", ada, bob), n.AddRoom("garden", cleo)
	vault, _, err := rooms.CreateRoom(t.Context(), n.Engine, cleo, rooms.NewRoom{Name: "safe", Title: "The Vault", Private: true})
	n.ok(err)
	direct, _, err := rooms.DirectRoom(t.Context(), n.Engine, ada, []engine.ID{bob.User})
	n.ok(err)
	rename := func(who *engine.Identity, name string) {
		_, _, _, err := accounts.UpdateMe(t.Context(), n.Engine, who, accounts.ProfileChange{DisplayName: &name})
		n.ok(err)
	}
	rename(bob, "Bob Stone")
	n.AddPost(ada, hall, "a cat")
	n.AddPost(bob, ops, "a dog")
	n.AddPost(bob, direct.ID, "a red car at www.example.org")
	n.AddPost(cleo, garden, "a public cat")
	n.AddPost(cleo, vault.ID, "a secret cat")
	const car = "a red car at www.example.org"

	n.finds(ada, "a -in:ops", car, "a cat")
	n.finds(ada, "a -from:bob", "a cat")
	n.finds(ada, `from:"bob stone"`, car, "a dog")
	n.finds(ada, "from:me OR from:@bob -has:link", "a dog", "a cat")
	n.finds(ada, "in:@bob", car)
	n.finds(bob, `car in:"@ada"`, car)
	n.finds(ada, "in:ops", "a dog")
	n.finds(ada, "during:2000")
	n.finds(ada, "after:2000", car, "a dog", "a cat")
	n.finds(ada, "cat OR dog", "a dog", "a cat")
	n.finds(ada, `dog OR "red car" from:bob`, car, "a dog")
	n.finds(ada, "«red car»", car)
	n.finds(ada, "«car red»")
	n.finds(ada, "has:link", car)
	n.finds(ada, "cat in:*", "a public cat", "a cat")
	n.finds(ada, "cat in:* -in:hall", "a public cat")
	n.finds(ada, "cat in:* OR in:ops", "a public cat", "a cat")
	n.finds(ada, "from:bob -dog", car)
	n.finds(ada, "-from:ada -dog", car)
	n.finds(ada, `in:@bob -"red car"`)
	n.finds(ada, `-"red car"`, "a dog", "a cat")
	n.finds(cleo, `in:"The Vault"`, "a secret cat")

	n.refusesSearch(ada, `in:"The Vault"`, "unknown")
	n.refusesSearch(cleo, "in:@bob", "unknown")
	n.refusesSearch(ada, "cat OR from:bob", "malformed")
	n.refusesSearch(ada, "cat -during:today", "malformed")
	n.refusesSearch(ada, "cat on:3/4/2026", "ambiguous")
	rename(cleo, "Bob Stone")
	n.refusesSearch(ada, `from:"Bob Stone"`, "ambiguous")
}

// ownText makes a text of one script, or of all, with the punctuation and syntax that people mix in.
func ownText(rng *rand.Rand, scripts []*unicode.RangeTable) string {
	between := []string{" ", " ", " ", "", "\n", ", ", "-", " -", "'", ". ", ` "`, "«", "» ", " OR ", " from:", " in:", "++", " => ", "€", "(", ")", "\u200d", "\u0301", "1"}
	script := scripts[rng.IntN(len(scripts))]
	var b strings.Builder
	for range 1 + rng.IntN(6) {
		for range rng.IntN(5) {
			if len(script.R16) > 0 {
				r := script.R16[rng.IntN(len(script.R16))]
				b.WriteRune(rune(r.Lo) + rune(r.Stride)*rng.Int32N(int32((r.Hi-r.Lo)/r.Stride)+1))
			} else {
				r := script.R32[rng.IntN(len(script.R32))]
				b.WriteRune(rune(r.Lo + r.Stride*rng.Uint32N((r.Hi-r.Lo)/r.Stride+1)))
			}
		}
		if b.WriteString(between[rng.IntN(len(between))]); rng.IntN(8) == 0 {
			script = scripts[rng.IntN(len(scripts))]
		}
	}
	return b.String()
}

// TestSearchOwnText: a message is found by its own text in quotes, in every script of Unicode.
func TestSearchOwnText(t *testing.T) {
	t.Parallel()
	n := openNode(t)
	ada := n.AddUser("ada")
	rng := rand.New(rand.NewPCG(5, 6))
	scripts := []*unicode.RangeTable{unicode.P, unicode.S, unicode.N}
	for _, name := range slices.Sorted(maps.Keys(unicode.Scripts)) {
		scripts = append(scripts, unicode.Scripts[name])
	}
	hall, asked := n.AddRoom("hall", ada), 0
	for range testenv.Rounds(1000, 3000) {
		text := ownText(rng, scripts)
		visible := strings.ContainsFunc(text, func(r rune) bool { return unicode.In(r, unicode.Lo, unicode.Ll, unicode.Lu, unicode.N, unicode.P) })
		if !visible || strings.ContainsFunc(text, func(r rune) bool { return unicode.IsControl(r) && r != '\n' }) {
			continue
		}
		m := n.AddPost(ada, hall, text)
		for _, quotes := range []string{`"%s"`, "“%s”"} {
			if !slices.Contains(n.found(ada, fmt.Sprintf(quotes, text)), m.Body) {
				t.Fatalf("%+q is not found by its own text in %s", text, quotes)
			}
		}
		asked++
	}
	if asked < 500 {
		t.Errorf("only %d texts: the test shows little", asked)
	}
}
