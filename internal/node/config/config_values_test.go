package config

type values map[string]string

func (v values) lookup(name string) (string, bool) {
	text, ok := v[name]
	return text, ok
}

func load(flags, environment values) (Config, error) {
	return LoadConfig(flags.lookup, environment.lookup)
}
