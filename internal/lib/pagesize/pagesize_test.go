package pagesize

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"
)

func TestOfIsNotTooLow(t *testing.T) {
	type item struct {
		Text  string
		Data  json.RawMessage
		Marks [][2]int
		Named map[string]any
		Next  *item
	}
	for _, text := range []string{"plain", "\x01", "\n", `"\`, "\u2028\u2029", "\U0001F375"} {
		long := strings.Repeat(text, 1000)
		v := &item{Text: long, Data: []byte(`"` + strings.Repeat("x", 1000) + `"`), Marks: slices.Repeat([][2]int{{10000, 10001}}, 10), Named: map[string]any{"a": long}, Next: &item{Text: long}}
		encoded, err := json.Marshal(v)
		if got := Of(v); err != nil || got < len(encoded) || got > len(encoded)*11/10 {
			t.Errorf("%q: estimated %d for %d bytes, %v", text, got, len(encoded), err)
		}
	}
}

func TestAround(t *testing.T) {
	const third = Max / 3
	for _, c := range []struct {
		name             string
		sizes            []int
		anchor, from, to int
	}{
		{"empty", nil, 0, 0, 0},
		{"all fit", []int{1, 1, 1}, 1, 0, 3},
		{"from the start", []int{third, third, third, third}, 0, 0, 3},
		{"from the end", []int{third, third, third, third}, 4, 1, 4},
		{"both sides", []int{third, third, third, third, third}, 2, 1, 4},
		{"one item above the bound", []int{1, 2 * Max, 1}, 1, 1, 2},
		{"no item is skipped", []int{1, Max, 1, 1}, 2, 2, 4},
	} {
		if from, to := Around(len(c.sizes), c.anchor, func(i int) int { return c.sizes[i] }); from != c.from || to != c.to {
			t.Errorf("%s: %d to %d, want %d to %d", c.name, from, to, c.from, c.to)
		}
	}
}
