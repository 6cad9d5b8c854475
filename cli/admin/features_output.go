package admin

import (
	"encoding/json"
	"fmt"
	"reflect"
	"slices"
	"strings"

	"github.com/klatch-chat/klatch/internal/feature"
	"github.com/klatch-chat/klatch/internal/lib/terminal"
	"github.com/klatch-chat/klatch/internal/node/control"
)

// printOutput sends the request of a declared command, and prints the response as a table, as fields,
// or as JSON.
func (e *adminCommand) printOutput(op *feature.Operation, t target, body any) error {
	kind := op.Output
	if op.Text != nil {
		kind = reflect.TypeOf(op.Text).Elem()
	}
	output := reflect.New(kind).Interface()
	if _, isTable := output.(feature.Table); isTable && !e.Bool("json") {
		return e.printTable(t, kind)
	}
	if next, _ := kind.FieldByName("Next"); op.Method == "GET" && next.Type == reflect.TypeFor[*string]() && e.Bool("json") {
		return e.writeItems(terminal.JSONWriter(e.App.Writer), t) // a feature.List or WholeList
	}
	response, err := e.node.call(e.Context.Context, op.Method, t.query(t.search), body)
	if err != nil {
		return err
	}
	if err := decode(response, output); err != nil {
		return err
	}
	if details, ok := output.(feature.Details); ok && !e.Bool("json") {
		err = e.printFields(details.Fields(e.serverURL()), op.Secret)
	} else {
		_, err = fmt.Fprintf(terminal.JSONWriter(e.App.Writer), "%s\n", response)
	}
	if outcome, ok := output.(feature.Outcome); ok && err == nil {
		return outcome.Err()
	}
	return err
}

// printTable prints a list whose pages are of a type that implements feature.Table.
func (e *adminCommand) printTable(list target, kind reflect.Type) error {
	var columns []terminal.Column[[]string]
	for i, title := range reflect.New(kind).Interface().(feature.Table).Rows()[0] {
		columns = append(columns, terminal.Column[[]string]{Title: title, Cell: func(row *[]string) string { return (*row)[i] }})
	}
	return writeTable(e, list, columns, func(p *page) ([][]string, error) {
		table := reflect.New(kind).Interface().(feature.Table)
		err := json.Unmarshal(p.raw, table)
		return table.Rows()[1:], err
	})
}

func (e *adminCommand) printFields(fields []string, secret string) error {
	for field := range slices.Chunk(fields, 2) {
		if field[0] == secret && e.Bool("quiet") {
			_, err := fmt.Fprintln(e.App.Writer, terminal.Printable(field[1]))
			return err
		}
	}
	return terminal.WriteFields(e.App.Writer, fields...)
}

// serverURL returns the URL of the node's page without a slash at the end; "" if the node does not say.
func (e *adminCommand) serverURL() string {
	if e.node.local == nil {
		return e.node.rest.URL
	}
	var node control.NodeFacts
	if e.node.local.Get("/node", &node) != nil {
		return ""
	}
	server, _, _ := strings.Cut(node.InviteURL, "/#")
	return server
}
