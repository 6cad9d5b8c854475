package admin

import (
	"fmt"
	"os"
	"strings"

	"github.com/klatch-chat/klatch/internal/lib/outbound"
	"github.com/klatch-chat/klatch/internal/lib/secretenv"
	"github.com/klatch-chat/klatch/internal/node/config"
)

// outboundProxy returns the proxy that a node would take from this environment, for the commands that
// download without a node.
func outboundProxy() (outbound.Proxy, error) {
	url, err := secretenv.Get(os.Getenv, config.EnvName("outbound-proxy"))
	if err != nil {
		return outbound.Proxy{}, err
	}
	var c config.Config
	for _, s := range config.Settings {
		if !strings.HasPrefix(s.Name, "outbound-proxy") {
			continue
		}
		text := os.Getenv(s.Env())
		if s.Name == "outbound-proxy" {
			text = url
		}
		if text == "" {
			continue
		}
		if err := s.Set(&c, text); err != nil {
			return outbound.Proxy{}, fmt.Errorf("%s: %w", s.Env(), err)
		}
	}
	return outbound.Proxy(c.OutboundProxy), nil
}
