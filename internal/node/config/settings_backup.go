package config

import (
	"errors"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/klatch-chat/klatch/storage/continuous"
)

// Backup is the continuous backup.
type Backup struct {
	Bucket      string // URL; empty: none
	Every, Keep time.Duration
	Key         []byte // an identity of age; nil: no encryption
	// KeyError says why the key's file is unusable. The backup must then not run.
	KeyError error

	keyInFile bool
}

func (c *Config) finishBackup() error {
	switch {
	case c.Backup.Bucket == "" && c.Backup.Key != nil && !c.Backup.keyInFile && !c.Clustered(): // nodes may share their secrets
		return errors.New("--backup-key requires --backup-bucket")
	case c.OutboundOff && c.Backup.Bucket != "":
		return errors.New("--outbound off is for a copy, which must not write to the original's backup: remove --backup-bucket")
	case c.OutboundOff && c.BeforePost.URL != "":
		return errors.New("with --outbound off the node cannot ask --before-post-url: remove that setting")
	}
	return nil
}

func setBackupEvery(c *Config, text string) (err error) {
	if c.Backup.Every, err = time.ParseDuration(text); err != nil || c.Backup.Every < time.Second || c.Backup.Every > time.Hour {
		return fmt.Errorf("%q is not a valid interval: write a duration from 1s to 1h, such as 10s", text)
	}
	return nil
}

// parseDays is time.ParseDuration that also accepts whole days, such as 7d.
func parseDays(text string) (time.Duration, error) {
	number, ok := strings.CutSuffix(text, "d")
	if !ok {
		return time.ParseDuration(text)
	}
	days, err := strconv.ParseUint(number, 10, 16)
	if err != nil {
		return 0, err
	}
	return time.Duration(days) * 24 * time.Hour, nil
}

func setBackupKeep(c *Config, text string) (err error) {
	c.Backup.Keep, err = parseDays(text)
	if err != nil || c.Backup.Keep < time.Hour {
		return fmt.Errorf("%q is not a valid duration: write at least 1h, such as 36h or 7d", text)
	}
	return nil
}

func setBackupKey(c *Config, text string) error {
	key, err := ParseBackupKey(text)
	c.Backup.Key = []byte(key)
	return err
}

// afterBackupKeyFile keeps a mistake from stopping a node that has run before: v0.6.0 ignored the file.
func afterBackupKeyFile(c *Config, err error) {
	c.Backup.keyInFile, c.Backup.KeyError = true, err
}

// ParseBackupKey returns the identity in a text, which may be a whole file of age-keygen.
func ParseBackupKey(text string) (string, error) {
	key, err := continuous.ParseKey(text)
	if err != nil {
		return "", err
	}
	return key.Text, nil
}
