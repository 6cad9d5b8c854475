package admin

import (
	"cmp"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"net/netip"
	"os"

	"github.com/urfave/cli/v2"

	"github.com/klatch-chat/klatch/internal/features/calls"
	"github.com/klatch-chat/klatch/internal/lib/secretenv"
	"github.com/klatch-chat/klatch/internal/lib/terminal"
)

const (
	urlVariable    = "KLATCH_LIVEKIT_URL"
	keyVariable    = "KLATCH_LIVEKIT_KEY"
	secretVariable = "KLATCH_LIVEKIT_SECRET"
)

func callsCommand() *cli.Command {
	return group("calls", calls.Feature.Summary, "calls check", &cli.Command{
		Name:  "config",
		Usage: "print or write the configuration of LiveKit",
		Description: "Needs no running node. The secret comes from the files of --write or --compose, or else from " + secretVariable + ", or else it is new. " +
			"Existing files keep their other settings, so run it again when the address changes.\n\n" +
			"Examples:\n   klatch admin calls config --address 203.0.113.7\n   klatch admin calls config --address 203.0.113.7 --write /etc/klatch",
		Flags: []cli.Flag{
			&cli.StringFlag{Name: "address", Usage: "the `IP` address at which browsers reach LiveKit's machine; required"},
			&cli.BoolFlag{Name: "advertise-internal", Usage: "also offer browsers the machine's own addresses, for people in the same network behind NAT"},
			&cli.StringFlag{Name: "bind", Usage: "the private `IP` address at which nodes reach LiveKit; 0.0.0.0 in a container", DefaultText: "127.0.0.1"},
			&cli.StringFlag{Name: "write", TakesFile: true, Usage: "write livekit.yaml in `DIR`, and add klatch's two settings to klatch.env there"},
			&cli.StringFlag{Name: "compose", TakesFile: true, Usage: "add all settings to .env in `DIR`, for the Compose files of docs/deploy"},
			terminal.JSONFlag(),
		},
		Action: configureCalls,
	})
}

// callSetup is a run of klatch admin calls config.
type callSetup struct {
	address  netip.Addr
	bind     netip.Addr // zero: unchanged
	notes    io.Writer
	key      string // the name of the API key
	internal *bool  // nil: unchanged
}

func configureCalls(c *cli.Context) error {
	if err := terminal.CheckArguments(c); err != nil {
		return err
	}
	address, err1 := parseAdvertised(c.String("address"))
	bind, err2 := parseBind(c.String("bind"))
	if err := cmp.Or(err1, err2); err != nil {
		return terminal.UsageErrorf(c, "%w", err)
	}
	s := callSetup{address: address, bind: bind, notes: c.App.ErrWriter, key: cmp.Or(os.Getenv(keyVariable), calls.DefaultKey)}
	if c.IsSet("advertise-internal") {
		s.internal = new(c.Bool("advertise-internal"))
	}
	if calls.IsPrivate(address) {
		s.note("%s is a private address, so only people in that network can call. Behind NAT, give the public address.", address)
	}
	if address.String() == "203.0.113.7" {
		s.note("%s is only the manual's example. Repeat the command with this machine's public address.", address)
	}
	if bind.IsUnspecified() {
		s.note("Port 7880 listens on every address. Keep it closed to the internet, or removed users can return to a call.")
	}
	switch {
	case c.IsSet("compose") && (c.IsSet("write") || c.IsSet("bind")):
		return terminal.UsageErrorf(c, "--compose cannot be combined with --write or --bind")
	case c.IsSet("compose"):
		s.key = calls.DefaultKey // the Compose files have a LiveKit of their own
		return s.writeCompose(c.String("compose"))
	case c.IsSet("write"):
		return s.writeFiles(c.String("write"))
	}
	return s.print(c.App.Writer, c.Bool("json"))
}

func parseAdvertised(text string) (netip.Addr, error) {
	a, err := netip.ParseAddr(text)
	switch a = a.Unmap(); {
	case text == "":
		return a, errors.New("--address is missing: give the IP address at which browsers reach LiveKit's machine")
	case err != nil:
		return a, fmt.Errorf("--address %q is not an IP address: LiveKit takes no host name or port, so write it like 203.0.113.7 or 2001:db8::7", text)
	case !a.IsGlobalUnicast() || a.Zone() != "":
		return a, fmt.Errorf("browsers send no media to %s: give the machine's public address or, for a trial, its address in the local network", a)
	}
	return a, nil
}

func parseBind(text string) (netip.Addr, error) {
	a, err := netip.ParseAddr(text)
	if a = a.Unmap(); text == "" || err == nil && a.Zone() == "" && (a.IsUnspecified() || calls.IsPrivate(a)) {
		return a, nil
	}
	return a, fmt.Errorf("--bind %q is not a private IP address, such as 10.0.0.5: only klatch's nodes may reach port 7880", text)
}

func (s *callSetup) note(format string, args ...any) { fmt.Fprintf(s.notes, format+"\n", args...) }

// configure returns an existing configuration, or a new one, with the addresses and a secret. nodeSecret is
// the one that klatch has already, if any.
func (s *callSetup) configure(existing, nodeSecret string) (*livekitConfig, error) {
	l, err := parseLiveKit(existing, s.key)
	if err != nil {
		return nil, fmt.Errorf("read the existing configuration of LiveKit: %w", err)
	}
	secret, err := secretenv.Or(cmp.Or(nodeSecret, l.secret(), os.Getenv(secretVariable)), os.Getenv, secretVariable)
	if err != nil {
		return nil, err
	}
	if secret == "" {
		secret = rand.Text() + rand.Text()
		s.note("The secret is new. That is right for a first setup; --help says how to keep an earlier one.")
	} else if len(secret) < 32 {
		return nil, errors.New("the existing secret has fewer than 32 characters: remove it to get a new one")
	}
	l.update(s.address, s.bind, secret)
	if s.internal != nil {
		l.advertiseInternal(*s.internal)
	}
	return l, nil
}

func (s *callSetup) print(w io.Writer, asJSON bool) error {
	l, err := s.configure("", "")
	if err != nil {
		return err
	}
	if f, ok := w.(*os.File); ok { // a shell creates the file of a redirection readable by all
		if info, err := f.Stat(); err == nil && info.Mode().IsRegular() && f.Chmod(privateMode(info.Mode())) != nil {
			s.note("Other users may be able to read the secret in this file.")
		}
	}
	text, err := l.yaml()
	if asJSON {
		text, err = l.json()
		text += "\n"
	}
	if err == nil {
		s.note("Open %s. Start every node with --livekit-url %s, and with the secret in %s.", l.mediaPorts(), l.url(""), secretVariable)
		_, err = io.WriteString(w, text)
	}
	return err
}
