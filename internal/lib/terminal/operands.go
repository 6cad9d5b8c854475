package terminal

import (
	"slices"
	"strings"

	"github.com/urfave/cli/v2"
)

// Operand is an argument in a command's ArgsUsage: USER, [SESSION] if it is optional,
// user|admin if it is one of several words, USER... if it is the last and may be repeated.
type Operand struct {
	Name     string
	optional bool
	repeats  bool
}

// Operands returns the arguments in a command's ArgsUsage.
func Operands(c *cli.Command) (list []Operand) {
	for word := range strings.FieldsSeq(c.ArgsUsage) {
		name := strings.Trim(word, "[]")
		single, repeats := strings.CutSuffix(name, "...")
		list = append(list, Operand{Name: single, optional: name != word, repeats: repeats})
	}
	return list
}

// file reports whether the argument is a path, not a name that a node knows.
func (o Operand) file() bool { return o.Name == "DIR" || o.Name == "FILE" || o.Name == "BACKUP" }

// Choices returns the words that the argument may be, or none if it is free.
func (o Operand) Choices() []string {
	if words := strings.Split(o.Name, "|"); len(words) > 1 {
		return words
	}
	return nil
}

// named reports whether a word is a valid name, which must fit into the path of a URL.
func (o Operand) named(word string) bool {
	return word != "" && (o.file() || word != "." && word != "..")
}

// CheckArguments checks a command's arguments against its ArgsUsage.
func CheckArguments(c *cli.Context) error {
	operands, usage := Operands(c.Command), strings.TrimRight(commandPath(c)+" [flags] "+c.Command.ArgsUsage, " ")
	words := c.Args().Slice()
	for len(operands) > 0 && len(operands) < len(words) && operands[len(operands)-1].repeats {
		operands = append(operands, operands[len(operands)-1])
	}
	for i, o := range operands {
		if i == len(words) {
			if o.optional {
				break
			}
			if words := o.Choices(); words != nil {
				return UsageErrorf(c, "expected one of %s: %s", strings.Join(words, ", "), usage)
			}
			return UsageErrorf(c, "%s is missing: %s", o.Name, usage)
		}
		if err := o.check(c, words[i]); err != nil {
			return err
		}
	}
	if len(words) > len(operands) {
		return UsageErrorf(c, "%s does not take %q: %s", c.Command.Name, words[len(operands)], usage)
	}
	return nil
}

func (o Operand) check(c *cli.Context, word string) error {
	switch {
	case !o.named(word) && o.file():
		return UsageErrorf(c, "%q is not valid as %s", word, o.Name)
	case !o.named(word):
		return UsageErrorf(c, "%q is not valid as %s: write the id", word, o.Name)
	case o.Choices() != nil && !slices.Contains(o.Choices(), word):
		return UsageErrorf(c, "%q is not one of %s%s", word, strings.Join(o.Choices(), ", "), DidYouMean(word, o.Choices()))
	}
	return nil
}

// NoArguments refuses any arguments.
func NoArguments(c *cli.Context) error {
	if !c.Args().Present() {
		return nil
	}
	return UsageErrorf(c, "%s takes flags only, not %q", c.Command.Name, c.Args().First())
}

// NoSuchSubcommand is the action of commands that only have subcommands.
func NoSuchSubcommand(c *cli.Context) error {
	return NoSuchCommand(c, c.Command.Subcommands)
}

// NoSuchCommand returns an error that names similar commands.
func NoSuchCommand(c *cli.Context, commands []*cli.Command) error {
	var names []string
	for _, command := range commands {
		if !command.Hidden && command.Name != "help" {
			names = append(names, command.Name)
		}
	}
	word := c.Args().First()
	if word == "" {
		return UsageErrorf(c, "a command is required: %s", strings.Join(names, ", "))
	}
	return UsageErrorf(c, "unknown command %q%s", word, DidYouMean(word, names))
}

// OnlyArgument returns the only argument of a command.
func OnlyArgument(c *cli.Context, what string) (string, error) {
	switch c.Args().Len() {
	case 0:
		return "", UsageErrorf(c, "expected %s", what)
	case 1:
		return c.Args().First(), nil
	}
	return "", UsageErrorf(c, "%s takes one argument, after the flags, not also %q", c.Command.Name, c.Args().Get(1))
}
