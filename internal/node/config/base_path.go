package config

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
)

// plainPath matches paths that mean the same in URLs, cookies and the configurations of
// proxies.
var plainPath = regexp.MustCompile(`^(/[A-Za-z0-9_-][A-Za-z0-9._~-]*)+$`)

// ownPaths are the first parts of the node's own paths, which it also serves without the base
// path.
var ownPaths = []string{"api", "socket.io", "healthz", "readyz", "signin"}

func setBasePath(c *Config, text string) error {
	base := strings.TrimRight(text, "/")
	if base != "" && !plainPath.MatchString(base) {
		return fmt.Errorf("%q is not a valid base path: write a path such as /chat, with only letters, digits and -._~", text)
	}
	if first, _, _ := strings.Cut(strings.TrimPrefix(base, "/"), "/"); slices.Contains(ownPaths, first) {
		return fmt.Errorf("/%s is reserved by klatch: choose another path", first)
	}
	c.BasePath = base
	return nil
}
