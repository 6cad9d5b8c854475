package cli

import (
	"flag"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/urfave/cli/v2"

	"github.com/klatch-chat/klatch/internal/node/config"
)

var updateDocs = flag.Bool("docs.update", false, "write the generated page of docs (make docs)")

// The page is made of the code: of the settings and the commands.
func TestE2EDocsAreGenerated(t *testing.T) {
	keepPage(t, "../docs/reference/flags.md", flagsPage())
}

// keepPage compares a page with what it should be, or writes it.
func keepPage(t *testing.T, path, want string) {
	t.Helper()
	if *updateDocs {
		if err := os.WriteFile(path, []byte(want), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	got, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	if string(got) != want {
		t.Errorf("%s is stale: make docs", path)
	}
}

const flagsHead = `# Flags, environment and file

<!-- Generated from the code by make docs. -->

Every setting of ` + "`klatch serve`" + ` is a flag, an environment variable and a key of the YAML file that ` + "`--config`" + ` (` + "`KLATCH_CONFIG`" + `) names. The key is the flag without its dashes. A value means the same with and without quotes, but YAML needs them if it begins with a sign such as * or [. Flags override the environment, which overrides the file. An empty variable counts as unset. A SIZE is bytes, or a whole number with a unit: 512Mi, 512MiB and 512M are the same, and MB is decimal. The container image also [reads PORT](../run/containers.md#docker).

    addr: ":8080"
    registration: invite
    trusted-proxies: [10.0.0.0/8, loopback]
    max-message: 16KiB

A secret can also [come from a file](../run/security.md#secrets-in-files), which the variable with the suffix ` + "`_FILE`" + ` names.

`

func flagsPage() string {
	page := flagsHead + "SIGHUP reloads the file, and changes these settings without a restart: " + config.LiveSettings() + ". `klatch serve --check` [checks settings](../run/monitoring.md#check-settings-before-a-restart) without starting, and `--try-sign-on` [tries single sign-on](../run/sign-in.md#try-it-first).\n" +
		"\n| flag | environment | value in the file | default | meaning |\n| --- | --- | --- | --- | --- |\n"
	for i := range config.Settings {
		s := &config.Settings[i]
		fallback := s.Derived
		if s.Fallback != "" {
			fallback = "`" + s.Fallback + "`"
		}
		usage := s.Usage
		if s.Shape == config.ListShape {
			usage += "; the flag may repeat"
		}
		value, _, _ := strings.Cut(s.Shape.String(), " (")
		variables := s.Env()
		if config.Misspelled([]string{s.Env() + "_FILE=x"}) == nil {
			variables += "`, `" + s.Env() + "_FILE"
		}
		page += fmt.Sprintf("| `--%s %s` | `%s` | %s | %s | %s |\n", s.Name, s.Value, variables, value, cell(fallback), cell(usage))
	}
	page += "\n# Commands\n\nResults go to stdout, progress and errors to stderr. The exit code is 0 for success, 1 for a failure and 2 for wrong usage.\n"
	commands := newApp(nil, nil).Commands
	shared := sharedRows(commands)
	page += "\nCommands of `klatch admin` have all of these flags, or those that their section names:\n" + flagTable(shared)
	for _, c := range commands {
		page += commandPage("klatch", c, shared)
	}
	return page
}

// sharedRows returns the rows of flags that mean the same in more than ten commands.
func sharedRows(commands []*cli.Command) (shared []string) {
	uses := map[string]int{}
	var count func([]*cli.Command)
	count = func(commands []*cli.Command) {
		for _, c := range commands {
			for _, f := range c.Flags {
				row := flagRow(f)
				if uses[row]++; uses[row] == 11 {
					shared = append(shared, row)
				}
			}
			count(c.Subcommands)
		}
	}
	count(commands)
	slices.Sort(shared)
	return shared
}

func flagTable(rows []string) string {
	return "\n| flag | default | meaning |\n| --- | --- | --- |\n" + strings.Join(rows, "")
}

// commandPage describes a command and those below it. The flags of serve are above.
func commandPage(parent string, c *cli.Command, shared []string) string {
	if c.Hidden {
		return ""
	}
	path := parent + " " + c.Name
	calls, more, _ := strings.Cut(c.UsageText, "\n\n")
	page := fmt.Sprintf("\n## %s\n%s%s.\n", path, strings.ToUpper(c.Usage[:1]), strings.TrimSuffix(c.Usage[1:], "."))
	if calls != "" && calls != path && calls != path+" [flags]" {
		page += fmt.Sprintf("`%s`\n", strings.ReplaceAll(calls, "\n", "`, `"))
	}
	if more != "" {
		page += "\n" + more + "\n"
	}
	var own, common []string
	for _, f := range c.Flags {
		if row := flagRow(f); slices.Contains(shared, row) {
			common = append(common, "`--"+f.Names()[0]+"`")
		} else {
			own = append(own, row)
		}
	}
	if c.Name != "serve" {
		if len(own) > 0 {
			page += flagTable(own)
		}
		if len(common) > 0 && len(common) < len(shared) {
			page += "\nShared flags: " + strings.Join(common, ", ") + ".\n"
		}
	}
	for _, sub := range c.Subcommands {
		page += commandPage(path, sub, shared)
	}
	return page
}

func flagRow(f cli.Flag) string {
	d, ok := f.(cli.DocGenerationFlag)
	if !ok {
		return fmt.Sprintf("| `--%s` | | |\n", f.Names()[0])
	}
	name, usage := "--"+f.Names()[0], d.GetUsage()
	if before, rest, ok := strings.Cut(usage, "`"); ok { // the library's way to name the value
		value, after, _ := strings.Cut(rest, "`")
		name, usage = name+" "+value, before+value+after
	}
	fallback := strings.Trim(d.GetDefaultText(), `"`)
	if _, isSwitch := f.(*cli.BoolFlag); fallback == "" && !isSwitch {
		fallback = strings.Trim(d.GetValue(), `"`)
	}
	if len(d.GetEnvVars()) > 0 {
		usage += " (`" + strings.Join(d.GetEnvVars(), "`, `") + "`)"
	}
	return fmt.Sprintf("| `%s` | %s | %s |\n", cell(name), cell(fallback), cell(usage))
}

// cell keeps a text within its cell.
func cell(text string) string {
	return strings.ReplaceAll(strings.ReplaceAll(text, "|", "\\|"), "\n", " ")
}
