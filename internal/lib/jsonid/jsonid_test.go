package jsonid

import (
	"encoding/json"
	"testing"
)

func TestUnmarshal(t *testing.T) {
	for text, want := range map[string]ID{`"ann"`: "ann", `"42"`: "42", `42`: "42", `-7`: "-7", `9007199254740993`: "9007199254740993", `null`: ""} {
		var got ID
		if err := json.Unmarshal([]byte(text), &got); err != nil || got != want {
			t.Errorf("%s: %q, %v; want %q", text, got, err, want)
		}
	}
	for _, text := range []string{`4.2`, `42.0`, `4e2`, `true`, `[1]`, `{}`} {
		var got ID
		if json.Unmarshal([]byte(text), &got) == nil {
			t.Errorf("%s was read as %q", text, got)
		}
	}
}
