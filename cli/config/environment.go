package config

import (
	"slices"
	"strings"

	"github.com/klatch-chat/klatch/cli/terminal"
)

// Misspelled returns a sentence for each environment variable that is nearly that of a setting. Other
// variables with the same prefix are none of ours: Kubernetes sets some for a service called klatch.
func Misspelled(environ []string) (lines []string) {
	names := []string{EnvName("config"), addrFromPort}
	for i := range Settings {
		names = append(names, EnvName(Settings[i].Name))
	}
	for _, entry := range environ {
		name, value, _ := strings.Cut(entry, "=")
		if !strings.HasPrefix(name, EnvName("")) || slices.Contains(names, name) || isServiceLink(name, value) {
			continue
		}
		if name == EnvName("port") && value != "" {
			lines = append(lines, name+" is not a setting: set "+EnvName("addr")+" to HOST:PORT")
		} else if similar := terminal.DidYouMean(name, names); similar != "" {
			lines = append(lines, name+" is not a setting"+similar)
		}
	}
	return lines
}

// isServiceLink reports whether a variable has the form NAME_PORT=tcp://10.0.0.1:80, in which
// Kubernetes and Docker announce a service.
func isServiceLink(name, value string) bool {
	return strings.HasSuffix(name, "_PORT") && strings.Contains(value, "://")
}
