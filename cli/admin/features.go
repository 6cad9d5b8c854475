package admin

import (
	"cmp"
	"encoding/json"
	"fmt"
	"net/url"
	"reflect"
	"regexp"
	"slices"
	"strings"

	"github.com/urfave/cli/v2"

	"github.com/klatch-chat/klatch/cli/terminal"
	"github.com/klatch-chat/klatch/internal/feature"
	"github.com/klatch-chat/klatch/internal/features"
)

// featureCommands returns a group for each feature that declares commands.
func featureCommands() (groups []*cli.Command) {
	for _, f := range features.All {
		var commands []*cli.Command
		var first string
		for _, op := range f.Operations {
			if op.Command == "" {
				continue
			}
			c, example := featureCommand(f.Name, op)
			if commands = append(commands, c); first == "" {
				first = example
			}
		}
		if commands != nil {
			groups = append(groups, group(f.Name, f.Summary, first, commands...))
		}
	}
	return groups
}

const sampleID = "01K3ZQ3V9XPT7Q2S7ZQX5M8F4D"

// pathArgument returns what the path of a command names, and an example of it.
func pathArgument(op *feature.Operation) (kind, sample string) {
	switch {
	case op.Object() != "":
		return op.Object(), sampleID
	case op.TakesMessage():
		return "message", sampleID
	case op.TakesRoom():
		return "room", "general"
	}
	return "", ""
}

func featureCommand(name string, op feature.Operation) (c *cli.Command, example string) {
	kind, sample := pathArgument(&op)
	c = &cli.Command{Name: op.Command, Usage: strings.ToLower(op.Summary[:1]) + op.Summary[1:], ArgsUsage: strings.ToUpper(kind)}
	for _, p := range op.Parameters() {
		if p.Arg != "" {
			c.ArgsUsage = strings.TrimSpace(c.ArgsUsage + " " + p.Arg)
		} else {
			c.Flags = append(c.Flags, featureFlag(p))
		}
	}
	if op.Confirm != nil {
		c.Flags = append(c.Flags, destroyFlags()...)
	}
	if op.Secret != "" {
		c.Flags = append(c.Flags, quietFlag(op.Secret))
	}
	samples, title := op.Samples, "Example:"
	if len(samples) == 0 {
		samples = []string{sample}
	} else if len(samples) > 1 {
		title = "Examples:"
	}
	c.Description = strings.TrimSpace(op.Help + "\n\n" + title)
	for _, sample := range samples {
		line := strings.TrimSpace(name + " " + op.Command + " " + sample)
		c.Description, example = c.Description+"\n   klatch admin "+line, cmp.Or(example, line)
	}
	return newCommand(c, func(e *adminCommand) error { return e.runFeature(name, &op) }), example
}

var valueName = regexp.MustCompile(`\b[A-Z]+\b`)

func featureFlag(p feature.Parameter) cli.Flag {
	usage := p.Usage
	if at := valueName.FindStringIndex(usage); at != nil && p.Kind != reflect.Bool {
		usage = usage[:at[0]] + "`" + usage[at[0]:at[1]] + "`" + usage[at[1]:]
	}
	switch {
	case p.Kind == reflect.Bool:
		return &cli.BoolFlag{Name: p.Flag, Usage: usage}
	case p.Kind == reflect.Slice:
		return &cli.StringSliceFlag{Name: p.Flag, Usage: usage}
	case p.Kind == reflect.String || isDuration(p):
		return &cli.StringFlag{Name: p.Flag, Usage: usage}
	}
	return &cli.IntFlag{Name: p.Flag, Usage: usage}
}

func isDuration(p feature.Parameter) bool {
	return strings.HasSuffix(p.Field, "_s") || strings.HasSuffix(p.Field, "_ms")
}

func (e *adminCommand) runFeature(name string, op *feature.Operation) error {
	var t target
	args := e.Args().Slice()
	for part := range strings.SplitSeq(op.AdminPath()[1:], "/") {
		if strings.HasPrefix(part, "{") {
			kind, _ := pathArgument(op)
			t, args = t.item(kind, args[0]), args[1:]
		} else {
			t = t.part(url.PathEscape(part))
		}
	}
	if op.Object() != "" {
		t.named[0].list = "klatch admin " + name + " list"
	}
	input, err := e.featureInput(op, args)
	if err != nil {
		return err
	}
	if fields, _ := input.(map[string]any); op.Confirm != nil && (op.Confirm(fields) != "" || e.Bool("dry-run")) {
		if yes, err := e.confirm("%s", cmp.Or(op.Confirm(fields), strings.ToLower(op.Summary[:1])+op.Summary[1:])); err != nil || !yes {
			return err
		}
	}
	response, err := e.node.call(e.Context.Context, op.Method, t, input)
	if err != nil {
		return err
	}
	if op.Output == nil {
		return e.printf("done")
	}
	if err := e.printOutput(op, response); err != nil {
		return err
	}
	return reportedFailure(op, response)
}

// reportedFailure returns the error of a response that is a feature.Outcome.
func reportedFailure(op *feature.Operation, response []byte) error {
	outcome, ok := reflect.New(op.Output).Interface().(feature.Outcome)
	if !ok {
		return nil
	}
	if err := json.Unmarshal(response, outcome); err != nil {
		return fmt.Errorf("read the node's response: %w", err)
	}
	return outcome.Err()
}

// featureInput returns the request's body, from the flags and the arguments after that of the path.
func (e *adminCommand) featureInput(op *feature.Operation, args []string) (any, error) {
	if op.Input == nil {
		return nil, nil
	}
	input := map[string]any{}
	for _, p := range op.Parameters() {
		switch {
		case p.Arg != "":
			if len(args) > 0 {
				input[p.Field], args = args[0], args[1:]
			}
		case !e.IsSet(p.Flag):
		case p.Kind == reflect.Slice:
			input[p.Field] = e.StringSlice(p.Flag)
		case isDuration(p) && p.Optional && slices.Contains([]string{"0", "0s", "off"}, e.String(p.Flag)):
			input[p.Field] = 0
		case isDuration(p):
			d, err := spanFlag(e.Context, p.Flag)
			if err != nil {
				return nil, err
			}
			if input[p.Field] = max(1, seconds(d)); strings.HasSuffix(p.Field, "_ms") {
				input[p.Field] = max(1, d.Milliseconds())
			}
		default:
			input[p.Field] = e.Value(p.Flag)
		}
	}
	return input, nil
}

// printOutput prints a response as a table, as fields, or as JSON.
func (e *adminCommand) printOutput(op *feature.Operation, response []byte) error {
	output := reflect.New(op.Output).Interface()
	table, isTable := output.(feature.Table)
	details, isDetails := output.(feature.Details)
	if !isTable && !isDetails || e.Bool("json") {
		_, err := fmt.Fprintf(terminal.JSONWriter(e.App.Writer), "%s\n", response)
		return err
	}
	if err := json.Unmarshal(response, output); err != nil {
		return fmt.Errorf("read the node's response: %w", err)
	}
	if isDetails {
		server, _, _ := strings.Cut(e.inviteLink(""), "/#")
		return e.printFields(details.Fields(server), op.Secret)
	}
	w := terminal.NewTabwriter(e.App.Writer)
	for _, row := range table.Rows() {
		for i := range row {
			row[i] = terminal.OrDash(terminal.Printable(terminal.Clipped(row[i])))
		}
		fmt.Fprintln(w, strings.Join(row, "\t"))
	}
	return w.Flush()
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
