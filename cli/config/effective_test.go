package config

import (
	"fmt"
	"reflect"
	"strings"
	"testing"
)

// A node that starts with the settings of a backup runs like the old one.
func TestEffectiveConfigIsAConfiguration(t *testing.T) {
	key := "AAECAwQFBgcICQoLDA0ODxAREhMUFRYXGBkaGxwdHh8="
	secret := "a \"secret\" of an other backend \\ with 'signs': #1"
	file := writeConfig(t, "max-connections: 77\njoin: [a.example, \"b.example:1\"]\n")
	c, err := load(values{"config": file, "addr": ":0", "compression": "on", "cluster-key": key, "data": "here"}, values{"KLATCH_AUTH_JWT_SECRET": secret})
	if err != nil {
		t.Fatal(err)
	}
	files := c.effective.files()
	if !strings.Contains(string(files["file.yaml"]), "max-connections: 77") {
		t.Errorf("the file is %q", files["file.yaml"])
	}
	again, err := load(values{"config": writeConfig(t, string(files["settings.yaml"])), "data": "here"}, nil)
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
