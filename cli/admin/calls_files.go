package admin

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"net/netip"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"

	"go.yaml.in/yaml/v3"

	"github.com/klatch-chat/klatch/internal/lib/secretenv"
)

// writeFiles configures the units of docs/systemd. If only the first file gets written, a repetition finds the
// secret there.
func (s *callSetup) writeFiles(dir string) error {
	configPath, envPath := filepath.Join(dir, "livekit.yaml"), filepath.Join(dir, "klatch.env")
	existing, err1 := readOptional(configPath)
	variables, err2 := readOptional(envPath)
	settings, err3 := readOptional(filepath.Join(dir, "klatch.yaml"))
	var node struct {
		URL    string `yaml:"livekit-url"`
		Key    string `yaml:"livekit-key"`
		Secret string `yaml:"livekit-secret"`
	}
	if err := cmp.Or(err1, err2, err3); err != nil {
		return err
	}
	if err := yaml.Unmarshal([]byte(settings), &node); err != nil {
		return fmt.Errorf("read klatch.yaml: %w", err)
	}
	env := envFile{text: variables}
	s.key = cmp.Or(env.get(keyVariable), node.Key, s.key)
	secret, err := secretenv.Or(cmp.Or(env.get(secretVariable), node.Secret), env.get, secretVariable)
	if err != nil {
		return fmt.Errorf("%s: %w", envPath, err)
	}
	l, err := s.configure(existing, secret)
	if err != nil {
		return err
	}
	if cmp.Or(env.get(urlVariable), node.URL) == "" || s.bind.IsValid() && !s.bind.IsUnspecified() {
		env.set(urlVariable, l.url(""))
	}
	if secret == "" {
		env.set(secretVariable, l.secret())
	}
	text, err := l.yaml()
	if err = cmp.Or(err, env.err); err == nil {
		err = replacePrivate(configPath, text)
	}
	if err == nil {
		err = replacePrivate(envPath, env.text)
	}
	if err == nil {
		s.note("Wrote %s and %s. Open %s, restart LiveKit and klatch, and run klatch admin calls check.", configPath, envPath, l.mediaPorts())
	}
	return err
}

// writeCompose passes the configuration in a variable, because the container's user could not read a private file.
func (s *callSetup) writeCompose(dir string) error {
	path := filepath.Join(dir, ".env")
	variables, err := readOptional(path)
	if err != nil {
		return err
	}
	env := envFile{text: variables}
	s.bind = netip.IPv4Unspecified()
	l, err := s.configure(env.get("LIVEKIT_CONFIG"), env.get(secretVariable))
	if err != nil {
		return err
	}
	if profiles := env.get("COMPOSE_PROFILES"); !slices.Contains(strings.Split(profiles, ","), "calls") {
		env.set("COMPOSE_PROFILES", strings.TrimPrefix(profiles+",calls", ","))
	}
	text, err := l.json()
	env.set(urlVariable, cmp.Or(env.get(urlVariable), l.url("livekit")))
	env.set(secretVariable, l.secret())
	env.set("LIVEKIT_CONFIG", text)
	if s.address.Is6() {
		s.note("An IPv6 address needs enable_ipv6 in the network of Compose.")
	}
	if err = cmp.Or(err, env.err); err == nil {
		err = replacePrivate(path, env.text)
	}
	if err == nil {
		s.note("Wrote .env. Open %s, run docker compose up -d, and then open Administration → Calls.", l.mediaPorts())
	}
	return err
}

// envFile has lines of NAME=value, in the syntax that systemd, Compose and shells share.
type envFile struct {
	text string
	err  error // of set
}

// assignment matches a variable's line. The groups are its start, and its value in each kind of quotes.
func assignment(name string) *regexp.Regexp {
	return regexp.MustCompile(`(?m)^([ \t]*(?:export +)?` + name + `[ \t]*=)[ \t]*(?:'([^']*)'|"([^"]*)"|(\S*))`)
}

var needsNoQuotes = regexp.MustCompile(`^[\w:/.,+=-]*$`)

func (f *envFile) get(name string) (value string) {
	for _, m := range assignment(name).FindAllStringSubmatch(f.text, -1) {
		value = m[2] + m[3] + m[4]
	}
	return value
}

func (f *envFile) set(name, value string) {
	if strings.ContainsAny(value, "'\n") {
		f.err = fmt.Errorf("cannot write %s: its value has a single quote or a line break", name)
		return
	}
	if !needsNoQuotes.MatchString(value) {
		value = "'" + value + "'"
	}
	if line := assignment(name); line.MatchString(f.text) {
		f.text = line.ReplaceAllString(f.text, "${1}"+strings.ReplaceAll(value, "$", "$$"))
		return
	}
	if f.text != "" && !strings.HasSuffix(f.text, "\n") {
		f.text += "\n"
	}
	f.text += name + "=" + value + "\n"
}

// readOptional returns "" for a missing file in a directory that exists.
func readOptional(path string) (string, error) {
	text, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		_, err = os.Stat(filepath.Dir(path))
	}
	return string(text), err
}

// privateMode keeps a group's access only if the file was closed to others, and so has it on purpose.
func privateMode(mode fs.FileMode) fs.FileMode {
	if mode&0o007 != 0 {
		return 0o600
	}
	return mode.Perm()
}

// replacePrivate replaces a file atomically, because it may have the only copy of other secrets. It keeps the owner.
func replacePrivate(path, text string) error {
	if target, err := filepath.EvalSymlinks(path); err == nil {
		path = target
	}
	f, err := os.CreateTemp(filepath.Dir(path), filepath.Base(path)+".*")
	if err != nil {
		return err
	}
	defer os.Remove(f.Name())
	_, err = f.WriteString(text)
	if old, missing := os.Stat(path); missing == nil {
		// Only root can give a file away. For other users it stays theirs alone.
		if owner, ok := old.Sys().(*syscall.Stat_t); ok && f.Chown(int(owner.Uid), int(owner.Gid)) == nil {
			err = cmp.Or(err, f.Chmod(privateMode(old.Mode())))
		}
	}
	if err := cmp.Or(err, f.Sync(), f.Close()); err != nil {
		return err
	}
	return os.Rename(f.Name(), path)
}
