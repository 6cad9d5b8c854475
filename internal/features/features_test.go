package features

import (
	"encoding/json"
	"regexp"
	"testing"
)

var validPath = regexp.MustCompile(`^(/rooms/\{room\}(/messages/\{id\})?)?(/[a-z-]+)+$`)

// The protocols can serve only what package feature describes.
func TestDeclarations(t *testing.T) {
	for _, op := range Operations() {
		switch {
		case op.ID == "" || op.Summary == "" || op.Method == "" || op.Run == nil:
			t.Errorf("%s %s needs an ID, a summary, a method and a handler", op.Method, op.Path)
		case !validPath.MatchString(op.Path):
			t.Errorf("%s: the path may begin with /rooms/{room} or /rooms/{room}/messages/{id}, and has no other parameter", op.ID)
		case (op.Input != nil) != json.Valid([]byte(op.Example)):
			t.Errorf("%s: an operation has an Example in JSON if it has an input, and otherwise none", op.ID)
		case op.Input != nil && (op.Command != "" || op.Method == "GET"):
			t.Errorf("%s: a command or a GET takes no input", op.ID)
		}
	}
}
