package config

import (
	"fmt"
	"net"
	"net/mail"
	"net/url"
	"strings"

	"golang.org/x/net/idna"
)

const maxACMEDomains = 20

func setACMEDomains(c *Config, text string) (err error) {
	if c.ACMEDomains, err = parseList(text, acmeName); len(c.ACMEDomains) > maxACMEDomains {
		return fmt.Errorf("%d names are too many: the limit is %d", len(c.ACMEDomains), maxACMEDomains)
	}
	return err
}

// acmeName returns a name in the form that handshakes have.
func acmeName(word string) (string, error) {
	name, err := idna.Lookup.ToASCII(word)
	if err != nil || !strings.Contains(strings.Trim(name, "."), ".") || net.ParseIP(name) != nil || strings.HasSuffix(name, ".") {
		return "", fmt.Errorf("%q is not a valid host name: write chat.example.com; IP addresses and wildcards are not supported", word)
	}
	return name, nil
}

func setACMEDirectory(c *Config, text string) error {
	if u, err := url.Parse(text); text != "" && (err != nil || u.Scheme != "https" || u.Host == "") {
		return fmt.Errorf("%q is not an https URL", text)
	}
	c.ACMEDirectory = text
	return nil
}

func setACMEEmail(c *Config, text string) error {
	if a, err := mail.ParseAddress(text); text != "" && (err != nil || a.Address != text) {
		return fmt.Errorf("%q is not an email address", text)
	}
	c.ACMEEmail = text
	return nil
}
