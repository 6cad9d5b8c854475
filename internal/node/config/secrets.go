package config

import (
	"slices"
	"strings"
)

// secretFlag reads a secret's flag at the start of args. It returns the name, the value and
// the number of arguments that they take, which is 0 if there is no such flag.
func secretFlag(args []string) (name, value string, words int) {
	flag, value, assigned := strings.Cut(args[0], "=")
	name, ok := strings.CutPrefix(flag, "-")
	name = strings.TrimPrefix(name, "-")
	switch s := findSetting(name); {
	case !ok || s == nil || s.Shape != secretShape:
		return "", "", 0
	case assigned:
		return name, value, 1
	case len(args) > 1:
		return name, args[1], 2
	}
	return "", "", 0
}

// HideSecrets moves secrets from the arguments, which every user of the machine can see, to
// the environment, which only the process's own user can. Use it to start the program
// again.
func HideSecrets(args, environ []string) (shownArgs, fullEnviron []string) {
	for len(args) > 0 {
		name, value, words := secretFlag(args)
		if words == 0 || value == "" {
			shownArgs, args = append(shownArgs, args[0]), args[1:]
			continue
		}
		variable := EnvName(name) + "="
		environ = slices.DeleteFunc(slices.Clone(environ), func(v string) bool { return strings.HasPrefix(v, variable) })
		environ = append(environ, variable+value)
		args = args[words:]
	}
	return shownArgs, environ
}

// MaskSecrets replaces each secret in arguments by the word SECRET.
func MaskSecrets(args []string) (shown []string) {
	for len(args) > 0 {
		name, _, words := secretFlag(args)
		switch words {
		case 0:
			shown, args = append(shown, args[0]), args[1:]
		case 1:
			shown, args = append(shown, args[0][:strings.Index(args[0], name)+len(name)]+"=SECRET"), args[1:]
		case 2:
			shown, args = append(shown, args[0], "SECRET"), args[2:]
		}
	}
	return shown
}
