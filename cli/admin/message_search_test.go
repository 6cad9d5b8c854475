package admin

import (
	"testing"

	"github.com/klatch-chat/klatch/engine"
)

func TestWithMatchedFiles(t *testing.T) {
	r := &engine.SearchResult{
		Message:      engine.Message{Body: "figures", Files: []engine.Attachment{{Name: "a.pdf"}, {Name: "b.txt"}, {Name: "c.pdf"}}},
		MatchedFiles: []int{0, 2},
	}
	for range 2 { // each column of a table asks
		if got, want := withMatchedFiles(r).Body, "[a.pdf] [c.pdf] figures"; got != want {
			t.Errorf("the body is %q, want %q", got, want)
		}
	}
}
