package admin

import (
	"cmp"
	"fmt"
	"maps"
	"net/url"
	"reflect"
	"regexp"
	"slices"
	"strings"

	"github.com/urfave/cli/v2"

	"github.com/klatch-chat/klatch/internal/feature"
	"github.com/klatch-chat/klatch/internal/features"
	"github.com/klatch-chat/klatch/internal/lib/terminal"
)

// declared reserves a place in the help for a command or group that a feature declares.
func declared(name string) *cli.Command { return &cli.Command{Name: name} }

// withDeclared adds the commands of features to klatch admin. A new group comes before retention, and a
// command without a reserved place at the end of its group.
func withDeclared(admin *cli.Command) *cli.Command {
	for _, f := range features.All {
		for _, op := range f.Operations {
			if op.Command == "" {
				continue
			}
			name, parent := f.Name, admin
			if other, command, found := strings.Cut(op.Command, " "); found {
				name, op.Command = other, command
			}
			c, example := featureCommand(name, op)
			if name != "" {
				if parent = admin.Command(name); parent == nil || parent.Action == nil {
					parent = group(name, f.Summary, example)
					place(admin, parent)
				}
			}
			place(parent, c)
		}
	}
	return admin
}

func place(parent, c *cli.Command) {
	if i := slices.IndexFunc(parent.Subcommands, func(o *cli.Command) bool { return o.Name == c.Name && o.Action == nil }); i >= 0 {
		parent.Subcommands[i] = c
	} else if i := slices.Index(parent.Subcommands, parent.Command("retention")); i >= 0 {
		parent.Subcommands = slices.Insert(parent.Subcommands, i, c)
	} else {
		parent.Subcommands = append(parent.Subcommands, c)
	}
}

// pathArguments returns the parameters of a command's path, each with its Arg and Noun.
func pathArguments(op *feature.Operation) []feature.Parameter {
	list := op.PathParams(op.AdminPath())
	for i, p := range list {
		if list[i].Noun = cmp.Or(p.Noun, p.Name); p.Name == "id" {
			list[i].Noun = "message"
		}
		list[i].Arg = cmp.Or(p.Arg, strings.ToUpper(list[i].Noun))
	}
	return list
}

func featureCommand(name string, op feature.Operation) (c *cli.Command, example string) {
	c = &cli.Command{Name: op.Command, Usage: cmp.Or(op.Usage, strings.ToLower(op.Summary[:1])+op.Summary[1:])}
	if op.Paged && !op.Whole {
		c.Flags = listFlags()
	}
	sample := ""
	for _, p := range slices.Concat(pathArguments(&op), op.QueryParams(), op.InputParams()) {
		if p.Arg != "" {
			c.ArgsUsage = strings.TrimSpace(c.ArgsUsage + " " + p.Arg)
			sample += " " + cmp.Or(map[string]string{"ROOM": "general", "USER": "ada"}[p.Arg], "01K3ZQ3V9XPT7Q2S7ZQX5M8F4D")
		} else if p.Flag != "" {
			c.Flags = append(c.Flags, featureFlag(p))
		}
	}
	if op.Confirm != nil {
		c.Flags = append(c.Flags, destroyFlags()...)
	}
	if op.Secret != "" {
		c.Flags = append(c.Flags, &cli.BoolFlag{Name: "quiet", Aliases: []string{"q"}, Usage: "print the " + op.Secret + " and nothing else"})
	}
	samples, title := op.Samples, "Example:"
	if len(samples) == 0 {
		samples = []string{strings.TrimSpace(sample)}
	} else if len(samples) > 1 {
		title = "Examples:"
	}
	c.Description = strings.TrimSpace(op.Help + "\n\n" + title)
	for _, sample := range samples {
		if !strings.Contains(sample, "klatch admin") { // otherwise it is a whole line
			line := strings.TrimSpace(name + " " + op.Command + " " + sample)
			sample, example = "klatch admin "+line, cmp.Or(example, line)
		}
		c.Description += "\n   " + sample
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
	case p.Kind == reflect.Int && !isDuration(p):
		return &cli.IntFlag{Name: p.Flag, Usage: usage, DefaultText: p.Default}
	}
	return &cli.StringFlag{Name: p.Flag, Usage: usage, DefaultText: p.Default}
}

func isDuration(p feature.Parameter) bool {
	return strings.HasSuffix(p.Name, "_s") || strings.HasSuffix(p.Name, "_ms")
}

func (e *adminCommand) runFeature(name string, op *feature.Operation) error {
	args := e.Args().Slice()
	path, err1 := e.typed(pathArguments(op), &args)
	query, err2 := e.typed(op.QueryParams(), &args)
	input, err3 := e.typed(op.InputParams(), &args)
	if err := cmp.Or(err1, err2, err3); err != nil {
		return err
	}
	written := maps.Clone(path) // Prepare may replace names with IDs
	if op.Prepare != nil {
		prepared := input
		if op.Input == nil {
			prepared = path
		}
		if err := op.Prepare(prepared); err != nil {
			return terminal.UsageErrorf(e.Context, "%w", err)
		}
	}
	typed := maps.Clone(input)
	maps.Copy(typed, written)
	maps.Copy(typed, query)
	t := featureTarget(name, op, path, typed)
	if op.Confirm != nil {
		yes, err := e.confirmFeature(op, t, input, typed)
		if err != nil {
			return err
		}
		if !yes && op.DeletesMessagesOf != "" {
			return e.countContent(purgeRequest{User: username(fmt.Sprint(typed[op.DeletesMessagesOf])), DryRun: true})
		}
		if !yes {
			return nil
		}
	}
	var body any
	if op.Input != nil {
		body = input
	}
	if op.Output != nil {
		return e.printOutput(op, t, body)
	}
	var values []string
	for name, value := range typed {
		values = append(values, "{"+name+"}", fmt.Sprint(value))
	}
	return e.change(op.Method, t.query(t.search), body, "%s", strings.NewReplacer(values...).Replace(cmp.Or(op.Done, "done")))
}

// featureTarget returns the path and the query of a command's request.
func featureTarget(name string, op *feature.Operation, path, typed map[string]any) target {
	t, args := target{single: !op.Paged, search: url.Values{}}, pathArguments(op)
	for part := range strings.SplitSeq(op.AdminPath()[1:], "/") {
		if !strings.HasPrefix(part, "{") {
			t = t.part(part)
			continue
		}
		if t = t.item(args[0].Noun, fmt.Sprint(path[args[0].Name])); args[0].Name == op.Object() {
			t.named[len(t.named)-1].name = fmt.Sprint(typed[args[0].Name])
			t.named[len(t.named)-1].list = "klatch admin " + name + " list"
		}
		args = args[1:]
	}
	for _, p := range op.QueryParams() {
		if value, given := typed[p.Name]; given && value != "" {
			if t.search.Set(p.Name, fmt.Sprint(value)); p.Noun != "" {
				t = t.naming(p.Noun, fmt.Sprint(value))
			}
		}
	}
	return t
}

// typed returns the values of the parameters that the command line has. It consumes arguments.
func (e *adminCommand) typed(params []feature.Parameter, args *[]string) (map[string]any, error) {
	values := map[string]any{}
	for _, p := range params {
		switch {
		case p.Arg != "" && p.Kind == reflect.Slice:
			values[p.Name] = *args
			*args = nil
		case p.Arg != "" && len(*args) > 0:
			values[p.Name], *args = (*args)[0], (*args)[1:]
		case p.Flag == "" || !e.IsSet(p.Flag):
		case p.Kind == reflect.Slice:
			values[p.Name] = e.StringSlice(p.Flag)
		case isDuration(p) && p.Optional && slices.Contains([]string{"0", "0s", "off"}, e.String(p.Flag)):
			values[p.Name] = 0
		case isDuration(p):
			d, err := spanFlag(e.Context, p.Flag)
			if err != nil {
				return nil, err
			}
			if values[p.Name] = max(1, seconds(d)); strings.HasSuffix(p.Name, "_ms") {
				values[p.Name] = max(1, d.Milliseconds())
			}
		default:
			values[p.Name] = e.Value(p.Flag)
		}
	}
	return values, nil
}
