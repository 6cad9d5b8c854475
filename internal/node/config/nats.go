package config

import (
	"cmp"
	"errors"
	"fmt"
	"net"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/klatch-chat/klatch/cluster"
	"github.com/klatch-chat/klatch/cluster/jetstream"
	"github.com/klatch-chat/klatch/engine"
)

// NATS has the settings of a stateless node.
type NATS struct {
	URLs      NATSURLs // empty: the node does not use NATS
	Stream    string
	Creds     string // files
	CA        string
	Cert, Key string
}

// NATSURLs are the addresses of NATS servers. They may contain passwords.
type NATSURLs []string

// Format hides the passwords from every verb of package fmt.
func (u NATSURLs) Format(s fmt.State, _ rune) { fmt.Fprint(s, u.hosts()) }

func (u NATSURLs) hosts() (hosts []string) {
	for _, text := range u {
		if parsed, err := url.Parse(text); err == nil {
			hosts = append(hosts, parsed.Host)
		}
	}
	return hosts
}

// Stateless reports whether the node keeps its state in NATS and a bucket.
func (c *Config) Stateless() bool { return len(c.NATS.URLs) > 0 }

// setNATS never repeats its text in an error.
func setNATS(c *Config, text string) error {
	c.NATS.URLs = nil
	for i, word := range strings.Split(text, ",") {
		if word = strings.TrimSpace(word); !strings.Contains(word, "://") {
			word = "nats://" + word
		}
		u, err := url.Parse(word)
		if err != nil || !slices.Contains([]string{"nats", "tls", "ws", "wss"}, u.Scheme) || u.Hostname() == "" || strings.Contains(u.Path+u.RawQuery+u.Fragment, "@") {
			return fmt.Errorf("address %d is not a URL such as nats://nats.example.org:4222 or tls://USER:PASSWORD@nats.example.org; percent-encode signs in a password", i+1)
		}
		c.NATS.URLs = append(c.NATS.URLs, word)
	}
	return nil
}

func setNATSStream(c *Config, text string) error {
	c.NATS.Stream = text
	return jetstream.CheckStream(text)
}

// finishNATS derives the address for tunnels, and refuses settings that cannot work.
func (c *Config) finishNATS() error {
	n := &c.NATS
	if !c.Stateless() {
		if n.Stream+n.Creds+n.CA+n.Cert+n.Key != "" {
			return errors.New("--nats-stream, --nats-creds, --nats-ca, --nats-cert and --nats-key require --nats")
		}
		return nil
	}
	switch {
	case c.FilesBucket == "":
		return errors.New("--nats requires --files-bucket: stateless nodes keep files and snapshots there")
	case len(c.Join) > 0:
		return errors.New("--nats and --join are mutually exclusive: nodes on NATS find each other there, so remove --join")
	case c.WriteConcern == engine.DurableLocal:
		return errors.New("--write-concern local is not possible with --nats: every write waits for JetStream, so remove it")
	case (n.Cert == "") != (n.Key == ""):
		return errors.New("--nats-cert and --nats-key must be set together")
	}
	n.Stream = cmp.Or(n.Stream, "klatch")
	if c.ClusterAddr == "" {
		c.ClusterAddr = "127.0.0.1:0"
		if slices.ContainsFunc(n.URLs.hosts(), remote) {
			c.ClusterAddr = net.JoinHostPort("", strconv.Itoa(cluster.DefaultPort))
		}
	}
	return nil
}
