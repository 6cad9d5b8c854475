package cli

import (
	_ "embed"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"

	"github.com/urfave/cli/v2"

	"github.com/klatch-chat/klatch/cli/admin"
	"github.com/klatch-chat/klatch/internal/lib/terminal"
	"github.com/klatch-chat/klatch/internal/node/config"
)

// The scripts ask "klatch complete" for words, so they never need to change. It prints only
// words without characters that are special to a shell, and the scripts do not expand them.
var (
	//go:embed completion/klatch.bash
	bashCompletion string
	//go:embed completion/klatch.zsh
	zshCompletion string
	//go:embed completion/klatch.fish
	fishCompletion string
)

func completionCommand() *cli.Command {
	return &cli.Command{
		Name:      "completion",
		Usage:     "print a script that completes command lines in a shell",
		UsageText: "klatch completion bash|zsh|fish",
		ArgsUsage: "bash|zsh|fish",
		Description: "Completes commands, flags, and the names of users and rooms on the node that runs in --data.\n\n" +
			"Examples:\n   source <(klatch completion bash)\n   klatch completion bash >/etc/bash_completion.d/klatch\n" +
			"   klatch completion zsh >/usr/local/share/zsh/site-functions/_klatch\n   klatch completion fish >~/.config/fish/completions/klatch.fish",
		Action: func(c *cli.Context) error {
			if err := terminal.CheckArguments(c); err != nil {
				return err
			}
			script := map[string]string{"bash": bashCompletion, "zsh": zshCompletion, "fish": fishCompletion}[c.Args().First()]
			_, err := io.WriteString(c.App.Writer, script)
			return err
		},
	}
}

// completeCommand is for the completion scripts. Its arguments are the words after
// "klatch"; it completes the last one.
func completeCommand() *cli.Command {
	return &cli.Command{
		Name:            "complete",
		Usage:           "print the completions of a command line",
		UsageText:       "klatch complete WORD...",
		Description:     "Example:\n   klatch complete admin user sh",
		Hidden:          true,
		SkipFlagParsing: true,
		Action: func(c *cli.Context) error {
			for _, found := range complete(c.App, c.Args().Slice()) {
				if _, err := fmt.Fprintf(c.App.Writer, "%s\t%s\n", found.word, found.help); err != nil {
					return err
				}
			}
			return nil
		},
	}
}

// candidate is a word that may come next.
type candidate struct{ word, help string }

// complete returns the candidates for the last word, in order.
func complete(app *cli.App, words []string) []candidate {
	if len(words) == 0 {
		words = []string{""}
	}
	l := lineOf(app, words[:len(words)-1])
	last := words[len(words)-1]
	found := l.candidates(last)
	found = slices.DeleteFunc(found, func(c candidate) bool { return !strings.HasPrefix(c.word, last) })
	slices.SortFunc(found, func(a, b candidate) int { return strings.Compare(a.word, b.word) })
	return found
}

// line is the part of a command line before the last word.
type line struct {
	commands []*cli.Command // that may come next
	at       *cli.Command   // nil: none yet
	awaiting string         // the placeholder of the value that the last flag needs; "" for none
	operands int            // number of arguments that are not flags
	data     string         // data directory of the node to ask for names
}

func lineOf(app *cli.App, words []string) *line {
	l := &line{commands: app.Commands, data: os.Getenv(config.EnvName("data"))}
	for _, word := range words {
		l.read(word)
	}
	return l
}

func (l *line) read(word string) {
	switch sub := l.command(word); {
	case l.awaiting != "":
		if l.awaiting == "DIR" {
			l.data = word
		}
		l.awaiting = ""
	case strings.HasPrefix(word, "--data="):
		l.data = strings.TrimPrefix(word, "--data=")
	case strings.HasPrefix(word, "-"):
		l.awaiting = l.valueOf(word)
	case sub != nil && l.operands == 0:
		l.at, l.commands = sub, sub.Subcommands
	default:
		l.operands++
	}
}

func (l *line) command(word string) *cli.Command {
	for _, c := range l.commands {
		if c.HasName(word) {
			return c
		}
	}
	return nil
}

// valueOf returns the placeholder of a flag's value, which its usage has in backquotes.
func (l *line) valueOf(flag string) string {
	name := strings.TrimLeft(flag, "-")
	if l.at == nil || strings.Contains(name, "=") {
		return ""
	}
	f := terminal.FindFlag(l.at, name)
	if f == nil || !f.TakesValue() {
		return ""
	}
	if parts := strings.Split(f.GetUsage(), "`"); len(parts) > 2 {
		return parts[1]
	}
	return "VALUE"
}

func (l *line) candidates(last string) []candidate {
	switch {
	case l.awaiting != "":
		return l.values(l.awaiting)
	case strings.HasPrefix(last, "-"):
		return l.flags()
	}
	var found []candidate
	for _, c := range l.commands {
		if !c.Hidden && l.operands == 0 {
			found = append(found, candidate{c.Name, c.Usage})
		}
	}
	if l.at != nil {
		if operands := terminal.Operands(l.at); l.operands < len(operands) {
			found = append(found, l.values(operands[l.operands].Name)...)
		}
	}
	return found
}

func (l *line) flags() (found []candidate) {
	if l.at != nil {
		for _, f := range l.at.Flags {
			if d, ok := f.(cli.DocGenerationFlag); ok {
				found = append(found, candidate{"--" + f.Names()[0], strings.ReplaceAll(d.GetUsage(), "`", "")})
			}
		}
	}
	return append(found, candidate{"--help", "show help"})
}

// values returns the candidates for an argument or for a flag's value.
func (l *line) values(what string) (found []candidate) {
	for _, word := range (terminal.Operand{Name: what}).Choices() {
		found = append(found, candidate{word: word})
	}
	if list, live := map[string]string{"USER": "users", "ROOM": "rooms"}[what]; live {
		for _, name := range admin.Names(l.data, list) {
			found = append(found, candidate{word: name})
		}
	}
	return found
}
