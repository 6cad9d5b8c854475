package config

import (
	"os"
	"reflect"
	"slices"
	"strings"
	"testing"

	"filippo.io/age"
)

// TestEverySecretFromAFile compares each secret in a file with the same in a variable.
func TestEverySecretFromAFile(t *testing.T) {
	key, err := age.GenerateHybridIdentity()
	if err != nil {
		t.Fatal(err)
	}
	samples := values{
		"cluster-key": testKey, "backup-key": key.String(), "nats": "nats://a:b@127.0.0.1",
		"smtp": "smtp://a:b@127.0.0.1:25?from=chat@example.org", "outbound-proxy": "http://a:b@127.0.0.1:3128",
	}
	for i := range Settings {
		s := &Settings[i]
		if s.Shape != secretShape {
			continue
		}
		if findSetting(s.Name+"-file") != nil {
			t.Errorf("%s is the variable of two settings", s.fileEnv())
		}
		secret, ok := samples[s.Name]
		if !ok {
			secret = strings.Repeat("c2Vj", 11)
		}
		want, wantTexts, err := loadSettings(values{}.lookup, values{s.Env(): secret}.lookup, nil)
		if err != nil {
			t.Fatalf("%s needs a sample: %v", s.Name, err)
		}
		file := writeConfig(t, "\ufeff"+secret+"\r\n")
		got, texts, err := loadSettings(values{}.lookup, values{s.Env() + "_FILE": file}.lookup, nil)
		got.Backup.keyInFile = false
		if err != nil || !reflect.DeepEqual(got, want) || !reflect.DeepEqual(texts, wantTexts) {
			t.Errorf("%s from a file differs: %v", s.Name, err)
		}
		if lines := Misspelled([]string{s.Env() + "_FILE=" + file}); lines != nil {
			t.Errorf("warnings: %q", lines)
		}
	}
}

func TestASecretOverridesItsFile(t *testing.T) {
	const name, variable = "auth-jwt-secret", "KLATCH_AUTH_JWT_SECRET_FILE"
	secret := strings.Repeat("s", 32)
	for _, c := range []struct{ flags, environment values }{
		{values{name: secret}, values{variable: "missing"}},
		{nil, values{variable: "missing", EnvName(name): secret}},
		{values{"config": writeConfig(t, name+": "+secret)}, values{variable: "missing"}},
	} {
		got, err := load(c.flags, c.environment)
		if err != nil || string(got.JWTSecret) != secret || !slices.Equal(got.IgnoredFiles, []string{variable}) {
			t.Errorf("%v, %v: %q, ignoring %q, %v", c.flags, c.environment, got.JWTSecret, got.IgnoredFiles, err)
		}
	}
	for want, path := range map[string]string{"must name a file": "missing", "is empty": writeConfig(t, "\n"), "at least 32": writeConfig(t, "short")} {
		_, err := load(nil, values{variable: path})
		if err == nil || !strings.HasPrefix(err.Error(), variable+": ") || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
	_, err := load(values{"config": writeConfig(t, name+"-file: secret.txt")}, nil)
	if err == nil || !strings.Contains(err.Error(), variable) {
		t.Errorf("a path in the configuration file: %v", err)
	}
}

// v0.6.0 ignored KLATCH_BACKUP_KEY_FILE, so no value of it may refuse the settings.
func TestBackupKeyFile(t *testing.T) {
	key, err := age.GenerateHybridIdentity()
	if err != nil {
		t.Fatal(err)
	}
	keygen := "# public key: " + key.Recipient().String() + "\r\n" + key.String() + "\r\n"
	for path, want := range map[string]string{writeConfig(t, keygen): key.String(), writeConfig(t, "a passphrase"): "", "missing": ""} {
		for _, flags := range []values{nil, {"backup-bucket": "https://s3.example.org/chat"}} {
			c, err := load(flags, values{"KLATCH_BACKUP_KEY_FILE": path})
			if err != nil || string(c.Backup.Key) != want || (c.Backup.KeyError == nil) != (want != "") {
				t.Errorf("%s with %v: %v, and the key has the error %v", path, flags, err, c.Backup.KeyError)
			}
		}
	}
}

func TestUnknownVariables(t *testing.T) {
	for name, meant := range (values{
		"KLATCH_REGISTRATON":      "KLATCH_REGISTRATION",
		"KLATCH_BACKUP_KEYFILE":   "KLATCH_BACKUP_KEY_FILE",
		"KLATCH_JWT_SECRET":       "KLATCH_AUTH_JWT_SECRET",
		"KLATCH_SMTP_PORT":        "KLATCH_SMTP",
		"KLATCH_TLS_KEY_FILE":     "KLATCH_TLS_KEY", // it names a file already
		"KLATCH_CONFIG_FILE":      "KLATCH_CONFIG",
		"KLATCH_SMTP_FILE_FILE":   "KLATCH_SMTP_FILE",
		"KLATCH_SOMETHING_UNIQUE": "",
	}) {
		want := name + " is not a setting"
		if meant != "" {
			want += `: did you mean "` + meant + `"?`
		}
		if got := Misspelled([]string{name + "=587"}); !slices.Equal(got, []string{want}) {
			t.Errorf("got %q, want %q", got, want)
		}
	}
	quiet := []string{
		"HOME=/", "KLATCH_TOKEN=a", "KLATCH_TOKEN_FILE=a", "KLATCH_SLACK_TOKEN=a",
		"KLATCH_HEADLESS_SERVICE_HOST=10.0.0.1", "KLATCH_HEADLESS_SERVICE_PORT_GOSSIP_UDP=7946",
		"KLATCH_HEADLESS_PORT=udp://10.0.0.1:7946", "KLATCH_0_PORT_7946_UDP_ADDR=10.0.0.1",
	}
	if got := Misspelled(quiet); got != nil {
		t.Errorf("warnings: %q", got)
	}
}

func TestReloadReadsTheFileAgain(t *testing.T) {
	first, second := strings.Repeat("1", 32), strings.Repeat("2", 32)
	file := writeConfig(t, first)
	environment := values{"KLATCH_AUTH_JWT_SECRET_FILE": file}
	c, texts, err := LoadSettings(values{}.lookup, environment.lookup)
	if err != nil {
		t.Fatal(err)
	}
	if err := os.Rename(writeConfig(t, second), file); err != nil {
		t.Fatal(err)
	}
	next, written, err := LoadSettings(values{}.lookup, environment.lookup)
	if err != nil || string(c.Reloaded(next).JWTSecret) != second {
		t.Fatalf("the secret has not changed: %v", err)
	}
	if got := texts.Update(written, false); !slices.Equal(got, []change{{Name: "auth-jwt-secret", Was: "SECRET", Is: "SECRET"}}) {
		t.Errorf("the changes are %+v", got)
	}
}
