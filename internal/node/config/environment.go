package config

import (
	"regexp"
	"slices"
	"strings"

	"github.com/klatch-chat/klatch/internal/lib/secretenv"
	"github.com/klatch-chat/klatch/internal/lib/terminal"
)

// otherVariables are read by other commands, which often share the node's environment, or by a test build.
var otherVariables = []string{
	"KLATCH_TOKEN", "KLATCH_TOKEN" + secretenv.Suffix,
	"KLATCH_SLACK_TOKEN", "KLATCH_SLACK_TOKEN" + secretenv.Suffix,
	"KLATCH_NEMESIS",
}

// Misspelled returns a sentence for each environment variable that begins with KLATCH_ and has no effect.
// It leaves out those that Kubernetes sets for a Service such as klatch or klatch-headless.
func Misspelled(environ []string) (lines []string) {
	names := []string{EnvName("config")}
	for i := range Settings {
		s := &Settings[i]
		names = append(names, s.Env())
		if s.fileEnv() != "" {
			names = append(names, s.fileEnv())
		}
	}
	names = append(names, addrFromPort)
	for _, entry := range environ {
		name, value, _ := strings.Cut(entry, "=")
		known := slices.Contains(names, name) || slices.Contains(otherVariables, name)
		if strings.HasPrefix(name, EnvName("")) && !known && !isServiceLink(name, value) {
			lines = append(lines, terminal.Printable(name)+" is not a setting"+suggestVariable(name, names))
		}
	}
	return lines
}

// suggestVariable returns the end of a sentence about an unknown variable; "" if no name is near.
func suggestVariable(name string, names []string) string {
	if name == EnvName("port") {
		return ": set " + EnvName("addr") + " to HOST:PORT"
	}
	for removed := range removedSettings {
		if name == EnvName(removed) {
			return Removed(removed)
		}
	}
	typo := terminal.DidYouMean(name, names)
	if typo != "" {
		return typo
	}
	nearest, most := "", 0.49
	for _, other := range names {
		share := sharedWords(name, other)
		if share > most {
			nearest, most = other, share
		}
	}
	if nearest == "" {
		return ""
	}
	return `: did you mean "` + nearest + `"?`
}

// sharedWords returns the share of two variables' words that both have, from 0 to 1.
func sharedWords(a, b string) float64 {
	wordsA, wordsB := strings.Split(a, "_")[1:], strings.Split(b, "_")[1:]
	shared := 0
	for _, word := range wordsB {
		if slices.Contains(wordsA, word) {
			shared++
		}
	}
	return float64(2*shared) / float64(len(wordsA)+len(wordsB))
}

// serviceLink matches the variables of a Service, except NAME_PORT (pkg/kubelet/envvars in Kubernetes).
var serviceLink = regexp.MustCompile(`_(SERVICE_HOST|SERVICE_PORT(_\w+)?|PORT_\d+_(TCP|UDP|SCTP)(_PROTO|_PORT|_ADDR)?)$`)

// isServiceLink reports whether a variable announces a Service. NAME_PORT then has a URL, such as
// tcp://10.0.0.1:80; with a number it is somebody's attempt at a setting.
func isServiceLink(name, value string) bool {
	return serviceLink.MatchString(name) || strings.HasSuffix(name, "_PORT") && strings.Contains(value, "://")
}
