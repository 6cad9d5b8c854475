package config

import (
	"strings"
	"testing"
	"time"

	"filippo.io/age"
)

func TestBackupSettings(t *testing.T) {
	key, err := age.GenerateHybridIdentity()
	if err != nil {
		t.Fatal(err)
	}
	const url = "https://s3.example.org/backups"
	c, err := load(values{"backup-bucket": url, "backup-keep": "30d", "backup-key": "# created: today\r\n" + key.String() + "\r\n"}, nil)
	if err != nil || c.Backup.Keep != 30*24*time.Hour || string(c.Backup.Key) != key.String() {
		t.Errorf("keep %s, %v", c.Backup.Keep, err)
	}
	for want, flags := range map[string]values{
		"from 1s to 1h":            {"backup-every": "10"},
		"such as 36h or 7d":        {"backup-keep": "7"},
		"AGE-SECRET-KEY-1":         {"backup-bucket": url, "backup-key": key.Recipient().String()},
		"requires --backup-bucket": {"backup-key": key.String()},
		"remove --backup-bucket":   {"backup-bucket": url, "outbound": "off"},
	} {
		if _, err := load(flags, nil); err == nil || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), key.String()) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}
