package config

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/klatch-chat/klatch/internal/lib/terminal"
)

// embeddedDefaults replace those of Settings for a node inside another program, which opens no
// port unless it is asked to.
var embeddedDefaults = map[string]string{"addr": "", "ops-addr": "off"}

// listenerSettings describe the public listener, which an embedded node does not have.
var listenerSettings = []string{"addr", "tls-cert", "tls-key", "acme-domain", "acme-directory", "acme-email"}

// LoadEmbedded reads the settings of a node inside another program, for package klatch. The keys are
// the names of the flags. It ignores the environment, which belongs to that program.
func LoadEmbedded(settings map[string]string) (Config, Texts, error) {
	for _, name := range slices.Sorted(maps.Keys(settings)) {
		if name != "config" && findSetting(name) == nil {
			return Config{}, nil, fmt.Errorf("%q is not a setting%s", name, cmp.Or(Removed(name), terminal.DidYouMean(name, SettingNames())))
		}
	}
	given := func(name string) (string, bool) { return settings[name], settings[name] != "" }
	c, written, err := loadSettings(given, func(string) (string, bool) { return "", false }, embeddedDefaults)
	if err != nil {
		return c, nil, err
	}
	for _, name := range listenerSettings {
		if written[name] != "" {
			return c, nil, fmt.Errorf("the setting %s has no effect here, because your http.Server accepts the connections: remove it", name)
		}
	}
	return c, written, c.finish()
}
