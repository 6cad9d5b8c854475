package features

import (
	"encoding/json"
	"regexp"
	"testing"
)

var validPath = regexp.MustCompile(`^(/rooms/\{room\}(/messages/\{id\})?)?(/[a-z-]+)+$`)

var validAdminPath = regexp.MustCompile(`^/admin(/[a-z-]+)+(/\{[a-z]+\}(/[a-z-]+)*)?$`)

// The protocols can serve only what package feature describes.
func TestDeclarations(t *testing.T) {
	for _, op := range Operations() {
		_, created := Creator(op)
		switch {
		case op.ID == "" || op.Summary == "" || op.Method == "" || op.Run == nil:
			t.Errorf("%s %s needs an ID, a summary, a method and a handler", op.Method, op.Path)
		case op.AdminOnly() && (!validAdminPath.MatchString(op.Path) || op.TakesMessage() || op.Frame != ""):
			t.Errorf("%s: an operation for administrators has no frame, and at most one parameter, which is not {id}", op.ID)
		case op.Object() != "" && !created:
			t.Errorf("%s: no operation at %s creates its object", op.ID, op.Collection())
		case !op.AdminOnly() && !validPath.MatchString(op.Path):
			t.Errorf("%s: the path may begin with /rooms/{room} or /rooms/{room}/messages/{id}, and has no other parameter", op.ID)
		case (op.Input != nil) != json.Valid([]byte(op.Example)):
			t.Errorf("%s: an operation has an Example in JSON if it has an input, and otherwise none", op.ID)
		case op.Input != nil && op.Method == "GET":
			t.Errorf("%s: a GET takes no input", op.ID)
		case op.Input != nil && op.Command != "" && (op.Parameters() == nil || op.Samples == nil):
			t.Errorf("%s: a command with an input needs Samples, and fields with the tag arg or flag", op.ID)
		}
	}
}
