package terminal

import (
	"fmt"
	"slices"
	"strings"

	"github.com/urfave/cli/v2"
)

// UsageError is an error in the command line, the environment or a file: exit code 2.
type UsageError struct {
	Command string // the command whose --help to read
	err     error
}

// Error implements error.
func (e *UsageError) Error() string { return e.err.Error() }

// Unwrap returns the cause.
func (e *UsageError) Unwrap() error { return e.err }

// UsageErrorf returns a UsageError of the running command.
func UsageErrorf(c *cli.Context, format string, args ...any) error {
	return &UsageError{Command: commandPath(c), err: fmt.Errorf(format, args...)}
}

func commandPath(c *cli.Context) string {
	if c.Command == nil || c.Command.HelpName == "" {
		return c.App.Name
	}
	return c.Command.HelpName
}

// WrongFlag rewrites an error of the flag parser, with the flag as our help spells it.
func WrongFlag(c *cli.Context, err error, _ bool) error {
	text := err.Error()
	if name := UnknownFlag(err); name != "" {
		return UsageErrorf(c, "unknown flag --%s%s", name, DidYouMean(name, flagNames(c)))
	}
	if name, ok := strings.CutPrefix(text, "flag needs an argument: -"); ok {
		return UsageErrorf(c, "--%s needs a value", strings.TrimLeft(name, "-"))
	}
	if wrong, rest, ok := strings.Cut(text, " for flag -"); ok {
		name, _, _ := strings.Cut(rest, ":")
		return UsageErrorf(c, "--%s: %s", name, wrong)
	}
	return UsageErrorf(c, "%w", err)
}

// UnknownFlag returns the name of the flag if err says that the flag parser does not know it, or else "".
func UnknownFlag(err error) string {
	name, ok := strings.CutPrefix(err.Error(), "flag provided but not defined: -")
	if !ok {
		return ""
	}
	return strings.TrimLeft(name, "-")
}

func flagNames(c *cli.Context) []string {
	var names []string
	for _, f := range c.Command.Flags {
		names = append(names, f.Names()[0])
	}
	return names
}

// sameMeaning maps words of other tools to klatch's.
var sameMeaning = map[string][]string{
	"create": {"add"}, "new": {"add"}, "remove": {"delete", "revoke"}, "rm": {"delete", "revoke"}, "del": {"delete", "revoke"},
	"ls": {"list"}, "get": {"show"}, "info": {"show", "stats"}, "status": {"health", "stats", "members"},
	"start": {"serve"}, "run": {"serve"}, "server": {"serve"}, "dump": {"export"}, "fsck": {"check"}, "repair": {"check"},
	"port": {"addr"}, "listen": {"addr"}, "bind": {"addr"}, "host": {"addr"}, "data-dir": {"data"}, "datadir": {"data"}, "dir": {"data"},
	"cert": {"tls-cert"}, "key": {"tls-key"}, "domain": {"acme-domain"}, "force": {"yes"}, "role": {"admin"}, "since": {"after"}, "until": {"before"},
}

// DidYouMean returns a question for the end of an error message that names the candidate
// most similar to word, or nothing if none is similar.
func DidYouMean(word string, candidates []string) string {
	for _, same := range sameMeaning[strings.ToLower(word)] {
		if slices.Contains(candidates, same) {
			return fmt.Sprintf(": did you mean %q?", same)
		}
	}
	best, nearest := "", 3 // a word with more than two differences is another word
	if len(word) < 5 {
		nearest = 2
	}
	for _, c := range candidates {
		if d := editDistance(word, c); d < nearest && d < len(c) {
			best, nearest = c, d
		}
	}
	if best == "" {
		return ""
	}
	return fmt.Sprintf(": did you mean %q?", best)
}

// editDistance counts the insertions, deletions, replacements and swaps of neighbours
// between a and b (Damerau's, optimal string alignment).
func editDistance(a, b string) int {
	var before, last []int
	row := make([]int, len(b)+1)
	for j := range row {
		row[j] = j
	}
	for i := range len(a) {
		before, last, row = last, row, make([]int, len(b)+1)
		row[0] = i + 1
		for j := range len(b) {
			replace := last[j]
			if a[i] != b[j] {
				replace++
			}
			row[j+1] = min(replace, last[j+1]+1, row[j]+1)
			if i > 0 && j > 0 && a[i] == b[j-1] && a[i-1] == b[j] {
				row[j+1] = min(row[j+1], before[j-1]+1)
			}
		}
	}
	return row[len(b)]
}
