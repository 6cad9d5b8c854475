package config

import (
	"errors"

	"github.com/klatch-chat/klatch/internal/lib/outbound"
)

// OutboundProxy is the HTTP proxy for the node's requests to public addresses.
type OutboundProxy struct {
	URL      string   // may contain a password; empty: none
	Bypass   []string // names, addresses and networks that are reached directly
	Resolves bool     // it resolves the names in users' URLs, and refuses private addresses itself
}

func (p *OutboundProxy) finish() error {
	if p.URL == "" && (p.Resolves || len(p.Bypass) > 0) {
		return errors.New("--outbound-proxy-bypass and --outbound-proxy-resolves need --outbound-proxy")
	}
	return nil
}

func setOutboundProxy(c *Config, text string) error {
	c.OutboundProxy.URL = text
	return outbound.CheckProxyURL(text)
}

func setOutboundProxyBypass(c *Config, text string) (err error) {
	c.OutboundProxy.Bypass, err = parseList(text, func(word string) (string, error) { return word, outbound.CheckBypass(word) })
	return err
}
