package operations

import (
	"embed"
	"errors"
	"fmt"
	"io/fs"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
)

//go:embed rows/*.txt
var rowFiles embed.FS

// form is a way to reach the node.
type form string

const (
	rest      form = "REST"
	webSocket form = "WebSocket"
	socketIO  form = "Socket.IO"
	mcp       form = "MCP"
	command   form = "command"
)

// step is one call. Its who, args and body may have variables.
type step struct {
	form   form
	who    string
	name   string // of the operation, frame or command
	args   []string
	body   string
	status int            // zero is any success
	match  *regexp.Regexp // or nil
	keep   []string       // VARIABLE=FIELD
}

// isStart reports whether a step restarts the node, so that no bystander can post meanwhile.
func (s step) isStart() bool { return s.form == command && s.name == "serve" }

// block is a line without indentation, and the indented lines below it.
type block struct {
	file                  string
	call                  step // of a row
	variant               string
	before, after, until  []step
	value                 string // of a definition whose steps do not keep one
	offline, restart      bool
	strict                bool // its counts have narrow margins
	audience              form // over which everybody is connected, or ""
	times                 int  // how often one call sends the step
	timer                 time.Duration
	unbounded, skip       string
	timesPerUsual, atMost int // of a fill
}

// title names a row in the report.
func (b *block) title() string {
	if b.variant == "" {
		return b.call.name
	}
	return b.call.name + ", " + b.variant
}

// key names a row in the table of counts, and for Config.Only.
func (b *block) key() string { return string(b.call.form) + " " + b.title() }

// script is the content of all files.
type script struct {
	commands    []string // the names that a step may use
	setup       block
	fills, rows []*block
	definitions map[string]*block
	meetingURLs map[string]string // by file
}

func readScript(files fs.FS, commands []string) (*script, error) {
	s := &script{commands: commands, definitions: map[string]*block{}, meetingURLs: map[string]string{}}
	names, err := fs.Glob(files, "rows/*.txt")
	if err != nil {
		return nil, err
	}
	for _, name := range names {
		text, err := fs.ReadFile(files, name)
		if err != nil {
			return nil, err
		}
		if err := s.addFile(name, string(text)); err != nil {
			return nil, err
		}
	}
	return s, nil
}

func (s *script) addFile(name, text string) error {
	var current *block
	for i, line := range strings.Split(text, "\n") {
		var err error
		trimmed := strings.TrimSpace(line)
		switch {
		case trimmed == "" || trimmed[0] == '#':
		case line[0] != '\t':
			current, err = s.addBlock(name, trimmed)
		case current == nil:
			err = errors.New("an indented line needs a row above it")
		default:
			err = s.addLine(current, trimmed)
		}
		if err != nil {
			return fmt.Errorf("%s:%d: %w", name, i+1, err)
		}
	}
	return nil
}

func (s *script) addBlock(file, line string) (*block, error) {
	b := &block{file: file, times: 1}
	var err error
	keyword, text, _ := strings.Cut(line, " ")
	switch keyword {
	case "setup":
		return &s.setup, nil
	case "meetings":
		s.meetingURLs[file] = text
		return nil, nil
	case "define":
		s.definitions[text] = b
	case "fill":
		_, err = fmt.Sscan(text, &b.timesPerUsual, &b.atMost)
		s.fills = append(s.fills, b)
	default:
		b.call, err = s.parseStep(line)
		s.rows = append(s.rows, b)
	}
	return b, err
}

func (s *script) addLine(b *block, line string) error {
	keyword, text, _ := strings.Cut(line, " ")
	if line == "offline" {
		b.offline = true
		return nil
	}
	if line == "restart" {
		b.restart = true
		return nil
	}
	if line == "strict" {
		b.strict = true
		return nil
	}
	if keyword == "audience" {
		b.audience = form(text)
		if b.audience != webSocket && b.audience != socketIO {
			return fmt.Errorf("an audience uses %s or %s", webSocket, socketIO)
		}
		return nil
	}
	if keyword == "times" {
		_, err := fmt.Sscan(text, &b.times)
		return err
	}
	if keyword == "timer" {
		var err error
		b.timer, err = time.ParseDuration(text)
		return err
	}
	texts := map[string]*string{"case": &b.variant, "unbounded": &b.unbounded, "skip": &b.skip, "set": &b.value}
	if field := texts[keyword]; field != nil {
		*field = text
		return nil
	}
	list := map[string]*[]step{"before": &b.before, "after": &b.after, "until": &b.until}[keyword]
	if list == nil {
		return fmt.Errorf("unknown keyword %q", keyword)
	}
	parsed, err := s.parseStep(text)
	if err != nil {
		return err
	}
	*list = append(*list, parsed)
	return nil
}

func (s *script) parseStep(line string) (step, error) {
	line, keep, _ := strings.Cut(line, " -> ")
	line, pattern, _ := strings.Cut(line, " ~ ")
	line, status, _ := strings.Cut(line, " ! ")
	parsed, err := s.parseCall(line)
	if err != nil {
		return step{}, err
	}
	parsed.keep = strings.Fields(keep)
	if pattern != "" {
		parsed.match, err = regexp.Compile(pattern)
		if err != nil {
			return step{}, err
		}
	}
	if status != "" {
		parsed.status, err = strconv.Atoi(status)
		if err != nil {
			return step{}, err
		}
	}
	return parsed, nil
}

var bodyStart = regexp.MustCompile(` (\{["}]|@)`)

func (s *script) parseCall(line string) (step, error) {
	var body string
	if at := bodyStart.FindStringIndex(line); at != nil {
		body = line[at[0]+1:]
		line = line[:at[0]]
	}
	words := strings.Fields(line)
	switch {
	case len(words) < 2:
		return step{}, fmt.Errorf("%q is not a step", line)
	case words[0] == "klatch":
		return s.parseCommand(words[1:])
	case words[1] == "frame" && len(words) == 3:
		return step{form: webSocket, who: words[0], name: words[2], body: body}, nil
	}
	return step{form: rest, who: words[0], name: words[1], args: words[2:], body: body}, nil
}

// parseCommand finds the longest name of a command, because one such as admin backup has subcommands too.
func (s *script) parseCommand(words []string) (step, error) {
	for n := len(words); n > 0; n-- {
		name := strings.Join(words[:n], " ")
		if slices.Contains(s.commands, name) {
			return step{form: command, name: name, args: words[n:]}, nil
		}
	}
	return step{}, fmt.Errorf("there is no command %q", strings.Join(words, " "))
}
