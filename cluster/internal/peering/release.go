package peering

import (
	"fmt"
	"log/slog"
	"strings"
)

// level counts the releases whose rules older nodes do not enforce. 1 has second factors, guests and
// limited tokens. Raise it with the next such rule, and name that in the warnings.
const level = 1

// WarnOlder logs a peer of which Older is true.
func WarnOlder(log *slog.Logger, node fmt.Stringer, version string) {
	log.Warn("a member runs an older release, which may not support second factors, guests and limited tokens", "node", node, "version", version)
}

// Older reports whether a node with these formats and a version may lack rules that this one has.
func (f Formats) Older(version string) bool {
	if strings.Contains(version, "b0c9ff5") || version == "v0.4.0" { // it reports no level
		f.Level = max(f.Level, 1)
	}
	return f.Level < level
}
