package config

import (
	"slices"
	"strings"
	"testing"

	"filippo.io/age"
)

func TestUnencryptedBackupsHaveOnlyTheNamesOfSecrets(t *testing.T) {
	var c Config
	var secrets []string
	c.effective.file = []byte("# auth-jwt-secret: hush\n")
	for i := range Settings {
		if s := &Settings[i]; s.Shape == secretShape || s.Name == "before-post-url" {
			c.effective.add(s, "hush")
			secrets = append(secrets, s.Name)
		}
	}
	for _, files := range []map[string][]byte{c.BackupFiles(), c.ContinuousBackupFiles()} {
		for name, text := range files {
			if strings.Contains(string(text), "hush") {
				t.Errorf("%s has a secret:\n%s", name, text)
			}
		}
		if got := OmittedSecrets(files["settings.yaml"]); !slices.Equal(got, secrets) {
			t.Errorf("the backup lists %v, want %v", got, secrets)
		}
	}
}

func TestEncryptedBackupKeepsSecrets(t *testing.T) {
	key, err := age.GenerateHybridIdentity()
	if err != nil {
		t.Fatal(err)
	}
	const secret = "a \"secret\" of an other backend \\ with 'signs': #1"
	flags := values{"config": writeConfig(t, "max-connections: 77\n"), "backup-bucket": "https://s3.example.org/backups/chat"}
	environment := values{"KLATCH_BACKUP_KEY_FILE": writeConfig(t, key.String())}
	flags["auth-jwt-secret"] = secret
	c, err := load(flags, environment)
	if err != nil {
		t.Fatal(err)
	}
	if got := OmittedSecrets(c.BackupFiles()["settings.yaml"]); !slices.Equal(got, []string{"backup-key", "auth-jwt-secret"}) {
		t.Errorf("a backup to a directory omits %v", got)
	}
	files := c.ContinuousBackupFiles()
	if string(files["file.yaml"]) != "max-connections: 77\n" || strings.Contains(string(files["settings.yaml"]), key.String()) {
		t.Errorf("the backup has %s", files)
	}

	restored := values{"config": writeConfig(t, string(files["settings.yaml"]))}
	if _, err := load(restored, nil); err == nil || !strings.Contains(err.Error(), "set KLATCH_BACKUP_KEY.") {
		t.Errorf("without the key: %v", err)
	}
	again, err := load(restored, environment)
	if err != nil {
		t.Fatal(err)
	}
	if got := again.ContinuousBackupFiles()["settings.yaml"]; string(got) != string(files["settings.yaml"]) {
		t.Errorf("the restored node has\n%s\nwant\n%s", got, files["settings.yaml"])
	}
}
