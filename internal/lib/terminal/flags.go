package terminal

import (
	"strings"

	"github.com/urfave/cli/v2"
)

// FlagsFirst moves the flags of a command before the other arguments, so that users can write
// them anywhere. The library reads flags only up to the first argument, and would
// take --dry-run in "klatch admin user delete ada --dry-run" for a second user. After "--"
// nothing is a flag.
func FlagsFirst(app *cli.App, args []string) []string {
	if len(args) < 2 {
		return args
	}
	at := app.Command(args[1])
	if at == nil || at.SkipFlagParsing {
		return args
	}
	path, flags, operands := args[:2:2], []string{}, []string{}
	for rest := args[2:]; len(rest) > 0; {
		word := rest[0]
		sub := at.Command(word)
		switch {
		case word == "--":
			operands = append(operands, rest[1:]...)
			rest = nil
			continue
		case word == "--help" || word == "-h": // the library would take an argument before it for a topic
			return append(path, word)
		case len(word) > 1 && word[0] == '-':
			n := 1
			if takesNext(at, word) {
				n = 2
			}
			if n > len(rest) { // the argument after the flag must not become its missing value
				return append(append(path, flags...), word)
			}
			flags, rest = append(flags, rest[:n]...), rest[n:]
			continue
		case sub != nil && len(operands) == 0:
			at, path = sub, append(path, word)
		case len(at.Subcommands) > 0 && at.ArgsUsage == "": // there is no such command
			return args
		default:
			operands = append(operands, word)
		}
		rest = rest[1:]
	}
	if len(operands) > 0 && strings.HasPrefix(operands[0], "-") && operands[0] != "-" {
		flags = append(flags, "--")
	}
	return append(append(path, flags...), operands...)
}

// takesNext reports whether the next argument is the flag's value. Of the commands below, the
// first with such a flag decides.
func takesNext(at *cli.Command, word string) bool {
	name := strings.TrimLeft(word, "-")
	if strings.Contains(name, "=") {
		return false
	}
	f := FindFlag(at, name)
	return f != nil && f.TakesValue()
}

// FindFlag returns the flag of a command or of its subcommands by name, or nil.
func FindFlag(at *cli.Command, name string) cli.DocGenerationFlag {
	for _, f := range at.Flags {
		for _, n := range f.Names() {
			if d, ok := f.(cli.DocGenerationFlag); ok && n == name {
				return d
			}
		}
	}
	for _, c := range at.Subcommands {
		if f := FindFlag(c, name); f != nil {
			return f
		}
	}
	return nil
}

// JSONFlag returns --json.
func JSONFlag() cli.Flag { return &cli.BoolFlag{Name: "json", Usage: "print JSON"} }
