package config

import (
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"
)

// A node that starts with the settings of a backup, and its secrets, runs like the old one.
func TestEffectiveConfigIsAConfiguration(t *testing.T) {
	key := "AAECAwQFBgcICQoLDA0ODxAREhMUFRYXGBkaGxwdHh8="
	secret := "a \"secret\" of an other backend \\ with 'signs': #1"
	file := writeConfig(t, "max-connections: 77\njoin: [a.example, \"b.example:1\"]\n")
	c, err := load(values{"config": file, "addr": ":0", "compression": "on", "cluster-key": key, "data": "here"}, values{"KLATCH_AUTH_JWT_SECRET": secret})
	if err != nil {
		t.Fatal(err)
	}
	files := c.BackupFiles()
	again, err := load(values{"config": writeConfig(t, string(files["settings.yaml"])), "data": "here"}, values{"KLATCH_AUTH_JWT_SECRET": secret, "KLATCH_CLUSTER_KEY": key})
	if err != nil {
		t.Fatalf("%v in\n%s", err, files["settings.yaml"])
	}
	c.effective, again.effective = effectiveConfig{}, effectiveConfig{}
	if !reflect.DeepEqual(again, c) {
		t.Errorf("is now\n%+v, was\n%+v", again, c)
	}
}

// The default of --memory depends on the machine, so it must not look like a choice of the operator.
func TestDefaultMemoryIsNotWritten(t *testing.T) {
	unset := func(string) (string, bool) { return "", false }
	c, written, err := LoadSettings(unset, unset)
	if err != nil {
		t.Fatal(err)
	}
	if settings := string(c.BackupFiles()["settings.yaml"]); written["memory"] != "" || strings.Contains(settings, "memory:") {
		t.Errorf("memory is %q, and a backup has\n%s", written["memory"], settings)
	}
}

// A release refuses unknown settings, so a backup has the defaults of only these, which every release knows.
func TestEffectiveConfigSuitsTheLastRelease(t *testing.T) {
	released := strings.Fields(`addr ops-addr data app-mode write-concern heartbeat-interval heartbeat-timeout compression
		max-user-connections max-address-connections rate-limit max-message max-upload user-quota
		files-quota trusted-proxies oidc-username-claim oidc-invite-only erase-every notify-delay
		before-post-timeout before-post-failure access-log log-format log-level`)
	c, err := load(values{"backup-keep": "30d"}, nil)
	if err != nil {
		t.Fatal(err)
	}
	settings, chosen := string(c.BackupFiles()["settings.yaml"]), "backup-keep: \"30d\"\n"
	if !strings.Contains(settings, chosen) {
		t.Errorf("the backup lacks %s", chosen)
	}
	for line := range strings.Lines(settings) {
		if name, _, _ := strings.Cut(line, ":"); line != chosen && !slices.Contains(released, name) {
			t.Errorf("the backup has the default of %s: mark that setting as recent", name)
		}
	}
}

func TestEffectiveConfigIsNeverPrinted(t *testing.T) {
	c, err := load(values{"auth-jwt-secret": "0123456789abcdef0123456789abcdef"}, nil)
	if err != nil {
		t.Fatal(err)
	}
	for _, verb := range []string{"%v", "%+v", "%#v", "%s", "%x"} {
		if text := fmt.Sprintf(verb, c.effective); text != "(effective config)" {
			t.Errorf("%s prints %s", verb, text)
		}
	}
}
