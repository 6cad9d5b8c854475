package cli

import (
	"fmt"
	"io"
	"strings"

	"github.com/urfave/cli/v2"

	"github.com/klatch-chat/klatch/internal/lib/terminal"
	"github.com/klatch-chat/klatch/internal/lib/version"
)

func manCommand() *cli.Command {
	return &cli.Command{
		Name:        "man",
		Usage:       "print the manual page",
		UsageText:   "klatch man",
		Description: "Examples:\n   klatch man | man -l -\n   klatch man >/usr/local/share/man/man1/klatch.1",
		Action: func(c *cli.Context) error {
			if err := terminal.NoArguments(c); err != nil {
				return err
			}
			return writeManual(c.App.Writer, c.App)
		},
	}
}

// writeManual writes all commands as one page for man(1), in roff with the macros of
// man(7).
func writeManual(w io.Writer, app *cli.App) error {
	m := &manual{}
	m.macro("TH", "KLATCH", "1", "", "klatch "+version.Current().Version, "klatch")
	m.macro("SH", "NAME")
	m.text("klatch - " + app.Usage)
	m.macro("SH", "SYNOPSIS")
	m.text(app.UsageText)
	m.macro("SH", "DESCRIPTION")
	m.prose(app.Description)
	m.macro("SH", "COMMANDS")
	for _, c := range app.Commands {
		m.command(c, app.Name)
	}
	m.macro("SH", "EXIT STATUS")
	m.item("0", "done")
	m.item("1", "failure; standard error has the reason")
	m.item("2", "wrong usage; nothing was done")
	_, err := io.WriteString(w, m.String())
	return err
}

// manual is the page.
type manual struct{ strings.Builder }

// command writes the section of a command and of its subcommands.
func (m *manual) command(c *cli.Command, path string) {
	if c.Hidden {
		return
	}
	path += " " + c.Name
	m.macro("SS", path)
	m.text(upperFirst(c.Usage) + ".")
	if c.UsageText != "" {
		m.macro("PP")
		m.bold(c.UsageText)
	}
	if c.Description != "" {
		m.macro("PP")
		m.prose(c.Description)
	}
	for _, f := range c.Flags {
		flag, usage, _ := strings.Cut(f.String(), "\t")
		m.item(flag, strings.TrimSpace(usage))
	}
	for _, sub := range c.Subcommands {
		m.command(sub, path)
	}
}

// prose writes a description: paragraphs, and indented lines, which are examples,
// unchanged.
func (m *manual) prose(s string) {
	literal := false
	for line := range strings.Lines(s) {
		line = strings.TrimRight(line, "\n")
		if indented := strings.HasPrefix(line, "   "); indented != literal {
			literal = indented
			m.macro(map[bool]string{true: "EX", false: "EE"}[literal])
		}
		if line == "" {
			m.macro("PP")
			continue
		}
		m.text(line)
	}
	if literal {
		m.macro("EE")
	}
}

func (m *manual) item(term, text string) {
	m.macro("TP")
	m.bold(term)
	m.text(text)
}

func (m *manual) bold(s string) { m.WriteString("\\fB" + roff(s) + "\\fR\n") }

// text writes a line that roff does not take for a request.
func (m *manual) text(s string) {
	escaped := roff(s)
	if strings.HasPrefix(escaped, ".") || strings.HasPrefix(escaped, "'") {
		escaped = `\&` + escaped
	}
	m.WriteString(escaped + "\n")
}

func (m *manual) macro(name string, args ...string) {
	m.WriteString("." + name)
	for _, a := range args {
		fmt.Fprintf(m, ` "%s"`, strings.ReplaceAll(roff(a), `"`, `\(dq`))
	}
	m.WriteString("\n")
}

// roff escapes all characters that are special to roff. It also escapes hyphens, so that
// commands can be copied to a shell.
func roff(s string) string {
	return strings.NewReplacer("\\", `\e`, "-", `\-`, "~", `\(ti`, "^", `\(ha`, "`", `\(ga`, "\n", " ").Replace(s)
}

func upperFirst(s string) string {
	if s == "" {
		return s
	}
	return strings.ToUpper(s[:1]) + s[1:]
}
