package node

import "github.com/klatch-chat/klatch/internal/node/config"

// values are settings by name.
type values map[string]string

func (v values) lookup(name string) (string, bool) {
	text, ok := v[name]
	return text, ok
}

func load(flags, environment values) (config.Config, error) {
	return config.LoadConfig(flags.lookup, environment.lookup)
}
