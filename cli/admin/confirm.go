package admin

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"net/url"
	"reflect"
	"strings"

	"github.com/urfave/cli/v2"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/feature"
	"github.com/klatch-chat/klatch/internal/lib/terminal"
)

// destroyFlags are the flags of commands that cannot be undone.
func destroyFlags() []cli.Flag {
	return []cli.Flag{
		&cli.BoolFlag{Name: "dry-run", Usage: "only show what would be done"},
		&cli.BoolFlag{Name: "yes", Usage: "do not ask"},
	}
}

// confirm reports whether to execute a command that cannot be undone. It returns false for
// --dry-run, and an error if nobody has confirmed.
func (e *adminCommand) confirm(format string, args ...any) (bool, error) {
	return e.confirmWarning(fmt.Sprintf(format, args...), "")
}

// confirmWarning is confirm with sentences that say what follows. Without any, it says that there is no way back.
func (e *adminCommand) confirmWarning(what, warning string) (bool, error) {
	what = terminal.Printable(what)
	warning = terminal.Printable(warning)
	if e.Bool("dry-run") {
		_, err := fmt.Fprintln(e.App.ErrWriter, strings.TrimSuffix("would "+what+". "+warning, ". "))
		return false, err
	}
	if e.Bool("yes") {
		return true, nil
	}
	if terminal.Of(e.App.Reader) == nil {
		advice := "It cannot be undone: add"
		if warning != "" {
			advice = warning + " Add"
		}
		return false, terminal.UsageErrorf(e.Context, "this would %s. %s --yes, or --dry-run to see what would happen", what, advice)
	}
	question := strings.ToUpper(what[:1]) + what[1:] + "? " + cmp.Or(warning, "This cannot be undone.")
	if err := terminal.Confirm(e.Context, question); err != nil {
		return false, err
	}
	return true, nil
}

// confirmFeature is confirm for a declared command, whose request has a target and an input. It first asks the node,
// so that neither a dry run nor a question approves a mistyped name.
func (e *adminCommand) confirmFeature(op *feature.Operation, t target, input, typed map[string]any) (bool, error) {
	what := op.Confirm(typed)
	if !e.Bool("dry-run") && (what == "" || e.Bool("yes")) {
		return true, nil
	}
	if op.Output != nil {
		if preview, ok := reflect.New(op.Output).Interface().(feature.Preview); ok {
			if err := e.loadPreview(op, t, input, preview); err != nil {
				return false, err
			}
			return e.confirmWarning(what, preview.Warning())
		}
	}
	for _, named := range lookups(op, t, typed) {
		_, err := e.node.call(e.Context.Context, "GET", named, nil)
		var refusal *nodeRefusal
		if errors.As(err, &refusal) && refusal.code == engine.CodeForbidden && op.Access == feature.Moderate {
			break // a moderator may act on accounts that they cannot fetch
		}
		if err != nil {
			return false, err
		}
	}
	return e.confirmWarning(cmp.Or(what, e.Command.Usage), op.Warning)
}

func (e *adminCommand) loadPreview(op *feature.Operation, t target, input map[string]any, into feature.Preview) error {
	input = maps.Clone(input)
	input["dry_run"] = true
	response, err := e.node.call(e.Context.Context, op.Method, t.query(t.search), input)
	if err != nil {
		return err
	}
	return decode(response, into)
}

// lookups returns reads that fail if a room, an account or another object of a command does not exist.
func lookups(op *feature.Operation, t target, typed map[string]any) []target {
	var reads []target
	if object := op.Object(); object != "" {
		reads = append(reads, objectOf(op, t, object))
	}
	if room, ok := typed["room"].(string); ok {
		_, err := engine.ParseID(room)
		mayBeDeleted := err == nil && strings.HasSuffix(op.Path, "/hold") // a hold outlasts its room
		if !mayBeDeleted {
			reads = append(reads, resource("room", room))
		}
	}
	if user, ok := typed["user"].(string); ok {
		reads = append(reads, resource("user", user))
	}
	users, _ := typed["users"].([]string)
	for _, user := range users {
		reads = append(reads, resource("user", user))
	}
	return reads
}

// objectOf cuts a command's target after the parameter that names one of its feature's own objects.
func objectOf(op *feature.Operation, t target, parameter string) target {
	before, _, _ := strings.Cut(op.AdminPath(), "{"+parameter+"}")
	id, _, _ := strings.Cut(strings.TrimPrefix(t.path, before), "/")
	object := target{path: before + id, named: t.named[:1]}
	if parameter == "group" { // below /admin, only its people have a route
		return object.part("members").query(url.Values{"limit": {"1"}})
	}
	return object
}
