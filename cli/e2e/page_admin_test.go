package e2e_test

import (
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/urfave/cli/v2"

	"github.com/klatch-chat/klatch/cli/admin"
	"github.com/klatch-chat/klatch/internal/testenv"
	"github.com/klatch-chat/klatch/internal/testenv/enginetest"
	"github.com/klatch-chat/klatch/internal/testenv/nodetest"
	"github.com/klatch-chat/klatch/internal/testenv/rig"
)

// pageID stands in docs/reference/commands.md and in examples for an id that a list has shown.
const pageID = "01K3ZQ3V9XPT7Q2S7ZQX5M8F4D"

// pageCommands are the lines of docs/reference/commands.md that one can type in.
func pageCommands(t *testing.T) (lines []string) {
	t.Helper()
	page, err := os.ReadFile("../../docs/reference/commands.md")
	if err != nil {
		t.Fatal(err)
	}
	for line := range strings.Lines(string(page)) {
		if strings.HasPrefix(line, "klatch ") {
			lines = append(lines, strings.TrimSpace(line))
		}
	}
	return lines
}

// Every command of docs/reference/commands.md does on a real node what the page says, one after the other as they stand.
func TestAdminPage(t *testing.T) {
	testenv.Long(t, "runs every command of the reference")
	dir := t.TempDir()
	n, _ := startNode(t, filepath.Join(dir, "klatch-data"), nil)
	s := &pageScene{t: t, dir: dir, url: n.URL()}
	s.setUp()
	for _, line := range pageCommands(t) {
		s.run(s.named(line))
	}
}

// pageScene is the chat that the page speaks of.
type pageScene struct {
	t        *testing.T
	dir, url string
	message  string
	ask      string
}

func (s *pageScene) setUp() {
	s.t.Helper()
	if err := os.WriteFile(filepath.Join(s.dir, "password.txt"), []byte("correct horse\n"), 0o600); err != nil {
		s.t.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join(s.dir, "people.csv"), []byte("username,email\nlisted,listed@example.org\n"), 0o600); err != nil {
		s.t.Fatal(err)
	}
	for _, name := range []string{"logo.png", "party.png"} {
		if err := os.WriteFile(filepath.Join(s.dir, name), nodetest.Picture(s.t, 40, 30), 0o600); err != nil {
			s.t.Fatal(err)
		}
	}
	for _, user := range []string{"ada --role admin", "mallory", "spammer"} {
		s.run("klatch admin user add " + user + " --password-stdin <password.txt")
	}
	ada := rig.At(s.t, s.url)
	ada.Token = ada.Do("POST", "/login", rig.Object{"username": "ada", "password": "correct horse"}).Field("token")
	for _, room := range []string{"lobby", "attic"} {
		ada.Do("POST", "/rooms", rig.Object{"name": room})
	}
	poll := rig.Object{"body": "hello\n- tea\n- coffee", "data": json.RawMessage(`{"klatch":{"poll":"single"}}`)}
	s.message = ada.Do("POST", "/rooms/lobby/messages", poll).Want(201).Field("id")
	ada.Do("POST", "/me/grants", rig.Object{"request": enginetest.GrantRequest("Agent").Encode()})
	s.run("klatch admin room role lobby mallory member")
	ask := rig.Object{"body": "@mallory please read this", "data": json.RawMessage(`{"klatch":{"ask":{}}}`)}
	s.ask = ada.Do("POST", "/rooms/lobby/messages", ask).Want(201).Field("id")
}

func (s *pageScene) run(line string) string {
	s.t.Helper()
	cmd := exec.Command("bash", "-c", line)
	cmd.Dir, cmd.Env = s.dir, append(os.Environ(), "PATH="+programPath(s.t, os.Getenv("PATH")))
	out, err := cmd.CombinedOutput()
	want := 0
	if strings.Contains(line, " outgoing-webhook test ") || strings.HasSuffix(line, " calls check") { // the page's URL never resolves, and calls are off
		want = 1
	}
	if cmd.ProcessState.ExitCode() != want {
		s.t.Errorf("%s\n%v\n%s", line, err, out)
	}
	return string(out)
}

// named puts an id that there is in the place of the page's.
func (s *pageScene) named(line string) string {
	if !strings.Contains(line, pageID) {
		return line
	}
	id := s.message
	switch {
	case strings.Contains(line, " poll "):
		id = s.ask
	case strings.Contains(line, " invite "):
		id = s.newest("klatch admin invite list --json")
	case strings.Contains(line, " incoming-webhook "):
		id = s.newest("klatch admin incoming-webhook list --json")
	case strings.Contains(line, " outgoing-webhook "): // its URL in the page must be one that never resolves
		id = s.newest("klatch admin outgoing-webhook list --json")
	case strings.Contains(line, " grant "):
		id = s.newest("klatch admin grant list ada --json")
	case strings.Contains(line, " token "):
		id = s.newest("klatch admin token list reporter --json")
	}
	return strings.ReplaceAll(line, pageID, id)
}

func (s *pageScene) newest(list string) string {
	var found struct{ Items []struct{ ID string } }
	if err := json.Unmarshal([]byte(s.run(list)), &found); err != nil || len(found.Items) == 0 {
		s.t.Fatalf("%s: %v, %d things", list, err, len(found.Items))
	}
	return found.Items[0].ID
}

// The page leaves out no command.
func TestAdminPageIsComplete(t *testing.T) {
	lines := pageCommands(t)
	commandsOf(admin.Command(), "klatch", func(path string, c *cli.Command) {
		told := slices.ContainsFunc(lines, func(line string) bool { return strings.HasPrefix(line+" ", path+" ") })
		if path == "klatch admin backup abandon" { // the page's lines are run, and this needs a bucket: see TestBackupBucketPointInTime
			page, _ := os.ReadFile("../../docs/run/backup.md")
			told = strings.Contains(string(page), path)
		}
		if operates(c) && !told {
			t.Errorf("docs/reference/commands.md does not tell of %s", path)
		}
	})
}

// operates reports whether a command does something itself.
func operates(c *cli.Command) bool { return hasFlag(c, "json") }

func hasFlag(c *cli.Command, name string) bool {
	return slices.ContainsFunc(c.Flags, func(f cli.Flag) bool { return slices.Contains(f.Names(), name) })
}

// All commands are of one shape: flags of the same names, an example, and a usage that names
// what they work on as the check of the arguments does.
func TestAdminCommandsAreAlike(t *testing.T) {
	commandsOf(admin.Command(), "klatch", func(path string, c *cli.Command) {
		if !strings.Contains(c.Description, "Example") || !strings.Contains(c.Description, path) {
			t.Errorf("the help of %s has no example", path)
		}
		if group := len(c.Subcommands) > 0 && c.ArgsUsage == ""; group {
			return
		}
		if want := strings.TrimRight(path+" [flags] "+c.ArgsUsage, " "); c.UsageText != want {
			t.Errorf("the usage of %s is %q, not %q", path, c.UsageText, want)
		}
		withoutNode := []string{"klatch admin backup verify", "klatch admin backup abandon", "klatch admin calls config"}
		if !hasFlag(c, "json") || !hasFlag(c, "data") && !slices.Contains(withoutNode, path) {
			t.Errorf("%s has not both --data and --json", path)
		}
	})
}

func commandsOf(c *cli.Command, path string, do func(path string, c *cli.Command)) {
	path += " " + c.Name
	do(path, c)
	for _, sub := range c.Subcommands {
		commandsOf(sub, path, do)
	}
}

// The examples of --help are command lines that make sense: where no node is, they
// fail for that alone, or because there is no terminal to ask on.
func TestExamplesMakeSense(t *testing.T) {
	t.Setenv("KLATCH_DATA", t.TempDir())
	for _, name := range []string{"AWS_ACCESS_KEY_ID", "AWS_ACCESS_KEY", "AWS_SHARED_CREDENTIALS_FILE", "AWS_WEB_IDENTITY_TOKEN_FILE"} {
		t.Setenv(name, "") // so that no request goes to the bucket of an example
	}
	seen := 0
	commandsOf(admin.Command(), "klatch", func(_ string, c *cli.Command) {
		if c.Action == nil {
			t.Errorf("%s does nothing", c.Name)
		}
		for line := range strings.Lines(c.Description) {
			line, _, _ = strings.Cut(line, " && ")
			line, ok := strings.CutPrefix(strings.TrimSpace(line), "klatch admin ")
			if line, _, _ = strings.Cut(line, " | "); !ok || strings.ContainsAny(line, "<") || strings.HasSuffix(line, " -") {
				continue
			}
			seen++
			code, _, stderr := klatch(append([]string{"admin"}, words(strings.ReplaceAll(line, "/etc/klatch", t.TempDir()))...)...)
			wrong := code != 1 && !strings.Contains(stderr, "no terminal") || !strings.Contains(stderr, "no ")
			if strings.HasPrefix(line, "calls config") { // it needs no node
				wrong = code != 0
			}
			if wrong {
				t.Errorf("klatch admin %s\nends with %d: %s", line, code, stderr)
			}
		}
	})
	if seen < 60 {
		t.Errorf("only %d examples were found", seen)
	}
}

// words splits a line as a shell does that knows quotes.
func words(line string) (all []string) {
	for _, m := range word.FindAllStringSubmatch(line, -1) {
		all = append(all, m[1]+m[2]+m[3])
	}
	return all
}

var word = regexp.MustCompile(`'([^']*)'|"([^"]*)"|([^\s'"]+)`)
